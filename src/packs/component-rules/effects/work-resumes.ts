import { defineChecker, needsFault, type CheckerContext, type CheckerFold } from "../../../lab/checkers/checker.ts";
import type { LongRun, OtherRuns } from "../../../lab/checkers/other-runs.ts";
import { findObstacle } from "../../../service/recovery/inquiry.ts";
import { RegularWorkCheck } from "../../../service/recovery/regular-work-check.ts";
import type { Micros } from "../../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../../text/units.ts";
import type { Violation } from "../../../results/verdict.ts";
import { sentence } from "../../../text/words.ts";
import { ACTIVITY, type Activity } from "./activity.ts";
import { findBaseline, learnBeforeFaults, type Baseline } from "./baseline.ts";
import { findStalls, type Stall, type Stalls } from "./stalls.ts";
import { sortSteps } from "./words.ts";

/** A silence of this length is a failure. */
const SILENCE_MAX: Micros = 30_000_000;
/** Most runs end in the middle of something. A shorter silence is not worth a longer run. */
const SILENCE_MIN: Micros = 1_000_000;
/** The most by which a run is made longer. */
const EXTENSION_MAX: Micros = 300_000_000;

export const workResumes = defineChecker("work-resumes", {
  isAboutServices: true,
  title: "Work resumes after the faults",
  headline: "Work did not resume after the faults",
  rule: "After the faults, a service resumes the work that goes on without them.",
  details: [
    "A call or message that succeeds regularly in a control run succeeds again without a restart, and within `bound` if that is set.",
    `An election of ours gets a leader that can write, and no idle holder keeps a lock of ours, for longer than \`bound\`, by default at least ${formatDuration(SILENCE_MAX)}.`,
  ],
  unexercised: "no call or message of a service succeeds regularly until the end",
  // It applies to program files only, which no record identifies.
  needs: [],
  isAboutStoppedWork: true,
  triggers: [],
  takesBound: true,
  create: (context) => new WorkResumes(context),
});

class WorkResumes implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #activity: Activity;
  readonly #regular: RegularWorkCheck | undefined;
  #baseline: Baseline | undefined;
  /** The stalls at the end of a longer run, if one was made. */
  #later: readonly Stall[] | undefined;

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#activity = context.views.of(ACTIVITY);
    const isWanted = context.isListed || needsFault(context.run) === undefined;
    if (isWanted && findObstacle(context.run) === undefined)
      this.#regular = new RegularWorkCheck(context, "stopped", workResumes.name);
  }

  on(): void {
    // The view receives the records.
  }

  applies(): boolean {
    return this.#hasComponents() || this.#regular?.hasSubject === true;
  }

  async consult(runs: OtherRuns, endTime: Micros, hasFailed: boolean): Promise<void> {
    const hasComponents = this.#hasComponents();
    if (hasComponents) {
      await this.#awaitComponents(runs, endTime);
      if (this.#findViolation(this.#findStalls(endTime).stalls) !== undefined) this.#regular?.dismiss();
    }
    await this.#regular?.consult(runs, endTime, { hasFailed, hasComponents });
  }

  end(endTime: Micros): void {
    if (this.#hasComponents()) this.#judgeComponents(endTime);
    this.#regular?.reportResumption(endTime);
  }

  listLateFacts(): string[] {
    return this.#regular?.listLateFacts() ?? [];
  }

  #hasComponents(): boolean {
    const files = this.#context.run.stack?.files ?? [];
    return this.#activity.announcements.some(({ node }) => files.includes(node));
  }

  /** Continues the run for an election or a lock that is open at its end. */
  async #awaitComponents(runs: OtherRuns, endTime: Micros): Promise<void> {
    const activity = this.#activity;
    const baseline = (await findBaseline(activity, runs)) ?? learnBeforeFaults(activity, endTime);
    this.#baseline = baseline;
    const suspects = findStalls(activity, baseline, endTime).stalls.filter(isSuspect);
    if (suspects.some((stall) => this.#isProven(stall))) return;
    const extra = Math.max(0, ...suspects.map((stall) => this.#findLimit(stall) - stall.silence + SILENCE_MIN));
    if (extra === 0 || extra > EXTENSION_MAX) return;
    const carryOut = async (run: LongRun): Promise<Stall[]> => {
      const listOpen = (): Stall[] =>
        findStalls(run.read(ACTIVITY), baseline, run.now).stalls.filter((stall) => findSame(stall, suspects));
      await run.waitUntil(endTime + extra, () => listOpen().length === 0);
      return listOpen();
    };
    this.#later = (await runs.probeLongRun({ name: `components ${extra}`, views: [ACTIVITY], carryOut }, [])).value;
  }

  #findStalls(endTime: Micros): Stalls {
    return findStalls(this.#activity, this.#baseline ?? learnBeforeFaults(this.#activity, endTime), endTime);
  }

  #findViolation(stalls: readonly Stall[]): Violation | undefined {
    for (const stall of stalls.filter(isSuspect)) {
      const later = this.#later && findSame(stall, this.#later);
      const proof = [stall, later].find((one) => one !== undefined && this.#isProven(one));
      if (proof !== undefined) return describeStall(stall, proof);
    }
    return undefined;
  }

  #judgeComponents(endTime: Micros): void {
    const context = this.#context;
    const { count, stalls } = this.#findStalls(endTime);
    context.judged(count);
    const violation = this.#findViolation(stalls);
    if (violation !== undefined)
      return context.violated({ ...violation, facts: { ...violation.facts, isStall: true } });
    const open = stalls.filter((stall) => !this.#hasResumedLater(stall));
    const overdue = open.find((stall) => isSuspect(stall) && stall.silence > stall.bound);
    if (overdue !== undefined) return context.warn(describeStall(overdue, overdue).message);
    const [undecided] = open;
    if (undecided === undefined) return;
    const reason = undecided.excuse ?? "the run ended too soon after the faults";
    context.unchecked(
      `whether work resumes, because ${reason}; ${undecided.what} from ${formatSeconds(undecided.since)} on`,
    );
  }

  #hasResumedLater(stall: Stall): boolean {
    return this.#later !== undefined && isSuspect(stall) && findSame(stall, this.#later) === undefined;
  }

  #isProven(stall: Stall): boolean {
    return stall.excuse === undefined && stall.silence >= this.#findLimit(stall);
  }

  /** A bound that the scenario states replaces both of the rule's own. */
  #findLimit({ bound }: Stall): Micros {
    return this.#context.bound(Math.max(SILENCE_MAX, bound));
  }
}

function isSuspect({ excuse, silence, usual }: Stall): boolean {
  return excuse === undefined && silence >= Math.max(SILENCE_MIN, usual);
}

/** The same stall in a longer run, if nothing has happened in between. */
function findSame({ id, since }: Stall, stalls: readonly Stall[]): Stall | undefined {
  return stalls.find((other) => other.id === id && other.since === since);
}

/** @param proof  The same stall, or that of a longer run. */
function describeStall(stall: Stall, proof: Stall): Violation {
  const { nodes, what, since, until } = stall;
  const longer = proof === stall ? "" : `. A longer run shows the same until ${formatSeconds(proof.until)}`;
  const message = `${what} from ${formatSeconds(since)} to ${formatSeconds(until)}${longer}`;
  const text = sentence(message.replace(/^(the|no) /, (word) => word.charAt(0).toUpperCase() + word.slice(1)));
  const last = { record: -1, time: until, node: nodes[0], text, label: "no progress", isBad: true } as const;
  const steps = sortSteps(stall.steps).filter(({ time }) => time <= until);
  return {
    record: -1,
    time: until,
    since,
    nodes,
    headline: stall.headline,
    message,
    expected: stall.expected,
    observed: `no progress for ${formatDuration(Math.floor(proof.silence / 1_000_000) * 1_000_000)} without a fault`,
    related: steps.map(({ record }) => record),
    steps: [...steps, last],
  };
}
