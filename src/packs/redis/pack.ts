import type { Arbitrary } from "fast-check";
import { lasting, type Drafted, type IncidentDrawing } from "../../lab/pack/incident.ts";
import type { Pack } from "../../lab/pack/pack.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import { respDecoder } from "./decoder.ts";
import { redisDown } from "./faults/redis-down.ts";
import { redisSlow } from "./faults/redis-slow.ts";
import { redisFailover } from "./faults/redis-failover.ts";
import { redis as server } from "./program.ts";

/** Commands that clients try when they connect, and whose error they ignore. */
const OPTIONAL = ["CLIENT SETINFO", "CLIENT MAINT_NOTIFICATIONS"];

/** A Redis server, its protocol and its failures. */
export const redis: Pack = {
  name: "redis",
  programs: [server],
  faults: [redisDown, redisSlow, redisFailover],
  decoders: [respDecoder],
  notes: {
    "redis.unknown": ({ node, fields }) => {
      const command = String(fields["command"]).toUpperCase();
      return OPTIONAL.includes(command)
        ? undefined
        : `${node} received the command ${command.slice(0, 64)}, which the simulated Redis does not have.`;
    },
  },
  draws: { incidents: lockIncidents },
};

/** An operator restarts the server of locks: work under a lock continues while other clients are granted it. */
function lockIncidents({ nodes }: Scenario, { fc, moment, lengths, stores }: IncidentDrawing): Arbitrary<Drafted>[] {
  if (stores.length > 0 || !nodes.some(({ program }) => program === server.name)) return [];
  const forgottenLocks = fc.tuple(moment(1_000_000), lengths(20, 300)).map(([at, length]): Drafted => ({
    drafts: [lasting("redis-down", {}, at, at + length)],
    cost: { from: at, to: at + length, takesDown: 0, endangersQuorum: false },
  }));
  return [forgottenLocks, forgottenLocks, forgottenLocks];
}
