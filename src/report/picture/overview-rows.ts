import { plural } from "../../text/words.ts";
import { NODES_MAX, summarizeGroup } from "../model/lane-bands.ts";
import type { NodeLane, ReportModel } from "../model/model.ts";
import { bandsOf } from "../model/state-at.ts";
import { findLaneMarks } from "../model/reachability.ts";

/** A row of the overview: one node, or a group that is drawn like one. */
export interface OverviewRow {
  readonly lane: NodeLane;
  /** Indexes in the nodes of the model. */
  readonly members: readonly number[];
}

/**
 * A row for each node. In a large run only the nodes that led, stopped or failed a rule have their own. The others of a cluster share one, if
 * they are cut off at the same times.
 */
export function listOverviewRows(
  model: Pick<ReportModel, "nodes" | "names" | "links" | "findings" | "endTime">,
): OverviewRow[] {
  const { nodes, findings, endTime } = model;
  const { cutOff } = findLaneMarks(model);
  const groups = new Map<string | number, number[]>();
  nodes.forEach((lane, node) => {
    const hasOwnRow =
      nodes.length <= NODES_MAX ||
      lane.process.length > 0 ||
      bandsOf(lane).some(({ tone }) => tone === "leader") ||
      findings.some((finding) => finding.nodes.includes(node));
    const key = hasOwnRow ? node : `${lane.cluster} ${JSON.stringify(cutOff[node])}`;
    groups.set(key, [...(groups.get(key) ?? []), node]);
  });
  const rows = [...groups.values()].map((members): OverviewRow => {
    const lanes = members.map((node) => nodes[node] as NodeLane);
    const first = lanes[0] as NodeLane;
    if (members.length === 1) return { lane: first, members };
    const states = [{ key: first.mainKey, bands: summarizeGroup(lanes, endTime) }];
    const withoutTracks = { ...first, rows: [], service: undefined, clock: { at: [], value: [] } };
    return { lane: { ...withoutTracks, id: plural(members.length, "node"), states }, members };
  });
  return rows.sort((a, b) => Number(a.members.length > 1) - Number(b.members.length > 1));
}
