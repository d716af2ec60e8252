// The geometry of the map: boxes on a ring, the lines between them, and a free place on each line for its mark.
import type { ReportModel } from "../model/model.ts";
import { firstAfter } from "../model/state-at.ts";

export const WIDTH = 400;
export const HEIGHT = 250;
const MARGIN = 16;
/** Clients are on the map as long as it then has at most this many boxes. */
const WITH_CLIENTS_MAX = 8;
const RING_STEPS = 1_440;
/** The places along a line that are tried for its mark, from its middle outwards. */
const MARK_PARTS = Array.from({ length: 45 }, (_, i) => 0.5 + (i % 2 === 0 ? i : -i - 1) / 100);
/** A mark needs no more room around it, px. */
const CLEARANCE = 12;

export type Point = readonly [x: number, y: number];

export interface Ring {
  readonly centers: readonly Point[];
  readonly width: number;
  readonly height: number;
}

/** The first cluster is at the top, and the other nodes follow it clockwise. */
export function placeNodes({ nodes, names }: ReportModel): Ring {
  const count = names.length <= WITH_CLIENTS_MAX ? names.length : nodes.length;
  const [width, height] = count <= 6 ? [100, 38] : count <= 8 ? [90, 36] : count <= 10 ? [78, 32] : [66, 30];
  const members = nodes.filter(({ cluster }) => cluster === nodes[0]?.cluster).length;
  const first = count === 2 ? 0.5 : members === count ? 0 : (members - 1) / 2;
  const radiusX = count === 1 ? 0 : WIDTH / 2 - width / 2 - MARGIN / 2;
  const radiusY = count === 1 ? 0 : HEIGHT / 2 - height / 2 - MARGIN + 2;
  const angles = spreadAngles(radiusX / (width + MARGIN), radiusY / (height + MARGIN));
  const centers = Array.from({ length: count }, (_, node): Point => {
    const angle = angles(((node - first + count) % count) / count);
    return [WIDTH / 2 + radiusX * Math.sin(angle), HEIGHT / 2 + 2 - radiusY * Math.cos(angle)];
  });
  return { centers, width, height };
}

/** Finds the angle at which a part of an ellipse's length is covered. With radii in boxes, equal parts leave equal gaps between boxes. */
function spreadAngles(radiusX: number, radiusY: number): (part: number) => number {
  const lengths = [0];
  const angleOf = (step: number): number => (2 * Math.PI * step) / RING_STEPS;
  for (let step = 0; step < RING_STEPS; step++) {
    const angle = angleOf(step + 0.5);
    lengths.push((lengths[step] as number) + Math.hypot(radiusX * Math.cos(angle), radiusY * Math.sin(angle)));
  }
  return (part) => angleOf(firstAfter(lengths, part * (lengths[RING_STEPS] as number) + 1e-6) - 1);
}

export function between([[x1, y1], [x2, y2]]: readonly [Point, Point], part: number): Point {
  return [x1 + (x2 - x1) * part, y1 + (y2 - y1) * part];
}

/** The line from the edge of one box to the edge of another. @param shift  To its right, px. */
export function connect({ centers, width, height }: Ring, a: number, b: number, shift = 0): [Point, Point] {
  const [x1, y1] = centers[a] as Point;
  const [x2, y2] = centers[b] as Point;
  const length = Math.hypot(x2 - x1, y2 - y1);
  const dx = (-(y2 - y1) / length) * shift;
  const dy = ((x2 - x1) / length) * shift;
  const way: [Point, Point] = [
    [x1 + dx, y1 + dy],
    [x2 + dx, y2 + dy],
  ];
  const inside = Math.min((width / 2 + 3) / Math.abs(x2 - x1), (height / 2 + 3) / Math.abs(y2 - y1));
  return [between(way, inside), between(way, 1 - inside)];
}

/** For each link, the point on it that is clearest of all boxes and all other links. */
export function placeMarks(ring: Ring, links: readonly (readonly [number, number])[]): Point[] {
  const ways = links.map(([a, b]) => connect(ring, a, b));
  return ways.map((way) => {
    const points = MARK_PARTS.map((part) => between(way, part));
    const rooms = points.map(([x, y]) =>
      Math.min(
        CLEARANCE,
        ...ring.centers.map(([boxX, boxY]) =>
          Math.max(Math.abs(x - boxX) - ring.width / 2, Math.abs(y - boxY) - ring.height / 2),
        ),
        ...ways.map((other) => (other === way ? Infinity : measureDistance([x, y], other))),
      ),
    );
    return points[rooms.indexOf(Math.max(...rooms))] ?? way[0];
  });
}

export function measureDistance([x, y]: Point, way: readonly [Point, Point]): number {
  const [[x1, y1], [x2, y2]] = way;
  const length = Math.hypot(x2 - x1, y2 - y1) || 1;
  const part = ((x - x1) * (x2 - x1) + (y - y1) * (y2 - y1)) / length / length;
  const [nearX, nearY] = between(way, Math.max(0, Math.min(1, part)));
  return Math.hypot(x - nearX, y - nearY);
}
