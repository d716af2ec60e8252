import { circuitBreaker, ConsecutiveBreaker, handleAll, isBrokenCircuitError } from "cockatiel";
import { BreakerEvents } from "./publish.ts";

/** A cockatiel breaker that the rules can check. @returns the function that makes a call through it. */
export function createCockatiel(name: string, failureThreshold: number, halfOpenAfter: number) {
  const events = new BreakerEvents(name, { mode: "consecutive", failureThreshold, recoveryTimeoutMs: halfOpenAfter });
  const policy = circuitBreaker(handleAll, { halfOpenAfter, breaker: new ConsecutiveBreaker(failureThreshold) });
  // `onStateChange` would report half-open only after the probe has begun.
  policy.onHalfOpen(() => events.change("half-open"));
  policy.onBreak(() => events.change("open"));
  policy.onReset(() => events.change("closed"));
  return <Result>(action: () => Promise<Result>): Promise<Result> =>
    policy
      .execute(() => events.observe(action))
      .catch((error: unknown) => {
        if (isBrokenCircuitError(error)) events.refuse();
        throw error;
      });
}
