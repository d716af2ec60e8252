// Which workload of a scenario gets an auditor.
import { findWorkload } from "../pack/lookups.ts";
import type { Scenario } from "../scenario/model.ts";
import { hasGenerator, hasMarkedSteps } from "../scenario/timeline.ts";

export type AuditChoice =
  /** `nodes` are those that its clients ask. */
  | { readonly type: "audited"; readonly index: number; readonly nodes: readonly string[] }
  /** A workload records a history, which has rules of its own. */
  | { readonly type: "history" }
  /** `advice` is a sentence with the reason, and with what to add. */
  | { readonly type: "unjudged"; readonly advice: string };

const NO_STEPS = "No workload has steps. Add one of the kind http, with a step that writes and a step that reads.";

/** Chooses the first workload whose steps an auditor can send. */
export function chooseAuditedLoad(scenario: Scenario): AuditChoice {
  const obstacles: string[] = [];
  for (const [index, spec] of scenario.workload.entries()) {
    if (spec.run !== undefined || hasGenerator(spec) || hasMarkedSteps(spec.fields)) continue;
    const { findAuditObstacle, hostOf } = findWorkload(scenario, spec.kind);
    if (findAuditObstacle === undefined) continue;
    const nodes = scenario.nodeList.findMembers(hostOf?.(spec.target) ?? "");
    const obstacle =
      nodes.length === 0
        ? "The workload has no target. Name the group of the members in it."
        : findAuditObstacle(spec.fields);
    if (obstacle === undefined) return { type: "audited", index, nodes };
    obstacles.push(obstacle);
  }
  const hasHistory = scenario.workload.some(
    (spec) =>
      hasGenerator(spec) ||
      hasMarkedSteps(spec.fields) ||
      (spec.run === undefined && findWorkload(scenario, spec.kind).findAuditObstacle === undefined),
  );
  return hasHistory ? { type: "history" } : { type: "unjudged", advice: obstacles[0] ?? NO_STEPS };
}
