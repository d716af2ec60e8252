// Clients that put up with a busy service. A search uses them to tell an overload from a service that is stuck.
import { TOO_MANY_REQUESTS } from "./rate-limit.ts";
import { parseMilliseconds } from "./request.ts";
import { TIMEOUT_MS, type RoundStep } from "./steps.ts";

/** Each request waits until all other clients can have had their turn, and accepts a rate limit. */
export function withPatience({ steps }: Readonly<Record<string, unknown>>, clients: number): { steps: RoundStep[] } {
  return { steps: (steps as readonly RoundStep[]).map((step) => makePatient(step, clients)) };
}

function makePatient(step: RoundStep, clients: number): RoundStep {
  if (!("request" in step)) return step;
  const timeout = `${clients * parseMilliseconds(step.timeout, TIMEOUT_MS)}ms`;
  return { ...step, timeout, ...(step.expect !== undefined && { expect: [step.expect, TOO_MANY_REQUESTS].flat() }) };
}
