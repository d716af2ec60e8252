// A PostgreSQL without the simulator. Where the machine allows it, the server and its clients get a network namespace of their own.
import { execFile, spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, chmodSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { findPostgres } from "../../src/packs/stores/postgres/host/programs.ts";
import { reservePort } from "../ports.mjs";

/** Packets for 10.9.0.0/24 vanish in a dead link, unless their address is on the loopback device. */
const NETWORK = `ip link set lo up && ip link add dead type veth peer name far && ip link set far up &&
  ip link set dead arp off up && ip route add 10.9.0.0/24 dev dead`;

export const hasNamespace = spawnSync("unshare", ["-rn", "sh", "-c", NETWORK]).status === 0;

/**
 * @param isIsolated  False for clients that start a simulated PostgreSQL, which needs the users of this machine.
 * @param primaryPort  Makes it a standby of the server there.
 */
export async function startServer(
  settings: Record<string, string | number> = {},
  isIsolated = hasNamespace,
  primaryPort?: number,
) {
  const { bin, user } = findPostgres();
  const folder = mkdtempSync("/tmp/faultline-real-postgres-");
  chmodSync(folder, 0o777);
  const holder = isIsolated ? spawn("unshare", ["-rn", "sh", "-c", `${NETWORK} && echo && exec cat`]) : undefined;
  if (holder !== undefined) await once(holder.stdout, "data");
  const inside = holder ? ["nsenter", "-t", `${holder.pid}`, "-U", "-n", "--preserve-credentials"] : ["env"];
  // PostgreSQL refuses to run as root.
  const spawnOwn = (tool: string, ...args: string[]): ChildProcess => {
    const [command = "", ...rest] = [...inside, ...(holder ? ["unshare", "-U"] : []), join(bin, tool), ...args];
    return spawn(command, rest, { ...(holder ? {} : user), cwd: "/", stdio: ["ignore", "ignore", "pipe"] });
  };
  const data = join(folder, "data");
  const port = await reservePort();
  const creation =
    primaryPort === undefined
      ? spawnOwn("initdb", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C", "-N", data)
      : spawnOwn("pg_basebackup", "-d", `postgres://postgres@127.0.0.1:${primaryPort}`, "-RN", "-cfast", "-D", data);
  await once(creation, "exit");
  const all = { ...settings, port, listen_addresses: "127.0.0.1", unix_socket_directories: "", fsync: "off" };
  appendFileSync(join(data, "pg_hba.conf"), "host all all 10.9.0.0/24 trust\n");
  const server = spawnOwn("postgres", "-D", data, ...Object.entries(all).map(([name, value]) => `--${name}=${value}`));
  const exited = once(server, "exit");
  await new Promise<void>((resolve, reject) => {
    let log = "";
    server.stderr?.on("data", (text) => (log += String(text)).includes("ready to accept") && resolve());
    void exited.then(() => reject(new Error(log)));
  });
  return {
    bin,
    port,
    /** Runs a client to its end. @returns its output. */
    async run(command: readonly string[], more: Record<string, string> = {}): Promise<string> {
      const env = { PATH: process.env["PATH"], PGHOST: "127.0.0.1", PGPORT: `${port}`, PGUSER: "postgres", ...more };
      const [file = "", ...args] = [...inside, ...command];
      return (await promisify(execFile)(file, args, { env })).stdout;
    },
    async stop(): Promise<void> {
      server.kill("SIGQUIT");
      await exited;
      holder?.kill();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
