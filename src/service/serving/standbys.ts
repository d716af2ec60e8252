// Confirms that the nodes which acknowledged no write before the first fault are standbys.
//
// An early fault may find them still starting. If they then serve beside the first node, that only looks like a split brain. The
// baseline tells the two apart, and is read only for a run that shows an overlap.
import type { OtherRuns, Reading } from "../../lab/checkers/other-runs.ts";
import { listOverlaps } from "./overlaps.ts";
import { servingLog, type Answer, type ServingLog } from "./serving-log.ts";

/** For each workload: whether several nodes acknowledge its writes at once. Two leaders at the start alone do not count. */
const SHARED_WRITES: Reading<ServingLog, readonly boolean[]> = {
  view: servingLog,
  read: ({ loads }) => loads.map(({ answers }) => hasSharedWrites(answers.slice(answers.length / 2))),
};

export async function confirmStandbys({ loads }: ServingLog, runs: OtherRuns): Promise<void> {
  if (!loads.some((load) => load.hasSoleServer && hasSharedWrites(load.answers))) return;
  const { value: areShared = [] } = await runs.readBaseline(SHARED_WRITES);
  for (const [i, load] of loads.entries()) if (areShared[i] === true) load.hasSoleServer = false;
}

function hasSharedWrites(answers: readonly Answer[]): boolean {
  const writes = answers.filter(({ isWrite }) => isWrite);
  return listOverlaps(writes, { sides: [], hasSoleServer: true }).length > 0;
}
