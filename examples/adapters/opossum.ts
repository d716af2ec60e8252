import Opossum from "opossum";
import { BreakerEvents } from "./publish.ts";

/** An opossum breaker that the rules can check. The action needs its own timeout, because its end is the published result. */
export function createOpossum<Result>(
  name: string,
  action: () => Promise<Result>,
  resetTimeout: number,
): Opossum<[], Result> {
  const events = new BreakerEvents(name, { mode: "time", recoveryTimeoutMs: resetTimeout });
  return new Opossum(() => events.observe(action), { name, resetTimeout, timeout: false })
    .on("open", () => events.change("open"))
    .on("halfOpen", () => events.change("half-open"))
    .on("close", () => events.change("closed"))
    .on("reject", () => events.refuse());
}
