// A few seeds of the soak for the determinism of real servers, and what their processes leave behind.
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, readdirSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { testFolder } from "../../e2e/run-cli.ts";
import { hasServer } from "./installed.ts";

const folder = testFolder();
const locate = (name: string): string => join(import.meta.dirname, "scenarios", `${name}.yaml`);

for (const program of ["mariadb", "mysql", "mongodb"] as const)
  it.runIf(hasServer(program))(
    `${program} makes the same system calls in another process, and in another order of seeds`,
    () => {
      const args = ["test/soak/server-digests.mjs", "--seeds=3", locate(program)];
      expect(execFileSync(process.execPath, args, { encoding: "utf8" })).toContain("3 of 3 equal, 3 distinct");
    },
  );

it.runIf(hasServer("mariadb"))("a machine that refuses the mechanism is named, with exit code 2", () => {
  const script = 'ulimit -v 64000000 && exec "$0" dist/cli/main.js run "$1" --no-report';
  const { status, stderr } = spawnSync("sh", ["-c", script, process.execPath, locate("mariadb")], { encoding: "utf8" });
  expect([status, stderr]).toEqual([2, expect.stringContaining("which refuses the reservation of 48 TB of addresses")]);
});

function listProcesses(inside: string): string[] {
  return readdirSync("/proc").filter((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/cwd`).startsWith(inside);
    } catch {
      return false;
    }
  });
}

it.runIf(hasServer("mariadb"))(
  "a server has no real socket, and ends with its files when Faultline is killed",
  async () => {
    // Root runs the server as another user.
    const temporary = join(folder.path, "temporary");
    mkdirSync(temporary);
    chmodSync(folder.path, 0o755);
    chmodSync(temporary, 0o777);
    const args = ["--expose-gc", "test/soak/server-digests.mjs", "--pass=forwards", "--seeds=1000", locate("mariadb")];
    const child = spawn(process.execPath, args, { env: { ...process.env, TMPDIR: temporary }, stdio: "ignore" });
    try {
      const patience = { timeout: 60_000 };
      await vi.waitFor(() => expect(listProcesses(temporary).length).toBeGreaterThan(2), patience);
      const listOpen = (pid: string) =>
        readdirSync(`/proc/${pid}/fd`).map((fd) => readlinkSync(`/proc/${pid}/fd/${fd}`));
      // A process may end while it is read.
      const open = await vi.waitFor(() => listProcesses(temporary).flatMap(listOpen), patience);
      expect(open.filter((target) => target.startsWith("socket:"))).toEqual([]);
    } finally {
      child.kill("SIGKILL");
    }
    await once(child, "exit");
    const listLeft = () => [
      ...listProcesses(temporary),
      ...readdirSync(temporary).filter((name) => name.startsWith("faultline-mariadb")),
    ];
    await vi.waitFor(() => expect(listLeft()).toEqual([]), { timeout: 30_000 });
  },
);
