// Whether an auditor can send the steps of a workload.
import type { AuditedStep } from "../../../history/promises/audit.ts";
import { toStep } from "../workload/sql-step.ts";
import type { RoundStep, WrittenStep } from "../workload/steps.ts";
import { describeSteps } from "./audited-steps.ts";
import { isAudited } from "./exchanges.ts";

/** @returns its steps, or a sentence with the reason against an auditor, and with what to change. */
export function listAuditedSteps(fields: Readonly<Record<string, unknown>>): Omit<AuditedStep, "members">[] | string {
  const steps = (fields["steps"] ?? []) as readonly RoundStep[];
  if (steps.some((step) => !("request" in step)) || (fields["collide"] ?? fields["rounds"]) !== undefined)
    return "The workload has sql, overlap, interrupt, collide or rounds. Add a workload with plain requests at a rate.";
  const setup = (fields["setup"] ?? []) as readonly WrittenStep[];
  return describeSteps((steps as readonly WrittenStep[]).map(toStep).filter(isAudited), setup.map(toStep));
}
