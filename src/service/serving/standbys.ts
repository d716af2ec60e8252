// Confirms that the nodes which acknowledged no write before the first fault are standbys, and learns the statuses of a leader.
//
// An early fault may find them still starting. If they then serve beside the first node, that only looks like a split brain. The
// baseline tells the two apart, and is asked only for a run that shows an overlap.
import type { OtherRuns, Reading } from "../../lab/checkers/other-runs.ts";
import type { CutLog } from "./cuts.ts";
import { listOverlaps } from "./overlaps.ts";
import { hasRivalWriters, servingLog, type Answer, type ServedLoad, type ServingLog } from "./serving-log.ts";

interface UsualWrites {
  /** True if several nodes acknowledge writes at once. Two leaders at the start alone do not count, nor two beside a standby. */
  readonly areShared: boolean;
  readonly acknowledgements: readonly string[];
}

/** For each workload. */
export const USUAL_WRITES: Reading<ServingLog, readonly UsualWrites[]> = {
  sharedAs: "usual writes",
  view: servingLog,
  read: ({ loads, cuts }) =>
    loads.map(({ answers }) => ({
      areShared: isSharedByDesign(answers.slice(answers.length / 2), cuts),
      acknowledgements: [...new Set(answers.flatMap(({ isAcknowledged, text }) => (isAcknowledged ? text : [])))],
    })),
};

export async function confirmStandbys({ loads, cuts }: ServingLog, runs: OtherRuns): Promise<void> {
  const hasNewStatus = ({ answers, usualAcknowledgements: usual }: ServedLoad): boolean =>
    answers.some(({ isAcknowledged, text }) => isAcknowledged && !usual.has(text));
  const isOpen = (load: ServedLoad): boolean => load.hasSoleServer || (load.hasLeader && hasNewStatus(load));
  if (!loads.some((load) => isOpen(load) && hasSharedWrites(load.answers, cuts))) return;
  const { value: usual = [] } = await runs.readBaseline(USUAL_WRITES);
  for (const [i, load] of loads.entries()) {
    if (usual[i]?.areShared === true) load.hasSoleServer = false;
    for (const text of usual[i]?.acknowledgements ?? []) load.usualAcknowledgements.add(text);
  }
}

function isSharedByDesign(answers: readonly Answer[], cuts: CutLog): boolean {
  return hasSharedWrites(answers, cuts) && !hasRivalWriters(answers.filter(({ isWrite }) => isWrite));
}

function hasSharedWrites(answers: readonly Answer[], { breaks }: CutLog): boolean {
  const writes = answers.filter(({ isWrite }) => isWrite);
  return listOverlaps(writes, { sides: [], hasSoleServer: true, breaks }).length > 0;
}
