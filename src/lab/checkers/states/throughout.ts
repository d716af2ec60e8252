import type { RecordId, TraceRecord } from "../../../trace/record.ts";
import { formatSeconds } from "../../../text/units.ts";
import type { CheckerContext, CheckerFold } from "../checker.ts";
import { Breaches } from "./breaches.ts";
import { Condition, type Standing } from "./condition.ts";
import { sentenceOf, wantedText } from "./rule-text.ts";
import type { StateRule } from "./state-rule.ts";

interface Broken {
  readonly nodes: readonly string[];
  readonly record: RecordId;
  /** Recorded states at that time: `n1 became role=leader`. */
  readonly what: string;
}

/** As a key of {@link Breaches}: what all nodes do together. No node is called so. */
const TOGETHER = "";

/** Judges `always` and `never`: of each node for itself, or of all together (`never` all of them at once, `always` some of them). */
export class Throughout implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #rule: StateRule;
  readonly #condition: Condition;
  readonly #breaches: Breaches<Broken>;
  readonly #isTogether: boolean;
  /** Any of those it means has been in the state. */
  #hasBegun = false;

  constructor(context: CheckerContext, rule: StateRule) {
    this.#context = context;
    this.#rule = rule;
    this.#condition = new Condition(rule, context.run);
    this.#isTogether = rule.who !== undefined && rule.who.how === (rule.kind === "never" ? "all" : "some");
    // A program records one state after the other: what they are together counts once they have lasted.
    this.#breaches = new Breaches(rule.lasting ?? (Object.keys(rule.wanted).length > 1 ? 1 : 0));
  }

  on(record: TraceRecord): void {
    if (record.kind !== "state") return;
    const changes = this.#condition.on(record);
    if (changes.length === 0) return;
    this.#context.judged(changes.length);
    this.#hasBegun ||= changes.some(({ answer }) => answer === "so");
    if (this.#isTogether) {
      const nodes = this.#rule.who?.nodes ?? [];
      const isEnd = changes.some((one) => one.isEnd);
      const state = wantedText(this.#rule.wanted);
      const what =
        this.#rule.kind === "never"
          ? `${nodes.join(", ")} are all ${state}`
          : `none of ${nodes.join(", ")} is ${state}`;
      this.#mark(TOGETHER, record, isEnd, this.#areBroken(nodes) && { nodes, what });
      return;
    }
    for (const one of changes) {
      const { node, part, isEnd } = one;
      const what = `${node} became ${this.#condition.said(node, part)}`;
      this.#mark(`${node}${part}`, record, isEnd, this.#isBroken(one) && { nodes: [node], what });
    }
  }

  /** From now on something is broken, or nothing is. */
  #mark(key: string, { id, time }: TraceRecord, isEnd: boolean, broken: Omit<Broken, "record"> | false): void {
    if (broken === false) this.#breaches.end(key, time, isEnd);
    else this.#breaches.begin(key, time, { ...broken, record: id });
  }

  #isBroken({ answer }: Standing): boolean {
    return answer === (this.#rule.kind === "never" ? "so" : "not");
  }

  #areBroken(nodes: readonly string[]): boolean {
    const areIn = nodes.filter((node) => this.#condition.isIn(node));
    return this.#rule.kind === "never" ? areIn.length === nodes.length : areIn.length === 0 && this.#hasBegun;
  }

  end(endTime: number): void {
    const breach = this.#breaches.finish(endTime);
    if (breach === undefined) {
      const { silence, others } = this.#condition;
      // Some of them are always in it from the first one on.
      const neverBegan = this.#isTogether && this.#rule.kind === "always" && !this.#hasBegun;
      if (silence !== undefined || neverBegan) this.#context.notApplicable(silence ?? others);
      return;
    }
    const { what, from, to } = breach;
    this.#context.violated({
      record: what.record,
      time: from,
      nodes: what.nodes,
      message: `${what.what} at ${formatSeconds(from)}`,
      expected: sentenceOf(this.#rule),
      observed: `it lasted ${to === endTime ? "to the end of the run" : `until ${formatSeconds(to)}`}`,
    });
  }
}
