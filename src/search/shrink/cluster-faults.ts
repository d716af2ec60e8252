// The first runs of shrinking a cluster's failure. A run of a real system takes many seconds, so there may be only ten of them, and
// each tries the largest removal that is likely to keep the failure:
//
//   1. whole episodes, which are faults that overlap or follow each other at once
//   2. a kill in place of each power loss
//   3. single faults, which also shows those that the failure needs
import type { FaultInput, ScenarioInput } from "../../lab/scenario/model.ts";
import { isStartOrder } from "../../runner/plans/generate-plan.ts";
import type { Micros } from "../../trace/record.ts";
import { withoutPowerLoss } from "../findings/harshness.ts";
import type { Evidence } from "./evidence.ts";
import { pinFiles, removeFaults, type Timing } from "./refit.ts";

/** The shrinker, as these steps see it. */
export interface Trials {
  /** The smallest scenario so far, and the evidence of its run. */
  readonly current: () => { readonly input: ScenarioInput; readonly evidence: Evidence };
  /** Runs a candidate, and keeps it if it fails in the same way. */
  readonly attempt: (candidate: ScenarioInput, what: string) => Promise<"kept" | "lost" | "invalid">;
  /** Notes that the failure disappears without this fault of the current scenario. */
  readonly markNeeded: (fault: FaultInput) => void;
}

type Episode = readonly FaultInput[];

/** The nemesis rests for longer than this between two episodes. */
const EPISODE_GAP: Micros = 150_000;
/** A violation points at the episode before it for so long. A later one is found by the final reads, whichever episode caused it. */
const AFTERMATH: Micros = 2_000_000;

const MOVED_UP: Timing = { closesGap: true };
const IN_PLACE: Timing = {};
const MOVED_UP_LATER: Timing = { closesGap: true, offset: 137_000 };
/** A fault counts as needed if the failure is lost with each of these. The offsets meet periodic timers in other phases. */
const RETRIES: readonly Timing[] = [IN_PLACE, { offset: 137_000, keepsNodes: true }, { offset: 291_000 }];

export async function reduceClusterFaults(trials: Trials): Promise<void> {
  await removeEpisodes(trials);
  const { input, evidence } = trials.current();
  const killed = evidence.scenario.explore?.without.includes("kills") === true ? undefined : withoutPowerLoss(input);
  if (killed !== undefined) await trials.attempt(killed, "a kill in place of a power loss");
  await removeSingleFaults(trials);
  const last = trials.current();
  const pinned = pinFiles(last.input, last.evidence, { isExact: true });
  if (JSON.stringify(pinned) !== JSON.stringify(last.input)) await trials.attempt(pinned, "a named file");
}

async function removeEpisodes({ current, attempt }: Trials): Promise<void> {
  const tried = new Set<string>();
  for (;;) {
    const { input, evidence } = current();
    const episodes = listEpisodes(input, evidence);
    const untried = listSelections(episodes, evidence)
      .map(([kept, timing]) => ({ kept, timing, key: JSON.stringify([nameFaults(kept.flat()), timing]) }))
      .find(({ kept, key }) => kept.length < episodes.length && !tried.has(key));
    if (untried === undefined) return;
    const { kept, timing, key } = untried;
    tried.add(key);
    const removed = episodes.filter((episode) => !kept.includes(episode)).flat();
    await attempt(removeFaults(input, removed, { evidence, timing }), `faults ${nameFaults(kept.flat())}`);
  }
}

/** In the order of the run. */
function listEpisodes(input: ScenarioInput, { of }: Evidence): Episode[] {
  const episodes: FaultInput[][] = [];
  let end = -Infinity;
  for (const fault of listRemovable(input).sort((a, b) => of(a).from - of(b).from)) {
    if (of(fault).from > end + EPISODE_GAP) episodes.push([]);
    episodes.at(-1)?.push(fault);
    end = Math.max(end, of(fault).to);
  }
  return episodes;
}

/** The sets of episodes to keep, the most promising first. */
function listSelections(episodes: readonly Episode[], evidence: Evidence): [readonly Episode[], Timing][] {
  const scores = scoreEpisodes(episodes, evidence);
  const scoreOf = (episode: Episode): number => scores[episodes.indexOf(episode)] ?? 0;
  const ranked = episodes.toReversed().sort((a, b) => scoreOf(b) - scoreOf(a));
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
    ...ranked
      .toReversed()
      .map((gone): [Episode[], Timing] => [episodes.filter((episode) => episode !== gone), MOVED_UP]),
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
async function removeSingleFaults({ current, attempt, markNeeded }: Trials): Promise<void> {
  const outcomes = new Map<string | undefined, string[]>();
  const countTries = ({ id }: FaultInput): number => outcomes.get(id)?.length ?? 0;
  for (;;) {
    const { input, evidence } = current();
    const { of } = evidence;
    const faults = listRemovable(input);
    const weigh = (fault: FaultInput): number => Number(of(fault).hadEffect) + Number(of(fault).isOnCausalChain);
    const [fault] = faults
      .filter((one) => faults.length === 1 || countTries(one) < RETRIES.length)
      .sort((a, b) => countTries(a) - countTries(b) || weigh(a) - weigh(b) || of(b).from - of(a).from);
    if (fault === undefined) return;
    const timing = RETRIES[countTries(fault)] ?? IN_PLACE;
    const others = faults.filter((other) => other !== fault);
    const what = others.length === 0 ? "no fault" : `faults ${nameFaults(others)}`;
    const outcome = await attempt(removeFaults(input, [fault], { evidence, timing }), what);
    const own = [...(outcomes.get(fault.id) ?? []), outcome];
    outcomes.set(fault.id, own);
    // Without any fault, there is no other timing to try.
    const isLast = others.length === 0;
    const isNeeded = isLast ? outcome === "lost" : own.length === RETRIES.length && own.every((one) => one === "lost");
    if (isNeeded) markNeeded(fault);
    if (isLast) return;
  }
}

function listRemovable({ faults = [] }: ScenarioInput): FaultInput[] {
  return faults.filter((fault) => !isStartOrder(fault));
}

function nameFaults(faults: readonly FaultInput[]): string {
  return faults.map(({ id }) => id ?? "?").join(", ");
}
