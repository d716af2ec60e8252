// Start here. This folder says what a Node.js service did, without any help from its code.
//
// An example. w1 holds a lock and writes a row each second, while w2 asks for that lock. Then w1 is cut off.
//
// 1. This file puts the facts of `service` on a time axis. `work-series.ts` has each *attempt* at each kind of work, and
//    `lock-periods.ts` each *hold* of a lock and each *wait* for one. The lanes of a report draw these.
// 2. `reactions.ts` adds to the story that w2 finds the lock busy, and when the rows come back.
// 3. If they never do, `stall.ts` explains the failure. `changes.ts` and `connections.ts` find what differs from a run without faults.
//
// It only describes. Whether a service is back to normal is decided in `service/regular`.
import { findRunCatalog } from "../../catalog/catalog.ts";
import { SoloWorkers, type Stint } from "../../service/regular/solo-worker.ts";
import { groupByCluster } from "../../topology/clusters.ts";
import { CallTracker } from "../../trace/calls/tracker.ts";
import { replayTrace } from "../../trace/listeners.ts";
import type { Micros } from "../../trace/record.ts";
import { buildRequestLog, type RequestLog } from "../request-log.ts";
import { listHolds, listWaits, type Hold, type LockWait } from "./lock-periods.ts";
import { listServices, ServiceRun, type RecordedRun } from "./service-run.ts";
import { listWorkSeries, type WorkSeries } from "./work-series.ts";

export class Activity extends ServiceRun {
  /** The kind that says most to a reader comes first. */
  readonly work: readonly WorkSeries[] = listWorkSeries(this);
  readonly holds: readonly Hold[] = listHolds(this);
  readonly waits: readonly LockWait[] = listWaits(this);
  /** The last request of a client, with which work may end; without clients, the end of the run. */
  readonly loadEnd: Micros = findLoadEnd(this.work) ?? this.endTime;
  /** For each cluster: the times in which one of its replicas did some work alone. */
  readonly stints: readonly (readonly Stint[])[] = listStints(this);
}

function findLoadEnd(work: readonly WorkSeries[]): Micros | undefined {
  const requests = work.filter(({ type, gapMax }) => type === "request" && gapMax !== undefined);
  return requests.map(({ attempts }) => attempts.at(-1)?.time ?? 0).sort((a, b) => b - a)[0];
}

function listStints({ result, trace, services, log }: ServiceRun): (readonly Stint[])[] {
  const clusters = [...groupByCluster(result.nodes.filter(({ id }) => services.includes(id))).values()];
  if (clusters.every(({ length }) => length < 2)) return [];
  const tracker = new CallTracker(findRunCatalog(result).decoders);
  const workers = new SoloWorkers(clusters.flat(), tracker);
  replayTrace(trace, [tracker, workers]);
  return clusters
    .map((replicas) => workers.listStints(replicas.map(({ id }) => id)))
    .map((stints) => (isHandedOut(stints, log) ? [] : stints));
}

/** The worker that gets a job from a queue does it alone, and is no leader for that. */
function isHandedOut(stints: readonly Stint[], { calls }: RequestLog): boolean {
  const task = calls.find(({ record }) => record === stints[0]?.from.record)?.request;
  if (task?.kind === "job") return true;
  const polls = calls.filter(
    ({ call, node }) => call.request.mayWait === true && stints.some((stint) => stint.node === node),
  );
  const isOwnTimer = task?.kind === "tick" && !polls.some(({ request }) => request?.name === task.name);
  // A standby that only polls once it leads does not do so while the first leader works.
  const early = polls.filter(({ time }) => time <= (stints[0]?.to ?? 0));
  return !isOwnTimer && new Set(early.map(({ node }) => node)).size > 1;
}

const known = new WeakMap<RequestLog, Activity>();

/** @returns `undefined` if no node runs a Node.js file. */
export function readActivity(run: RecordedRun): Activity | undefined {
  if (listServices(run.result).length === 0) return undefined;
  return known.getOrInsertComputed(buildRequestLog(run), () => new Activity(run));
}
