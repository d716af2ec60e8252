import { list } from "../../sim/faults/words.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { TraceRecord } from "../../trace/record.ts";
import { findDefinition } from "../catalog/lookups.ts";
import type { Scenario } from "../scenario/model.ts";
import { addNotes, type RunFindings, type RunHooks } from "./extension.ts";

/** Notices programs of the project that each have roles. If they are meant as one cluster, no rule compares their leaders. */
export class SeparateClusters implements TraceListener, RunHooks {
  readonly triggers = ["state:role", "state:writable"];
  readonly listeners = [this];
  /** The program of each node whose cluster the scenario does not state. */
  readonly #programs: ReadonlyMap<string, string>;
  readonly #seen = new Set<string>();

  constructor(scenario: Scenario) {
    const own = scenario.nodeList.members.filter(
      ({ group }) => group.cluster === undefined && findDefinition(scenario, group.program) === undefined,
    );
    this.#programs = new Map(own.map(({ id, group }) => [id, group.program]));
  }

  on({ node }: TraceRecord): void {
    const program = this.#programs.get(node);
    if (program !== undefined) this.#seen.add(program);
  }

  review(findings: RunFindings): RunFindings {
    if (this.#seen.size < 2) return findings;
    return addNotes(findings, [
      `${list([...this.#seen].sort())} are judged as separate clusters. If they elect one leader together, give their entries the same "cluster"; otherwise give them different ones.`,
    ]);
  }
}
