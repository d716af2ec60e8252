// Whether an auditor can send the steps of a workload.
import { isReadRequest } from "../workload/operations.ts";
import { splitRequest, type RoundStep, type WrittenStep } from "../workload/steps.ts";

/** @returns a sentence with the reason against it, and with what to change. */
export function findAuditObstacle(fields: Readonly<Record<string, unknown>>): string | undefined {
  const steps = (fields["steps"] ?? []) as readonly RoundStep[];
  const requests = steps.flatMap((step) => (step as WrittenStep).request ?? []);
  if (requests.length < steps.length || (fields["collide"] ?? fields["rounds"]) !== undefined)
    return "The workload has sql, overlap, interrupt, collide or rounds. Add a workload with plain requests at a rate.";
  if (requests.some(isReadRequest)) return undefined;
  const { url } = splitRequest(requests[0] ?? "");
  return `No step reads. Add one that shows what was written, such as { request: "GET ${url}" }.`;
}
