// Counts the requests of a workload that were due and got no good answer.
//
// A client that waits for each answer sends nothing while it hangs, so a count of failed requests would reward hanging. This is known
// as coordinated omission. Each turn that a client skips therefore shares the fate of the turn that blocked it.
//
// An example. At 10 requests a second with a timeout of 10 s, a server is paused for 37 s. Three requests time out, and the fourth is
// answered at 37 s. The turns of the first 27 s are unserved. Later ones would have had their answers before their own timeouts.
import type { Micros } from "../../trace/record.ts";
import type { LoadFacts } from "../../lab/checkers/facts.ts";
import { isFailure, type Attempt } from "./attempt.ts";

/** One request with its retries, or one round of requests. */
interface Turn {
  readonly begunAt: Micros;
  readonly servedSteps: string[];
  last?: Attempt;
  /** The last failure of a step that was not served in the end. A round may go on after it. */
  failure?: Attempt | undefined;
  /** The same for the first such step. */
  first?: Attempt | undefined;
  /** The times at which the last one has failed. */
  failedAt: Micros[];
}

/** A turn that ended without a good answer. */
export interface Loss {
  readonly attempt: Attempt;
  /** The failure at which its round would have ended, had it sent no later steps. */
  readonly first: Attempt;
  readonly begunAt: Micros;
  /** Its failed request, and the rest of its round. */
  readonly requests: number;
  /** The steps of its round that were served before it. */
  readonly servedSteps: readonly string[];
  /** The client's turns from `begunAt` to this time would have fared alike. Absent until it begins another. */
  until?: Micros;
}

export class Demand {
  /** The times of the failed attempts whose step a retry has served. */
  readonly curedAt: Micros[] = [];
  readonly #facts: LoadFacts;
  readonly #losses: Loss[] = [];
  readonly #turns = new Map<string, Turn>();
  /** By client: the loss just before its current turn. */
  readonly #latest = new Map<string, Loss>();
  readonly #ends = new Map<string, Micros>();
  readonly #calm = { turns: 0, busy: 0 };
  #firstFaultAt: Micros = Infinity;

  constructor(facts: LoadFacts) {
    this.#facts = facts;
  }

  /** The time between two turns of a client. One that cannot keep its rate without faults skips turns anyway. */
  get period(): Micros {
    const { turns, busy } = this.#calm;
    return Math.max(this.#facts.period, turns === 0 ? 0 : busy / turns);
  }

  onFault(time: Micros): void {
    this.#firstFaultAt = Math.min(this.#firstFaultAt, time);
  }

  /** No turn of this client is due after that time. */
  setEnd(client: string, time: Micros): void {
    this.#ends.set(client, time);
  }

  findEnd(client: string): Micros {
    return this.#ends.get(client) ?? Infinity;
  }

  beginTurn(client: string, time: Micros): void {
    const turn = this.#turns.get(client);
    const loss = turn && this.#findLoss(turn);
    if (loss !== undefined) {
      loss.until = time;
      this.#losses.push(loss);
      this.#latest.set(client, loss);
    } else if (turn?.last !== undefined && turn.last.time < this.#firstFaultAt) {
      this.#calm.turns++;
      this.#calm.busy += turn.last.time - turn.begunAt;
    }
    this.#turns.set(client, { begunAt: time, servedSteps: [], failedAt: [] });
  }

  add(attempt: Attempt): void {
    const { client, step, grade, time } = attempt;
    const turn = this.#turns.getOrInsertComputed(client, (): Turn => ({
      begunAt: attempt.begunAt,
      servedSteps: [],
      failedAt: [],
    }));
    const isPoll = turn.last?.step === step && turn.last.grade === "served";
    turn.last = attempt;
    if (isFailure(attempt)) {
      turn.failedAt = [...(turn.failure?.step === step ? turn.failedAt : []), time];
      turn.failure = attempt;
      if (turn.first === undefined || turn.first.step === step) turn.first = attempt;
    } else if (turn.failure?.step === step) {
      this.curedAt.push(...turn.failedAt);
      turn.failure = undefined;
      if (turn.first?.step === step) turn.first = undefined;
    }
    if (grade !== "served") return;
    if (!isPoll) turn.servedSteps.push(step);

    const loss = this.#latest.get(client);
    if (loss === undefined || (this.#facts.roundSize > 1 && loss.attempt.step !== step)) return;
    this.#latest.delete(client);
    if (loss.attempt.grade !== "unanswered") return;
    const patience = loss.attempt.time - loss.begunAt;
    loss.until = Math.min(loss.until ?? time, Math.max(loss.begunAt + this.period, time - patience));
  }

  /** All losses so far, each with the requests of the turns that it made its client skip. After a short random pause that is negative. */
  listLosses(now: Micros): (Loss & { readonly skipped: number })[] {
    const open = [...this.#turns.values()].flatMap((turn) => this.#findLoss(turn) ?? []);
    return [...this.#losses, ...open].map((loss) => {
      const { attempt, begunAt, requests, until = now } = loss;
      const end = Math.max(begunAt + this.period, Math.min(now, this.findEnd(attempt.client)));
      const turns = (Math.min(until, end) - begunAt) / this.period;
      return { ...loss, skipped: this.#facts.skipsTurns ? (turns - 1) * requests : 0 };
    });
  }

  #findLoss({ last, failure, first, begunAt, servedSteps }: Turn): Loss | undefined {
    const attempt = last?.grade === "served" ? failure : last;
    if (attempt === undefined) return undefined;
    return {
      attempt,
      first: first ?? attempt,
      begunAt,
      servedSteps,
      requests: Math.max(1, this.#facts.roundSize - servedSteps.length),
    };
  }
}
