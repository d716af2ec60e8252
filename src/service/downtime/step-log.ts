// Follows the steps of one workload, and keeps only the gaps between two good answers in which something went wrong.
import type { Micros } from "../../trace/record.ts";
import { isFailure, type Attempt } from "../outages/attempt.ts";
import type { Span } from "../regular/tally.ts";
import { Backlog, findOnset, type Begun, type Trouble } from "./backlog.ts";
import { NO_RHYTHM, RhythmTally, type Rhythm } from "./rhythm.ts";
import type { Gap } from "./work-log.ts";

/** Plain data. */
export interface StepInterruption extends Gap, Trouble {
  /** The last answer that each other step had got by then. A client that fails or waits does not send those either. */
  readonly others: ReadonlyMap<string, Micros>;
}

/** Plain data. */
export interface StepHistory {
  readonly step: string;
  /** Before the first fault. */
  readonly calm: Rhythm;
  readonly interruptions: readonly StepInterruption[];
  /** From each refusal, such as a 409, to the next good answer. Empty if it was also refused before the first fault. */
  readonly refusals: readonly (Span & { readonly isOpen?: true })[];
  /** The longest waits for any answer under faults. Each is longer than all later ones. */
  readonly waits: readonly Wait[];
}

export interface Wait extends Span {
  readonly isOpen: boolean;
  /** True if the client's own time limit has ended it. */
  readonly hasGivenUp?: boolean;
}

/** Plain data. */
export interface LoadHistory {
  /** The time between two rounds of any clients. */
  readonly gap: Micros;
  readonly steps: readonly StepHistory[];
  readonly sendsLaterSteps?: boolean | undefined;
}

/** An operation that has begun. Only its end says for certain which step it belongs to. */
export interface BegunOperation extends Begun {
  readonly name: string;
  readonly guess: Step;
}

class Step {
  readonly backlog = new Backlog();
  readonly tally = new RhythmTally();
  readonly interruptions: StepInterruption[] = [];
  readonly refusals: Span[] = [];
  readonly waits: Wait[] = [];
  calm = NO_RHYTHM;
  /** The longest wait for an answer of any kind. */
  waitMax: Micros = 0;
  attempts = 0;
  skippedAt: Micros = -Infinity;
  isUsuallyRefused = false;
  refusedSince: Micros = Infinity;
  /** After a failure: the time by which it would have been sent again, if it were part of every round. */
  endsBy: Micros = Infinity;
}

export class LoadLog {
  readonly #gap: Micros;
  readonly #steps = new Map<string, Step>();
  /** By the names of operations. */
  readonly #guesses = new Map<string, Step>();
  readonly #open = new Set<BegunOperation>();
  /** The steps that have failed since the last good answer to any step. */
  readonly #failed = new Set<Step>();
  #hasFaults = false;
  #firstSuccessAt: Micros = Infinity;

  constructor(gap: Micros) {
    this.#gap = gap;
  }

  /** The steps that have had an attempt. */
  listNames(): string[] {
    return [...this.#steps].flatMap(([name, { attempts }]) => (attempts > 0 ? name : []));
  }

  /** By step: the longest wait for any answer. */
  readWaits(): Map<string, Micros> {
    return new Map([...this.#steps].map(([name, { waitMax }]) => [name, waitMax]));
  }

  onFault(): void {
    if (this.#hasFaults) return;
    this.#hasFaults = true;
    for (const step of this.#steps.values()) step.calm = { ...step.tally.read(), latency: step.waitMax };
  }

  begin(name: string, time: Micros): BegunOperation {
    const guess = this.#guesses.get(name) ?? this.#findStep(name);
    // A step fails at 10 s, other steps succeed from 12 s on, and the step is next sent at 60 s. If it then succeeds,
    // its downtime ends at 12 s (`endsBy`). A step that is sent again by `endsBy` needs no such estimate.
    if (time <= guess.endsBy) guess.endsBy = Infinity;
    const operation = { name, guess, begunAt: time };
    guess.backlog.begin(operation);
    this.#open.add(operation);
    return operation;
  }

  /** A step that its client leaves out has no downtime of its own. */
  skip(name: string, time: Micros): void {
    this.#findStep(name).skippedAt = time;
  }

  /** Forgets an operation that is no part of the load. */
  drop(operation: BegunOperation): void {
    operation.guess.backlog.drop(operation);
    this.#open.delete(operation);
  }

  end(operation: BegunOperation, attempt: Attempt): void {
    const { begunAt, time, hasGivenUp = false, waitsSince = begunAt } = attempt;
    const step = this.#findStep(attempt.step);
    this.#open.delete(operation);
    step.attempts++;
    if (step !== operation.guess) {
      this.#guesses.set(operation.name, step);
      if (operation.guess.backlog.drop(operation)) step.backlog.begin(operation);
    }
    if (this.#hasFaults) addWait(step.waits, { from: waitsSince, to: time, isOpen: false, hasGivenUp });
    else if (waitsSince >= this.#firstSuccessAt) step.waitMax = Math.max(step.waitMax, time - waitsSince);

    if (!isFailure(attempt)) return this.#noteAnswer(step, attempt);
    step.tally.addError(begunAt, attempt.text);
    if (step.calm.errors.includes(attempt.text)) step.backlog.drop(operation);
    else {
      step.backlog.fail(operation, attempt.text);
      step.endsBy = Infinity;
      this.#failed.add(step);
    }
  }

  /** A step that has failed is not known to suffer beyond this time, unless it fails again. */
  endFailuresBy(time: Micros): void {
    if (this.#failed.size === 0) return;
    for (const step of this.#failed) step.endsBy = time;
    this.#failed.clear();
  }

  /** @param end  The end of the load, or `now` while it goes on. */
  read(now: Micros, end: Micros): LoadHistory {
    const steps = this.listNames().map((name): StepHistory => {
      const step = this.#findStep(name);
      const { calm, refusedSince } = step;
      const waiting = [...this.#open].find(({ guess }) => guess === step);
      const to = waiting === undefined ? Math.min(end, step.endsBy) : now;
      const open = this.#describeGap(step, step.backlog.read(), { to, isOpen: true });
      return {
        step: name,
        calm,
        interruptions: [...step.interruptions, open],
        refusals:
          refusedSince < end ? [...step.refusals, { from: refusedSince, to: end, isOpen: true }] : [...step.refusals],
        waits: waiting ? [...step.waits, { from: waiting.begunAt, to: now, isOpen: true }] : [...step.waits],
      };
    });
    return { gap: this.#gap, steps };
  }

  #noteAnswer(step: Step, { begunAt, time, grade }: Attempt): void {
    const trouble = step.backlog.settle(begunAt);
    if (this.#hasFaults) {
      const gap = { after: step.tally.lastAt, to: time };
      const { latency, errors } = step.calm;
      const hasWaited = findOnset({ ...trouble, failures: [] }, gap, { latency, errors, meanGap: this.#gap }) < time;
      if (hasWaited || trouble.failures.length > 0) {
        const to = hasWaited ? time : Math.min(time, step.endsBy);
        step.interruptions.push(this.#describeGap(step, trouble, { to, isOpen: false }));
      }
    }
    step.endsBy = Infinity;
    step.tally.addSuccess(begunAt, time);
    this.#failed.delete(step);

    if (grade === "refused") {
      step.isUsuallyRefused ||= !this.#hasFaults && begunAt >= this.#firstSuccessAt;
      if (this.#hasFaults && !step.isUsuallyRefused) step.refusedSince = Math.min(step.refusedSince, begunAt);
      return;
    }
    if (step.refusedSince < time) step.refusals.push({ from: step.refusedSince, to: time });
    step.refusedSince = Infinity;
    this.#firstSuccessAt = Math.min(this.#firstSuccessAt, time);
    this.endFailuresBy(time + this.#gap);
  }

  #describeGap(step: Step, trouble: Trouble, end: Pick<Gap, "to" | "isOpen">): StepInterruption {
    const others = [...this.#steps].filter(([, other]) => other !== step);
    return {
      ...trouble,
      ...end,
      after: step.tally.lastAt,
      others: new Map(others.map(([name, { tally, skippedAt }]) => [name, Math.max(tally.lastAt, skippedAt)])),
    };
  }

  #findStep(name: string): Step {
    return this.#steps.getOrInsertComputed(name, () => new Step());
  }
}

/** Keeps the longest wait since any moment, and nothing else. */
function addWait(waits: Wait[], wait: Wait): void {
  const length = wait.to - wait.from;
  for (let last = waits.at(-1); last !== undefined && last.to - last.from <= length; last = waits.at(-1)) waits.pop();
  waits.push(wait);
}
