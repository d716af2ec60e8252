import { Edge, type Dependencies, type EdgeKind } from "./dependencies.ts";
import { TIME_ORDERS, type CycleClass, type Prohibition } from "./levels.ts";

/** In place of a dependency: the arc from the start of a transaction to its own commit. */
export const WITHIN = -1;

const DATA_EDGES: Readonly<Record<CycleClass, readonly EdgeKind[]>> = {
  writes: [Edge.ww],
  "writes-and-reads": [Edge.ww, Edge.wr],
  snapshot: [Edge.ww, Edge.wr, Edge.rw, Edge.rwLink],
  all: [Edge.ww, Edge.wr, Edge.rw, Edge.rwLink],
};

/** The edges that each time order adds. */
const TIME_EDGES: readonly (readonly EdgeKind[])[] = [[], [Edge.process], [Edge.realtime, Edge.realtimeLink]];

/**
 * The events that must precede each other at a level, as a graph that has a cycle exactly if the level is violated.
 *
 * At most levels, a transaction is one event. Under snapshot isolation it is two, its start and its commit. An `rw` edge then
 * leads from a start to a commit, and every other edge from a commit to a start. So no cycle has two `rw` edges in a row.
 */
export class Precedence {
  readonly events: number;
  /** The arcs out of event `e` are those from `firstArc[e]` up to `firstArc[e + 1]`. */
  readonly firstArc: Int32Array;
  readonly targets: Int32Array;
  /** The dependency behind each arc, or {@link WITHIN}. */
  readonly edges: Int32Array;
  readonly #transactions: number;
  readonly #isSplit: boolean;

  /** @param isWanted  Leaves out edges that are known to be in no cycle. */
  constructor(graph: Dependencies, { cycles, order }: Prohibition, isWanted: (edge: number) => boolean = () => true) {
    this.#transactions = graph.transactions;
    this.#isSplit = cycles === "snapshot";
    this.events = graph.nodes + (this.#isSplit ? graph.transactions : 0);
    const kinds = [...DATA_EDGES[cycles], ...TIME_EDGES.slice(0, TIME_ORDERS.indexOf(order) + 1).flat()];
    const isIncluded = Object.values(Edge).map((kind) => kinds.includes(kind));
    const forEachArc = (visit: (source: number, target: number, edge: number) => void): void => {
      if (this.#isSplit)
        for (let txn = 0; txn < graph.transactions; txn++) visit(this.startOf(txn), this.commitOf(txn), WITHIN);
      for (let edge = 0; edge < graph.edges; edge++) {
        const kind = graph.kind(edge);
        if (isIncluded[kind] === true && isWanted(edge))
          visit(this.sourceOf(kind, graph.from(edge)), this.targetOf(kind, graph.to(edge)), edge);
      }
    };
    const firstArc = new Int32Array(this.events + 1);
    forEachArc((source) => (firstArc[source + 1] = (firstArc[source + 1] as number) + 1));
    for (let event = 0; event < this.events; event++)
      firstArc[event + 1] = (firstArc[event + 1] as number) + (firstArc[event] as number);
    this.firstArc = firstArc;
    this.targets = new Int32Array(firstArc[this.events] as number);
    this.edges = new Int32Array(this.targets.length);
    const nextArc = firstArc.slice();
    forEachArc((source, target, edge) => {
      const arc = nextArc[source] as number;
      nextArc[source] = arc + 1;
      this.targets[arc] = target;
      this.edges[arc] = edge;
    });
  }

  /** The event at which a transaction takes its snapshot. A hub has only one event. */
  startOf(node: number): number {
    return this.#isSplit ? node + Math.min(node, this.#transactions) : node;
  }

  commitOf(node: number): number {
    return this.startOf(node) + (this.#isSplit && node < this.#transactions ? 1 : 0);
  }

  sourceOf(kind: EdgeKind, node: number): number {
    return kind === Edge.rw ? this.startOf(node) : this.commitOf(node);
  }

  targetOf(kind: EdgeKind, node: number): number {
    return kind === Edge.rw || kind === Edge.rwLink ? this.commitOf(node) : this.startOf(node);
  }

  /**
   * Numbers the strongly connected components: an arc lies on a cycle exactly if its ends have the same number.
   *
   * @see Tarjan 1972. The recursion is a loop here, because a path can have a million events.
   */
  findComponents(): Int32Array {
    const { events, firstArc, targets } = this;
    const component = new Int32Array(events).fill(-1);
    const visitedAt = new Int32Array(events);
    const lowest = new Int32Array(events);
    const nextArc = firstArc.slice();
    const unassigned: number[] = [];
    const path: number[] = [];
    let visits = 0;
    const enter = (event: number): void => {
      lowest[event] = visitedAt[event] = ++visits;
      unassigned.push(event);
      path.push(event);
    };
    const lower = (event: number, reached: number): void => {
      lowest[event] = Math.min(lowest[event] as number, reached);
    };
    for (let root = 0; root < events; root++) {
      if (visitedAt[root] === 0) enter(root);
      for (let event = path.at(-1); event !== undefined; event = path.at(-1)) {
        const arc = nextArc[event] as number;
        if (arc < (firstArc[event + 1] as number)) {
          nextArc[event] = arc + 1;
          const target = targets[arc] as number;
          if (visitedAt[target] === 0) enter(target);
          else if (component[target] === -1) lower(event, visitedAt[target] as number);
          continue;
        }
        path.pop();
        if (lowest[event] !== visitedAt[event]) lower(path.at(-1) as number, lowest[event] as number);
        else while (component[event] === -1) component[unassigned.pop() as number] = event;
      }
    }
    return component;
  }
}
