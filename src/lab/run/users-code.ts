import type { Scenario } from "../scenario/model.ts";
import { registeredCode } from "../scenario/registry.ts";

/** True if a program, workload, rule or pack from outside this package takes part in the runs of a scenario. */
export function hasUsersCode({ nodes, workload, checks }: Scenario): boolean {
  const rules = [checks].flat().flatMap((entry) => (typeof entry === "string" ? [entry] : Object.keys(entry)));
  return (
    nodes.some(({ run, program }) => run !== undefined || registeredCode("program").has(program)) ||
    workload.some(({ kind }) => registeredCode("workload").has(kind)) ||
    rules.some((name) => registeredCode("checker").has(name)) ||
    registeredCode("pack").size > 0
  );
}
