// What a lock takes for granted, and with it every leadership that rests on a lock.
import type { Assumption, Exposure } from "../../../lab/checkers/assumption.ts";
import type { Micros } from "../../../trace/record.ts";

const RESOURCE_RULES = ["no-stale-epoch", "no-stale-token"];
const FENCING_RULES = ["fencing-grows", RESOURCE_RULES];
/** A holder's margin covers clocks that differ by this much, ppm. */
const DRIFT_PPM_MAX = 10_000;
const STANDSTILL_PPM = -1_000_000;

export const SERVER_KEEPS_GRANT: Assumption = {
  text: "The lock server remembers a grant until it ends, and its clock does not jump forward in that time.",
  brokenBy: ["process-end", "lost-writes", "clock-step"],
  coveredBy: FENCING_RULES,
};

export const ONE_PRIMARY: Assumption = {
  text: "All clients of a lock reach the same primary of its server.",
  brokenBy: ["two-primaries"],
  coveredBy: [RESOURCE_RULES],
};

export const CLOCKS_AGREE: Assumption = {
  text: "During a grant, the server's clock runs at most 1 % faster than the holder's.",
  brokenBy: ["clock-rate"],
  coveredBy: FENCING_RULES,
};

/** A suspended holder's timers stand still, so it tells of the end of its lock only some time after it has woken up. */
export function exposeToSuspension(holders: readonly string[], from: Micros): Exposure {
  return { assumption: CLOCKS_AGREE, nodes: holders, from, canCause: ({ ppm = 0 }) => ppm <= STANDSTILL_PPM };
}

/** The exposures of a grant of which only its holder tells. @param grant.from  When its holder last asked for it. */
export function exposeGrant(grant: {
  holder: string;
  servers: readonly string[];
  from: Micros;
  mayJumpExplain?: boolean;
  /** True if the end of a server's process explains nothing, because the grant is on its disk. */
  isDurable?: boolean;
}): Exposure[] {
  const { holder, servers, from, mayJumpExplain = true, isDurable = false } = grant;
  return [
    {
      assumption: SERVER_KEEPS_GRANT,
      nodes: servers,
      from,
      canCause: (disturbance) =>
        disturbance.from >= from &&
        (disturbance.kind !== "process-end" || !isDurable) &&
        (disturbance.kind !== "clock-step" || (mayJumpExplain && (disturbance.jumpUs ?? 0) > 0)),
    },
    { assumption: ONE_PRIMARY, nodes: servers, from },
    {
      assumption: CLOCKS_AGREE,
      nodes: [holder, ...servers],
      from,
      // Each of the two clocks may contribute half of the difference.
      canCause: ({ nodes, ppm = 0 }) => (nodes.includes(holder) ? -ppm : ppm) > DRIFT_PPM_MAX / 2,
    },
  ];
}
