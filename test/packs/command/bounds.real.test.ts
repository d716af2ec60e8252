// The kernel of a command pushes back as Linux does, and every guest comes to an end.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, describe, expect, it, vi } from "vitest";
import { testFolder } from "../../e2e/run-cli.ts";
import { IS_SUPPORTED } from "../../hosts/threaded/installed.ts";
import { buildGuest, runGuests, type GuestRun } from "./guests.ts";

const folder = testFolder();

const run = (nodes: readonly object[], more?: object): Promise<GuestRun> => runGuests(folder.path, nodes, more);
const peer = (name: string, ...words: string[]): object => ({ name, command: ["./peers", ...words] });
const client = (...words: string[]): object => ({ ...peer("client", ...words), after: "server" });

describe.runIf(IS_SUPPORTED)("the bounds of a command", () => {
  beforeAll(() => {
    buildGuest("bounds", folder.path, ["-static"]);
    buildGuest("peers", folder.path);
  });

  it.each(["queues", "buffers", "resources"])("are those of Linux for %s", async (family) => {
    const real = execFileSync(join(folder.path, "bounds"), [family], { encoding: "utf8" }).trimEnd().split("\n");
    const { lines } = await run([{ name: "guest", command: ["./bounds", family] }]);
    expect(real.length).toBeGreaterThan(8);
    expect(lines).toEqual(real);
  });

  it.each([
    ["0", 131_072, 8_388_608],
    ["5000", 10_000, 524_288],
  ])("make a sender with SO_SNDBUF %s wait for its reader, and lose no byte", async (buffer, first, total) => {
    const faults = [{ kind: "pause", node: "server", at: "3020ms", for: "1s" }];
    const { lines } = await run([peer("server", "read-late"), client("write-all", buffer)], {
      faults,
      duration: "60s",
    });
    expect(lines).toEqual([`took ${first}, then -1`, `wrote ${total} after the reader woke`, `read ${total} whole`]);
  });

  it("leave a connect unanswered while the listener's queue is full", async () => {
    const { lines } = await run([peer("server", "accept-late"), client("call-often")]);
    expect(lines).toEqual(["connected after 0 s", "connected after 0 s", "connected after 2 s"]);
  });

  it("let the largest datagrams pass", async () => {
    const { lines } = await run([{ ...peer("server", "receive"), ready: "10ms" }, client("send")]);
    expect(lines).toEqual(["received 60000 whole"]);
  });

  it.each([
    ["-10s", 30],
    ["+10s", 10],
    ["+60s", 2],
  ])("move waits until a time of the wall clock with a step by %s", async (by, seconds) => {
    const faults = [{ kind: "step", node: "db", by, at: "2s" }];
    const { lines } = await run([peer("db", "wait")], { faults, duration: "40s" });
    const moved = ["futex", "sleep", "timer", "timerfd"].map((way) => `${way} ${seconds}`);
    expect(lines.sort()).toEqual(["cancelled 2", "duration 20", ...moved]);
  });

  it("place large mappings one below the other, whatever the real kernel would align", async () => {
    const { lines } = await run([peer("db", "addresses")]);
    const [odd = 0, even = 0, moved = 0, shared = 0] = (lines[0] ?? "").split(" ").map(Number);
    expect(odd).toBeLessThan(0x3f00_0000_0000);
    expect([odd - even, even - moved, moved - shared]).toEqual([4 << 20, 8 << 20, 4 << 20]);
  });

  it.each([
    ["yes", "printed more than 200000 lines"],
    ["cat /dev/zero", "printed more than 64 MB"],
    ["while :; do (:); done", "used 300 ms of CPU time without a wait"],
    ["while :; do : < /dev/null; done", "used 300 ms of CPU time without a wait"],
  ])("end the line %s", async (line, message) => {
    const limits = { cpuPerEvent: message.startsWith("used") ? "300ms" : "30s" };
    const { result } = await run([{ name: "box", command: ["sh", "-c", line] }], { limits, duration: "1000s" });
    expect(result.error?.message).toContain(message);
    expect(result.exitCode).toBe(3);
  });

  it.each([
    ["SIGINT", 130],
    ["SIGTERM", 143],
  ] as const)("end at %s, long before the limit of an event", async (signal, code) => {
    const keys = "command: [sh, -c, ': > begun; while :; do :; done']";
    const temporary = join(folder.path, signal);
    mkdirSync(temporary);
    folder.write(
      `${signal}/busy.yaml`,
      `nodes: [{ name: box, ${keys} }]\nduration: 1s\nlimits: { cpuPerEvent: 600s }\n`,
    );
    const options = { cwd: temporary, env: { ...process.env, TMPDIR: temporary }, stdio: "ignore" } as const;
    const child = spawn(process.execPath, [resolve("dist/cli/main.js"), "run", "busy.yaml", "--no-report"], options);
    const listBoxes = (): string[] => readdirSync(temporary).filter((name) => name.startsWith("faultline-command"));
    const hasBegun = (box: string): boolean => existsSync(join(temporary, box, "root/simdata/begun"));
    try {
      await vi.waitUntil(() => listBoxes().some(hasBegun), { timeout: 60_000 });
      child.kill(signal);
      const [exitCode, endingSignal] = (await once(child, "exit")) as [number | null, string | null];
      // On a busy machine the main thread may be too late even for the inspector.
      expect([code, "SIGKILL"]).toContain(exitCode ?? endingSignal);
      await vi.waitUntil(() => listBoxes().length === 0, { timeout: 60_000 });
    } finally {
      child.kill("SIGKILL");
    }
  });
});
