import type { Rng } from "../kernel/rng.ts";
import { PROBE_NODE } from "../../trace/script-records.ts";

/** The zone of a cluster's DNS: each node's name, and names of groups. Look-ups ignore case and a final dot. */
export class HostNames {
  readonly #nodes = new Map<string, readonly string[]>();
  /** The extra replicas of deployments that are under way, each with the replicas that it has joined. */
  readonly extras = new Map<string, readonly string[]>();
  readonly #rng: Rng;

  constructor(ids: readonly string[], groups: ReadonlyMap<string, readonly string[]>, rng: Rng) {
    for (const [name, nodes] of [...groups, ...ids.map((id) => [id, [id]] as const)])
      this.#nodes.set(name.toLowerCase(), nodes);
    this.#rng = rng;
  }

  /** The extra replicas behind a name, which must stand for their whole group. */
  listExtras(name: string): string[] {
    return [...this.extras].flatMap(([id, group]) =>
      group.every((node) => this.#find(name).includes(node)) ? id : [],
    );
  }

  #find(name: string): readonly string[] {
    return this.#nodes.get(name.toLowerCase().replace(/\.$/, "")) ?? [];
  }

  /** The nodes behind a name, shuffled for each look-up as by Docker's DNS. */
  lookUp(asker: string, name: string): readonly string[] {
    // A single replica has the name of its group, but a readiness probe means that one machine.
    const nodes = asker === PROBE_NODE ? this.#find(name) : [...this.#find(name), ...this.listExtras(name)];
    if (nodes.length < 2) return nodes;
    const random = this.#rng.stream(`dns/${asker}`);
    const left = [...nodes];
    return nodes.flatMap(() => left.splice(random.integer(0, left.length - 1), 1));
  }
}
