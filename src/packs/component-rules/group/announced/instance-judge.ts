import type { Neighbourhoods } from "../../../../lab/checkers/faults/neighbourhoods.ts";
import { Views } from "../../../../lab/checkers/views/views.ts";
import type { Subscriptions, TraceListener } from "../../../../trace/listeners.ts";
import type { Micros, TraceRecord } from "../../../../trace/record.ts";
import { clusterOf } from "../cluster.ts";
import { createDispatcher } from "./dispatch.ts";
import { createTranslator, runsRaftInService, type Translator } from "./instance-records.ts";
import type { Instance, Instances } from "./instances.ts";
import { RECONNECTING, Reconnects } from "./reconnects.ts";
import { RulePart, type PartedRule } from "./rule-part.ts";

export interface InstanceJudgeOptions {
  /** All instances of its cluster. */
  readonly all: Instances;
  readonly rules: readonly PartedRule[];
  readonly neighbourhoods: Neighbourhoods;
}

/** All rules for one instance, with views of their own that have its members and settings. */
export class InstanceJudge {
  readonly instance: Instance;
  /** In the order of the rules. */
  readonly parts: readonly RulePart[];
  readonly #views: Views;
  readonly #listeners: readonly TraceListener[];
  readonly #reconnects: Reconnects | undefined;
  readonly #translate: Translator;
  readonly #dispatch: (record: TraceRecord) => void;
  #isReplaced = false;

  constructor(instance: Instance, { all, rules, neighbourhoods }: InstanceJudgeOptions) {
    const { run, members } = instance;
    const needsReconnects = runsRaftInService(instance) && run.evidence?.raft?.isDirect === false;
    this.instance = instance;
    this.#reconnects = needsReconnects ? new Reconnects(instance, neighbourhoods.listNear(members)) : undefined;
    this.#translate = createTranslator(instance, all, this.#reconnects);
    this.#views = new Views(needsReconnects ? { ...run, faults: [...run.faults, RECONNECTING] } : run);
    // Without messages, the states alone would let deadlines pass late.
    if (!instance.isWhole) this.#views.timetable({ triggers: ["point"] });
    this.parts = rules.map((rule) => new RulePart(rule, this.#views));
    this.#listeners = this.#views.listeners(this.parts);
    this.#dispatch = createDispatcher(this.#listeners, clusterOf(this.#views));
  }

  /** Judges a record of the run. */
  on(record: TraceRecord): void {
    for (const own of this.#translate(record)) this.#dispatch(own);
  }

  /** Lets the rules of an instance that {@link Instance.isWhole} read the further records themselves, which is faster than {@link on}. */
  subscribe(subscriptions: Subscriptions): void {
    const isReplaced = (): boolean => this.#isReplaced;
    for (const listener of this.#listeners) {
      const target = listener.target ?? listener;
      subscriptions.add({
        triggers: listener.triggers,
        target,
        on: (record) => target.on(record),
        get isDone() {
          return isReplaced() || listener.isDone === true;
        },
      });
    }
  }

  /** Other instances take its place. What its rules have reported stands. */
  replace(): void {
    this.#isReplaced = true;
    for (const part of this.parts) part.isDone = true;
  }

  end(endTime: Micros): void {
    this.#views.end(endTime);
    const reconnectingSince = this.#reconnects?.since;
    for (const part of this.parts) {
      if (reconnectingSince !== undefined) part.reportSuspendedLimit(reconnectingSince);
      part.end(endTime);
    }
  }
}
