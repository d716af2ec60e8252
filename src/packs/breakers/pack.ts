import type { Pack } from "../../lab/pack/pack.ts";
import { onState, onStates } from "../../lab/pack/probe.ts";
import { breakerEdges } from "./rules/breaker-edges.ts";
import { breakerExact } from "./rules/breaker-exact.ts";
import { breakerOpenZero } from "./rules/breaker-open-zero.ts";
import { breakerProbeLimit } from "./rules/breaker-probe-limit.ts";

/** The name of the breaker on a page. */
export const BREAKER = "Circuit breaker";

/** Circuit breakers. */
export const breakers: Pack = {
  name: "breakers",
  checkers: [breakerEdges, breakerExact, breakerOpenZero, breakerProbeLimit],
  page: {
    components: [
      { name: BREAKER, state: { key: "breaker", words: { open: "makes no calls", "half-open": "probes" } } },
    ],
  },
  probes: [
    onState("a breaker opened", "breaker", "open"),
    onState("a breaker probed", "breaker", "half-open"),
    onStates("a breaker was open while its node held the lock", { breaker: "open", lock: "held" }),
  ],
};
