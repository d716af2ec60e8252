import type { TraceListener } from "../trace/listeners.ts";
import type { TraceRecord } from "../trace/record.ts";

/** The clusters of a scenario. */
export interface ClusterList {
  /** The members of each, in the order of the scenario. Servers are members of none. */
  readonly all: readonly (readonly string[])[];
  /** The members of the cluster that each name selects. */
  readonly byName: ReadonlyMap<string, readonly string[]>;
}

/** Decides which cluster a role such as `leader` is about. */
export class Clusters implements TraceListener {
  readonly triggers = ["state:role"];
  readonly #list: ClusterList;
  /** A cluster stays the same one while all its processes restart and have no state. */
  readonly #hadRole = new Set<string>();

  constructor(list: ClusterList = { all: [], byName: new Map() }) {
    this.#list = list;
  }

  on({ node }: TraceRecord): void {
    this.#hadRole.add(node);
  }

  /** True once a member of any cluster has recorded a `role`. */
  get hasRoles(): boolean {
    return this.#list.all.some((ids) => ids.some((id) => this.#hadRole.has(id)));
  }

  /** The other members of the clusters of these nodes. */
  listPeers(nodes: readonly string[]): string[] {
    const own = this.#list.all.filter((ids) => ids.some((id) => nodes.includes(id)));
    return own.flat().filter((id) => !nodes.includes(id));
  }

  /**
   * The members of the named cluster, or else of the first one whose nodes record a `role`.
   *
   * @returns `undefined` if there is nothing to choose from: roles are then about all nodes.
   */
  find(name: string | undefined): readonly string[] | undefined {
    const { all, byName } = this.#list;
    if (name !== undefined) return byName.get(name);
    return all.length < 2 ? undefined : all.find((ids) => ids.some((id) => this.#hadRole.has(id)));
  }
}
