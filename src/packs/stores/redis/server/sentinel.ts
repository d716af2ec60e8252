// A group of real Sentinels. They know the replicas and each other from the start, as after a long time in service.
import type { NodeId } from "../../../../ports/node.ts";
import { createSetupError } from "../../../../hosts/setup-error.ts";
import type { ServerHooks, ServerKind, ServerNode } from "../../../../hosts/threaded/server-kind.ts";
import { LOG_IN, sendCommands } from "./client.ts";
import { createMember, describeSoftware, listDirectives, quote } from "./conf-file.ts";
import {
  DEFAULT_MASTER_NAME,
  SENTINEL_PORT,
  SERVER_PORT,
  type RedisServerConfig,
  type SentinelConfig,
} from "./config.ts";

/** The events of a Sentinel's log that explain a failover. */
const EVENTS = /^([+-]([so]down|tilt)|\+elected-leader|\+switch-master|-failover-abort-.*)$/;
/** The view of its primary that a Sentinel has after an event. It logs `+monitor` at each start. */
const VIEWS: Readonly<Record<string, string>> = {
  "+monitor": "watches",
  "+switch-master": "watches",
  "+sdown": "suspects",
  "-sdown": "watches",
};

export const sentinel: ServerKind<SentinelConfig> = {
  software: describeSoftware("redis-sentinel"),
  createSetup({ config, nodes, findGroup }) {
    const { monitor, masterName: name = DEFAULT_MASTER_NAME, port = SENTINEL_PORT, password, settings } = config;
    const { quorum = Math.floor(nodes.length / 2) + 1 } = config;
    const group = findGroup(monitor);
    if (group?.program !== "redis-server")
      throw createSetupError(
        sentinel.software,
        `Sentinels cannot monitor "${monitor}", which runs ${group?.program ?? "no program"}. Name a group with program: redis-server.`,
      );
    const [primary, ...replicas] = group.nodes as readonly [NodeId, ...NodeId[]];
    const { port: serverPort = SERVER_PORT, password: serverPassword } = group.config as RedisServerConfig;
    const common = [
      ...(password === undefined ? [] : [`requirepass ${quote(password)}`]),
      "sentinel resolve-hostnames yes",
      "sentinel announce-hostnames yes",
      `sentinel monitor ${name} ${primary} ${serverPort} ${quorum}`,
      ...(serverPassword === undefined ? [] : [`sentinel auth-pass ${name} ${quote(serverPassword)}`]),
      ...listDirectives(settings).map(([option, value]) => `sentinel ${option} ${name} ${value}`),
      ...replicas.map((id) => `sentinel known-replica ${name} ${id} ${serverPort}`),
    ];
    const formatRunId = (id: NodeId): string => `${nodes.indexOf(id) + 1}`.padStart(40, "0");
    return {
      key: [port, common],
      port,
      // The servers are out of reach before the run, and a Sentinel waits a second after a connect that failed.
      leadMs: 0,
      describeMember: (id) => {
        const peers = nodes.filter((other) => other !== id);
        const own = [
          `sentinel myid ${formatRunId(id)}`,
          `sentinel announce-ip ${id}`,
          ...peers.map((peer) => `sentinel known-sentinel ${name} ${peer} ${port} ${formatRunId(peer)}`),
        ];
        return createMember(port, [...common, ...own], ["--sentinel"]);
      },
      attach: (node) => watchEvents(node, { name, first: primary }),
    };
  },
};

/** Reads lines such as `7:X 1 Jan 2026 00:00:09.100 # +sdown master mymaster redis1 6379`. */
function watchEvents(
  node: ServerNode,
  { name, first }: { readonly name: string; readonly first: NodeId },
): ServerHooks {
  const { observer } = node.env;
  return {
    onListen() {
      if (node.isBooted) observer.state("sentinel", `watches ${first}`);
    },
    onLog(line) {
      const [event = "", kind, , host = "", next = ""] = / [#*] ([+-].*)/.exec(line)?.[1]?.split(" ") ?? [];
      // The words of a switch are the name, the old address and the new one.
      const server = event === "+switch-master" ? next : host;
      if (event !== "+switch-master" && kind !== "master" && !event.endsWith("tilt")) return;
      const view = Object.hasOwn(VIEWS, event) ? VIEWS[event] : undefined;
      if (view !== undefined) observer.state("sentinel", `${view} ${server}`);
      if (EVENTS.test(event)) observer.point("redis.sentinel", { event, server });
    },
    control({ type }) {
      if (type !== "sentinel.failover") return false;
      const session = node.connect();
      // The Sentinel refuses if no replica is fit, or if a failover is under way.
      if (sendCommands(session, [LOG_IN, ["SENTINEL", "FAILOVER", name]]) !== undefined)
        observer.point("redis.sentinel", { event: "requested", server: "" });
      session.close();
      return true;
    },
  };
}
