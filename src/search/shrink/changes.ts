// The changes that may make a storm smaller, each with its price and its promise, and the timings with which one is tried.
import type { FaultInput, ScenarioInput } from "../../lab/scenario/model.ts";
import { listTestedFaults } from "../../lab/scenario/start-order.ts";
import type { Micros } from "../../trace/record.ts";
import type { Course } from "./course.ts";
import { findChangeTime, findDueTime, type Change, type Span, type Timing } from "./retime.ts";

export interface Proposal extends Change {
  /** The same in every run that still has these faults. */
  readonly name: string;
  /** The work of a trial that passes, as a share of the present run's. */
  readonly cost: number;
  /** The share of the problem that it would remove, times a guess of the chance that it does. */
  readonly worth: number;
}

/** Faults that start within this time of each other belong together, so no cut comes between them. */
const TOGETHER: Micros = 1_500_000;
/** A cut that saves less of a run is not worth its trials. One fault is better removed in place, which is evidence if it fails. */
const SAVING_MIN = { withFaults: 0.15, withOneAtMost: 0.45 };
/** So many faults are only removed in place, since the evidence for each is all that is left to get. */
const FEW_FAULTS = 3;
/** The start of a run costs about as much as writing so many records. */
const START_RECORDS = 2_000;
/** Guesses of the chance that a failure needs only the faults just before it, and that it needs no fault that only delays. */
const CHANCES = { recent: 0.5, withoutDelays: 0.4 };
/** The longest delay of a timing: a quarter of the time until the failure, within these bounds. */
const DELAY = { share: 1 / 4, min: 300_000, max: 5_000_000 };
/** A fault at a call tries so many calls in a row. */
const CALLS_TRIED = 3;
/** The multiples of this number spread evenly over an interval, however many are taken. */
const GOLDEN_RATIO = 0.618_033_988_75;

/** The moments at which a new group of faults starts, in order. */
export function listBreaks(input: ScenarioInput, { of }: Course): Micros[] {
  const starts = listTestedFaults(input).flatMap((fault) => (of(fault).from < 0 ? [] : of(fault).from));
  const breaks: Micros[] = [];
  for (const start of starts.sort((a, b) => a - b))
    if (start > (breaks.at(-1) ?? -Infinity) + TOGETHER) breaks.push(start);
  return breaks;
}

/** Takes out a span, with the faults that lie within it. */
export function cutOut(input: ScenarioInput, { of }: Course, cut: Span): Change {
  const isInside = (fault: FaultInput): boolean =>
    of(fault).from >= cut.from && of(fault).from < cut.to && of(fault).to <= cut.to;
  return { cut, removed: listTestedFaults(input).filter(isInside) };
}

export function listProposals(input: ScenarioInput, course: Course): Proposal[] {
  const isFew = listTestedFaults(input).length <= FEW_FAULTS;
  const cuts = listCuts(input, course).filter(({ removed }) => !isFew || removed.length === 0);
  return [...cuts, ...listRemovals(input, course), ...proposeWithoutDelays(input, course)];
}

/** Cuts from the start up to each break, which move the later faults to the start; cuts between two breaks; and cuts of calms. */
function listCuts(input: ScenarioInput, course: Course): Proposal[] {
  const { readyAt, failedAt, isSeenInLoad, countRecords, of } = course;
  const faults = listTestedFaults(input);
  const breaks = listBreaks(input, course).filter((time) => time > readyAt);
  const whole = START_RECORDS + countRecords(isSeenInLoad ? failedAt : Infinity);
  const nameStarting = (time: Micros): string => nameFaults(faults.filter((fault) => of(fault).from === time));
  const propose = (cut: Span, findChance: (saving: number) => number): Proposal[] => {
    const saving = (countRecords(cut.to) - countRecords(cut.from)) / whole;
    const change = cutOut(input, course, cut);
    // Its misses still count when some of the faults within it have gone.
    const name = `cut ${cut.from === readyAt ? "the start" : nameStarting(cut.from)} before ${nameStarting(cut.to)}`;
    const least = change.removed.length > 1 ? SAVING_MIN.withFaults : SAVING_MIN.withOneAtMost;
    return saving < least ? [] : [{ ...change, name, cost: 1 - saving, worth: saving * findChance(saving) }];
  };
  // The system may need some of the time before the first fault, as to fill a log.
  const [first = readyAt] = breaks;
  const halfway = { from: readyAt, to: Math.floor((readyAt + first) / 2) };
  const inner = listChunks(breaks.slice(0, -1)).map((chunk) => {
    const from = chunk[0] as Micros;
    return { from, to: breaks[breaks.indexOf(from) + chunk.length] as Micros };
  });
  const calms = breaks.slice(1).map((to) => {
    const ends = faults.flatMap((fault) => (of(fault).from < to ? of(fault).to : []));
    return { from: Math.max(...ends) + TOGETHER, to };
  });
  return [
    ...breaks.flatMap((to) => propose({ from: readyAt, to }, () => CHANCES.recent)),
    ...[halfway, ...calms].flatMap((cut) => propose(cut, () => CHANCES.recent)),
    ...inner.flatMap((cut) => propose(cut, guessSurvival)).filter(({ removed }) => removed.length > 0),
  ].filter(({ removed }) => removed.length < faults.length);
}

/** Halves of the faults, quarters and so on, down to each single one. The others keep their times. */
function listRemovals(input: ScenarioInput, { of }: Course): Proposal[] {
  const faults = listTestedFaults(input).sort((a, b) => of(a).from - of(b).from);
  return listChunks(faults)
    .filter(({ length }) => length < faults.length)
    .map((removed) => {
      const share = removed.length / faults.length;
      return { removed, name: `remove ${nameFaults(removed)}`, cost: 1, worth: share * guessSurvival(share) };
    });
}

/** The climate and the rests of the clients lie between the other faults, so no half has only those. */
function proposeWithoutDelays(input: ScenarioInput, { scenario }: Course): Proposal[] {
  const faults = listTestedFaults(input);
  const removed = faults.filter(({ kind }) => scenario.catalog.faultKinds.find(kind)?.harm === "delays");
  if (removed.length < 2 || removed.length === faults.length) return [];
  return [{ removed, name: "remove delays", cost: 1, worth: (removed.length / faults.length) * CHANCES.withoutDelays }];
}

/** The chance that a failure which needs two things survives the loss of a random share of the run. */
function guessSurvival(share: number): number {
  return (1 - share) * (1 - share);
}

/** The list, its halves, their halves, and so on. */
function listChunks<Item>(items: readonly Item[]): (readonly Item[])[] {
  if (items.length < 2) return items.length === 0 ? [] : [items];
  const middle = Math.ceil(items.length / 2);
  return [items, ...listChunks(items.slice(0, middle)), ...listChunks(items.slice(middle))];
}

/** The first timing changes nothing that it need not. Each further one has another delay, and some have other nodes. */
export function chooseTiming(
  { input, course }: { readonly input: ScenarioInput; readonly course: Course },
  change: Change,
  attempt: number,
): Timing {
  const { cut } = change;
  const length = findDueTime(course.failedAt - (cut === undefined ? 0 : cut.to - cut.from));
  const delayMax = Math.min(DELAY.max, Math.max(DELAY.min, length * DELAY.share));
  const delay = Math.floor((((attempt * GOLDEN_RATIO) % 1) * delayMax) / 1_000) * 1_000;
  const renamings = listRenamings(input, course, change);
  return { delay, skippedCalls: attempt % CALLS_TRIED, rename: renamings[attempt % renamings.length] };
}

/** The removed faults may have given the nodes their roles. If the leader is known, it is followed. Otherwise the nodes take turns. */
function listRenamings(input: ScenarioInput, course: Course, change: Change): Timing["rename"][] {
  const { of, scenario } = course;
  const changedAt = findChangeTime(change, course);
  const byStart = listTestedFaults(input).sort((a, b) => of(a).from - of(b).from);
  const gone = byStart.find((fault) => change.removed.includes(fault) && of(fault).hadEffect);
  const next = byStart.find(
    (fault) => !change.removed.includes(fault) && of(fault).from > changedAt && of(fault).from >= (change.cut?.to ?? 0),
  );
  if (gone === undefined || next === undefined) return [undefined];
  const groups = scenario.nodeList.groups.map(({ ids }) => ids).filter(({ length }) => length > 1);
  const before = of(next).leader;
  const after = of(gone).leader;
  if (before !== undefined && after !== undefined) {
    const areAlike = before !== after && groups.some((ids) => ids.includes(before) && ids.includes(after));
    const swap = (node: string): string => (node === before ? after : node === after ? before : node);
    return areAlike ? [swap, undefined] : [undefined];
  }
  if (change.cut === undefined) return [undefined];
  const rotate = (steps: number) => (node: string) => {
    const ids = groups.find((own) => own.includes(node));
    return ids?.[(ids.indexOf(node) + steps) % ids.length] ?? node;
  };
  return [undefined, rotate(1), undefined, rotate(2)];
}

export function nameFaults(faults: readonly FaultInput[]): string {
  return faults.map(({ id }) => id ?? "?").join(", ");
}
