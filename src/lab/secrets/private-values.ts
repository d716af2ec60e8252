// The values that no variable of a program may show, also as numbers: all of an `envFile`, and those with the names of secrets.
import { isObject } from "../../data/read-safely.ts";
import { SHAPE_FIELD } from "../../data/state-data.ts";
import type { Secrets } from "../../text/secrets/secrets.ts";
import type { StateRecord } from "../../trace/record.ts";
import { familyOf } from "../../trace/state-table.ts";
import type { Trace } from "../../trace/trace.ts";
import { listPrivateValues, listVariableStates } from "./scenario-secrets.ts";

/** `n2`, `n2:7000` or `http://n2:8000`. */
const ADDRESS = /^(?:[a-z]+:\/\/)?([\w-]+)(?::\d{2,5})?\/?$/;
/** Any page has all shorter values, so a mask would hide only ordinary text. */
const LENGTH_MIN = 3;

export class PrivateValues {
  readonly #values: ReadonlySet<string | number>;
  readonly #nodes: ReadonlySet<string>;

  constructor(scenario: unknown, nodes: Iterable<string>) {
    const parts = listPrivateValues(scenario).flatMap((value) => [value, ...value.split(/[\s,;]+/)]);
    this.#values = new Set(parts.flatMap((part) => [part, Number.parseFloat(part), Number(part)]));
    this.#nodes = new Set(nodes);
  }

  get isEmpty(): boolean {
    return this.#values.size === 0;
  }

  isAddress(text: string): boolean {
    return this.#nodes.has(ADDRESS.exec(text)?.[1] ?? "");
  }

  /** The node whose name begins a text that is no private value, as in `n3-1a2b3c4d`. */
  findLeadingNode(text: string): string | undefined {
    const isLeading = (node: string): boolean => text.startsWith(node) && /^[-_:@#/]/.test(text.slice(node.length));
    return this.#values.has(text) ? undefined : this.#nodes.values().find(isLeading);
  }

  /** @param before  Earlier values of the variable. A counter may pass through any number. */
  has(value: string | number, before: readonly unknown[] = []): boolean {
    if (!this.#values.has(value)) return false;
    if (typeof value === "string") return !this.isAddress(value);
    const isStep = (earlier: unknown): boolean => typeof earlier === "number" && Math.abs(value - earlier) === 1;
    return value !== 0 && !Number.isNaN(value) && !before.some(isStep);
  }
}

/** Rules need the true value of a named variable. So it is recorded, and a private value is then masked wherever it is shown. */
export function learnVariableSecrets(trace: Trace, scenario: unknown, nodes: Iterable<string>, secrets: Secrets): void {
  const families = new Set(listVariableStates(scenario).map(familyOf));
  if (families.size === 0) return;
  const values = new PrivateValues(scenario, nodes);
  if (values.isEmpty) return;
  const latest = new Map<string, readonly (string | number)[]>();
  for (const record of trace) {
    if (record.kind !== "state" || !families.has(familyOf(record.key))) continue;
    const place = `${record.node} ${record.key}`;
    const before = latest.get(place) ?? [];
    const parts = listParts(record);
    latest.set(place, parts);
    for (const part of parts)
      if (values.has(part, before) && !before.includes(part) && String(part).length >= LENGTH_MIN)
        secrets.addWord(String(part));
  }
}

/** The entry in the name of a state, and all keys and values of its data. */
function listParts({ key, value, fields }: StateRecord): (string | number)[] {
  const parts: (string | number)[] = [];
  const add = (data: unknown): void => {
    if (!isObject(data))
      parts.push(typeof data === "number" || String(Number(data)) === data ? Number(data) : String(data));
    else
      for (const name in data) {
        add(name);
        add((data as Record<string, unknown>)[name]);
      }
  };
  for (const entry of key.split(">").slice(1)) add(entry);
  add(fields[SHAPE_FIELD] === undefined ? value : JSON.parse(value));
  return parts;
}
