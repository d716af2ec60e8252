import { defineChecker, type CheckerContext, type CheckerFold } from "../../../lab/checkers/checker.ts";
import type { OtherRuns } from "../../../lab/checkers/other-runs.ts";
import type { Micros } from "../../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../../trace/units.ts";
import type { Violation } from "../../../trace/verdict.ts";
import { sentence } from "../../../trace/words.ts";
import { ACTIVITY, type Activity } from "./activity.ts";
import { findBaseline, learnBeforeFaults, type Baseline } from "./baseline.ts";
import { findStalls, type Stall } from "./stalls.ts";
import { sortSteps } from "./words.ts";

/** A silence of this length is a failure, as in `recovers`. */
const SILENCE_MAX: Micros = 30_000_000;
/** Most runs end in the middle of something. A shorter silence is not worth a longer run. */
const SILENCE_MIN: Micros = 1_000_000;
/** The most by which a run is made longer. */
const EXTENSION_MAX: Micros = 300_000_000;

export const workResumes = defineChecker("work-resumes", {
  title: "Work resumes after the faults",
  headline: "Work did not resume after the faults",
  rule: "After the faults, a Node.js service with a lock, a fence or a breaker resumes its work.",
  details: [
    `A call that succeeds regularly without faults succeeds again within \`bound\`, by default at least ${formatDuration(SILENCE_MAX)}.`,
    "An election gets a leader that can write.",
    "No idle holder keeps a lock.",
  ],
  unexercised: "the service has no election and no regular work",
  // It applies to program files only, which no record identifies.
  needs: [],
  triggers: [],
  takesBound: true,
  create: (context) => new WorkResumes(context),
});

class WorkResumes implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #activity: Activity;
  #baseline: Baseline | undefined;
  /** The stalls at the end of a longer run, if one was made. */
  #later: readonly Stall[] | undefined;

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#activity = context.views.of(ACTIVITY);
  }

  on(): void {
    // The view receives the records.
  }

  applies(): boolean {
    const files = this.#context.run.stack?.files ?? [];
    return this.#activity.announcements.some(({ node }) => files.includes(node));
  }

  async consult(runs: OtherRuns, endTime: Micros): Promise<void> {
    const activity = this.#activity;
    if (!this.applies()) return;
    const baseline = (await findBaseline(activity, runs)) ?? learnBeforeFaults(activity, endTime);
    this.#baseline = baseline;
    const suspects = findStalls(activity, baseline, endTime).stalls.filter(isSuspect);
    if (suspects.some((stall) => this.#isProven(stall))) return;
    // More time does not help work whose clients have ended.
    const open = suspects.filter(({ until }) => until === endTime);
    const extra = Math.max(0, ...open.map((stall) => this.#findLimit(stall) - stall.silence + SILENCE_MIN));
    if (extra === 0 || extra > EXTENSION_MAX) return;
    const read = (longer: Activity, now: Micros): readonly Stall[] => findStalls(longer, baseline, now).stalls;
    const isEnough = (stalls: readonly Stall[]): boolean => !open.some((stall) => findSame(stall, stalls));
    this.#later = await runs.readLonger({ view: ACTIVITY, read }, { until: endTime + extra, isEnough });
  }

  end(endTime: Micros): void {
    const context = this.#context;
    const activity = this.#activity;
    if (!this.applies()) return;
    const { count, stalls } = findStalls(activity, this.#baseline ?? learnBeforeFaults(activity, endTime), endTime);
    context.judged(count);
    for (const stall of stalls.filter(isSuspect)) {
      const later = this.#later && findSame(stall, this.#later);
      const proof = [stall, later].find((one) => one !== undefined && this.#isProven(one));
      if (proof !== undefined) return context.violated(describeStall(stall, proof));
    }
    const open = stalls.filter((stall) => !this.#hasResumedLater(stall, endTime));
    const overdue = open.find((stall) => isSuspect(stall) && stall.silence > stall.bound);
    if (overdue !== undefined) return context.warn(describeStall(overdue, overdue).message);
    const [undecided] = open;
    if (undecided === undefined) return;
    const reason = undecided.excuse ?? "the run ended too soon after the faults";
    context.unchecked(
      `whether work resumes, because ${reason}; ${undecided.what} from ${formatSeconds(undecided.since)} on`,
    );
  }

  #hasResumedLater(stall: Stall, endTime: Micros): boolean {
    return this.#later !== undefined && stall.until === endTime && findSame(stall, this.#later) === undefined;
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
