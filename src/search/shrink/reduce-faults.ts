// Removes the faults that a failure does not need. A storm is shrunk in time first, since a trial costs as much as the time that it simulates:
//
//   1. The faults after the failure and those without an effect go, and the load ends when the failure is due.
//   2. If only the final reads saw the failure, a bisection finds the fault that completed the damage. These trials repeat the run up
//      to their cut, so they need no luck.
//   3. Cuts of time and removals of faults compete. The one that promises most for its cost is tried next, each time with another timing.
//      So the last few faults, moved to the start, get many trials before a long run gets one.
//
// A change of timing alone can lose a rare race. So the remaining faults also run with other timings, and the rarer the failure is in
// those *controls*, the more often it must vanish without a fault before that fault counts as needed.
import { dropFaults } from "../../lab/scenario/drop-faults.ts";
import type { FaultInput, ScenarioInput } from "../../lab/scenario/model.ts";
import { listTestedFaults } from "../../lab/scenario/start-order.ts";
import { withoutPowerLoss } from "../../plans/harshness.ts";
import { microsOf } from "../../sim/faults/drawing.ts";
import { formatDuration } from "../../text/units.ts";
import type { Micros } from "../../trace/record.ts";
import { withFaults, withoutFaults } from "./candidates.ts";
import { chooseTiming, cutOut, listBreaks, listProposals, nameFaults, type Proposal } from "./changes.ts";
import type { Course } from "./course.ts";
import { ddmin } from "../../data/ddmin.ts";
import { endWhenDue, retime, type Change, type Timing } from "./retime.ts";
import { pinFiles } from "./tidy.ts";

export interface TrialOptions {
  /** A run that has not failed by then passes. */
  readonly deadline?: Micros | undefined;
  /** True if it must also pass without its faults. */
  readonly isCheckedWithoutFaults?: boolean;
}

/** The shrinker, as these steps see it. */
export interface Trials {
  /** The smallest scenario so far, and the course of its run. */
  readonly current: () => { readonly input: ScenarioInput; readonly course: Course };
  /** Runs a candidate, and keeps it if it fails in the same way. @returns true if it was kept. */
  readonly tryChanged: (candidate: ScenarioInput, what: string) => Promise<boolean>;
  /** The same for a candidate that lacks some faults. If the failure vanishes, that counts as evidence for them. */
  readonly tryFewer: (candidate: ScenarioInput, what: string, options?: TrialOptions) => Promise<boolean>;
  /** Runs a candidate, and does not keep it. */
  readonly fails: (candidate: ScenarioInput, options: TrialOptions) => Promise<boolean>;
  /** False once a further trial would end the shrinking. */
  readonly hasBudget: () => boolean;
  /** The ids of the faults that the user wrote. They may go, but keep their times. */
  readonly written: readonly string[];
}

/** The trials without a needed fault. */
const EVIDENCE = {
  /** They are enough once the same number of controls would have failed so often. */
  expectedFailures: 2,
  /** For a failure that no control repeats. */
  max: 48,
  /** When the budget is over, so many are accepted for any failure. */
  enough: 8,
};
/** A cut that removes no fault only saves time, so it gets no more trials than these. */
const PLAIN_CUT_TRIALS = 3;

/** For faults that follow the calls of single requests, so that the removal of one does not move the others. */
export async function reduceUntimedFaults(trials: Trials): Promise<void> {
  await removeParts(trials);
  if (await joinNeighbours(trials)) await removeParts(trials);
}

/** Ends when each remaining fault is known to be needed. */
export async function reduceStorm(trials: Trials): Promise<void> {
  const { current, tryChanged, tryFewer, hasBudget } = trials;
  await trim(trials);
  if (!current().course.isSeenInLoad) await bisectEnd(trials);
  await new Contest(trials).run();
  if (listTestedFaults(current().input).length === 1) await tryFewer(withoutFaults(current().input), "no fault");

  const tidy = async (change: (input: ScenarioInput, course: Course) => ScenarioInput | undefined, what: string) => {
    const { input, course } = current();
    const changed = change(input, course) ?? input;
    if (hasBudget() && JSON.stringify(changed) !== JSON.stringify(input)) await tryChanged(changed, what);
  };
  await tidy(
    (input, { scenario }) => (scenario.explore?.without.includes("kills") ? undefined : withoutPowerLoss(input)),
    "a kill in place of a power loss",
  );
  await tidy(endWhenDue, "a shorter load");
  await tidy((input, course) => pinFiles(input, course, { isExact: true }), "a named file");
}

/** Takes out what cannot have mattered. The first candidate changes most, and the last one least. */
async function trim({ current, tryChanged }: Trials): Promise<void> {
  const { input, course } = current();
  const { of, failedAt } = course;
  const pinned = pinFiles(input, course, { isExact: false });
  const isLate = (fault: FaultInput): boolean => of(fault).from < 0 || of(fault).from > failedAt;
  const without = (whole: ScenarioInput, isGone: (fault: FaultInput) => boolean): ScenarioInput =>
    retime(whole, course, { removed: listTestedFaults(whole).filter(isGone) }).input;
  const effective = without(pinned, (fault) => isLate(fault) || !of(fault).hadEffect);
  const early = without(input, isLate);
  // Even the same scenario is worth a trial, which shows whether a run can end at its violation.
  for (const candidate of [endWhenDue(effective, course), endWhenDue(early, course), early])
    if (await tryChanged(candidate, "no fault after the failure")) return;
}

async function bisectEnd(trials: Trials): Promise<void> {
  for (let tooFew = 0; ;) {
    const { input, course } = trials.current();
    const breaks = listBreaks(input, course);
    if (breaks.length - tooFew < 2) return;
    const count = Math.floor((tooFew + breaks.length) / 2);
    const end = Math.max(...listTestedFaults(input).map((fault) => course.of(fault).to));
    const change = cutOut(input, course, { from: breaks[count] as Micros, to: end + 1 });
    if (!(await tryChange(trials, change, {}))) tooFew = count;
    else if (listBreaks(trials.current().input, trials.current().course).length >= breaks.length) return;
  }
}

function tryChange({ current, tryFewer, written }: Trials, change: Change, timing: Timing): Promise<boolean> {
  const { input, course } = current();
  const { cut, removed } = change;
  const kept = listTestedFaults(input).filter((fault) => !removed.includes(fault));
  const movesWritten = kept.some(
    (fault) => written.includes(fault.id ?? "") && course.of(fault).to > (cut?.from ?? Infinity),
  );
  if (movesWritten) return Promise.resolve(false);
  const { input: candidate, deadline } = retime(input, course, { ...change, ...timing, written });
  // A check that counts requests fails with fewer of them, whatever the faults.
  const countsRequests = (input.finally ?? []).length + (input.expect ?? []).length > 0;
  const isCheckedWithoutFaults = cut !== undefined && countsRequests;
  return tryFewer(candidate, `faults ${nameFaults(kept)}`, { deadline, isCheckedWithoutFaults });
}

const CONTROL = "control";

/** The third step. */
class Contest {
  readonly #trials: Trials;
  /** By the name of a proposal: all its trials, and those since the scenario last changed. */
  readonly #tries = new Map<string, number>();
  readonly #recentTries = new Map<string, number>();
  /** The recent controls that have failed. */
  #recurrences = 0;

  constructor(trials: Trials) {
    this.#trials = trials;
  }

  async run(): Promise<void> {
    const { current, fails, written } = this.#trials;
    for (let next = this.#choose(); next !== undefined; next = this.#choose()) {
      const attempt = this.#countRecent(next.name);
      this.#tries.set(next.name, (this.#tries.get(next.name) ?? 0) + 1);
      this.#recentTries.set(next.name, attempt + 1);
      if (next.name === CONTROL) {
        const timing = chooseTiming(current(), next, attempt + 1);
        const { input, deadline } = retime(current().input, current().course, { ...next, ...timing, written });
        if (await fails(input, { deadline })) this.#recurrences++;
      } else if (await tryChange(this.#trials, next, chooseTiming(current(), next, attempt))) {
        // The trials of this change were the first controls of its result.
        this.#recentTries.clear();
        this.#recentTries.set(CONTROL, attempt + 1);
        this.#recurrences = 1;
      }
    }
  }

  /** @returns `undefined` if nothing is left to try. */
  #choose(): Proposal | undefined {
    const { current, hasBudget } = this.#trials;
    const { input, course } = current();
    const proposals = listProposals(input, course);
    const singles = proposals.filter(({ cut, removed }) => cut === undefined && removed.length === 1);
    const rate = this.#recurrences / (this.#countRecent(CONTROL) + 1);
    const wanted = Math.min(Math.ceil(EVIDENCE.expectedFailures / rate), hasBudget() ? EVIDENCE.max : EVIDENCE.enough);
    const needed = singles.flatMap(({ name, removed }) => (this.#countRecent(name) >= wanted ? removed : []));
    const isDecided = needed.length === singles.length;
    if (isDecided && !hasBudget()) return undefined;
    const open = proposals.filter(({ name, removed }) =>
      removed.length === 0
        ? this.#countRecent(name) < PLAIN_CUT_TRIALS
        : !isDecided && !removed.some((fault) => needed.includes(fault)),
    );
    // A control tells nothing before each single fault has been tried, and it needs no more trials than those have had.
    const leastTries = Math.min(...singles.map(({ name }) => this.#countRecent(name)));
    if (!isDecided && this.#countRecent(CONTROL) < leastTries) return { name: CONTROL, removed: [], cost: 1, worth: 1 };
    // Suppose that half of all changes remove something needed, and that the others keep the failure at any rate from 0 to 1. After n
    // misses, the next trial then succeeds once in (n + 2)² times. So a system that needs its time does not spend all trials on cuts.
    const price = ({ name, cost, worth }: Proposal): number => {
      const odds = (this.#tries.get(name) ?? 0) + 2;
      return (cost * odds * odds) / worth;
    };
    return open.sort((a, b) => price(a) - price(b))[0];
  }

  #countRecent(name: string): number {
    return this.#recentTries.get(name) ?? 0;
  }
}

/** Delta debugging, from no fault at all. */
export async function removeParts({ current, tryFewer }: Trials): Promise<void> {
  const ids = listTestedFaults(current().input).map(({ id }) => id);
  if (ids.length === 0 || (await tryFewer(withoutFaults(current().input), "no fault"))) return;
  await ddmin(ids, async (kept) => {
    const { input, course } = current();
    const gone = listTestedFaults(input).flatMap(({ id }) => (kept.includes(id) ? [] : [id]));
    const fewer = withFaults(input, dropFaults(input.faults ?? [], gone, course));
    return kept.length > 0 && (await tryFewer(fewer, `faults ${kept.join(", ")}`));
  });
}

/** Two brief faults of one kind may only add up to a longer one. @returns true if one has taken the place of two. */
async function joinNeighbours({ current, tryChanged }: Trials): Promise<boolean> {
  const { input } = current();
  const timed = listTestedFaults(input).filter(({ at, until }) =>
    [at, until].every((time) => microsOf(time as string) > 0),
  );
  for (const [i, first] of timed.entries()) {
    const next = timed[i + 1];
    if (next?.kind !== first.kind || next.since !== first.since) continue;
    const until = formatDuration(Math.max(microsOf(first.until as string), microsOf(next.until as string)));
    const faults = (input.faults ?? []).flatMap((fault) =>
      fault === next ? [] : fault === first ? { ...first, until } : fault,
    );
    if (await tryChanged(withFaults(input, faults), "one longer fault")) return true;
  }
  return false;
}
