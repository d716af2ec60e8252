import { countMinority } from "../sim/faults/targets.ts";
import type { Micros } from "../trace/record.ts";
import type { Cost } from "../lab/pack/incident.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import type { BudgetName } from "../lab/scenario/plan-schema.ts";

/** Limits of a random plan, as data for the result of a sweep. */
export interface Budget {
  /** Nodes down at once at most. */
  readonly downMax: number;
  /** No fault endangers the quorum for `for` at least once in every `every`; absent for no such promise. */
  readonly quorum?: { readonly for: Micros; readonly every: Micros };
}

/** Number of nodes of which a minority may be down: all, or those of the smallest cluster where a database runs beside another. */
export function countVoters(scenario: Scenario): number {
  const { clusters, memberIds } = scenario.nodeList;
  const hasDatabase = scenario.catalog.packs.some(({ draws }) => (draws?.group?.(scenario) ?? []).length > 0);
  const sizes = [...clusters.values()].map(({ length }) => length).filter((size) => size >= 3);
  return hasDatabase && sizes.length > 1 ? Math.min(...sizes) : memberIds.length;
}

/** Never more than a minority down; the quorum is back for 10 s in every 30 s. */
export function minorityBudget(nodes: number): Budget {
  return { downMax: countMinority(nodes), quorum: { for: 10_000_000, every: 30_000_000 } };
}

/** The budget that a scenario's plan names, for so many nodes. */
export function resolveBudget(name: BudgetName, nodes: number): Budget {
  switch (name) {
    case "quorum-returns":
      return minorityBudget(nodes);
    case "minority-down":
      return { downMax: minorityBudget(nodes).downMax };
    case "none":
      return { downMax: nodes };
  }
}

export function fitsBudget(costs: readonly Cost[], budget: Budget): boolean {
  // The most are down when one of them has just gone down.
  const isTooMany = costs.some(({ from }) => {
    const down = costs.filter((cost) => cost.from <= from && from < cost.to);
    return down.reduce((sum, { takesDown }) => sum + takesDown, 0) > budget.downMax;
  });
  return !isTooMany && (budget.quorum === undefined || quorumComesBack(costs, budget.quorum));
}

/** True if successive dangers leave a pause of `for` early enough. */
function quorumComesBack(costs: readonly Cost[], { for: pause, every }: NonNullable<Budget["quorum"]>): boolean {
  const dangers = costs.filter((cost) => cost.endangersQuorum).toSorted((a, b) => a.from - b.from);
  let from = -Infinity;
  let to = -Infinity;
  for (const danger of dangers) {
    if (danger.from - to >= pause) from = danger.from;
    to = Math.max(to, danger.to);
    if (to - from > every - pause) return false;
  }
  return true;
}
