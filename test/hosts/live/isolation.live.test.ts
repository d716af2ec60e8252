// A live run leaves the real machine as it was, however it ends.
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { findMkfs } from "../../../src/hosts/live/machine.ts";
import { probeLiveSupport } from "../../../src/hosts/live/probe.ts";
import { listCompilerArguments, LIVE } from "../../../src/hosts/native-build.ts";
import { testFolder } from "../../e2e/run-cli.ts";
import { isAlive, listDescendants, listLoopDevices, requireLiveSupport, ROOT } from "./support.ts";

const folder = testFolder();
const MAIN = join(ROOT, "dist/cli/main.js");

beforeEach((context) => requireLiveSupport(context));

describe("a live run", () => {
  it.each([
    { signal: "SIGINT", exit: [130, null] },
    { signal: "SIGKILL", exit: [null, "SIGKILL"] },
  ] as const)("leaves no process, mount or loop device after $signal", async ({ signal, exit }) => {
    const hasDisks = (await probeLiveSupport()).powerLossNeeds === undefined;
    // One node is paused, and each has a child that has left its session and ignores signals.
    const script = `setsid sh -c 'trap "" INT TERM HUP; sleep 600' & echo up; sleep 600`;
    const scenario = {
      name: "ended",
      nodes: [{ name: "leftover", count: 2, command: ["sh", "-c", script] }],
      faults: [
        { kind: "pause", node: "leftover1", at: { after: "leftover1 print up" } },
        { kind: hasDisks ? "crash" : "kill", node: "leftover2", at: "500s" },
      ],
      duration: "600s",
    };
    const mounts = readFileSync("/proc/self/mounts", "utf8");
    const args = [MAIN, "run", folder.write("ended.json", JSON.stringify(scenario)), "--live", "--logs"];
    const run = spawn(process.execPath, args, { cwd: folder.path, detached: true });
    let printed = "";
    run.stderr.on("data", (text: Buffer) => (printed += text.toString()));
    await vi.waitUntil(() => printed.match(/ up$/gm)?.length === 2, 60_000);
    const processes = listDescendants(run.pid!);
    expect(processes.length).toBeGreaterThanOrEqual(7);
    expect(listLoopDevices("leftover")).toHaveLength(hasDisks ? 2 : 0);

    // A terminal sends Ctrl-C to the whole group.
    process.kill(signal === "SIGINT" ? -run.pid! : run.pid!, signal);

    expect(await once(run, "exit")).toEqual(exit);
    await vi.waitFor(() => expect([...processes.filter(isAlive), ...listLoopDevices("leftover")]).toEqual([]), 30_000);
    expect(readFileSync("/proc/self/mounts", "utf8")).toBe(mounts);
  });

  it("shuts down no file system but the one on its own loop device and image", async (context) => {
    await requireLiveSupport(context, { withPowerLoss: true });
    const guard = join(folder.path, "guard");
    const sources = ["disk.c", "support.c"].map((name) => join(ROOT, "native/live", name));
    execFileSync("cc", ["-o", guard, join(import.meta.dirname, "programs/shutdown-guard.c"), ...sources]);
    const images = ["first.img", "second.img"].map((name) => join(folder.path, folder.write(name, "")));
    for (const image of images) execFileSync(findMkfs()!, ["-qF", image, "16M"]);
    mkdirSync(join(folder.path, "mounts"));

    const { stdout, stderr } = spawnSync(guard, [...images, join(folder.path, "mounts")], { encoding: "utf8" });

    expect(stdout.trim().split("\n")).toEqual([
      "another file system: exit 1, writable 1 1",
      "another image: exit 1, writable 1 1",
      "no loop device: exit 1, writable 1 1",
      "no ext4: exit 1, writable 1 1",
      "its own: exit 0, writable 0 1",
    ]);
    expect(stderr.match(/refused to shut down/g)).toHaveLength(4);
  });

  it("is refused by name where no user namespace can be made", () => {
    // A process whose user has no id in its user namespace can create no further one.
    const scenario = folder.write("plain.yaml", "name: plain\nnodes: [{ program: ha-node }]\nduration: 1s\n");
    const args = ["--user", process.execPath, MAIN, "run", scenario, "--live", "--no-report"];
    const { status, stderr } = spawnSync("unshare", args, { cwd: folder.path, encoding: "utf8" });
    expect(stderr).toContain("A live run needs user, network and mount namespaces");
    expect(status).toBe(2);
  });

  it("has a helper that compiles without a warning", () => {
    const { status, stderr } = spawnSync("cc", listCompilerArguments(LIVE, join(folder.path, "live")), {
      encoding: "utf8",
    });
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  });
});
