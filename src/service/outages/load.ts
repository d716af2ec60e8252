// What the clients of one workload have got.
import type { Micros } from "../../trace/record.ts";
import type { LoadFacts } from "../../lab/checkers/facts.ts";
import { LoadLog, type BegunOperation, type LoadHistory } from "../downtime/step-log.ts";
import { isFailure, nameReply, type Attempt } from "./attempt.ts";
import { Demand } from "./demand.ts";

/** The attempts of one step that have failed alike. The counts begin again at each start or end of a fault. */
export interface FailureSeries {
  readonly first: Attempt;
  last: Attempt;
  count: number;
  /** {@link Load.answeredFor} at the first and the last of them. */
  firstMark: Micros;
  lastMark: Micros;
}

export class Load {
  readonly facts: LoadFacts;
  readonly demand: Demand;
  readonly steps: LoadLog;
  /** By {@link nameReply}. */
  readonly failures = new Map<string, FailureSeries>();
  readonly failedAttempts: Pick<Attempt, "begunAt" | "time">[] = [];
  /** For how long the clients have got answers since the last start or end of a fault. It stands still while they fail or rest. */
  answeredFor: Micros = 0;
  /** The attempts in that time. */
  attempts = 0;
  firstSuccessAt: Micros = Infinity;
  lastAttemptAt: Micros = -Infinity;

  constructor(facts: LoadFacts) {
    this.facts = facts;
    this.demand = new Demand(facts);
    this.steps = new LoadLog(facts.period / facts.clients.length);
  }

  onFault(time: Micros): void {
    this.steps.onFault();
    this.demand.onFault(time);
    this.answeredFor = 0;
    this.attempts = 0;
    for (const series of this.failures.values()) Object.assign(series, { count: 0, firstMark: 0, lastMark: 0 });
  }

  add(attempt: Attempt, operation: BegunOperation): void {
    const { grade, time, begunAt } = attempt;
    const { period, roundSize, clients } = this.facts;
    this.attempts++;
    this.lastAttemptAt = time;
    this.demand.add(attempt);
    if (isFailure(attempt)) this.#addFailure(attempt);
    else
      this.answeredFor += Math.max(period / roundSize, Math.min(time - begunAt, this.demand.period)) / clients.length;

    this.steps.end(operation, attempt);
    if (grade === "served") this.firstSuccessAt = Math.min(this.firstSuccessAt, time);
  }

  readSteps(now: Micros): LoadHistory {
    const loadEnd = this.facts.clients.reduce((end, id) => Math.max(end, this.demand.findEnd(id)), this.lastAttemptAt);
    return { ...this.steps.read(now, Math.min(now, loadEnd)), sendsLaterSteps: this.facts.sendsLaterSteps };
  }

  #addFailure(last: Attempt): void {
    this.failedAttempts.push({ begunAt: last.begunAt, time: last.time });
    const series = this.failures.getOrInsertComputed(nameReply(last), () => ({
      first: last,
      last,
      count: 0,
      firstMark: this.answeredFor,
      lastMark: 0,
    }));
    series.count++;
    series.lastMark = this.answeredFor;
    series.last = last;
  }
}
