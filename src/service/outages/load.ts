// What the clients of one workload have got.
import { getOrAdd } from "../../trace/maps.ts";
import type { Micros } from "../../trace/record.ts";
import type { LoadFacts } from "../../lab/checkers/facts.ts";
import { isFailure, nameReply, type Attempt } from "./attempt.ts";
import { Demand } from "./demand.ts";
import { Pauses, type Pause, type PauseHistory } from "./pauses.ts";

/** The attempts of one step that have failed alike. The counts begin again at each start or end of a fault. */
export interface FailureSeries {
  readonly first: Attempt;
  last: Attempt;
  count: number;
  /** {@link Load.answeredFor} at the first and the last of them. */
  firstMark: Micros;
  lastMark: Micros;
}

/** Plain data. */
export interface StepHistory {
  readonly step: string;
  readonly withoutSuccess: PauseHistory;
  /** The same if a refusal counts as an answer, for a step that is also refused without faults. */
  readonly withoutAnswer: PauseHistory;
}

export class Load {
  readonly facts: LoadFacts;
  readonly demand: Demand;
  /** By {@link nameReply}. */
  readonly failures = new Map<string, FailureSeries>();
  /** For how long the clients have got answers since the last start or end of a fault. It stands still while they fail or rest. */
  answeredFor: Micros = 0;
  /** The attempts in that time. */
  attempts = 0;
  firstSuccessAt: Micros = Infinity;
  lastAttemptAt: Micros = -Infinity;
  #hasFaults = false;
  readonly #steps = new Map<string, { readonly successes: Wait; readonly answers: Wait }>();
  /** The waits that have had a failure since the last success of any step. */
  readonly #failed = new Set<Wait>();

  constructor(facts: LoadFacts) {
    this.facts = facts;
    this.demand = new Demand(facts);
  }

  onFault(time: Micros): void {
    this.#hasFaults = true;
    this.demand.onFault(time);
    this.answeredFor = 0;
    this.attempts = 0;
    for (const series of this.failures.values()) Object.assign(series, { count: 0, firstMark: 0, lastMark: 0 });
  }

  add(attempt: Attempt): void {
    const { step, grade, time, begunAt } = attempt;
    const { period, roundSize, clients } = this.facts;
    this.attempts++;
    this.lastAttemptAt = time;
    this.demand.add(attempt);
    if (isFailure(attempt)) this.#addFailure(attempt);
    else
      this.answeredFor += Math.max(period / roundSize, Math.min(time - begunAt, this.demand.period)) / clients.length;

    const gap = period / clients.length;
    const { successes, answers } = getOrAdd(this.#steps, step, () => ({
      successes: new Wait(gap),
      answers: new Wait(gap),
    }));
    this.#addTo(successes, attempt, grade === "served");
    this.#addTo(answers, attempt, !isFailure(attempt));
    if (grade !== "served") return;
    this.firstSuccessAt = Math.min(this.firstSuccessAt, time);
    this.endWaitsBy(time + period);
  }

  /** A step that has failed is not known to suffer beyond this time, unless it fails again. It may be sent seldom, or no more. */
  endWaitsBy(time: Micros): void {
    if (this.#failed.size === 0) return;
    for (const wait of this.#failed) wait.endsBy = time;
    this.#failed.clear();
  }

  readSteps(now: Micros): StepHistory[] {
    const loadEnd = this.facts.clients.reduce((end, id) => Math.max(end, this.demand.findEnd(id)), this.lastAttemptAt);
    const end = Math.min(now, loadEnd);
    return [...this.#steps].map(([step, { successes, answers }]) => ({
      step,
      withoutSuccess: successes.read(end),
      withoutAnswer: answers.read(end),
    }));
  }

  #addTo(wait: Wait, attempt: Attempt, isGood: boolean): void {
    if (isGood) return wait.end(attempt, this.#hasFaults);
    wait.prolong(attempt);
    this.#failed.add(wait);
  }

  #addFailure(last: Attempt): void {
    const series = getOrAdd(this.failures, nameReply(last), () => ({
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

/** The clients' wait for the next good answer to one step. */
class Wait {
  endsBy: Micros = Infinity;
  readonly #pauses: Pauses;
  /** The start of the first attempt that has failed since the last good answer. */
  #since: Micros = Infinity;
  #usualLatency: Micros = 0;

  constructor(usualGap: Micros) {
    this.#pauses = new Pauses(usualGap);
  }

  prolong({ begunAt }: Attempt): void {
    this.#since = Math.min(this.#since, begunAt);
    this.endsBy = Infinity;
  }

  end({ begunAt, time }: Attempt, hasFaults: boolean): void {
    if (!hasFaults) this.#usualLatency = time - begunAt;
    const wasInterrupted = this.#since < Infinity && begunAt > this.endsBy;
    this.#since = Math.min(this.#since, begunAt);
    this.#pauses.addSuccess(time, hasFaults, this.#findMissed(wasInterrupted ? this.endsBy : time));
    this.#since = Infinity;
  }

  read(now: Micros): PauseHistory {
    return this.#pauses.read(this.#since === Infinity ? undefined : this.#findMissed(Math.min(now, this.endsBy)));
  }

  #findMissed(to: Micros): Pick<Pause, "dueAt" | "to"> {
    return { dueAt: this.#since + this.#usualLatency, to };
  }
}
