import type { Dependencies, Dependency } from "./dependencies.ts";
import { WITHIN, type Precedence } from "./precedence.ts";

/** A dependency that was added to a graph, with the number of the decision that added it. */
export interface AddedDependency extends Dependency {
  readonly decision: number;
}

interface Arrival {
  readonly from: number;
  /** The number of an edge of the graph, or an added one. */
  readonly by: number | AddedDependency;
}

/**
 * A topological order of an acyclic graph, which stays one while edges are added and taken back.
 *
 * @see Marchetti-Spaccamela, Nanni & Rohnert 1996.
 */
export class EventOrder {
  /** Events that were visited or moved so far. */
  work = 0;
  readonly #graph: Dependencies;
  readonly #precedence: Precedence;
  readonly #events: Int32Array;
  readonly #positions: Int32Array;
  readonly #added = new Map<number, AddedDependency[]>();

  /** @param times  A guess at when each event happened. The first order stays close to it. */
  constructor(graph: Dependencies, precedence: Precedence, times: Float64Array) {
    this.#graph = graph;
    this.#precedence = precedence;
    this.#events = sortTopologically(precedence, times);
    this.#positions = new Int32Array(precedence.events);
    for (const [position, event] of this.#events.entries()) this.#positions[event] = position;
  }

  positionOf(event: number): number {
    return this.#positions[event] as number;
  }

  agreesWith(dependency: Dependency): boolean {
    return this.positionOf(this.#sourceOf(dependency)) < this.positionOf(this.#targetOf(dependency));
  }

  /** @returns The closed walk that the dependency would complete. It is then not added. */
  add(dependency: AddedDependency): (Dependency | AddedDependency)[] | undefined {
    const source = this.#sourceOf(dependency);
    const target = this.#targetOf(dependency);
    if (!this.agreesWith(dependency)) {
      const reached = this.#reach(target, source);
      if (reached.has(source)) return [dependency, ...this.#walk(reached, source)];
      this.#moveBehind(reached, { first: this.positionOf(target), last: this.positionOf(source) });
    }
    const others = this.#added.get(source);
    if (others === undefined) this.#added.set(source, [dependency]);
    else others.push(dependency);
    return undefined;
  }

  /** Takes back the dependency that was added last. */
  remove(dependency: AddedDependency): void {
    this.#added.get(this.#sourceOf(dependency))?.pop();
  }

  #sourceOf({ kind, from }: Dependency): number {
    return this.#precedence.sourceOf(kind, from.txn);
  }

  #targetOf({ kind, to }: Dependency): number {
    return this.#precedence.targetOf(kind, to.txn);
  }

  /** The events that must follow `origin` and do not yet stand behind `goal`. */
  #reach(origin: number, goal: number): Map<number, Arrival | undefined> {
    const { firstArc, targets, edges } = this.#precedence;
    const reached = new Map<number, Arrival | undefined>([[origin, undefined]]);
    const visit = (event: number, arrival: Arrival): void => {
      this.work++;
      if (this.positionOf(event) <= this.positionOf(goal) && !reached.has(event)) reached.set(event, arrival);
    };
    // The iterator of a Map also visits the entries that are added on the way.
    for (const from of reached.keys()) {
      if (reached.has(goal)) break;
      for (let arc = firstArc[from] as number; arc < (firstArc[from + 1] as number); arc++)
        visit(targets[arc] as number, { from, by: edges[arc] as number });
      for (const by of this.#added.get(from) ?? []) visit(this.#targetOf(by), { from, by });
    }
    return reached;
  }

  #walk(reached: ReadonlyMap<number, Arrival | undefined>, goal: number): Dependency[] {
    const walk: Dependency[] = [];
    for (let arrival = reached.get(goal); arrival !== undefined; arrival = reached.get(arrival.from)) {
      const { by } = arrival;
      if (by !== WITHIN) walk.push(typeof by === "number" ? this.#graph.get(by) : by);
    }
    return walk.reverse();
  }

  #moveBehind(moved: ReadonlyMap<number, unknown>, { first, last }: { first: number; last: number }): void {
    const window = [...this.#events.subarray(first, last + 1)];
    const reordered = [...window.filter((event) => !moved.has(event)), ...window.filter((event) => moved.has(event))];
    for (const [offset, event] of reordered.entries()) {
      this.#events[first + offset] = event;
      this.#positions[event] = first + offset;
    }
    this.work += window.length;
  }
}

/** Takes the events from the latest to the earliest, and puts each in front once all that must follow it are placed. */
function sortTopologically({ events, firstArc, targets }: Precedence, times: Float64Array): Int32Array {
  const byTime = [...times.keys()].sort((a, b) => (times[a] as number) - (times[b] as number)).reverse();
  const sorted = new Int32Array(events);
  const isVisited = new Uint8Array(events);
  const nextArc = firstArc.slice();
  let free = events;
  for (const root of byTime) {
    if (isVisited[root] === 1) continue;
    isVisited[root] = 1;
    const path = [root];
    for (let event = path.at(-1); event !== undefined; event = path.at(-1)) {
      const arc = nextArc[event] as number;
      if (arc === firstArc[event + 1]) {
        sorted[--free] = path.pop() as number;
        continue;
      }
      nextArc[event] = arc + 1;
      const target = targets[arc] as number;
      if (isVisited[target] === 0) path.push(target);
      isVisited[target] = 1;
    }
  }
  return sorted;
}
