// A PgBouncer in transaction mode, in front of a PostgreSQL on loopback.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findPostgres } from "../../src/packs/stores/postgres/host/programs.ts";
import { reservePort } from "../ports.mjs";

const program = ["pgbouncer", "/usr/sbin/pgbouncer"].find((name) => spawnSync(name, ["--version"]).status === 0);
export const hasPgBouncer = program !== undefined;

/** Its few connections take turns, so that a client seldom meets the same session twice. */
export async function startPgBouncer(serverPort: number): Promise<{ port: number; stop(): Promise<void> }> {
  const folder = mkdtempSync(join(tmpdir(), "faultline-pgbouncer-"));
  chmodSync(folder, 0o755);
  const port = await reservePort();
  const settings = `[databases]
postgres = host=127.0.0.1 port=${serverPort} user=postgres
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = ${port}
unix_socket_dir =
auth_type = any
pool_mode = transaction
default_pool_size = 3
server_round_robin = 1
`;
  writeFileSync(join(folder, "pgbouncer.ini"), settings, { mode: 0o644 });
  // Like PostgreSQL, it refuses to run as root.
  const child = spawn(program ?? "pgbouncer", ["pgbouncer.ini"], { ...findPostgres().user, cwd: folder });
  const exited = once(child, "exit");
  await new Promise<void>((resolve, reject) => {
    let log = "";
    child.stderr.on("data", (text) => (log += String(text)).includes("process up") && resolve());
    void exited.then(() => reject(new Error(log)), reject);
  });
  return {
    port,
    async stop() {
      child.kill("SIGKILL");
      await exited;
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
