import { findClusterName, groupByCluster } from "../../topology/clusters.ts";
import type { Micros } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import type { Trace } from "../../trace/trace.ts";
import { describeCited } from "./cited-records.ts";
import { describeRun } from "./describe-run.ts";
import { electionTimeout, firstCursor, firstWindow } from "./first-window.ts";
import { foldMessages } from "./fold-messages.ts";
import { foldEffects, OperationFold } from "./fold-operations.ts";
import { PointFold } from "./fold-points.ts";
import { foldStamps } from "./fold-stamps.ts";
import { NodeStates } from "./fold-states.ts";
import { createHeadline } from "./headline.ts";
import type { ClientLane, Histogram, NodeLane, ReportModel } from "./model.ts";
import { findOrigin } from "./origin.ts";
import { faultWindows } from "./fault-windows.ts";
import { LinkFold } from "./fold-links.ts";
import { byNumberedName, laneOrder } from "./lane-order.ts";
import { addSoloBands } from "./solo-bands.ts";
import { listComponentLooks } from "./state-looks.ts";
import { listTracks } from "./tracks.ts";
import { findRunCatalog } from "../../catalog/catalog.ts";
import { decodeRecords } from "../../catalog/find-secrets.ts";
import { findMainRow, foldWriteRows } from "./write-row.ts";
import { Column, Kind, KIND_MASK } from "../../trace/column.ts";
import type { Pack } from "../../lab/pack/pack.ts";
import { foldReactions } from "./fold-reactions.ts";

/** Findings around which messages are kept when there is no room for all. */
const MOMENTS_MAX = 20;

export interface ModelOptions {
  /** More messages than this are cut to those around the findings; default 5 million. */
  readonly messagesMax?: number;
  /** The trace with its secrets masked, from which bodies are quoted. */
  readonly masked?: Trace | undefined;
  /** Two runs shown together, this one among them: the lanes of both are then in one order. */
  readonly together?: readonly [RunResult, RunResult];
}

/** Folds a run into what its report shows. Pure: equal runs give equal models. */
export function buildModel(result: RunResult, trace: Trace, options: ModelOptions = {}): ReportModel {
  const { packs, decoders } = findRunCatalog(result);
  const own = laneOrder(result);
  const nodeIds =
    options.together === undefined ? own : laneOrder(...options.together).filter((id) => own.includes(id));
  const points = new PointFold(new Map(nodeIds.map((id, lane) => [id, lane])));
  const { states, operations, links } = foldRecords(trace, points, packs);
  const clientIds = clientOrder(result, nodeIds, operations.callers());
  const names = [...nodeIds, ...clientIds];
  const endTime = result.endTime;
  const clients = clientIds.map((id): ClientLane => ({ id, operations: operations.of(id, endTime) }));

  const components = packs.flatMap(({ page }) => page?.components ?? []);
  const looks = listComponentLooks(components);
  const recorded = new Map(nodeIds.map((id) => [id, (states.get(id) ?? new NodeStates()).fold(endTime, looks)]));
  const folds = addSoloBands(recorded, { result, trace });
  const clusterNames = new Map(result.nodes.map((node) => [node.id, findClusterName(node)]));
  const faults = faultWindows(result, links, names);
  const nodes = folds.map((fold, index): NodeLane => ({
    id: nodeIds[index] as string,
    cluster: clusterNames.get(nodeIds[index] as string) ?? "",
    note: "",
    mainKey: fold.mainKey,
    rows: listTracks(fold, looks, endTime),
    states: fold.tracks,
    process: fold.process,
    clock: fold.clock,
    commit: fold.commit,
  }));
  const firstFault = faults.length === 0 ? undefined : Math.min(...faults.map((fault) => fault.from));
  const clusters = new Map([...groupByCluster(result.nodes)].map(([name, all]) => [name, all.map(({ id }) => id)]));
  const writeRows = foldWriteRows(nodes, clusters, endTime);
  const writers = findMainRow(writeRows, firstFault)?.spans;
  const mainRecords = folds.flatMap((fold) => fold.mainRecords);
  const decoded = decodeRecords({ result, trace });
  const shown = options.masked ?? decoded;
  const described = describeRun(result, names, shown);
  const reactions = foldReactions({ ...described, nodes, faults, trace, shown, packs, decoders });
  const failedAt = described.failure?.time;
  const { messages, messageTypes, dropCauses, droppedAt, left } = foldMessages(decoded, {
    names: new Map(names.map((name, index) => [name, index])),
    decoders,
    bareProtocols: packs.flatMap(({ page }) => page?.bareProtocols ?? []),
    nodeCount: nodes.length,
    endTime,
    isLive: result.live !== undefined,
    mainRecords,
    moments: [firstFault ?? 0, ...described.findings.slice(0, MOMENTS_MAX).map((finding) => finding.time)],
    ...(options.messagesMax === undefined ? {} : { rowsMax: options.messagesMax }),
  });
  const { stamps, left: stampsLeft } = foldStamps(trace, nodes);
  const acknowledged = operations.acknowledged();
  // The clients of another cluster would hide the wait.
  const ownAcknowledged = writeRows.length > 1 ? [] : acknowledged;
  const window = firstWindow(result, {
    firstFault,
    failedAt,
    timeout: electionTimeout(result, { messages, messageTypes }),
    hasWriters: writers !== undefined,
  });
  return {
    scenario: result.scenarioName,
    seed: result.seed,
    outcome: result.outcome,
    ...described,
    ...(result.test && { test: result.test }),
    reactions,
    cited: describeCited(shown, listCitedRecords({ ...described, reactions }), decoders),
    ...createHeadline(result, { names, writers, acknowledged: ownAcknowledged, firstFault, trace }),
    endTime,
    window,
    cursor: firstCursor(window, { writers, firstFault, failedAt }),
    names,
    nodes,
    clients,
    operationWords: operations.words.texts,
    effects: foldEffects(result.verdicts, clients),
    faults,
    links: links.fold(trace, names, endTime),
    writeRows,
    writers,
    messageTypes,
    dropCauses,
    messages,
    points: points.fold(),
    stamps,
    left: { ...left, stamps: stampsLeft },
    acknowledged,
    acknowledgedPerSecond: histogram(acknowledged, endTime),
    droppedPerSecond: histogram(droppedAt, endTime),
  };
}

function foldRecords(
  trace: Trace,
  points: PointFold,
  packs: readonly Pack[],
): {
  states: Map<string, NodeStates>;
  operations: OperationFold;
  links: LinkFold;
} {
  const states = new Map<string, NodeStates>();
  const of = (node: string): NodeStates => {
    let fold = states.get(node);
    if (fold === undefined) states.set(node, (fold = new NodeStates()));
    return fold;
  };
  const operations = new OperationFold();
  const links = new LinkFold();
  const commitPoints = packs.map(({ page }) => page?.commitPoint);
  for (let id = 0; id < trace.count; id++) {
    const kind = trace.cell(id, Column.head) & KIND_MASK;
    // Messages and timers are most of a trace and are read by column elsewhere.
    if (kind < Kind.state || kind === Kind.timer) continue;
    const record = trace.record(id);
    if (record.kind === "state") {
      if (record.origin === "world" && record.key.startsWith("link>")) links.state(record);
      else of(record.node).state(record, findOrigin(trace, id));
    } else if (record.kind === "point") {
      if (commitPoints.includes(record.name)) of(record.node).commit(record);
      points.point(record, findOrigin(trace, id));
    } else if (record.kind === "invoke") operations.invoke(record);
    else if (record.kind === "complete") operations.complete(record, findOrigin(trace, id));
    else if (record.kind === "fault") links.fault(record);
  }
  return { states, operations, links };
}

function clientOrder(result: RunResult, nodeIds: readonly string[], callers: ReadonlySet<string>): string[] {
  const clients = new Set(result.nodes.filter((node) => node.role === "client").map((node) => node.id));
  for (const caller of callers) if (!nodeIds.includes(caller)) clients.add(caller);
  return [...clients].sort(byNumberedName);
}

function listCitedRecords({
  story,
  findings,
  reactions,
}: Pick<ReportModel, "story" | "findings" | "reactions">): number[] {
  const steps = findings.flatMap(({ why }) => why?.steps ?? []);
  return [...story, ...findings, ...steps, ...reactions.flatMap((reaction) => reaction.steps)].map(
    ({ record }) => record,
  );
}

/** Counts per second; per more than a second when the run is longer than ten minutes, so that a picture can show it. */
function histogram(times: readonly Micros[], endTime: Micros): Histogram {
  const bucket = 1_000_000 * Math.max(1, Math.ceil(endTime / 600_000_000));
  const counts = new Array<number>(Math.max(1, Math.ceil(endTime / bucket))).fill(0);
  for (const time of times) {
    const place = Math.min(counts.length - 1, Math.floor(time / bucket));
    counts[place] = (counts[place] ?? 0) + 1;
  }
  return { bucket, counts };
}
