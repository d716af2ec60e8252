import type { NodeId } from "../../../src/ports/node.ts";
import { defineProgram } from "../../../src/index.ts";

const SERVER = "s1" as NodeId;

/** Grants one lock for 1.5 s at a time. */
export const leaseServer = defineProgram("lease-server", ({ clock, transport }) => {
  let holder = "";
  let until = -1;
  transport.subscribe((from, { type }) => {
    const now = clock.monotonic();
    if (type === "take" && now > until) {
      holder = from;
      until = now + 1_500;
      transport.send(from, { type: "taken" });
    }
    if (type === "give" && holder === from) until = -1;
  });
});

/** Asks for the lock again and again, and has it for less than its lease. Nothing stops it when it was paused meanwhile. */
export const leaseWorker = defineProgram("lease-worker", ({ timers, random, transport, observer }) => {
  let isHolding = false;
  const done = timers.create("done", () => {
    isHolding = false;
    observer.state("lock", "free");
    transport.send(SERVER, { type: "give" });
  });
  transport.subscribe(() => {
    isHolding = true;
    observer.state("lock", "held");
    done.arm(random.integer(200, 900));
  });
  const ask = timers.create("ask", () => {
    if (!isHolding) transport.send(SERVER, { type: "take" });
    ask.arm(random.integer(50, 300));
  });
  ask.arm(10);
});
