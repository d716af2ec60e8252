import type { Disturbed } from "../../trace/disturbance.ts";
import { endOfFault, type FaultNarration } from "./words.ts";

/** Possible loss during a fault: `node` is a node that cannot serve, which may also cost the quorum. */
export type Risk = "nothing" | "quorum" | "node";

interface Family {
  readonly disturbs: Disturbed;
  readonly risks: Risk;
  readonly ends: (fault: FaultNarration) => string;
}

export const FAMILIES = {
  network: { disturbs: "everybody", risks: "quorum", ends: () => "The network is as before." },
  /** Rules see the rate of a clock in the records, and assume nothing about its offset. */
  clocks: { disturbs: "nobody", risks: "nothing", ends: ({ who }) => `The clock of ${who} is set right.` },
  /** Rules see in the records which processes run. */
  processes: { disturbs: "nobody", risks: "node", ends: endOfFault },
  disks: { disturbs: "its-nodes", risks: "node", ends: endOfFault },
  /** Servers beside the cluster, such as a Redis. */
  services: { disturbs: "its-nodes", risks: "nothing", ends: endOfFault },
} as const satisfies Readonly<Record<string, Family>>;

export type FamilyName = keyof typeof FAMILIES;
