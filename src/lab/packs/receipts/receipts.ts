import type { Arbitrary } from "fast-check";
import { ofd } from "../../programs/ofd.ts";
import { posAdapter } from "../../programs/pos-adapter.ts";
import { redis } from "../../programs/redis.ts";
import type { Scenario } from "../../scenario/model.ts";
import { receipts as workload } from "../../workloads/receipts.ts";
import { lasting, type Drafted, type IncidentDrawing } from "../incident.ts";
import type { Pack } from "../pack.ts";
import { onState, onStates } from "../probe.ts";
import * as rules from "./rules.ts";

/** Receipts of shops: tills that send them to an OFD, one at a time by a lock on Redis. */
export const receipts: Pack = {
  name: "receipts",
  programs: [ofd, posAdapter, redis],
  workloads: [workload],
  checkers: Object.values(rules),
  probes: [
    onState("a breaker opened", "breaker", "open"),
    onState("a breaker probed", "breaker", "half-open"),
    onStates("a breaker was open while its node held the lock", { breaker: "open", lock: "held" }),
  ],
  story: async ({ nodes }) => {
    const hasOneBuffer = nodes.some(
      ({ config }) => (config as { readonly buffer?: unknown } | null)?.buffer === "replicated",
    );
    return new (await import("./story.ts")).ReceiptStory({ hasOneBuffer });
  },
  draws: { incidents: lockIncidents },
};

/** An operator restarts the server of locks: work under a lock continues while other clients are granted it. */
function lockIncidents({ nodes }: Scenario, { fc, moment, lengths, stores }: IncidentDrawing): Arbitrary<Drafted>[] {
  if (stores.length > 0 || !nodes.some(({ program }) => program === redis.name)) return [];
  const forgottenLocks = fc.tuple(moment(1_000_000), lengths(20, 300)).map(([at, length]): Drafted => ({
    drafts: [lasting("redis-down", {}, at, at + length)],
    cost: { from: at, to: at + length, takesDown: 0, endangersQuorum: false },
  }));
  return [forgottenLocks, forgottenLocks, forgottenLocks];
}
