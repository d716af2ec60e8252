// Which workloads of a scenario get the auditor.
import type { AuditedStep } from "../../history/promises/audit.ts";
import { findWorkload } from "../pack/lookups.ts";
import type { Scenario } from "../scenario/model.ts";
import { hasGenerator, hasMarkedSteps } from "../scenario/timeline.ts";

export interface AuditedWorkload {
  /** In the scenario's list of workloads. */
  readonly index: number;
  /** Those that its clients ask. */
  readonly nodes: readonly string[];
  readonly steps: readonly AuditedStep[];
}

export type AuditChoice =
  /** The auditor is a client of the first workload, and `index` is that one's. `leftOut` has a sentence for each other workload with steps. */
  | {
      readonly type: "audited";
      readonly index: number;
      readonly loads: readonly AuditedWorkload[];
      readonly leftOut: readonly string[];
    }
  /** A workload records a history, which has rules of its own. */
  | { readonly type: "history" }
  /** `advice` is a sentence with the reason, and with what to add. */
  | { readonly type: "unjudged"; readonly advice: string };

const NO_STEPS = "No workload has steps. Add one of the kind http, with a step that writes and a step that reads.";
const NO_TARGET = "The workload has no target. Name the group of the members in it.";

/** Chooses all workloads whose steps an auditor can send. */
export function chooseAuditedLoads(scenario: Scenario): AuditChoice {
  const loads: AuditedWorkload[] = [];
  const leftOut: string[] = [];
  for (const [index, spec] of scenario.workload.entries()) {
    if (spec.run !== undefined || hasGenerator(spec) || hasMarkedSteps(spec.fields)) continue;
    const { listAuditedSteps, hostOf } = findWorkload(scenario, spec.kind);
    if (listAuditedSteps === undefined) continue;
    const nodes = scenario.nodeList.findMembers(hostOf?.(spec.target) ?? "");
    const steps = nodes.length === 0 ? NO_TARGET : listAuditedSteps(spec.fields);
    if (typeof steps === "string") leftOut.push(steps);
    else loads.push({ index, nodes, steps: steps.map((step) => ({ ...step, members: nodes })) });
  }
  const steps = loads.flatMap((load) => load.steps);
  if (loads[0] !== undefined && steps.some(({ isWrite }) => !isWrite))
    return { type: "audited", index: loads[0].index, loads, leftOut };
  const hasHistory = scenario.workload.some(
    (spec) =>
      hasGenerator(spec) ||
      hasMarkedSteps(spec.fields) ||
      (spec.run === undefined && findWorkload(scenario, spec.kind).listAuditedSteps === undefined),
  );
  if (hasHistory) return { type: "history" };
  const write = steps.find(({ isLogin }) => isLogin !== true);
  return { type: "unjudged", advice: write === undefined ? (leftOut[0] ?? NO_STEPS) : adviseOnRead(write) };
}

function adviseOnRead({ readBack }: AuditedStep): string {
  return `No step reads. Add one that shows what was written, such as { request: "${readBack}" }, or give reads: true to a step that only reads.`;
}
