import type { Micros } from "../../trace/record.ts";
import { shorten } from "../../text/words.ts";
import type { NodeLane, WriteRow } from "./model.ts";
import type { WriteSpan } from "../../lab/pack/write-spans.ts";
import { writeGaps, writeOverlaps } from "../../lab/pack/write-spans.ts";

/** @param clusters  The ids of each cluster's nodes, by its name. */
export function foldWriteRows(
  nodes: readonly NodeLane[],
  clusters: ReadonlyMap<string, readonly string[]>,
  endTime: Micros,
): WriteRow[] {
  const rows = [...clusters].flatMap(([name, ids]) => {
    const own = nodes.map((lane) => (ids.includes(lane.id) ? lane : { ...lane, states: [] }));
    const spans = foldWriters(own, endTime);
    return spans === undefined ? [] : { label: `${shorten(name, 10)} writer`, spans };
  });
  return rows.length === 1 ? rows.map((row) => ({ ...row, label: "may write" })) : rows;
}

/** The most important row: two writers at once, else a time without one after the first fault, else the first. */
export function findMainRow(rows: readonly WriteRow[], firstFault: Micros = Infinity): WriteRow | undefined {
  return (
    rows.find(({ spans }) => writeOverlaps(spans).length > 0) ??
    rows.find(({ spans }) => writeGaps(spans).some(({ from }) => from >= firstFault)) ??
    rows[0]
  );
}

/**
 * Writers over the whole run, from the nodes' `writable` states.
 *
 * @returns adjacent spans from 0 to the end; `undefined` if no program has that state.
 */
export function foldWriters(nodes: readonly NodeLane[], endTime: Micros): readonly WriteSpan[] | undefined {
  const edges: { time: Micros; node: number; isStart: boolean }[] = [];
  const tracks = nodes.map((lane) => lane.states.find((track) => track.key === "writable")?.bands);
  if (tracks.every((track) => track === undefined)) return undefined;
  tracks.forEach((bands, node) => {
    for (const band of bands ?? []) {
      if (band.value !== "yes") continue;
      edges.push({ time: band.from, node, isStart: true }, { time: band.to, node, isStart: false });
    }
  });
  edges.sort((a, b) => a.time - b.time || Number(a.isStart) - Number(b.isStart) || a.node - b.node);
  const spans: WriteSpan[] = [];
  const writers = new Set<number>();
  let from = 0;
  const close = (to: Micros): void => {
    if (to <= from) return;
    const now = [...writers].sort((a, b) => a - b);
    const last = spans[spans.length - 1];
    if (last?.writers.join() === now.join()) spans[spans.length - 1] = { ...last, to };
    else spans.push({ from, to, writers: now });
    from = to;
  };
  for (const edge of edges) {
    close(edge.time);
    if (edge.isStart) writers.add(edge.node);
    else writers.delete(edge.node);
  }
  close(endTime);
  return spans;
}
