import type { ClusterList } from "../../sim/clusters.ts";
import { list } from "../../sim/faults/words.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { TraceRecord } from "../../trace/record.ts";
import { findDefinition } from "../catalog/lookups.ts";
import type { Scenario } from "../scenario/model.ts";
import { resolveNodes } from "../scenario/nodes.ts";

/** Nodes that serve the clusters of a scenario and are members of none. */
export function findServerIds(scenario: Scenario): string[] {
  return resolveNodes(scenario)
    .members.filter(({ group }) => findDefinition(scenario, group.program)?.isServer === true)
    .map(({ id }) => id);
}

/** The clusters among which the targets of faults choose. */
export function listClusters(scenario: Scenario): ClusterList {
  const { clusters, clusterNames } = resolveNodes(scenario);
  const servers = findServerIds(scenario);
  const all = [...clusters.values()].map((ids) => ids.filter((id) => !servers.includes(id)));
  return { all: all.filter((ids) => ids.length > 0), byName: clusterNames };
}

/** Notices programs of the project that each have roles. If they are meant as one cluster, no rule compares their leaders. */
export class SeparateClusters implements TraceListener {
  readonly triggers = ["state:role", "state:writable"];
  /** The program of each node whose cluster the scenario does not state. */
  readonly #programs: ReadonlyMap<string, string>;
  readonly #seen = new Set<string>();

  constructor(scenario: Scenario) {
    const own = resolveNodes(scenario).members.filter(
      ({ group }) => group.cluster === undefined && findDefinition(scenario, group.program) === undefined,
    );
    this.#programs = new Map(own.map(({ id, group }) => [id, group.program]));
  }

  on({ node }: TraceRecord): void {
    const program = this.#programs.get(node);
    if (program !== undefined) this.#seen.add(program);
  }

  get notes(): string[] {
    if (this.#seen.size < 2) return [];
    return [
      `${list([...this.#seen].sort())} are judged as separate clusters. If they elect one leader together, give their entries the same "cluster"; otherwise give them different ones.`,
    ];
  }
}
