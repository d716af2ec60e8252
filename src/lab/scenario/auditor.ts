// Which run gets the auditor? Its writes change the system, as when they book the last seats of a shop, or add rows that `finally` counts.
// So whatever could see them is judged under the user's load alone, and the promises then get a second run with the same faults.
import type { Scenario } from "./model.ts";
import { isProjectProgram } from "./project-program.ts";

/** True if a check of the scenario could see the auditor's requests. */
export function needsOwnRun(scenario: Scenario): boolean {
  const { finally: finals, expect, script, workload, nodes } = scenario;
  const hasExpectation = ({ run, fields: { steps } }: Scenario["workload"][number]): boolean =>
    run !== undefined ||
    (Array.isArray(steps) && steps.some((step) => "expect" in Object(step) || "until" in Object(step)));
  return (
    finals.length > 0 ||
    script !== undefined ||
    expect.some(({ metric }) => metric === undefined) ||
    workload.some(hasExpectation) ||
    // The rules about lost, repeated and doubled work count the calls to the servers of packs.
    nodes.some((group) => !isProjectProgram(scenario, group))
  );
}

/** True for a run that judges nothing but the promises. */
export function isAuditAlone({ workload }: Pick<Scenario, "workload">): boolean {
  return workload.some(({ audit }) => audit?.alone === true);
}

export function hasAuditor(scenario: Scenario): boolean {
  return scenario.promises !== undefined && (isAuditAlone(scenario) || !needsOwnRun(scenario));
}
