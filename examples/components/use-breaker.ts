import { CircuitBreaker, CircuitOpenError } from "faultline/components/circuit-breaker";

const breaker = new CircuitBreaker({ name: "bank", callTimeoutMs: 2_000 });

let calls = 0;
/** A bank that is down. A real call passes the signal to `fetch`. */
async function charge(_signal: AbortSignal): Promise<void> {
  calls++;
  throw new Error("status 503");
}

for (let i = 1; i <= 6; i++) {
  const error: unknown = await breaker.call(charge).catch((reason: unknown) => reason);
  if (error instanceof CircuitOpenError) console.log("rejected", breaker.getStats().state, "after", calls, "calls");
}

// Output:
// rejected open after 5 calls
