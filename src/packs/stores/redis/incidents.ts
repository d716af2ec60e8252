// What happens to a Redis in production, beyond the incidents of any dependency.
import type { PackIncident } from "../../../lab/pack/incident-kind.ts";

/** A scenario has little data, so the time to read that of production is added: this share of the down time. */
const LOADING_SHARE = 0.5;

const programs = ["redis"];

export const REDIS_INCIDENTS: readonly PackIncident[] = [
  {
    programs,
    kind: "restart",
    name: "{target} restarts",
    families: ["deployments"],
    length: "restart",
    faults: ({ victim, length, scale }) => [
      { kind: "restart", node: victim, how: "stop", down: length },
      { kind: "redis-loading", node: victim, for: scale(1 + LOADING_SHARE) },
    ],
    remedies: {
      onlyAfter: "redis-loading",
      stuck:
        "A restarted Redis accepts connections before it has read its data. Retry a command that fails with `LOADING`, although its connection is ready.",
      removes: [],
    },
  },
  {
    programs,
    kind: "failover",
    name: "{target} fails over",
    title: "{victim} fails over, and leaves connections read-only",
    families: ["errors"],
    length: "none",
    faults: ({ victim }) => [{ kind: "redis-demote", node: victim, connections: "open" }],
    needsConnections: true,
    remedies: {
      stuck: "Connect again after `READONLY`.",
      removes: [],
      librarySetting: "readOnly",
    },
    unless: "{target} has no replica to fail over to",
  },
];
