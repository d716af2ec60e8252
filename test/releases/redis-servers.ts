// The three ways to run Redis, on real servers without persistence.
import { vi } from "vitest";
import { RedisServer } from "../contract/redis-server.ts";

export interface Deployment {
  readonly kind: "single" | "sentinel" | "cluster";
  /** Where a client begins. */
  readonly port: number;
  /** Kills each primary, and resolves when all servers run again. */
  restart(): Promise<unknown>;
  stop(): Promise<unknown>;
}

const HOST = "127.0.0.1";
/** The commands that the manual lists, on the keys of the locks `report:*` and no others. */
const NARROW_USER =
  "reports on >secret ~report:* ~fence:{report:* +eval +evalsha +get +set +incr +pexpire +del +info +time";

function waitForAnswer(server: RedisServer, command: string, wanted: RegExp): Promise<unknown> {
  return vi.waitUntil(async () => wanted.test(await server.ask(...command.split(" "))), { timeout: 60_000 });
}

export async function startSingle(): Promise<Deployment> {
  const server = await RedisServer.start(["--user", ...NARROW_USER.split(" ")]);
  return { kind: "single", port: server.port, restart: () => server.restart(), stop: () => server.stop() };
}

/** The Sentinel promotes the replica. The former primary then restarts, and becomes the replica. */
export async function startSentinel(): Promise<Deployment> {
  const settings = ["--repl-diskless-sync-delay", "0"];
  let [primary, replica] = await Promise.all([RedisServer.start(settings), RedisServer.start(settings)]);
  const follow = async (): Promise<void> => {
    await replica.ask("REPLICAOF", HOST, String(primary.port));
    await waitForAnswer(replica, "INFO replication", /master_link_status:up/);
  };
  await follow();
  const sentinel = await RedisServer.startSentinel("main", primary);
  const restart = async (): Promise<void> => {
    await waitForAnswer(sentinel, "SENTINEL REPLICAS main", /master-link-status\s+\$2\s+ok/);
    await primary.stop();
    await waitForAnswer(sentinel, "INFO sentinel", new RegExp(`status=ok,address=${HOST}:${replica.port},`));
    [primary, replica] = [replica, primary];
    await replica.restart();
    await follow();
  };
  const stop = () => Promise.all([sentinel, primary, replica].map((server) => server.stop()));
  return { kind: "sentinel", port: sentinel.port, restart, stop };
}

/** Two primaries, each with half of the slots. */
export async function startCluster(): Promise<Deployment> {
  const start = () => RedisServer.startCluster({ hasSlots: false });
  const nodes = await Promise.all([start(), start()]);
  const [first, second] = nodes;
  await first.ask("CLUSTER", "ADDSLOTSRANGE", "0", "8191");
  await second.ask("CLUSTER", "ADDSLOTSRANGE", "8192", "16383");
  await second.join(first);
  await waitForAnswer(first, "CLUSTER INFO", /cluster_state:ok/);
  return {
    kind: "cluster",
    port: first.port,
    restart: () => Promise.all(nodes.map((node) => node.restart())),
    stop: () => Promise.all(nodes.map((node) => node.stop())),
  };
}
