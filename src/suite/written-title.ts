// The title of the row that runs a scenario's own faults, such as `n1 is isolated for 6 s`. It is made before any run, so it has
// the targets as they are written. Like any title, it has names of nodes and amounts, but no text that could be a secret.
import type { LoadedScenario, Scenario } from "../lab/scenario/model.ts";
import { listTestedFaults } from "../lab/scenario/start-order.ts";
import { createNarration } from "../sim/faults/words.ts";
import { parseDuration } from "../text/units.ts";
import { plural } from "../text/words.ts";
import { AMOUNT } from "./conditions.ts";
import { formatLength } from "./incidents/incident.ts";

type Entry = Readonly<Record<string, unknown>>;

/** Further faults are only counted. */
const NAMED_MAX = 2;
/** The keys whose texts are our own words, or stand in no sentence about the effect. */
const HARMLESS_KEYS = ["kind", "shape", "id", "at", "when", "since", "until"];

export function describeWrittenFaults({ input, scenario }: LoadedScenario): string {
  const texts = listTestedFaults(input).flatMap((fault) => describeFault(fault, scenario));
  const distinct = [...new Set(texts)];
  const named = distinct.slice(0, distinct.length > NAMED_MAX ? 1 : NAMED_MAX);
  const more = texts.length - named.length;
  return [...named, ...(more === 0 ? [] : [plural(more, "more fault")])].join(", and ");
}

function describeFault(written: Entry, { catalog }: Scenario): string {
  const kind = String(written["kind"]);
  const definition = catalog.faultKinds.find(kind);
  const parsed = definition?.schema.safeParse(written);
  const groups = parsed?.success === true ? (definition?.groups(parsed.data) ?? []) : [];
  const narration = createNarration({ id: kind, kind, spec: written, groups });
  const { nodes, who } = narration;
  const [length, lengthMax] = [written["for"]]
    .flat()
    .map((end) => (typeof end === "string" ? parseDuration(end) : undefined));
  const lasts = length === undefined ? "" : ` for ${formatLength(length, lengthMax)}`;
  if (definition === undefined || nodes.length === 0) return `${kind}${lasts}`;
  if (hasFreeText(written, nodes)) return `${kind} at ${who}${lasts}`;
  const text = definition.begins(narration).replace(/\.$/, "");
  const clause = text.replace(/\. ([A-Z])/g, (_, letter: string) => `: ${letter.toLowerCase()}`);
  const startsWithNode = nodes.some((node) => clause.startsWith(node));
  return `${startsWithNode ? clause : clause.charAt(0).toLowerCase() + clause.slice(1)}${lasts}`;
}

function hasFreeText(value: unknown, targets: readonly string[]): boolean {
  if (typeof value === "string") return !AMOUNT.test(value) && !targets.includes(value);
  if (typeof value !== "object" || value === null) return false;
  return Object.entries(value).some(([key, part]) => !HARMLESS_KEYS.includes(key) && hasFreeText(part, targets));
}
