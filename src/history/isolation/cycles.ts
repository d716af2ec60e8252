import type { CycleKind } from "../anomaly.ts";
import { Edge, type Dependencies, type Dependency, type EdgeKind } from "./dependencies.ts";
import { CLASS_OF_CYCLE, type CycleClass, type TimeOrder } from "./levels.ts";
import { Precedence, WITHIN } from "./precedence.ts";

/** Edges between transactions, each of which ends where the next begins. No transaction occurs twice. */
export type Cycle = readonly Dependency[];

/** Each kind is looked for by closing a path behind an edge that it must have. */
const SEARCHES: readonly { readonly kind: CycleKind; readonly through: EdgeKind }[] = [
  { kind: "G0", through: Edge.ww },
  { kind: "G1c", through: Edge.wr },
  { kind: "G-single", through: Edge.rw },
  { kind: "G-nonadjacent", through: Edge.rw },
  { kind: "G2-item", through: Edge.rw },
];

/** Nearly all anomalies have a cycle of this length, and such cycles are cheap to look for. */
const SHORT = 3;
/** Arcs that each search may follow to find a shorter cycle, beyond a few for each arc of the graph. */
const ARCS_MIN = 200_000;
/** The work to build and name a cycle, counted in arcs. */
const ARCS_PER_CYCLE = 50;

/**
 * Finds a short cycle of each kind, in time that is linear in the size of the graph.
 *
 * A limit on the work can cost the shortest cycle, or the gravest name. It never costs the verdict: if a level forbids
 * any cycle of the graph, then it forbids one of those that are returned.
 */
export function findCycles(graph: Dependencies, order: TimeOrder): Cycle[] {
  const whole = new Precedence(graph, { cycles: "all", order });
  const component = whole.findComponents();
  const isSuspect = (edge: number): boolean => component[graph.from(edge)] === component[graph.to(edge)];
  if (!whole.edges.some(isSuspect)) return [];
  const shortest = new Map<CycleKind, Cycle>();
  const finderOf = (cycles: CycleClass): PathFinder =>
    new PathFinder(graph, new Precedence(graph, { cycles, order }, isSuspect));
  const snapshot = finderOf("snapshot");
  // Snapshot isolation forbids every kind but the last, so one look can rule them all out.
  for (const { kind, through } of snapshot.hasCycle ? SEARCHES : SEARCHES.slice(-1)) {
    const paths = CLASS_OF_CYCLE[kind] === "snapshot" ? snapshot : finderOf(CLASS_OF_CYCLE[kind]);
    const seeds = paths.edgesOnCycles(through);
    // Real time leads from a transaction to nearly all later ones, so an edge far into the past closes the shortest cycle.
    if (order === "realtime") seeds.sort((a, b) => paths.distanceBack(b) - paths.distanceBack(a) || a - b);
    for (const lengthMax of [SHORT, Infinity]) {
      let budget = ARCS_MIN + 4 * seeds.length;
      for (const seed of seeds) {
        const limit = Math.min(lengthMax, (shortest.get(kind)?.length ?? Infinity) - 1);
        if (limit < 2 || budget <= 0) break;
        const { walk, arcs } = paths.close(seed, { limit, mayMissAgain: kind !== "G-single" });
        budget -= arcs;
        if (walk === undefined) continue;
        budget -= ARCS_PER_CYCLE * walk.length;
        const cycle = toCycle(walk).map((edge) => strongestBeside(edge, graph, whole));
        const found = kindOfCycle(cycle);
        if (cycle.length < (shortest.get(found)?.length ?? Infinity)) shortest.set(found, cycle);
      }
    }
  }
  return [...shortest.values()];
}

export function kindOfCycle(cycle: Cycle): CycleKind {
  const misses = cycle.filter(({ kind }) => kind === Edge.rw).length;
  if (misses === 0) return cycle.some(({ kind }) => kind === Edge.wr) ? "G1c" : "G0";
  if (misses === 1) return "G-single";
  const hasAdjacent = cycle.some(({ kind }, index) => kind === Edge.rw && cycle.at(index - 1)?.kind === Edge.rw);
  return hasAdjacent ? "G2-item" : "G-nonadjacent";
}

export function orderOfCycle(cycle: Cycle): TimeOrder {
  if (cycle.some(({ kind }) => kind === Edge.realtime)) return "realtime";
  return cycle.some(({ kind }) => kind === Edge.process) ? "process" : "none";
}

/**
 * Turns a closed walk that begins at a transaction into a cycle without hubs.
 *
 * Under snapshot isolation, a walk can pass the commit of a transaction and later its start. The part between is the cycle.
 */
export function toCycle(walk: readonly Dependency[]): Cycle {
  const edges: Dependency[] = [];
  for (const edge of walk) {
    const isLink = edge.kind === Edge.rwLink || edge.kind === Edge.realtimeLink;
    edges.push(isLink ? { ...(edges.pop() as Dependency), to: edge.to } : edge);
  }
  const leftAt = new Map<number, number>();
  for (const [index, { from, to }] of edges.entries()) {
    leftAt.set(from.txn, index);
    const begin = leftAt.get(to.txn);
    if (begin !== undefined) return edges.slice(begin, index + 1);
  }
  throw new Error("A walk through the dependencies does not end where it began.");
}

/** A `ww` or `wr` edge between the same transactions gives the cycle a graver name, which is just as true. */
function strongestBeside(edge: Dependency, graph: Dependencies, whole: Precedence): Dependency {
  const { firstArc, edges } = whole;
  let strongest = edge;
  for (const other of edges.subarray(firstArc[edge.from.txn], firstArc[edge.from.txn + 1]))
    if (graph.to(other) === edge.to.txn && graph.kind(other) < Math.min(strongest.kind, Edge.rw))
      strongest = graph.get(other);
  return strongest;
}

/** Breadth-first searches within the components of one graph. The length of a path is its number of transactions. */
class PathFinder {
  readonly #graph: Dependencies;
  readonly #precedence: Precedence;
  readonly #component: Int32Array;
  /** For each event: the number of the last search that reached it, and the event and arc by which it came. */
  readonly #reachedIn: Int32Array;
  readonly #cameFrom: Int32Array;
  readonly #cameBy: Int32Array;
  #searches = 0;

  constructor(graph: Dependencies, precedence: Precedence) {
    this.#graph = graph;
    this.#precedence = precedence;
    this.#component = precedence.findComponents();
    this.#reachedIn = new Int32Array(precedence.events);
    this.#cameFrom = new Int32Array(precedence.events);
    this.#cameBy = new Int32Array(precedence.events);
  }

  /** A component is numbered by one of its events, so only in a larger one does an event have another's number. */
  get hasCycle(): boolean {
    return this.#component.some((component, event) => component !== event);
  }

  edgesOnCycles(kind: EdgeKind): Int32Array {
    return this.#precedence.edges.filter((edge) => {
      if (edge === WITHIN || this.#graph.kind(edge) !== kind) return false;
      const { source, target } = this.#endsOf(edge);
      return this.#component[source] === this.#component[target];
    });
  }

  /** The number of calls by which an edge leads back in time. A hub counts as its first transaction. */
  distanceBack(edge: number): number {
    const { firstArc, edges } = this.#precedence;
    const isIntoHub = this.#graph.to(edge) >= this.#graph.transactions;
    const last = isIntoHub ? (edges[firstArc[this.#endsOf(edge).target] as number] as number) : edge;
    return this.#graph.from(edge) - this.#graph.to(last);
  }

  /** The shortest closed walk that begins with `seed` and has at most `limit` edges, and the work that the search took. */
  close(seed: number, rules: { limit: number; mayMissAgain: boolean }): { walk?: Dependency[]; arcs: number } {
    const { firstArc, targets, edges } = this.#precedence;
    const { source: goal, target: origin } = this.#endsOf(seed);
    const search = ++this.#searches;
    let arcs = 1;
    let reached = [{ event: origin, from: goal, edge: seed }];
    for (let length = 1; length <= rules.limit && reached.length > 0; length++) {
      const further: typeof reached = [];
      // Links and the arcs within a transaction add no length, so the loop also visits what it appends to `reached`.
      for (const { event, from, edge } of reached) {
        if (this.#reachedIn[event] === search) continue;
        this.#reachedIn[event] = search;
        this.#cameFrom[event] = from;
        this.#cameBy[event] = edge;
        if (event === goal) return { walk: this.#walkTo(goal), arcs };
        for (let arc = firstArc[event] as number; arc < (firstArc[event + 1] as number); arc++) {
          arcs++;
          const next = { event: targets[arc] as number, from: event, edge: edges[arc] as number };
          if (this.#component[next.event] !== this.#component[goal]) continue;
          const kind = next.edge === WITHIN ? undefined : this.#graph.kind(next.edge);
          if (kind === undefined || kind === Edge.rwLink || kind === Edge.realtimeLink) reached.push(next);
          else if (kind !== Edge.rw || rules.mayMissAgain) further.push(next);
        }
      }
      reached = further;
    }
    return { arcs };
  }

  #endsOf(edge: number): { readonly source: number; readonly target: number } {
    const kind = this.#graph.kind(edge);
    return {
      source: this.#precedence.sourceOf(kind, this.#graph.from(edge)),
      target: this.#precedence.targetOf(kind, this.#graph.to(edge)),
    };
  }

  #walkTo(goal: number): Dependency[] {
    const walk: Dependency[] = [];
    let event = goal;
    do {
      const edge = this.#cameBy[event] as number;
      if (edge !== WITHIN) walk.push(this.#graph.get(edge));
      event = this.#cameFrom[event] as number;
    } while (event !== goal);
    return walk.reverse();
  }
}
