import type { Caches } from "./caches.ts";
import type { NodeId } from "./node-id.ts";

class NodeNumbers {
  readonly numbers = new Map<NodeId, number>();
}

/**
 * A map with an entry for each peer. Maps with the same {@link Caches} share one hash table of names, and each keeps only a list of
 * values. With a table of its own in each of 1,000 simulated members, every look-up misses the processor's cache.
 */
export class NodeMap<Value> {
  readonly #numbers: Map<NodeId, number>;
  /** By a node's number. */
  readonly #values: (Value | undefined)[] = [];
  readonly #nodes: NodeId[] = [];

  constructor(caches?: Caches) {
    this.#numbers = (caches?.of(NodeNumbers) ?? new NodeNumbers()).numbers;
  }

  /** In the order of their first `set`. */
  get nodes(): readonly NodeId[] {
    return this.#nodes;
  }

  get(node: NodeId): Value | undefined {
    const number = this.#numbers.get(node);
    return number !== undefined && number < this.#values.length ? this.#values[number] : undefined;
  }

  set(node: NodeId, value: NonNullable<Value>): void {
    let number = this.#numbers.get(node);
    if (number === undefined) this.#numbers.set(node, (number = this.#numbers.size));
    const values = this.#values;
    // A list that is filled at scattered places would become a hash table.
    while (values.length <= number) values.push(undefined);
    if (values[number] === undefined) this.#nodes.push(node);
    values[number] = value;
  }
}
