import { list } from "../../sim/faults/words.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { TraceRecord } from "../../trace/record.ts";
import { findDefinition } from "../pack/lookups.ts";
import type { Scenario } from "../scenario/model.ts";
import { addWarnings, type RunFindings, type RunHooks } from "./extension.ts";

/** Suggests the key `cluster` where different programs of the project seem to belong together, since nothing else joins them. */
export class SeparateClusters implements TraceListener, RunHooks {
  readonly triggers = ["state:role", "state:writable"];
  readonly listeners: readonly TraceListener[] = [this];
  /** The project's own nodes whose cluster the scenario does not state. */
  readonly #undeclared: ReadonlyMap<string, { readonly cluster: string }>;
  readonly #withRoles = new Set<string>();

  constructor(scenario: Scenario) {
    const own = scenario.nodeList.members.filter(
      ({ group }) =>
        group.cluster === undefined &&
        (group.command !== undefined || findDefinition(scenario, group.program) === undefined),
    );
    this.#undeclared = new Map(own.map((member) => [member.id, member]));
  }

  on({ node }: TraceRecord): void {
    const cluster = this.#undeclared.get(node)?.cluster;
    if (cluster !== undefined) this.#withRoles.add(cluster);
  }

  review(findings: RunFindings): RunFindings {
    if (this.#withRoles.size < 2) return findings;
    const nodes = [...this.#undeclared].flatMap(([id, { cluster }]) => (this.#withRoles.has(cluster) ? id : []));
    const text = `${list([...this.#withRoles].sort())} are judged as separate clusters. If they elect one leader together, give their entries the same "cluster"; otherwise give them different ones.`;
    return addWarnings(findings, [{ kind: "setup", text, nodes }]);
  }
}
