import type { Pack } from "../../lab/pack/pack.ts";
import { onState, onStates } from "../../lab/pack/probe.ts";
import { breakerEdges } from "./rules/breaker-edges.ts";
import { breakerExact } from "./rules/breaker-exact.ts";
import { breakerOpenZero } from "./rules/breaker-open-zero.ts";
import { breakerProbeLimit } from "./rules/breaker-probe-limit.ts";

/** Circuit breakers. */
export const breakers: Pack = {
  name: "breakers",
  checkers: [breakerEdges, breakerExact, breakerOpenZero, breakerProbeLimit],
  probes: [
    onState("a breaker opened", "breaker", "open"),
    onState("a breaker probed", "breaker", "half-open"),
    onStates("a breaker was open while its node held the lock", { breaker: "open", lock: "held" }),
  ],
};
