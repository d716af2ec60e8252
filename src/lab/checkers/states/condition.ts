import type { Micros, RecordId, StateRecord } from "../../../trace/record.ts";
import { wantedText } from "./rule-text.ts";
import type { StateRule, Wanted } from "./state-rule.ts";
import { StateTable } from "../../../trace/state-table.ts";
import type { RunFacts } from "../facts.ts";

/**
 * State of a node: `so` if it is in the wanted states, `not` if another value was recorded, `unsaid` if values are
 * missing.
 */
export type Answer = "so" | "not" | "unsaid";

/** Current answer of a node, its start, and the record that caused it. */
export interface Standing {
  readonly node: string;
  /** `""`, or `>NAME` for one of a family of states: `lock>job-7`. */
  readonly part: string;
  readonly answer: Answer;
  readonly since: Micros;
  readonly record: RecordId;
  /** It came of the end of the process, which took nothing back. */
  readonly isEnd: boolean;
}

/** Limit on the states of one node in a message. */
const SHOWN_STATES_MAX = 4;

/**
 * Evaluates wanted states from state records alone. States of a process end with it, unless the rule says that they
 * survive: a dead process does nothing with a lock. A paused process keeps its states. States of the world remain.
 */
export class Condition {
  readonly #wanted: Wanted;
  readonly #keys: readonly string[];
  readonly #nodes: readonly string[] | undefined;
  readonly #table: StateTable;
  /** Answer of each node for each part. */
  readonly #standings = new Map<string, Map<string, Standing>>();
  /** Every value that was recorded of each key. */
  readonly #values = new Map<string, Set<string>>();

  constructor(
    { kind, wanted, who, survives }: Partial<StateRule> & Pick<StateRule, "wanted">,
    { stateKeys }: RunFacts,
  ) {
    this.#wanted = wanted;
    this.#keys = Object.keys(wanted);
    this.#nodes = who?.nodes;
    this.#table = new StateTable({ survives, programKeys: stateKeys, keepsResults: kind === "eventually" });
  }

  /** Records it wants to see. */
  static triggersOf(wanted: Wanted): string[] {
    return ["state:process", ...Object.keys(wanted).flatMap((key) => [`state:${key}`, `state:${key}>*`])];
  }

  /** Nodes that say something of the wanted states now. */
  get nodes(): readonly string[] {
    return [...this.#standings.keys()];
  }

  /** True if a node is in the wanted states; for a family, in one of them. */
  isIn(node: string): boolean {
    return [...(this.#standings.get(node)?.values() ?? [])].some(({ answer }) => answer === "so");
  }

  /** Current values of the wanted states, or of one part of their families: `role=leader`. */
  said(node: string, part?: string): string {
    const isWanted = (key: string): boolean =>
      this.#keys.some((one) => (part === undefined ? partOf(key, one) !== undefined : key === one + part));
    const own = [...this.#table.of(node)].filter(([key]) => isWanted(key));
    const shown = own.slice(0, SHOWN_STATES_MAX).map(([key, { value }]) => `${key}=${value}`);
    return own.length === 0 ? "silent" : `${shown.join(" ")}${own.length > SHOWN_STATES_MAX ? " …" : ""}`;
  }

  /** `n1 is role=follower, n2 is silent` */
  describe(nodes: readonly string[]): string {
    return nodes.map((node) => `${node} is ${this.said(node)}`).join(", ");
  }

  /** Reason why the wanted states are unknown: none of the meant nodes ever recorded one. */
  get silence(): string | undefined {
    const key = this.#keys.find((one) => !this.#values.has(one));
    if (key === undefined) return undefined;
    return this.#nodes === undefined
      ? `no node recorded "${key}"`
      : `${this.#nodes.join(", ")} never recorded "${key}"`;
  }

  /** Recorded values instead of the wanted ones. */
  get others(): string {
    const said = [...this.#values].map(([key, values]) => `${key} was only ${[...values].join(", ")}`);
    return `no node was ever ${wantedText(this.#wanted)}; ${said.join("; ")}`;
  }

  /** Takes in a record. @returns the answers that it changed. */
  on(record: StateRecord): readonly Standing[] {
    if (this.#nodes?.includes(record.node) === false) return [];
    this.#table.on(record);
    const ended = this.#table.endsStates(record) ? this.#end(record) : [];
    return this.#table.isShadowed(record) ? ended : [...ended, ...this.#say(record)];
  }

  #say(record: StateRecord): readonly Standing[] {
    const { node, key, value } = record;
    const parts = new Set<string>();
    for (const wanted of this.#keys) {
      const part = partOf(key, wanted);
      if (part === undefined) continue;
      parts.add(part);
      entry(this.#values, wanted, () => new Set<string>()).add(value);
    }
    if (parts.size === 0) return [];
    // A state of a whole family applies to each of its parts.
    if (parts.has("") && this.#keys.length > 1)
      for (const part of this.#standings.get(node)?.keys() ?? []) parts.add(part);
    return [...parts].flatMap((part) => this.#judge(record, part, false));
  }

  #end(record: StateRecord): readonly Standing[] {
    return [...(this.#standings.get(record.node)?.keys() ?? [])].flatMap((part) => this.#judge(record, part, true));
  }

  #judge({ node, time, id }: StateRecord, part: string, isEnd: boolean): readonly Standing[] {
    const standings = entry(this.#standings, node, () => new Map<string, Standing>());
    const answer = this.#answer(node, part);
    const before = standings.get(part)?.answer ?? "unsaid";
    const standing = { node, part, answer, since: time, record: id, isEnd };
    if (isEnd && answer === "unsaid") standings.delete(part);
    else if (answer !== before) standings.set(part, standing);
    if (standings.size === 0) this.#standings.delete(node);
    return answer === before ? [] : [standing];
  }

  #answer(node: string, part: string): Answer {
    const said = this.#table.of(node);
    let answer: Answer = "so";
    for (const key of this.#keys) {
      const value = (said.get(key + part) ?? said.get(key))?.value;
      if (value === undefined) answer = "unsaid";
      else if (this.#wanted[key]?.includes(value) !== true) return "not";
    }
    return answer;
  }
}

/** `""` for the state itself, `>job-7` for one of its family, `undefined` for another state. */
function partOf(key: string, wanted: string): string | undefined {
  if (key === wanted) return "";
  return key.startsWith(`${wanted}>`) ? key.slice(wanted.length) : undefined;
}

function entry<Value>(map: Map<string, Value>, key: string, fresh: () => Value): Value {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = fresh()));
  return value;
}
