// Shows the leader of a service that records no state: the replica that makes some write alone.
import { readActivity, type Activity } from "../../explain/service/activity.ts";
import type { RecordedRun } from "../../explain/service/service-run.ts";
import { isRecent } from "../../service/regular/normal.ts";
import type { Stint } from "../../service/regular/solo-worker.ts";
import { groupByCluster } from "../../topology/clusters.ts";
import type { NodeFold } from "./fold-states.ts";
import type { Band } from "./model.ts";

const KEY = "work";
export const INFERRED_LEADER = "leader, inferred from its writes";

/** @param folds  By node. @returns them in their order. */
export function addSoloBands(folds: ReadonlyMap<string, NodeFold>, run: RecordedRun): NodeFold[] {
  const stateless = [...groupByCluster(run.result.nodes).values()].filter(
    (replicas) => replicas.length > 1 && replicas.every(({ id }) => folds.get(id)?.mainKey === ""),
  );
  const ids = stateless.flat().map(({ id }) => id);
  const activity = ids.length === 0 ? undefined : readActivity(run);
  const all = activity?.stints.flatMap((ofCluster) => joinStints(ofCluster, activity)) ?? [];
  const stints = all.filter(({ node }) => ids.includes(node));
  return [...folds].map(([id, fold]) => {
    const bands = stints.filter(({ node, from, to }) => node === id && to > from.time).map(createBand);
    return bands.length === 0 ? fold : { ...fold, mainKey: KEY, tracks: [{ key: KEY, bands }] };
  });
}

/** Two leaders that work in bursts seem to take turns. Each leads for as long as it keeps the rhythm of the work. */
function joinStints(stints: readonly Stint[], { work, faults }: Activity): Stint[] {
  const first = stints[0]?.from.record;
  const { gapMax = 0 } = work.find(({ attempts }) => attempts.some(({ record }) => record === first)) ?? {};
  const joined: Stint[] = [];
  for (const stint of stints) {
    const own = joined.findLast(({ node }) => node === stint.node);
    const { time } = stint.from;
    const isHit = faults.some(({ from }) => from >= (own?.to ?? 0) && from <= time);
    if (own !== undefined && !own.hasExited && !isHit && isRecent({ last: own.to }, gapMax, time)) own.to = stint.to;
    else joined.push({ ...stint });
  }
  return joined;
}

function createBand({ from, to }: Stint): Band {
  const look = { tone: "leader", letter: "L", words: INFERRED_LEADER, isShown: true } as const;
  return { from: from.time, to, value: "leader", ...look, record: from.record, cause: -1 };
}
