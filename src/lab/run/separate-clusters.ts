import { list } from "../../sim/faults/words.ts";
import { Topology } from "../../topology/topology.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { TraceRecord } from "../../trace/record.ts";
import { findDefinition } from "../catalog/lookups.ts";
import type { Scenario } from "../scenario/model.ts";
import { listClusterNodes, type NodeGroup } from "../scenario/nodes.ts";
import { addNotes, addWarnings, type RunFindings, type RunHooks } from "./extension.ts";

/** Suggests the key `cluster` where different programs of the project seem to belong together, since nothing else joins them. */
export class SeparateClusters implements TraceListener, RunHooks {
  readonly triggers = ["state:role", "state:writable"];
  readonly listeners: readonly TraceListener[];
  /** The project's own nodes whose cluster the scenario does not state. */
  readonly #undeclared: ReadonlyMap<string, { readonly group: NodeGroup; readonly cluster: string }>;
  readonly #withRoles = new Set<string>();
  readonly #topology: Topology;

  constructor(scenario: Scenario) {
    const own = scenario.nodeList.members.filter(
      ({ group }) =>
        group.cluster === undefined &&
        (group.command !== undefined || findDefinition(scenario, group.program) === undefined),
    );
    this.#undeclared = new Map(own.map((member) => [member.id, member]));
    this.#topology = new Topology(listClusterNodes(scenario.nodeList));
    const hasCommands = own.some(({ group }) => group.command !== undefined);
    this.listeners = hasCommands ? [this, this.#topology] : [this];
  }

  on({ node }: TraceRecord): void {
    const cluster = this.#undeclared.get(node)?.cluster;
    if (cluster !== undefined) this.#withRoles.add(cluster);
  }

  review(findings: RunFindings): RunFindings {
    if (this.#withRoles.size > 1) {
      const nodes = [...this.#undeclared].flatMap(([id, { cluster }]) => (this.#withRoles.has(cluster) ? id : []));
      const text = `${list([...this.#withRoles].sort())} are judged as separate clusters. If they elect one leader together, give their entries the same "cluster"; otherwise give them different ones.`;
      return addWarnings(findings, [{ kind: "setup", text, nodes }]);
    }
    const talking = mayLackExcuse(findings) ? this.#listTalkingClusters() : [];
    if (talking.length === 0) return findings;
    return addNotes(findings, [
      `${list(talking)} are different programs, so none may decline requests merely because another has a fault. If they form one system, give their entries the same "cluster".`,
    ]);
  }

  /** The undeclared clusters that have contact with another, where one of the two is a command. */
  #listTalkingClusters(): string[] {
    const clusters = [...this.#undeclared].flatMap(([node, caller]) =>
      this.#topology.listCalled(node).flatMap((other) => {
        const called = this.#undeclared.get(other);
        if (called === undefined || this.#topology.areAlike(node, other)) return [];
        return (caller.group.command ?? called.group.command) === undefined ? [] : [caller.cluster, called.cluster];
      }),
    );
    return [...new Set(clusters)].sort();
  }
}

function mayLackExcuse({ verdicts, faults }: RunFindings): boolean {
  const hasFailedRequests = verdicts.some(({ checker, violation }) => checker === "clients-succeed" && violation);
  return hasFailedRequests && faults.some(({ touched }) => touched > 0);
}
