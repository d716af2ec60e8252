// The small picture of a system. Its groups of nodes stand on an ellipse, so that no link passes through a third group.
import { nameLink, type SystemGroup, type SystemHits, type SystemShape } from "../../results/system.ts";
import { plural, shorten } from "../../text/words.ts";
import { escapeHtml } from "../page/escape.ts";

/** Lengths in px. */
const WIDTH = 300;
/** The first that has room for the groups. `ring` is the radius of the circle on which the nodes of one group stand, and `margin` the room for names. */
const LAYOUTS = [
  { groupsMax: 1, margin: 22, radii: [0, 0], ring: 48, nameMax: 30 },
  { groupsMax: 2, margin: 22, radii: [78, 0], ring: 44, nameMax: 16 },
  { groupsMax: 4, margin: 22, radii: [104, 50], ring: 19, nameMax: 11 },
  { groupsMax: 8, margin: 22, radii: [112, 70], ring: 12, nameMax: 9 },
  { groupsMax: 60, margin: 56, radii: [82, 82], ring: 0, nameMax: 9 },
  { groupsMax: Infinity, margin: 4, radii: [130, 130], ring: 0, nameMax: 0 },
] as const;
const DOT_RADIUS = 7;
const LABEL_GAP = 6;

type Layout = (typeof LAYOUTS)[number];

interface PlacedGroup extends SystemGroup {
  readonly x: number;
  readonly y: number;
  /** In radians, clockwise from the right. */
  readonly angle: number;
  /** 0 for a group that is drawn as one dot. */
  readonly ring: number;
  readonly dot: number;
}

export function systemSvg(shape: SystemShape, hits: SystemHits): string {
  const layout = LAYOUTS.find(({ groupsMax }) => shape.groups.length <= groupsMax) as Layout;
  const placed = new Map(placeGroups(orderByLinks(shape), layout).map((group) => [group.name, group]));
  const hitParts = new Set(hits.parts.map(({ part }) => part));
  const hitNodes = new Set(hits.nodes);
  const links = shape.links.map((link) => {
    const [from, to] = link.map((name) => placed.get(name));
    if (from === undefined || to === undefined) return "";
    const look = `class="wire${hitParts.has(nameLink(link)) ? " hit" : ""}"`;
    return from === to
      ? `<circle ${look} cx="${round(from.x)}" cy="${round(from.y)}" r="${from.ring}"/>`
      : `<path ${look} d="${layout.ring === 0 ? traceArc(from, to) : traceLink(from, to)}"/>`;
  });
  const discs = [...placed.values()]
    .filter(({ ring }) => ring > 0)
    .map(
      (group) =>
        `<circle class="disc" cx="${round(group.x)}" cy="${round(group.y)}" r="${round(measureExtent(group))}"/>`,
    );
  const groups = [...placed.values()].map((group) => nodesSvg(group, hitNodes) + labelSvg(group, layout));
  const reach =
    Math.max(0, ...[...placed.values()].map((group) => Math.abs(group.y) + measureExtent(group))) + layout.margin;
  const nodes = shape.groups.flatMap((group) => (group.isOfClients ? [] : group.nodes));
  const label = `${plural(nodes.length, "node")} and the links between them. The list beside it names what was hit.`;
  return `<svg class="map" viewBox="0 ${-round(reach)} ${WIDTH} ${round(2 * reach)}" role="img" aria-label="${label}">${[...discs, ...links, ...groups].join("")}</svg>`;
}

/** Depth first, so that linked groups become neighbours. */
function orderByLinks({ groups, links }: SystemShape): SystemGroup[] {
  const neighbours = Map.groupBy(
    links.flatMap(([a, b]) => [[a, b] as const, [b, a] as const]),
    ([from]) => from,
  );
  const open = new Map(groups.map((group) => [group.name, group]));
  const ordered: SystemGroup[] = [];
  const stack = groups.map(({ name }) => name).reverse();
  for (let name = stack.pop(); name !== undefined; name = stack.pop()) {
    const group = open.get(name);
    if (group === undefined) continue;
    open.delete(name);
    ordered.push(group);
    stack.push(...(neighbours.get(name) ?? []).map(([, to]) => to).reverse());
  }
  return ordered;
}

function placeGroups(groups: readonly SystemGroup[], { radii, ring: most }: Layout): PlacedGroup[] {
  return groups.map((group, i) => {
    const angle = Math.PI * (1 + (2 * i) / groups.length);
    const count = group.isOfClients ? 1 : group.nodes.length;
    const ring = count === 1 ? 0 : Math.min(most, 12 * count);
    // Dots take two thirds of the circle on which they stand.
    const dot = Math.min(DOT_RADIUS, ring > 0 ? (2 * ring) / count : Infinity, (2 * (radii[0] || 99)) / groups.length);
    const x = WIDTH / 2 + radii[0] * Math.cos(angle);
    const y = radii[1] * Math.sin(angle);
    return { ...group, x, y, angle, ring, dot };
  });
}

function traceLink(from: PlacedGroup, to: PlacedGroup): string {
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const point = (distance: number): string =>
    `${round(from.x + ((to.x - from.x) * distance) / length)} ${round(from.y + ((to.y - from.y) * distance) / length)}`;
  return `M${point(measureExtent(from))}L${point(length - measureExtent(to))}`;
}

/** On a crowded circle, a straight line to a near group would hide behind the groups between them. */
function traceArc(from: PlacedGroup, to: PlacedGroup): string {
  const inwards = (a: number, b: number): number => (a + b) / 4;
  const bend = `${round(WIDTH / 2 + inwards(from.x - WIDTH / 2, to.x - WIDTH / 2))} ${round(inwards(from.y, to.y))}`;
  return `M${round(from.x)} ${round(from.y)}Q${bend} ${round(to.x)} ${round(to.y)}`;
}

function measureExtent({ ring, dot }: PlacedGroup): number {
  return ring === 0 ? dot : ring + dot + 3;
}

function nodesSvg(group: PlacedGroup, hitNodes: ReadonlySet<string>): string {
  const { name, nodes, x, y, ring, dot, isOfClients } = group;
  if (isOfClients)
    return `<rect class="node" x="${round(x - dot)}" y="${round(y - dot)}" width="${round(2 * dot)}" height="${round(2 * dot)}" rx="2"/>`;
  const dotSvg = (title: string, isHit: boolean, angle: number): string =>
    `<circle class="node${isHit ? " hit" : ""}" cx="${round(x + ring * Math.sin(angle))}" cy="${round(y - ring * Math.cos(angle))}" r="${round(dot)}"><title>${escapeHtml(title)}</title></circle>`;
  const isAnyHit = nodes.some((id) => hitNodes.has(id));
  if (ring === 0) return dotSvg(name, isAnyHit, 0);
  return nodes.map((id, i) => dotSvg(id, hitNodes.has(id), (2 * Math.PI * i) / nodes.length)).join("");
}

/** On the outer side of its group. Many names stand like the spokes of a wheel. */
function labelSvg(group: PlacedGroup, { nameMax, ring }: Layout): string {
  if (nameMax === 0) return "";
  const { name, nodes, x, y, angle } = group;
  const text = `${escapeHtml(shorten(name, nameMax))}${nodes.length > 1 ? `<tspan> ×${nodes.length}</tspan>` : ""}`;
  const distance = measureExtent(group) + LABEL_GAP;
  if (ring > 0) {
    const isAbove = Math.sin(angle) < -0.1;
    return `<text x="${round(x)}" y="${round(isAbove ? y - distance : y + distance + 9)}">${text}</text>`;
  }
  const isLeft = Math.cos(angle) < 0;
  const degrees = round((angle * 180) / Math.PI + (isLeft ? 180 : 0));
  return `<text class="spoke${isLeft ? " left" : ""}" transform="translate(${round(x)} ${round(y)})rotate(${degrees})" x="${round(isLeft ? -distance : distance)}" y="3.5">${text}</text>`;
}

function round(length: number): number {
  return Math.round(length * 10) / 10;
}
