import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { runLive } from "../../src/live/run-live.ts";
import { haNode } from "../../src/programs/index.ts";
import { compileSystem, LiveProcess } from "./live-process.ts";
import { probe, type ProbeConfig } from "./probe-program.ts";

let root = "";
let compiled: (source: string) => string;
const processes: LiveProcess[] = [];

beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), "faultline-live-"));
  compiled = compileSystem(join(root, "js"), ["test/contract/probe-program.ts", "test/contract/watched-program.ts"]);
});
afterEach(async () => {
  for (const one of processes.splice(0)) await one.destroy();
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

function start(act: ProbeConfig["act"], more: Readonly<Record<string, unknown>> = {}): LiveProcess {
  const one = new LiveProcess(compiled("test/contract/run-live-process.ts"), {
    module: compiled("test/contract/probe-program.ts"),
    export: "probe",
    config: { act },
    id: "n1",
    peers: { n1: "127.0.0.1:0", n3: "127.0.0.1:9", n2: "127.0.0.1:9" },
    dataDir: mkdtempSync(join(root, "data-")),
    ...more,
  });
  processes.push(one);
  return one;
}

describe("a live process", () => {
  it("hands the program its name, its peers in order and its incarnation, which grows with every start", async () => {
    const dataDir = join(root, "kept");
    for (const incarnation of [1, 2, 3]) {
      const one = start("stay", { dataDir });
      const started = await one.line("started", ({ name }) => name === "started");
      expect(started).toMatchObject({
        kind: "point",
        node: "n1",
        incarnation,
        fields: { id: "n1", incarnation, peers: "n2 n3" },
      });
      // A power cut, not an orderly end.
      await one.destroy();
    }
  });

  it("ends in order at SIGTERM", async () => {
    const one = start("stay");
    await one.line("started", ({ kind }) => kind === "started");
    one.signal("SIGTERM");
    expect(await one.exited).toBe(0);
    expect(one.lines.slice(-2)).toMatchObject([{ name: "stopped in order" }, { kind: "stopped" }]);
  });

  it("ends with its standard input when told so", async () => {
    const one = start("stay", { untilStdinEnds: true });
    await one.line("started", ({ kind }) => kind === "started");
    one.child.stdin.end();
    expect(await one.exited).toBe(0);
  });

  it.each([
    ["throw-at-start", "thrown at start"],
    ["throw-in-timer", "thrown in a timer"],
    ["throw-in-handler", "thrown in a handler"],
    ["reject", "rejected"],
  ] as const)("ends with code 70 and the stack at %s", async (act, text) => {
    const one = start(act);
    expect(await one.exited).toBe(70);
    expect(one.lines.at(-1)).toEqual({ kind: "exit", node: "n1", code: 70, error: text });
    expect(one.errors).toMatch(
      /^Node n1 \(probe\) ends because of an error that its program did not catch. Exit code 70.\n/,
    );
    expect(one.errors).toContain(`\nError: ${text}\n    at `);
    // In the source that somebody wrote, and not in what was made of it.
    expect(one.errors).toMatch(/test\/contract\/probe-program\.ts:\d+:\d+/);
  });

  it.each(["fail-stop", "fail-stop-async"] as const)(
    "ends with code 75 when the program stops itself: %s",
    async (act) => {
      const one = start(act);
      expect(await one.exited).toBe(75);
      expect(one.lines.at(-1)).toMatchObject({ kind: "exit", code: 75 });
      expect(one.errors).toMatch(
        /^Node n1 \(probe\) stopped itself, .* Exit code 75.\nFailStopError: FAIL_STOP: .*\n {4}at /,
      );
    },
  );

  it("ends as its program says, and tells of an exit code that is not 0", async () => {
    const badly = start("exit");
    const well = start("exit-well");
    expect([await badly.exited, await well.exited]).toEqual([3, 0]);
    expect([badly.errors, well.errors]).toEqual(["Node n1 (probe) ended itself with exit code 3.\n", ""]);
  });

  it("has a watchdog as soon as its program arms one", async () => {
    const watched = { module: compiled("test/contract/watched-program.ts"), export: "watched" };
    const one = start("stay", { ...watched, config: { timeoutMs: 1_000, then: "hang" } });
    await one.exited;
    expect(one.child.signalCode).toBe("SIGKILL");
    expect(one.lines.at(-1)).toMatchObject({ name: "fed", fields: { times: 21 } });
  });

  it("goes on when its program takes the error", async () => {
    const one = start("catch");
    const caught = async (error: string, isRejection: boolean): Promise<void> => {
      const fields = { error, isRejection };
      await one.line(error, (line) => line.name === "caught" && isDeepStrictEqual(line.fields, fields));
    };
    await caught("thrown in a timer", false);
    await caught("rejected", true);
    one.signal("SIGTERM");
    expect(await one.exited).toBe(0);
    expect(one.errors).toBe("");
  });

  it("ends with code 2 and one sentence when its configuration cannot work", async () => {
    const cases: [Record<string, unknown>, string][] = [
      [{ id: "N1" }, `LIVE_CONFIG: Invalid node name "N1"`],
      [{ peers: { n2: "127.0.0.1:9" } }, `LIVE_CONFIG: Missing address of node n1`],
      [{ export: "missing" }, `has no exported program "missing"`],
      [{ dataDir: 7 }, `LIVE_CONFIG: Missing "dataDir"`],
      [{ listen: "nowhere" }, `TRANSPORT_ADDRESS: Invalid address "nowhere"`],
    ];
    const ended = cases.map(async ([more, text]) => {
      const one = start("stay", more);
      expect(await one.exited).toBe(2);
      expect(one.errors).toContain(text);
      expect(one.lines).toEqual([]);
    });
    await Promise.all(ended);
  });

  it("does not start on a damaged incarnation", async () => {
    const dataDir = mkdtempSync(join(root, "data-"));
    writeFileSync(join(dataDir, "incarnation"), "12");
    const one = start("stay", { dataDir });
    expect(await one.exited).toBe(2);
    expect(one.errors).toContain("LIVE_INCARNATION");
  });
});

describe("a data directory", () => {
  it("is refused to another node, and to a second process while the first lives", async () => {
    const dataDir = join(root, "owned");
    const first = start("stay", { dataDir });
    await first.line("started", ({ name }) => name === "started");
    const second = start("stay", { dataDir });
    expect(await second.exited).toBe(75);
    expect(second.errors).toContain(
      `Node n1 cannot have the data directory "${dataDir}": process ${String(first.child.pid)} on `,
    );
    const other = start("stay", { dataDir, id: "n2", peers: { n2: "127.0.0.1:0" } });
    expect(await other.exited).toBe(75);
    expect(other.errors).toContain(`Node n2 cannot have the data directory "${dataDir}": it belongs to node n1.`);

    await first.destroy();
    const moved = start("stay", { dataDir, id: "n2", peers: { n2: "127.0.0.1:0" } });
    expect(await moved.exited).toBe(75);
    const again = start("stay", { dataDir });
    // Those that were refused have not counted as starts.
    expect(await again.line("started", ({ name }) => name === "started")).toMatchObject({ incarnation: 2 });
  });

  it("is free again when its node could not start", async () => {
    const dataDir = join(root, "unused");
    const options = { program: probe, config: { act: "stay" }, id: "n1", dataDir } as const;
    await expect(runLive({ ...options, peers: { n1: "nowhere" } })).rejects.toThrow("TRANSPORT_ADDRESS");
    const node = await runLive({ ...options, peers: { n1: "127.0.0.1:0" } });
    await expect(runLive({ ...options, peers: { n1: "127.0.0.1:0" } })).rejects.toThrow("this process has it already");
    await node.stop();
  });
});

describe("runLive", () => {
  it("can end a process in another way, and stops the program's timers first", async () => {
    const codes: number[] = [];
    const ends: unknown[] = [];
    const told: unknown[] = [];
    const node = await runLive({
      program: probe,
      config: { act: "fail-stop" },
      id: "n1",
      peers: { n1: "127.0.0.1:0" },
      dataDir: join(root, "in-process"),
      log: (level, message, facts) => told.push([level, message.split("\n")[1], facts]),
      onExit: ({ code, error }) => ends.push([code, (error as Error).message]),
      exit: (code) => codes.push(code),
    });
    expect(codes).toEqual([75]);
    expect(ends).toEqual([[75, "FAIL_STOP: unsafe to go on"]]);
    expect(told).toEqual([["critical", "FailStopError: FAIL_STOP: unsafe to go on", { id: "n1", code: 75 }]]);
    await node.stop();
    expect(process.listeners("uncaughtException").map(({ name }) => name)).not.toContain("onUncaught");
  });

  it("starts a program with its defaults when config is left out", async () => {
    const node = await runLive({
      program: haNode,
      id: "n1",
      peers: { n1: "127.0.0.1:0" },
      dataDir: join(root, "bare"),
    });
    expect(node.address).toMatch(/^127\.0\.0\.1:\d+$/);
    await node.stop();
  });

  it("runs and stops a program beside other code, and gives its files a directory of their own", async () => {
    const node = await runLive({
      program: probe,
      config: { act: "stay" },
      id: "n1",
      peers: { n1: "127.0.0.1:0" },
      dataDir: join(root, "beside"),
    });
    expect(node.address).toMatch(/^127\.0\.0\.1:\d+$/);
    expect(await node.env.disk.list("")).toEqual([]);
    await node.stop();
  });
});
