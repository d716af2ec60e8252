import type { Micros, StateRecord, TraceRecord } from "../../../trace/record.ts";
import { StateTable } from "../../../trace/state-table.ts";
import { formatSeconds } from "../../../text/units.ts";
import type { CheckerContext, CheckerFold } from "../checker.ts";
import { Condition } from "./condition.ts";
import { wantedText } from "./rule-text.ts";
import type { StateRule } from "./state-rule.ts";

/**
 * Judges `at-most-one` with `per`, such as one leader for each term. The other value is a named group of the line that gave the state.
 * Without one it is the node's other state at the end of that moment, so that the order of two lines does not matter.
 */
export class OnePerValue implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #rule: StateRule;
  readonly #per: string;
  readonly #condition: Condition;
  readonly #table: StateTable;
  /** The records of the current moment by which nodes are in the state, by node and part of the family. */
  readonly #entries = new Map<string, { readonly record: StateRecord; readonly part: string }>();
  /** The first node of each part and value. */
  readonly #first = new Map<string, StateRecord>();
  #now: Micros = 0;

  constructor(context: CheckerContext, rule: StateRule) {
    this.#context = context;
    this.#rule = rule;
    this.#per = rule.per ?? "";
    this.#condition = new Condition(rule, context.run);
    this.#table = new StateTable({ survives: rule.survives, programKeys: context.run.stateKeys });
  }

  on(record: TraceRecord): void {
    if (record.kind !== "state") return;
    if (record.time > this.#now || this.#table.endsStates(record)) this.#judgeEntries();
    this.#now = record.time;
    this.#table.on(record);
    for (const { node, part, answer } of this.#condition.on(record)) {
      if (answer === "so") this.#enter(record, part);
      else this.#entries.delete(`${node} ${part}`);
    }
    // A leader that is elected again may print only the same line with another term.
    const [key = "", name] = record.key.split(">");
    const part = name === undefined ? "" : record.key.slice(key.length);
    const isRepeated = this.#rule.wanted[key]?.includes(record.value) === true && this.#condition.isIn(record.node);
    if (isRepeated) this.#enter(record, part);
  }

  #enter(record: StateRecord, part: string): void {
    const value = record.fields[this.#per];
    if (value === undefined) this.#entries.set(`${record.node} ${part}`, { record, part });
    else this.#judge(record, { part, value: String(value) });
  }

  #judgeEntries(): void {
    for (const { record, part } of this.#entries.values()) {
      const { value } = this.#table.get(record.node, this.#per + part) ?? this.#table.get(record.node, this.#per) ?? {};
      if (value !== undefined) this.#judge(record, { part, value });
    }
    this.#entries.clear();
  }

  #judge(record: StateRecord, { part, value }: { readonly part: string; readonly value: string }): void {
    const first = this.#first.get(`${part} ${value}`) ?? record;
    this.#first.set(`${part} ${value}`, first);
    this.#context.judged();
    if (first.node === record.node) return;
    const state = `${wantedText(this.#rule.wanted, part)} with ${this.#per}=${value}`;
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [first.node, record.node],
      message: `${record.node} became ${state} at ${formatSeconds(record.time)}, as ${first.node} had at ${formatSeconds(first.time)}`,
      expected: `at most one node that is ${state}`,
      observed: `${first.node} and ${record.node}`,
      related: [first.id],
    });
  }

  end(): void {
    this.#judgeEntries();
    if (this.#first.size > 0) return;
    const lack = `no node had a "${this.#per}" when it became ${wantedText(this.#rule.wanted)}`;
    this.#context.notApplicable(this.#condition.silence ?? lack);
  }
}
