// A group of real Redis servers: the first is the primary, and the others are its replicas.
import { abortRun } from "../../../../sim/real-processes.ts";
import type { NodeId } from "../../../../ports/node.ts";
import { createSetupError } from "../../../../hosts/setup-error.ts";
import type { Bench, ServerHooks, ServerKind, ServerNode } from "../../../../hosts/threaded/server-kind.ts";
import { LOG_IN, sendCommands } from "./client.ts";
import { createMember, describeSoftware, listDirectives, quote } from "./conf-file.ts";
import { SERVER_PORT, type RedisServerConfig } from "./config.ts";
import { openServerStore } from "./server-store.ts";

/** A scenario begins with servers that have been running for this long. A lock waits for one that is younger than its TTL. */
const UPTIME_MS = 120_000;
const POLL_MS = 100;
const POLLS_MAX = 300;
/**
 * A replica also logs as a primary while it drops the link to one primary for that to another. Only a promotion begins a new
 * history, in `replicationUnsetMaster`.
 */
const PROMOTION = /^\S+ [^*#]*[*#] (Setting secondary replication ID|MASTER MODE enabled)/;

export const dataServer: ServerKind<RedisServerConfig> = {
  software: describeSoftware("redis-server"),
  createSetup({ config, nodes }) {
    const { port = SERVER_PORT, password, settings } = config;
    const [primary, ...replicas] = nodes as readonly [NodeId, ...NodeId[]];
    const terms = new Map([[primary, 1]]);
    const common = [
      // The child that a fork makes runs to its end at once, so it cannot feed a socket.
      "repl-diskless-sync no",
      ...(password === undefined ? [] : [`requirepass ${quote(password)}`, `masterauth ${quote(password)}`]),
      ...listDirectives(settings).map((words) => words.join(" ")),
    ];
    const awaitReplicas = (bench: Bench): void => replicas.forEach((id) => awaitLink(bench, id));
    return {
      key: [port, common],
      port,
      leadMs: UPTIME_MS + (replicas.length === 0 ? 100 : 2_000),
      isReplicated: replicas.length > 0,
      describeMember: (id) =>
        createMember(port, [
          ...common,
          `replica-announce-ip ${id}`,
          ...(id === primary ? [] : [`replicaof ${primary} ${port}`]),
        ]),
      initialize: awaitReplicas,
      awaitReady: awaitReplicas,
      attach: (node) => watchRole(node, { isFirst: node.env.id === primary, terms }),
    };
  },
};

function awaitLink(bench: Bench, id: NodeId): void {
  const session = bench.connect(id);
  for (let count = 0; count < POLLS_MAX; count++) {
    const info = sendCommands(session, [LOG_IN, ["INFO", "replication"]])?.[1]?.text ?? "";
    if (/^(master_link_status:up|role:master)/m.test(info)) return session.close();
    bench.sleep(POLL_MS);
  }
  const message = `The replica ${id} does not reach its primary. It logged:\n${bench.readLog(id)}`;
  throw createSetupError(dataServer.software, message);
}

/** A client can still switch it on, and the replica would then wait forever. */
function refuseDisklessSync(node: NodeId): void {
  abortRun(
    `Redis on "${node}" sends a snapshot without a file, which the simulator does not support. Leave repl-diskless-sync switched off.`,
    { node },
    "CHILD_UNSUPPORTED",
  );
}

interface Membership {
  readonly isFirst: boolean;
  /** Redis has no terms, so each promotion in the group takes the next number. A restart keeps a primary's. */
  readonly terms: Map<NodeId, number>;
}

/** Each line of the log has the role of its process: `7:M` for a primary, and `7:S` for a replica. */
function watchRole(node: ServerNode, { isFirst, terms }: Membership): ServerHooks {
  const { id, observer } = node.env;
  let isListening = false;
  let isPrimary = isFirst;
  const publish = (): void => {
    if (isPrimary) observer.state("role", "primary", { term: terms.get(id) ?? 1 });
    else observer.state("role", "replica");
  };
  return {
    onListen() {
      isListening = true;
      publish();
    },
    onLog(line) {
      if (line.includes("SYNC with target: replicas sockets")) refuseDisklessSync(id);
      const letter = /^\d+:([MS]) /.exec(line)?.[1];
      if (/^\S+ [^*]*\* MASTER <-> REPLICA sync: Flushing old data/.test(line)) observer.point("redis.resync", {});
      if (letter === undefined || isPrimary === (letter === "M")) return;
      if (letter === "M" && isListening && !PROMOTION.test(line)) return;
      isPrimary = letter === "M";
      if (!isListening) return;
      if (isPrimary) terms.set(id, Math.max(...terms.values()) + 1);
      observer.point("redis.role", { role: isPrimary ? "primary" : "replica" });
      publish();
    },
    openStore: () => openServerStore(node),
  };
}
