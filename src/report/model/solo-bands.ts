// Shows the leader of a service that records no state: the replica that makes some write alone.
import { SoloWorkers, type Stint } from "../../lab/service/regular/solo-worker.ts";
import { groupByCluster } from "../../topology/clusters.ts";
import { CallTracker } from "../../trace/calls/tracker.ts";
import type { Decoder } from "../../trace/decoder.ts";
import { replayTrace } from "../../trace/listeners.ts";
import type { RunResult } from "../../trace/result.ts";
import type { Trace } from "../../trace/trace.ts";
import type { NodeFold } from "./fold-states.ts";
import type { Band } from "./model.ts";

const KEY = "work";

/** @param folds  By node. @returns them in their order. */
export function addSoloBands(
  folds: ReadonlyMap<string, NodeFold>,
  {
    result,
    trace,
    decoders,
  }: { readonly result: RunResult; readonly trace: Trace; readonly decoders: readonly Decoder[] },
): NodeFold[] {
  const { nodes = [] } = result.scenario as { readonly nodes?: readonly { readonly run?: string }[] };
  const stateless = [...groupByCluster(result.nodes).values()].filter(
    (replicas) => replicas.length > 1 && replicas.every(({ id }) => folds.get(id)?.mainKey === ""),
  );
  if (stateless.length === 0 || nodes.every(({ run }) => run === undefined)) return [...folds.values()];
  const tracker = new CallTracker(decoders);
  const workers = new SoloWorkers(stateless.flat(), tracker);
  replayTrace(trace, [tracker, workers]);
  const stints = stateless.flatMap((replicas) => workers.listStints(replicas.map(({ id }) => id)));
  return [...folds].map(([id, fold]) => {
    const bands = stints.filter(({ node, from, to }) => node === id && to > from.time).map(createBand);
    return bands.length === 0 ? fold : { ...fold, mainKey: KEY, tracks: [{ key: KEY, bands }] };
  });
}

function createBand({ from, to }: Stint): Band {
  const look = { tone: "leader", letter: "L", words: "leader, inferred from its writes", isShown: true } as const;
  return { from: from.time, to, value: "leader", ...look, record: from.record, cause: -1 };
}
