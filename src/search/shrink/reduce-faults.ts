// Removes the faults that a failure does not need. A run of a real system takes many seconds, so there may be only ten of them, and
// each tries the largest removal that is likely to keep the failure:
//
//   1. whole episodes, which are faults that overlap or follow each other at once
//   2. a kill in place of each power loss
//   3. ever smaller parts of the rest, which also shows the faults that the failure needs
//
// A later stage tries the single faults again with other timings.
import { dropFaults } from "../../lab/scenario/drop-faults.ts";
import type { FaultInput, ScenarioInput } from "../../lab/scenario/model.ts";
import { listTestedFaults } from "../../lab/scenario/start-order.ts";
import { microsOf } from "../../sim/faults/drawing.ts";
import { formatDuration } from "../../text/units.ts";
import type { Micros } from "../../trace/record.ts";
import { withoutPowerLoss } from "../../plans/harshness.ts";
import { withFaults, withoutFaults } from "./candidates.ts";
import { ddmin } from "./ddmin.ts";
import type { Evidence } from "./evidence.ts";
import { pinFiles, removeFaults, type Timing } from "./refit.ts";

/** The shrinker, as these steps see it. */
export interface Trials {
  /** The smallest scenario so far, and the evidence of its run. */
  readonly current: () => { readonly input: ScenarioInput; readonly evidence: Evidence };
  /** Runs a candidate, and keeps it if it fails in the same way. @returns true if it was kept. */
  readonly tryChanged: (candidate: ScenarioInput, what: string) => Promise<boolean>;
  /** The same for a candidate that lacks some faults. If the failure vanishes, that counts as evidence for them. */
  readonly tryFewer: (candidate: ScenarioInput, what: string) => Promise<boolean>;
  /** Runs the same faults at other times. @returns false once the failure has vanished in such a run. */
  readonly tryShifted: (candidate: ScenarioInput) => Promise<boolean>;
  /** True if the failure has vanished in a run without this fault of the current scenario. */
  readonly isTried: (fault: FaultInput) => boolean;
  /** False if the faults follow the calls of single requests, so that the removal of one does not move the others. */
  readonly isTimed: boolean;
}

type Episode = readonly FaultInput[];

/** A storm rests for longer than this between two episodes. */
const EPISODE_GAP: Micros = 90_000;
/** So many faults are tried one by one, and more in parts. */
const SINGLES_MAX = 6;
/** A violation points at the episode before it for so long. A later one is found by the final reads, whichever episode caused it. */
const AFTERMATH: Micros = 2_000_000;

const MOVED_UP: Timing = { closesGap: true };
const IN_PLACE: Timing = {};
const MOVED_UP_LATER: Timing = { closesGap: true, offset: 137_000 };
/** The offsets meet periodic timers in other phases. */
const RETRIES: readonly Timing[] = [IN_PLACE, { offset: 137_000, keepsNodes: true }, { offset: 291_000 }];

/** Ends when the failure has vanished without each remaining fault. */
export async function reduceFaults(trials: Trials): Promise<void> {
  if (!trials.isTimed) {
    await removeParts(trials);
    if (await joinNeighbours(trials)) await removeParts(trials);
    return;
  }
  await guessEpisodes(trials);
  await removeEachEpisode(trials);
  const { input, evidence } = trials.current();
  const killed = evidence.scenario.explore?.without.includes("kills") === true ? undefined : withoutPowerLoss(input);
  if (killed !== undefined) await trials.tryChanged(killed, "a kill in place of a power loss");
  if (listTestedFaults(trials.current().input).length > SINGLES_MAX) await removeParts(trials);
  await removeSingleFaults(trials, { timings: [IN_PLACE], isSettled: trials.isTried });
  await shiftFaults(trials);
  const last = trials.current();
  const pinned = pinFiles(last.input, last.evidence, { isExact: true });
  if (JSON.stringify(pinned) !== JSON.stringify(last.input)) await trials.tryChanged(pinned, "a named file");
}

export async function retryFaults(trials: Trials): Promise<void> {
  await removeSingleFaults(trials, { timings: RETRIES, isSettled: () => false });
}

/** Delta debugging, from no fault at all. */
export async function removeParts({ current, tryFewer, isTimed }: Trials): Promise<void> {
  const ids = listTestedFaults(current().input).map(({ id }) => id);
  if (ids.length === 0 || (await tryFewer(withoutFaults(current().input), "no fault"))) return;
  await ddmin(ids, async (kept) => {
    const { input, evidence } = current();
    const gone = listTestedFaults(input).filter(({ id }) => !kept.includes(id));
    const fewer = isTimed
      ? removeFaults(input, gone, { evidence, timing: { keepsNodes: true } })
      : withFaults(
          input,
          dropFaults(
            input.faults ?? [],
            gone.map(({ id }) => id),
            evidence,
          ),
        );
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

/** The control for the trials without a fault: does the failure also vanish if only the timing changes? */
async function shiftFaults({ current, tryShifted }: Trials): Promise<void> {
  const { input, evidence } = current();
  if (listTestedFaults(input).length < 2) return;
  for (const timing of RETRIES.slice(1)) if (!(await tryShifted(removeFaults(input, [], { evidence, timing })))) return;
}

/** Keeps only the most promising episodes. It gives up before the guesses have cost as much as leaving out each episode once. */
async function guessEpisodes({ current, tryFewer }: Trials): Promise<void> {
  const tried = new Set<string>();
  for (let misses = 0; ;) {
    const { input, evidence } = current();
    const episodes = listEpisodes(input, evidence);
    const untried = listSelections(episodes, evidence)
      .map(([kept, timing]) => ({ kept, timing, key: JSON.stringify([nameFaults(kept.flat()), timing]) }))
      .find(({ kept, key }) => kept.length < episodes.length && !tried.has(key));
    if (untried === undefined || misses >= Math.max(2, episodes.length - 2)) return;
    const { kept, timing, key } = untried;
    tried.add(key);
    const removed = episodes.filter((episode) => !kept.includes(episode)).flat();
    if (!(await tryFewer(removeFaults(input, removed, { evidence, timing }), `faults ${nameFaults(kept.flat())}`)))
      misses++;
  }
}

/** The least promising episode goes first. */
async function removeEachEpisode({ current, tryFewer, isTried }: Trials): Promise<void> {
  const tried = new Set<string>();
  for (;;) {
    const { input, evidence } = current();
    const episodes = listEpisodes(input, evidence);
    const gone = rankEpisodes(episodes, evidence).ranked.findLast(
      (episode) => !tried.has(nameFaults(episode)) && !episode.some(isTried),
    );
    if (gone === undefined || episodes.length < 2) return;
    tried.add(nameFaults(gone));
    const kept = episodes.filter((episode) => episode !== gone).flat();
    await tryFewer(removeFaults(input, gone, { evidence, timing: MOVED_UP }), `faults ${nameFaults(kept)}`);
  }
}

/** In the order of the run. The climate of a dense storm, which outlasts the starts of all other faults, belongs to none. */
function listEpisodes(input: ScenarioInput, { of }: Evidence): Episode[] {
  const episodes: FaultInput[][] = [];
  let end = -Infinity;
  const faults = listTestedFaults(input).sort((a, b) => of(a).from - of(b).from);
  const lastStart = Math.max(...faults.map((fault) => of(fault).from));
  const first = faults.findIndex((fault) => of(fault).to < lastStart);
  for (const fault of faults.slice(Math.max(0, first))) {
    if (of(fault).from > end + EPISODE_GAP) episodes.push([]);
    episodes.at(-1)?.push(fault);
    end = Math.max(end, of(fault).to);
  }
  return episodes;
}

/** The most promising first, and of equal ones the latest. */
function rankEpisodes(
  episodes: readonly Episode[],
  evidence: Evidence,
): { readonly ranked: Episode[]; readonly scoreOf: (episode: Episode) => number } {
  const scores = scoreEpisodes(episodes, evidence);
  const scoreOf = (episode: Episode): number => scores[episodes.indexOf(episode)] ?? 0;
  return { ranked: episodes.toReversed().sort((a, b) => scoreOf(b) - scoreOf(a)), scoreOf };
}

/** The sets of episodes to keep, the most promising first. */
function listSelections(episodes: readonly Episode[], evidence: Evidence): [readonly Episode[], Timing][] {
  const { ranked, scoreOf } = rankEpisodes(episodes, evidence);
  const [top, second] = ranked;
  if (top === undefined || second === undefined) return [];
  const index = episodes.indexOf(top);
  // Nothing before the first episode changes, so another timing would not help it.
  const again = (timing: Timing): [Episode[], Timing][] => (index === 0 ? [] : [[[top], timing]]);
  return [
    [[top], MOVED_UP],
    [episodes.slice(0, index + 1), MOVED_UP],
    ...again(IN_PLACE),
    [[second], MOVED_UP],
    [episodes.filter((episode) => episode === top || scoreOf(episode) > 0), MOVED_UP],
    ...again(MOVED_UP_LATER),
    [episodes.slice(Math.max(0, index - 1), index + 1), MOVED_UP],
  ];
}

/** A cited record counts for the episode in which it lies, or else for the next one, which may have lost it. */
function scoreEpisodes(episodes: readonly Episode[], { of, citedTimes, failedAt }: Evidence): number[] {
  const ends = episodes.map((faults) => Math.max(...faults.map((fault) => of(fault).to)));
  const cited = citedTimes.map((time) => ends.findIndex((end) => end >= time));
  return episodes.map((faults, i) => {
    const isAtViolation = i === episodes.length - 1 && failedAt < (ends[i] ?? 0) + AFTERMATH;
    const isOnCausalChain = faults.some((fault) => of(fault).isOnCausalChain);
    return 2 * cited.filter((index) => index === i).length + Number(isAtViolation) + Number(isOnCausalChain);
  });
}

/** Every fault is tried once before any is tried again. Those outside the causal chain come first. */
async function removeSingleFaults(
  { current, tryFewer }: Trials,
  { timings, isSettled }: { readonly timings: readonly Timing[]; readonly isSettled: (fault: FaultInput) => boolean },
): Promise<void> {
  const tries = new Map<string | undefined, number>();
  const countTries = ({ id }: FaultInput): number => tries.get(id) ?? 0;
  for (;;) {
    const { input, evidence } = current();
    const { of } = evidence;
    const faults = listTestedFaults(input);
    // Without any fault, there is no other timing to try.
    if (faults.length === 1) {
      await tryFewer(withoutFaults(input), "no fault");
      return;
    }
    const weigh = (fault: FaultInput): number => Number(of(fault).hadEffect) + Number(of(fault).isOnCausalChain);
    const [fault] = faults
      .filter((one) => countTries(one) < timings.length && !isSettled(one))
      .sort((a, b) => countTries(a) - countTries(b) || weigh(a) - weigh(b) || of(b).from - of(a).from);
    if (fault === undefined) return;
    const timing = timings[countTries(fault)] ?? IN_PLACE;
    tries.set(fault.id, countTries(fault) + 1);
    const others = faults.filter((other) => other !== fault);
    await tryFewer(removeFaults(input, [fault], { evidence, timing }), `faults ${nameFaults(others)}`);
  }
}

function nameFaults(faults: readonly FaultInput[]): string {
  return faults.map(({ id }) => id ?? "?").join(", ");
}
