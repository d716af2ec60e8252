import type { NoteWriter } from "../../../lab/pack/pack.ts";

/** Commands that clients try when they connect, and whose error they ignore. */
const OPTIONAL = ["CLIENT SETINFO", "CLIENT MAINT_NOTIFICATIONS"];

/** Causes of error replies that a scenario seldom intends. */
const CAUSES: Readonly<Record<string, string>> = {
  NOAUTH: "the client sent no password",
  WRONGPASS: "the user or the password is wrong",
  NOPERM: "the user lacks a permission",
  OOM: "the server has reached maxmemory",
  MISCONF: "the server cannot write to its disk",
};

function describeUnknown(node: string, command: string): string | undefined {
  if (OPTIONAL.includes(command)) return undefined;
  const product = command === "SENTINEL" ? "Sentinel" : command.startsWith("CLUSTER ") ? "Cluster" : undefined;
  if (product === undefined) return `${node} received the command ${command}, which the simulated Redis does not have.`;
  if (product === "Sentinel")
    return `A client of ${node} expects Redis Sentinel, which needs the programs redis-server and redis-sentinel.`;
  return `A client of ${node} expects Redis ${product} (${command}), which is not simulated. Connect it to ${node} as a single server; the faults redis-failover and redis-demote change its primary.`;
}

export const REDIS_NOTES: Readonly<Record<string, NoteWriter>> = {
  "redis.unknown": ({ node, fields }) => {
    const text = describeUnknown(node, String(fields["command"]).toUpperCase().slice(0, 64));
    return text && { kind: "not-simulated", text };
  },
  "redis.reject": ({ node, fields }) => {
    const code = String(fields["code"]);
    const cause = CAUSES[code];
    // A fault on its disk is meant to have that effect.
    const kind = code === "MISCONF" ? "info" : "program";
    return cause && { kind, text: `${node} answered ${String(fields["by"])} with ${code}, because ${cause}.` };
  },
  "redis.drop": ({ node, fields }) =>
    `${node} closed a connection of ${String(fields["by"])}, whose unread replies reached client-output-buffer-limit (${String(fields["limitBytes"])} bytes).`,
  "redis.evict": ({ node }) => ({ kind: "info", text: `${node} reached maxmemory and evicted keys.` }),
  "redis.replicaof": ({ node }) => ({
    kind: "not-simulated",
    text: `${node} received REPLICAOF. It rejects writes, but copies no data; only program: redis-server replicates.`,
  }),
};
