export type Point = readonly [x: number, y: number];

export interface Box {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly height: number;
}

/** A part of a line, from 0 at its start to 1 at its end. */
interface Part {
  readonly start: number;
  readonly end: number;
}

/** The pieces of a straight line that lie outside of all boxes. */
export function splitAround([x1, y1]: Point, [x2, y2]: Point, boxes: readonly Box[]): [Point, Point][] {
  const covered: Part[] = [];
  for (const { left, right, top, height } of boxes) {
    if (Math.max(x1, x2) <= left || Math.min(x1, x2) >= right) continue;
    if (Math.max(y1, y2) <= top || Math.min(y1, y2) >= top + height) continue;
    const across = findPartWithin(left - x1, right - x1, x2 - x1);
    const down = findPartWithin(top - y1, top + height - y1, y2 - y1);
    const part = { start: Math.max(across.start, down.start), end: Math.min(across.end, down.end) };
    if (part.start < part.end) covered.push(part);
  }
  const pointAt = (part: number): Point => [x1 + (x2 - x1) * part, y1 + (y2 - y1) * part];
  const pieces: [Point, Point][] = [];
  let reached = 0;
  for (const { start, end } of covered.sort((a, b) => a.start - b.start)) {
    if (start > reached) pieces.push([pointAt(reached), pointAt(start)]);
    reached = Math.max(reached, end);
  }
  if (reached < 1) pieces.push([pointAt(reached), pointAt(1)]);
  return pieces;
}

/** On one axis, the part of a line from 0 to `length` that lies between two values. */
function findPartWithin(low: number, high: number, length: number): Part {
  if (length === 0) return { start: 0, end: 1 };
  return { start: Math.min(low / length, high / length), end: Math.max(low / length, high / length) };
}
