// The vertical layout of the lanes, in px from the top of their scrolling content. `view.ts` has the horizontal one.
import { plural } from "../../text/words.ts";
import type { Interval } from "../../trace/annotations.ts";
import type { Band, NodeLane, ReportModel, Track } from "../model/model.ts";
import { firstBandAfter } from "../model/state-at.ts";
import { findHeadKey, listHeadBands, listLaneTracks, summarizeGroup } from "../model/lane-bands.ts";
import { findLaneMarks } from "../model/reachability.ts";
import { listTestRows } from "../model/test-rows.ts";
import { listVariableTracks } from "../model/variable-tracks.ts";

/** The axis stays at the top while the lanes scroll under it. */
export const AXIS_HEIGHT = 38;
export const ROW_PITCH = 18;
export const TRACK_HEIGHT = 15;
export const HEAD_HEIGHT = 18;
export const CLIENT_HEIGHT = 14;
/** The strip in which a folded lane shows its tripped safeguards. */
export const STRIP_HEIGHT = 4;
const PADDING = 4;
/** Spare height goes between the lanes, up to this much for each, so that arrows have room. */
const GAP_MAX = 26;

/** The rows of one node, of one client, or of a folded group of nodes. */
export interface LaneBox {
  readonly kind: "node" | "client" | "group";
  readonly name: string;
  /** Small text beside the name. */
  readonly note: string;
  /** Indexes in the names of the model. */
  readonly members: readonly number[];
  readonly bands: readonly Band[];
  readonly tracks: readonly Track[];
  readonly isOpen: boolean;
  readonly top: number;
  readonly headTop: number;
  /** The line on which its messages start. */
  readonly messageY: number;
  readonly bottom: number;
}

export interface Layout {
  /** Those of the nodes, the clients and the variables with lanes. An abbreviation keeps what tells one from the others. */
  readonly names: readonly string[];
  readonly testRows: readonly (readonly Band[])[];
  readonly testTop: number;
  readonly faultsTop: number;
  readonly writersTop: number;
  readonly boxes: readonly LaneBox[];
  /** The box of each name of the model. */
  readonly lanes: readonly LaneBox[];
  /** `undefined` without a row of acknowledged writes. */
  readonly acknowledgedTop: number | undefined;
  readonly height: number;
}

export interface Folding {
  /** Nodes whose tracks are shown. */
  readonly open: ReadonlySet<number>;
  /** Nodes with a lane of their own; `undefined` for all. */
  readonly pinned: ReadonlySet<number> | undefined;
}

type Content = Pick<LaneBox, "kind" | "name" | "note" | "members" | "bands" | "tracks">;

export function trackTop({ headTop }: LaneBox, track: number): number {
  return headTop + HEAD_HEIGHT + PADDING + track * ROW_PITCH;
}

/** Lays out the lanes of one run for any folding. */
export class LanePlanner {
  readonly #model: ReportModel;
  readonly #names: readonly string[];
  readonly #nodes: readonly Content[];
  readonly #testRows: readonly (readonly Band[])[];

  /** @param variableLanes  Paths of the variables that get a track on each node. */
  constructor(model: ReportModel, variableLanes: readonly string[] = []) {
    this.#model = model;
    this.#names = [...model.names, ...variableLanes];
    this.#nodes = model.nodes.map((lane, index) => ({
      kind: "node",
      name: lane.id,
      note: lane.note || noteOf(lane),
      members: [index],
      bands: listHeadBands(lane, model.endTime),
      tracks: [...listVariableTracks(model, lane.id, variableLanes), ...listLaneTracks(lane, model.endTime)],
    }));
    this.#testRows = listTestRows(model);
  }

  tracksOf(node: number): readonly Track[] {
    return this.#nodes[node]?.tracks ?? [];
  }

  /** Unfolds the nodes with the most activity in a range, as far as a height allows. */
  chooseOpen(
    { pinned, open: wanted }: Folding,
    {
      range,
      height,
      keyNodes,
    }: { readonly range: Interval; readonly height: number; readonly keyNodes: readonly number[] },
  ): Set<number> {
    const countActive = (node: number): number =>
      this.tracksOf(node).filter(({ bands }) => {
        const first = firstBandAfter(bands, range.from);
        return bands.slice(first, firstBandAfter(bands, range.to) + 1).some(({ isShown }) => isShown);
      }).length;
    const weigh = (node: number): number => countActive(node) * (keyNodes.includes(node) ? 2 : 1);
    const candidates = [...(pinned ?? this.#nodes.keys())].filter((node) => weigh(node) > 0 && !wanted.has(node));
    const open = new Set(wanted);
    let room = height - this.layOut({ open, pinned }).height;
    for (const node of candidates.sort((a, b) => weigh(b) - weigh(a))) {
      const content = this.#nodes[node] as Content;
      const growth = place(content, true).bottom - place(content, false).bottom;
      // The first node unfolds even if the lanes must then scroll.
      if (growth > room && open.size > 0) continue;
      open.add(node);
      room -= growth;
    }
    return open;
  }

  /** @param room  A height that the lanes spread out towards, px. */
  layOut(folding: Folding, room = 0): Layout {
    const tight = this.#stack(folding, 0);
    const gap = Math.min(GAP_MAX, Math.floor((room - tight.height) / tight.boxes.length));
    return gap > 0 ? this.#stack(folding, gap) : tight;
  }

  #stack({ open, pinned }: Folding, gap: number): Layout {
    const { faults, writeRows, clients, nodes, acknowledged } = this.#model;
    const faultRows = faults.reduce((most, fault) => Math.max(most, fault.row + 1), 0);
    const testRows = this.#testRows;
    const testTop = AXIS_HEIGHT + PADDING;
    const faultsTop = testTop + testRows.length * ROW_PITCH;
    const writersTop = faultsTop + faultRows * ROW_PITCH;
    let y =
      testRows.length + faultRows + writeRows.length === 0
        ? AXIS_HEIGHT
        : writersTop + writeRows.length * ROW_PITCH + 2;
    const contents: Content[] = [
      ...this.#nodes.filter((_, node) => pinned?.has(node) ?? true),
      ...(pinned === undefined ? [] : this.#listGroups(pinned)),
      ...clients.map(({ id }, client): Content => {
        return { kind: "client", name: id, note: "", members: [nodes.length + client], bands: [], tracks: [] };
      }),
    ];
    const lanes: LaneBox[] = [];
    const boxes = contents.map((content) => {
      const box = place(content, content.tracks.length > 0 && open.has(content.members[0] as number), { top: y, gap });
      y = box.bottom;
      for (const member of box.members) lanes[member] = box;
      return box;
    });
    const acknowledgedTop = clients.length > 0 && acknowledged.length > 0 ? y : undefined;
    const height = y + (acknowledgedTop === undefined ? 0 : ROW_PITCH + PADDING);
    return { names: this.#names, testRows, testTop, faultsTop, writersTop, boxes, lanes, acknowledgedTop, height };
  }

  #listGroups(pinned: ReadonlySet<number>): Content[] {
    const { nodes, endTime } = this.#model;
    const rest = [...nodes.keys()].filter((node) => !pinned.has(node));
    const { cutOff } = findLaneMarks(this.#model);
    // Nodes share a lane only if it is amber for all of them or for none.
    const groups = Map.groupBy(rest, (node) => JSON.stringify([nodes[node]?.cluster, cutOff[node]]));
    return [...groups.values()].map((members) => {
      const { cluster } = nodes[members[0] as number] as NodeLane;
      if (members.length === 1) return this.#nodes[members[0] as number] as Content;
      const bands = summarizeGroup(
        members.map((node) => nodes[node] as NodeLane),
        endTime,
      );
      return { kind: "group", name: plural(members.length, "node"), note: cluster, members, bands, tracks: [] };
    });
  }
}

function place(content: Content, isOpen: boolean, { top, gap } = { top: 0, gap: 0 }): LaneBox {
  const headTop = top + PADDING + Math.ceil(gap / 2);
  const tracks = content.tracks.length;
  let messageY = headTop + HEAD_HEIGHT + 6;
  if (content.kind === "client") messageY = headTop + CLIENT_HEIGHT + 4;
  else if (isOpen) messageY += tracks * ROW_PITCH + 5;
  else if (tracks > 0) messageY += STRIP_HEIGHT + 1;
  const bottom = messageY + (isOpen ? 9 : content.kind === "client" ? 4 : 6) + Math.floor(gap / 2);
  return { ...content, isOpen, top, headTop, messageY, bottom };
}

/** The key of a node's main state, unless the band or the node's name already says it. */
function noteOf(lane: NodeLane): string {
  const key = findHeadKey(lane);
  return key === "role" || lane.id.startsWith(key) ? "" : key;
}
