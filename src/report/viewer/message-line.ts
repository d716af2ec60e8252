import type { ReportModel } from "../model/model.ts";
import type { Scene } from "./draw-frame.ts";
import { xAt } from "./layout.ts";

export interface DrawnMessage {
  readonly index: number;
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
}

export function isDropped(model: ReportModel, index: number): boolean {
  return (model.messages.fate[index] ?? -1) >= 0;
}

/** From band edge to band edge; a dropped message ends where it was lost. */
export function lineOf({ model, layout, view }: Scene, index: number): DrawnMessage | undefined {
  const { sent, took, from, to } = model.messages;
  const sender = from[index] as number;
  const receiver = to[index] as number;
  const a = layout.lanes[sender];
  const b = layout.lanes[receiver];
  if (a === undefined || b === undefined || sender === receiver) return undefined;
  const isDown = receiver > sender;
  const start = sent[index] as number;
  const x1 = xAt(view, start, sender);
  const x2 = xAt(view, start + (took[index] as number), receiver);
  const y1 = isDown ? a.bottom : a.top;
  const y2 = isDown ? b.top : b.bottom;
  if (!isDropped(model, index)) return { index, x1, y1, x2, y2 };
  const lost = lostAt(model, layout, index, { y1, y2, isDown });
  // Marks of one burst stand side by side, so that they can be counted.
  const shift = (receiver - (model.nodes.length - 1) / 2) * Math.min(5, 40 / model.nodes.length);
  return { index, x1, y1, x2: lost.isAtBoundary ? Math.max(x1, x2) + shift : x1 + (x2 - x1) * lost.part, y2: lost.y };
}

function lostAt(
  model: ReportModel,
  layout: Scene["layout"],
  index: number,
  line: { y1: number; y2: number; isDown: boolean },
): { readonly y: number; readonly part: number; readonly isAtBoundary: boolean } {
  const { from, to, fate, sent, took } = model.messages;
  const cause = model.dropCauses[fate[index] ?? 0];
  const { y1, y2, isDown } = line;
  if (cause?.reason === "partition") {
    const at = (sent[index] as number) + (took[index] as number);
    const side = layout.sides.find(
      ({ partition }) => partition.fault === cause.fault && partition.from <= at && at <= partition.to,
    );
    const boundaries = side?.boundaries.filter((y) => (y - y1) * (y - y2) < 0) ?? [];
    const group = (lane: number): number => side?.partition.groups.findIndex((members) => members.includes(lane)) ?? -1;
    const boundary = isDown ? boundaries[0] : boundaries[boundaries.length - 1];
    if (boundary !== undefined && group(from[index] as number) !== group(to[index] as number)) {
      return { y: boundary + (isDown ? -5 : 5), part: 1, isAtBoundary: true };
    }
  }
  const isAtReceiver =
    cause?.reason === "crashed" || cause?.reason === "stale-connection" || cause?.reason === "unknown-node";
  return isAtReceiver
    ? { y: y2 + (isDown ? -3 : 3), part: 1, isAtBoundary: false }
    : { y: (y1 + y2) / 2, part: 0.5, isAtBoundary: false };
}
