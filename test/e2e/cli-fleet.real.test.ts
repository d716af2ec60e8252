import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { RedisServer } from "../contract/redis-server.ts";
import { BULLY } from "./programs.ts";
import { faultline, testFolder } from "./run-cli.ts";
import { RunningCli } from "./running-cli.ts";
import { commandsOf, snippetsOf } from "../docs/snippets.ts";

const folder = testFolder();
const aof = mkdtempSync(join(tmpdir(), "faultline-redis-"));
let kept: RedisServer;
let forgetful: RedisServer;
/** While the file `hold` exists, a worker waits in its third run: no sweep ends before a test has done its harm. */
const GATE = `import { existsSync } from "node:fs";
let runs = 0;
const gate = defineChecker("gate", { title: "Gate", rule: "Always holds.", triggers: ["state"], create(context) {
  if (++runs === 3 && existsSync("hold")) {
    process.stderr.write("held\\n");
    while (existsSync("hold")) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
  }
  return { on: () => context.judged() };
} });
`;
folder.write("bully.ts", BULLY.replace("const bully", `${GATE}const bully`).replace("checks: [", "checks: [gate, "));
const hold = (): void => void folder.write("hold", "");
const release = (): void => rmSync(join(folder.path, "hold"), { force: true });
const SEEDS = ["bully.ts", "--seeds", "1..12"];
const bytes = (reports: string): string => readFileSync(join(folder.path, reports, "sweep-bully/sweep.json"), "utf8");
const url = (server: RedisServer): string => `redis://127.0.0.1:${String(server.port)}`;
const worker = (server: RedisServer, ...more: string[]): RunningCli =>
  RunningCli.start(folder.path, ["worker", "--queue", url(server), "--workers", "1", "--lock", "2s", ...more]);
const sweep = (server: RedisServer, reports: string, ...more: string[]): RunningCli =>
  RunningCli.start(folder.path, ["sweep", ...SEEDS, "--queue", url(server), "--reports", reports, ...more]);
const DONE = / {2}(?:passed|\d failed) {2}/;
const unitsDone = (stderr: string): number => stderr.split(DONE).length - 1;

beforeAll(async () => {
  [kept, forgetful] = await Promise.all([
    RedisServer.start(["--appendonly", "yes", "--dir", aof]),
    RedisServer.start(),
  ]);
  expect(faultline(folder.path, ["sweep", ...SEEDS, "--reports", "alone"]).code).toBe(1);
});

afterEach(release);

afterAll(async () => {
  await Promise.all([kept.stop(), forgetful.stop()]);
  rmSync(aof, { recursive: true });
});

describe("a fleet", () => {
  it("gives the same bytes as one machine when a worker is killed in the middle of a unit", async () => {
    hold();
    const first = worker(kept);
    const swept = sweep(kept, "killed");
    await first.says(/held/);
    first.signal("SIGKILL");
    await first.ended;
    release();
    const second = worker(kept);
    expect(await swept.ended, swept.stderr + second.stderr).toBe(1);
    expect(bytes("killed")).toBe(bytes("alone"));
    expect(second.stderr).toMatch(DONE);
  });

  it.each([
    ["keeps what it was told on its disk", (): RedisServer => kept],
    ["has forgotten everything", (): RedisServer => forgetful],
  ])("loses no unit when its Redis is killed, comes back, and %s", async (_, server) => {
    hold();
    const one = worker(server());
    const swept = sweep(server(), `restart-${String(server().port)}`);
    await one.says(/held/);
    await server().restart();
    await swept.says(/answers again/);
    release();
    expect(await swept.ended, swept.stderr + one.stderr).toBe(1);
    expect(bytes(`restart-${String(server().port)}`)).toBe(bytes("alone"));
    expect(swept.stderr).toContain(`Redis at ${url(server())} does not answer. The sweep waits for it.`);
    expect(swept.stderr).toContain("The queue answers again.");
  });

  it("works on while the sweep that asked is dead, which takes everything when it is resumed", async () => {
    const swept = sweep(kept, "dead");
    await swept.says(/waiting: 12 units/);
    swept.signal("SIGKILL");
    await swept.ended;
    const one = worker(kept, "--idle", "3s");
    expect(await one.ended, one.stderr).toBe(0);
    expect(unitsDone(one.stderr)).toBe(12);
    // No worker is there any more.
    expect(await sweep(kept, "dead", "--resume").ended).toBe(1);
    expect(bytes("dead")).toBe(bytes("alone"));
  });

  it("gets a unit back from a worker that is interrupted", async () => {
    hold();
    const first = worker(kept);
    const swept = sweep(kept, "interrupted");
    await first.says(/held/);
    first.signal("SIGINT");
    expect(await first.ended).toBe(130);
    expect(first.stderr).toMatch(/Seeds \d+ {2}returned to the queue/);
    release();
    worker(kept);
    expect(await swept.ended, swept.stderr).toBe(1);
    expect(bytes("interrupted")).toBe(bytes("alone"));
  });

  it("ends when it is interrupted while its Redis is away", async () => {
    const gone = await RedisServer.start();
    hold();
    const one = worker(gone);
    const swept = sweep(gone, "gone");
    await one.says(/held/);
    await gone.stop();
    await Promise.all([one, swept].map((running) => running.says(/does not answer/)));
    for (const running of [one, swept]) running.signal("SIGINT");
    const codes = [await one.ended, await swept.ended];
    expect(codes, `${one.stderr}\n===\n${swept.stderr}`).toEqual([130, 130]);
  });

  it("leaves the units to others where the scenario is another, and says who refuses", async () => {
    const elsewhere = join(folder.path, "elsewhere");
    mkdirSync(elsewhere);
    writeFileSync(join(elsewhere, "bully.ts"), BULLY);
    const wrong = RunningCli.start(elsewhere, ["worker", "--queue", url(kept), "--workers", "1"]);
    const swept = sweep(kept, "refused");
    await swept.says(/Worker \S+ rejected this sweep: bully\.ts has changed since the start of the sweep\./);
    worker(kept);
    expect(await swept.ended, swept.stderr).toBe(1);
    expect(bytes("refused")).toBe(bytes("alone"));
    expect(wrong.stderr).toMatch(/Refused bully-[0-9a-f]{8}-[0-9a-f]{8}: bully\.ts has changed/);
    expect(wrong.stderr).not.toMatch(DONE);
  });
});

describe("docs/guides/ci.md", () => {
  it("starts a worker and a sweep as it says", async () => {
    symlinkSync(resolve("scenarios"), join(folder.path, "scenarios"));
    const commands = snippetsOf("docs/guides/ci.md")
      .filter(({ language, text }) => language === "sh" && text.includes("--queue"))
      .flatMap(commandsOf)
      .map(({ args }) =>
        args.map((arg) => arg.replace("redis://queue.internal:6379", url(kept)).replace("..2000", "..2")),
      );
    const running = commands.map((args) => RunningCli.start(folder.path, args));
    expect(commands.map(([verb]) => verb)).toEqual(["worker", "sweep"]);
    expect(await running[1]?.ended, running[1]?.stderr).toBe(0);
    expect(running[0]?.stderr).toMatch(DONE);
  });
});
