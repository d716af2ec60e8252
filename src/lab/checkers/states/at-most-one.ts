import type { StateRecord, TraceRecord } from "../../../trace/record.ts";
import { formatSeconds } from "../../../text/units.ts";
import type { Violation } from "../../../results/verdict.ts";
import type { CheckerContext, CheckerFold } from "../checker.ts";
import { Breaches, type Breach } from "./breaches.ts";
import { Condition, type Standing } from "./condition.ts";
import { Hindrances, type Hindrance } from "./hindrances.ts";
import { wantedText } from "./rule-text.ts";
import type { StateRule } from "./state-rule.ts";

interface Overlap {
  readonly earlier: Standing;
  readonly later: Standing;
  /** Obstacle that kept the earlier holder from releasing it: a pause, a cut, or another fault. */
  readonly hindrance: Hindrance | undefined;
}

/** Judges whether two nodes are in one state at a time; of a family of states (`lock>job-7`) each is judged for itself. */
export class AtMostOne implements CheckerFold {
  static readonly triggers = Hindrances.triggers;
  readonly #context: CheckerContext;
  readonly #rule: StateRule;
  readonly #condition: Condition;
  readonly #hindrances = new Hindrances();
  readonly #breaches: Breaches<Overlap>;
  /** Nodes in the state, earliest first, by part of the family. */
  readonly #holders = new Map<string, Map<string, Standing>>();

  constructor(context: CheckerContext, rule: StateRule) {
    this.#context = context;
    this.#rule = rule;
    this.#condition = new Condition(rule, context.run);
    // A release at the moment of the next acquisition is no overlap.
    this.#breaches = new Breaches(rule.lasting ?? 1);
  }

  on(record: TraceRecord): void {
    this.#hindrances.on(record);
    if (record.kind !== "state") return;
    for (const standing of this.#condition.on(record)) this.#change(standing, record);
  }

  #change(standing: Standing, { time }: StateRecord): void {
    const { node, part, answer, isEnd } = standing;
    const holders = this.#holders.get(part);
    if (answer === "so") {
      if (holders === undefined) this.#holders.set(part, new Map([[node, standing]]));
      else holders.set(node, standing);
      this.#context.judged();
    } else {
      const [earlier, later] = holders?.keys() ?? [];
      if (holders?.delete(node) !== true) return;
      if (node === earlier || node === later) this.#breaches.end(part, time, isEnd);
    }
    this.#look(part);
  }

  #look(part: string): void {
    const [earlier, later] = this.#holders.get(part)?.values() ?? [];
    if (earlier === undefined || later === undefined || this.#breaches.has(part)) return;
    const hindrance = this.#hindrances.since(earlier.since, [earlier.node, later.node]);
    this.#breaches.begin(part, later.since, { earlier, later, hindrance });
  }

  end(endTime: number): void {
    const breach = this.#breaches.finish(endTime);
    const { silence, others } = this.#condition;
    if (breach !== undefined) this.#context.violated(this.#violation(breach, endTime));
    else if (silence !== undefined || this.#holders.size === 0) this.#context.notApplicable(silence ?? others);
  }

  #violation({ what, from, to }: Breach<Overlap>, endTime: number): Violation {
    const { earlier, later, hindrance } = what;
    const state = wantedText(this.#rule.wanted, later.part);
    const why = hindrance === undefined ? "; no fault explains it" : `, ${hindrance.text}`;
    return {
      record: later.record,
      time: from,
      nodes: [earlier.node, later.node],
      message: `${later.node} became ${state} at ${formatSeconds(later.since)} while ${earlier.node} still was, since ${formatSeconds(earlier.since)}${why}`,
      expected: `at most one node that is ${state}`,
      observed: `two from ${formatSeconds(from)} ${to === endTime ? "to the end of the run" : `to ${formatSeconds(to)}`}`,
      related: [earlier.record, ...(hindrance === undefined ? [] : [hindrance.record])],
    };
  }
}
