// Publishes events of its own beside those of its breaker, for the subscriber that keeps its metrics.
import { channel } from "node:diagnostics_channel";
import { CircuitBreaker } from "faultline/components";

const events = channel("faultline");
const breaker = new CircuitBreaker({ name: "bank" });
setInterval(async () => {
  events.publish({ state: "lock:report", value: "taken", fields: {} });
  await breaker.call(async () => "paid");
  events.publish({ point: "breaker.success", fields: { name: "bank" } });
}, 500);
