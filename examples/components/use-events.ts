// Counts the calls that a breaker refuses, as a metrics exporter would.
import { CircuitBreaker, subscribeToEvents } from "faultline/components";

let refusals = 0;
const unsubscribe = subscribeToEvents((event) => {
  if (event.point === "breaker.refuse") refusals += 1;
  if (event.state === "breaker>bank") console.log(`the breaker is ${event.value}`);
});

const breaker = new CircuitBreaker({ name: "bank", failureThreshold: 1 });
for (let i = 0; i < 3; i++) await breaker.call(() => Promise.reject(new Error("down"))).catch(() => undefined);
console.log(refusals, "calls refused");
unsubscribe();

// Output:
// the breaker is closed
// the breaker is open
// 2 calls refused
