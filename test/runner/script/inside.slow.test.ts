import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, afterEach, describe, expect, it, vi } from "vitest";
import { replayRun, type Script } from "../../../src/index.ts";
import { faultlineWarm } from "../../e2e/in-process.ts";
import { attempt, CLUSTER } from "./helpers.ts";

const run = "test/runner/script/editor.mjs";
const EDITOR = {
  nodes: [
    { name: "server", run, env: { SERVER: "1" } },
    { name: "client", run, after: "server" },
  ],
} as const;

const reports = mkdtempSync(join(tmpdir(), "faultline-script-"));
afterAll(() => rmSync(reports, { recursive: true }));
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

describe("a script", () => {
  it("reads lines and messages, and waits for the next one", async () => {
    const { error } = await attempt(EDITOR, async (sim) => {
      expect(await sim.waitForLine("server", /stored 2/)).toBe("stored 2");
      expect(sim.output("server")).toEqual(["stored 1", "stored 2"]);
      const ack = await sim.waitForMessage("server -> client ack");
      expect(ack).toEqual({ from: "server", to: "client", name: "ack", body: { type: "ack", id: 2 }, time: sim.now });
      await sim.until(() => sim.messages("client -> server edit").length === 3);
      expect(sim.now).toBeLessThan(1_000);
      expect(sim.messages("client *").map(({ name }) => name)).toContain("ack");
    });
    expect(error).toBeUndefined();
  });

  it("waits for a message between programs on ports", async () => {
    const { error } = await attempt(CLUSTER, async (sim) => {
      expect(await sim.waitForMessage("n message raft.*vote")).toMatchObject({ body: { term: 1 } });
    });
    expect(error).toBeUndefined();
  });

  it("starts a fault at a message, counted from now, and its written scenario has the same digest", async () => {
    const { error, run: finished } = await attempt(EDITOR, async (sim) => {
      await sim.waitForLine("server", "stored 1");
      const cut = sim.fault({ kind: "reset", at: { before: "client -> server edit", nth: 2 } });
      expect(cut.hasStarted).toBe(false);
      await sim.waitForLine("server", "stored 4");
      expect(sim.output("server")).toEqual(["stored 1", "stored 2", "stored 4"]);
      expect(cut.hasStarted).toBe(true);

      const hold = sim.fault({ kind: "hold", at: { before: "server -> client ack" }, for: "1m" });
      await sim.sleep("1s");
      hold.heal();
      await sim.waitForMessage("client ack", { within: "100ms" });
      sim.fault({ kind: "pause", at: { after: "server print stored" }, for: "1s", optional: true }).heal();
      await sim.waitForMessage("client ack", { within: "400ms" });
    });
    expect(error).toBeUndefined();
    expect((await replayRun(finished)).isSame).toBe(true);
  });

  it("fails for a fault whose message never came", async () => {
    const { error, run: finished } = await attempt(
      EDITOR,
      (sim) => void sim.fault({ kind: "reset", at: { before: "server edti" } }),
    );
    expect(finished.result.exitCode).toBe(5);
    expect((error as Error).message).toContain('never started, because "server edti" did not happen');
    expect((await replayRun(finished)).isSame).toBe(true);
  });

  it.each<[string, Script]>([
    ["these arrived: client -> server edit, server -> client ack.", (sim) => sim.waitForMessage("server edti")],
    ["The last match was at 0.0", (sim) => sim.sleep("1s").then(() => sim.waitForLine("client", "connected"))],
    ['Did you mean "server"?', (sim) => sim.messages("sever edit")],
    ['invalid pattern "ack"', (sim) => sim.waitForMessage("ack")],
  ])("gets the error: %s", async (message, script) => {
    expect((await attempt(EDITOR, script)).error?.message).toContain(message);
  });

  it("isolates a client from DNS too, and lets its reconnect hang in a blackhole", async () => {
    const { error } = await attempt(EDITOR, async (sim) => {
      await sim.waitForLine("client", "connected");
      const cut = sim.isolate("client");
      sim.fault({ kind: "reset", node: "client" });
      await sim.waitForLine("client", "EAI_AGAIN");
      cut.heal();
      await sim.waitForLine("client", "connected");
      sim.fault({ kind: "blackhole", node: "client" });
      sim.fault({ kind: "reset", node: "client" });
      await sim.sleep("5s");
      expect(sim.output("client").at(-1)).toBe("connected");
    });
    expect(error).toBeUndefined();
  });
});

describe("a failed script", () => {
  const script: Script = async (sim) => {
    await sim.sleep("1s");
    assert.equal(sim.output("server").length, 9);
  };

  it("ends its run at once, and quotes its values and the last lines", async () => {
    const expectLater = [{ node: "server", state: { process: "down" }, by: "1m" }];
    const { error, run: failed } = await attempt({ ...EDITOR, expect: expectLater }, script, { reports });
    expect(failed.result.endTime).toBeLessThan(1_010_000);
    expect(error?.message).toContain("The script fails: Expected values to be strictly equal: 3 !== 9");
    expect(error?.message).toMatch(/printed +0\.0\d+ s {2}client {2}connected[^]*server {2}stored 3/);
    expect(error?.message).not.toContain("Also,");
    const page = /report {2}(\S+)/.exec(error?.message ?? "")?.[1] ?? "";
    expect(readFileSync(page, "utf8")).toContain("stored 3");

    const replay = await faultlineWarm(".", ["replay", dirname(page), "--logs", "--no-report"]);
    expect(replay.stdout).toContain("the same run");
    expect(replay.stderr).toMatch(/0\.9\d+ s {2}server {2}stored 3/);
  });

  it("is printed before its report if its run was slow", async () => {
    const print = vi.spyOn(console, "error").mockReturnValue();
    const onRun = ({ result }: { result: { timing: object } }): void =>
      void Object.assign(result.timing, { wallMs: 5_000 });
    await attempt(EDITOR, script, { reports, onRun });
    expect(print.mock.calls.join()).toMatch(/the script failed at 1\.0[^]*3 !== 9[^]*stored 3\nWriting its report/);
  });
});

it.each(["option", "variable"])("writes the timeline of a pass by the %s", async (way) => {
  const print = vi.spyOn(console, "log").mockReturnValue();
  if (way === "variable") vi.stubEnv("FAULTLINE_REPORT", "always");
  await attempt(EDITOR, () => undefined, { reports, ...(way === "option" && { report: "always" }) });
  expect(existsSync(/report (\S+timeline\.html)/.exec(print.mock.calls.join())?.[1] ?? "")).toBe(true);
});
