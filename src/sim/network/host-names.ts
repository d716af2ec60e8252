import type { Rng } from "../kernel/rng.ts";

/** The zone of a cluster's DNS: each node's name, and names of groups. Look-ups ignore case and a final dot. */
export class HostNames {
  readonly #nodes = new Map<string, readonly string[]>();
  readonly #rng: Rng;

  constructor(ids: readonly string[], groups: ReadonlyMap<string, readonly string[]>, rng: Rng) {
    for (const [name, nodes] of [...groups, ...ids.map((id) => [id, [id]] as const)])
      this.#nodes.set(name.toLowerCase(), nodes);
    this.#rng = rng;
  }

  /** The nodes behind a name, shuffled for each look-up as by Docker's DNS. */
  lookUp(asker: string, name: string): readonly string[] {
    const nodes = this.#nodes.get(name.toLowerCase().replace(/\.$/, "")) ?? [];
    if (nodes.length < 2) return nodes;
    const random = this.#rng.stream(`dns/${asker}`);
    const left = [...nodes];
    return nodes.flatMap(() => left.splice(random.integer(0, left.length - 1), 1));
  }
}
