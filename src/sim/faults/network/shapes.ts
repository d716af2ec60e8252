import { list, type FaultNarration, type NarratedNodes } from "../words.ts";

const NAMED_NODES_MAX = 4;

/** Partition of a set of nodes, with resolved targets. */
export interface Shape {
  readonly shape:
    | "split"
    | "isolate"
    | "one-way"
    | "deaf"
    | "mute"
    | "bridge"
    | "majorities-ring"
    | "hub-loss"
    | "chain"
    | "random-halves"
    | "links";
  /**
   * `split`, `random-halves`: the sides. `isolate`, `deaf`, `mute`: the nodes. `one-way`: the node that receives, the
   * node that does not. `bridge`: the sides and, last, the bridge. `hub-loss`: the sites and, last, the hub.
   * `majorities-ring`, `chain`: the nodes in order. `links`: sender, receiver, sender, receiver …
   */
  readonly groups: readonly (readonly string[])[];
  /** `links`: whether each pair is cut in both directions. */
  readonly both?: boolean;
}

/** A directed link: sender, receiver. */
export type Link = readonly [from: string, to: string];

/** The directed links a shape cuts; each once. Nodes outside all its groups keep their links, but for `isolate`, `deaf` and `mute`. */
export function cutLinks(shape: Shape, nodes: readonly string[]): Link[] {
  const links = new Map<string, Link>();
  for (const [from, to] of everyCut(shape, nodes)) if (from !== to) links.set(`${from}>${to}`, [from, to]);
  return [...links.values()];
}

function everyCut(shape: Shape, nodes: readonly string[]): Link[] {
  const { groups } = shape;
  const [first = [], second = []] = groups;
  switch (shape.shape) {
    case "split":
    case "random-halves":
      return between(groups);
    case "hub-loss":
      return hubLoss(groups, nodes);
    case "majorities-ring":
      return first.flatMap((listener, i) => pairs(outsideOfMajority(first, i), [listener]));
    case "bridge":
      return between(groups.slice(0, -1));
    case "isolate":
      return [...pairs(first, nodes), ...pairs(nodes, first)];
    case "deaf":
      return pairs(nodes, first);
    case "mute":
      return pairs(first, nodes);
    case "one-way":
      return pairs(first, second);
    case "chain":
      return first.flatMap((node, i) =>
        first.filter((_, j) => Math.abs(i - j) > 1).map((other): Link => [node, other]),
      );
    case "links":
      return groups.flatMap((senders, i) => {
        if (i % 2 === 1) return [];
        const receivers = groups[i + 1] ?? [];
        return shape.both === true ? between([senders, receivers]) : pairs(senders, receivers);
      });
  }
}

/** Without sites of its own every other node is a site. */
function hubLoss(groups: readonly (readonly string[])[], nodes: readonly string[]): Link[] {
  const hub = groups.at(-1) ?? [];
  const sites =
    groups.length > 1 ? groups.slice(0, -1) : nodes.filter((node) => !hub.includes(node)).map((node) => [node]);
  return [...between([...sites, hub]), ...pairs(hub, nodes), ...pairs(nodes, hub)];
}

/** Nodes beyond the smallest majority around place `i` of a ring, itself in the middle. */
function outsideOfMajority(ring: readonly string[], i: number): string[] {
  const size = Math.floor(ring.length / 2) + 1;
  const before = Math.floor((size - 1) / 2);
  return ring.filter((_, j) => (j - i + before + ring.length) % ring.length >= size);
}

function between(groups: readonly (readonly string[])[]): Link[] {
  return groups.flatMap((group, i) => groups.flatMap((other, j) => (i === j ? [] : pairs(group, other))));
}

function pairs(senders: readonly string[], receivers: readonly string[]): Link[] {
  return senders.flatMap((from) => receivers.map((to): Link => [from, to]));
}

/** Working connections: row = receiver, column = sender, in the order of `nodes`. Every node reaches itself. */
export function connectivityMatrix(shape: Shape, nodes: readonly string[]): boolean[][] {
  const cut = new Set(cutLinks(shape, nodes).map(([from, to]) => `${from}>${to}`));
  return nodes.map((listener) => nodes.map((speaker) => !cut.has(`${speaker}>${listener}`)));
}

/** Formats a matrix: one line for each receiver, `x` for a working link and `.` for a cut one. */
export function formatConnectivity(matrix: readonly (readonly boolean[])[], nodes: readonly string[]): string {
  const width = Math.max(...nodes.map((node) => node.length));
  const line = (name: string, cells: readonly string[]): string =>
    [name.padEnd(width), ...cells.map((cell, i) => cell.padStart((nodes[i] as string).length))].join(" ").trimEnd();
  const rows = matrix.map((row, i) =>
    line(
      nodes[i] as string,
      row.map((hears) => (hears ? "x" : ".")),
    ),
  );
  return [line("", nodes), ...rows].join("\n");
}

/** `n1 n2`, as sides of a split are written. */
function side(names: readonly string[]): string {
  return names.length > 8 ? `${names.slice(0, 6).join(" ")} and ${names.length - 6} more` : names.join(" ");
}

/** One sentence: what a partition does. @param written  Its shape with its fields. */
export function beginningOfShape({ groups, nodes, all = [] }: FaultNarration, written: unknown): string {
  const { shape = "split", both } = (written ?? {}) as { readonly shape?: string; readonly both?: boolean };
  const [a = [], b = []] = groups;
  const sides = groups.map(side).join(" | ");
  switch (shape) {
    case "split":
      if (groups.length > 2) return `The network splits into ${groups.length} sides: ${sides}.`;
      return `The network splits: ${side(a)} on one side, ${side(b)} on the other.`;
    case "isolate":
      return `${list(a)} ${a.length === 1 ? "is" : "are"} ${describeIsolation(a, all)}.`;
    case "deaf":
      return `${list(a)} ${a.length === 1 ? "hears" : "hear"} nobody any more, but can still send.`;
    case "mute":
      return `Nobody hears ${list(a)} any more.`;
    case "one-way":
      return `${list(a)} still ${a.length === 1 ? "hears" : "hear"} ${list(b)}, but not the other way round.`;
    case "bridge":
      return `The network splits into ${groups.slice(0, -1).map(side).join(" | ")}, bridged by ${list(groups.at(-1) ?? [])}.`;
    case "majorities-ring":
      return `Each of ${list(nodes)} hears another majority.`;
    case "hub-loss":
      return `The hub ${list(groups.at(-1) ?? [])} is lost; ${groups.length > 1 ? `left are ${groups.slice(0, -1).map(side).join(" | ")}` : "nobody hears anybody"}.`;
    case "random-halves":
      return `The network splits in halves: ${sides}.`;
    case "chain":
      return `The network becomes a chain: ${nodes.join(" – ")}.`;
    case "links":
      return `Links are cut: ${list(cutLinksOf(groups, both === true ? "–" : "→"))}.`;
    default:
      return `The network is cut (${shape}): ${sides}.`;
  }
}

/** An isolation cuts no link of a client, so the sentence names who is on the other side. Of many nodes, the replicas matter most. */
function describeIsolation(isolated: readonly string[], all: NarratedNodes): string {
  const members = all.filter(({ role }) => role === "node");
  const others = members.filter(({ id }) => !isolated.includes(id));
  if (others.length === 0) return "isolated";
  const groups = members.flatMap(({ id, group }) => (isolated.includes(id) ? (group ?? []) : []));
  const replicas = others.filter(({ group }) => group !== undefined && groups.includes(group));
  const named = (others.length <= NAMED_NODES_MAX ? others : replicas).map(({ id }) => id);
  if (named.length > NAMED_NODES_MAX) return "cut off from all other nodes";
  return `cut off from ${list(named.length < others.length ? [...named, "all other nodes"] : named)}`;
}

/** `n1–n2` for both directions, `n1→n2` for one; groups come in pairs of sender and receiver. */
function cutLinksOf(groups: readonly (readonly string[])[], arrow: string): string[] {
  return groups.flatMap((from, i) =>
    i % 2 === 1 ? [] : [`${from.join(" ")}${arrow}${(groups[i + 1] ?? []).join(" ")}`],
  );
}
