import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import {
  defineProgram,
  replayRun,
  ScenarioFailure,
  simulate,
  type RunResult,
  type Script,
  type Sim,
} from "../../../src/index.ts";
import { attempt, CLUSTER, SERVICE } from "./helpers.ts";

const reports = mkdtempSync(join(tmpdir(), "faultline-script-"));
afterAll(() => rmSync(reports, { recursive: true }));

/** The line of this file at which an error begins. */
function lineOf(error: Error | undefined): string {
  const [, line] = /\n {4}at .*failures\.slow\.test\.ts:(\d+)/.exec(error?.stack ?? "") ?? [];
  return line ?? "none";
}

// After each test, a run that reads clocks and sets timers must be the same as before.
const findDigest = async (): Promise<string> =>
  (await attempt({ ...SERVICE, duration: "1s" }, (sim) => sim.fetch("http://api1/"))).run.result.digest;
let digest = "";
beforeAll(async () => void (digest = await findDigest()));
afterEach(async () => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  expect(await findDigest()).toBe(digest);
});

describe("a failed script", () => {
  it("goes on after a soft assertion, and then fails with that error and its seed", async () => {
    let hasGoneOn = false;
    const { error } = await attempt(CLUSTER, () => {
      expect.soft(1).toBe(2);
      hasGoneOn = true;
    });
    expect(hasGoneOn).toBe(true);
    expect(error?.message).toMatch(/^expected 1 to be 2[^]*FAULTLINE_SEED=1/);
  });

  it("keeps its own error, and adds the story, the report and the replay command", async () => {
    let calls = 0;
    const { error } = await attempt(
      SERVICE,
      async (sim) => {
        calls++;
        sim.isolate("api2");
        expect((await sim.fetch("http://api1/")).status).toBe(sim.seed === "3" ? 503 : 200);
      },
      { reports, seeds: "2..9" },
    );
    const [name = ""] =
      /keeps-its-own-error-and-adds-the-story-the-report-and-the-replay-\w{6}-3/.exec(error?.message ?? "") ?? [];
    const folder = join(reports, name);
    expect(calls).toBe(2);
    expect(error).toMatchObject({ name: "AssertionError", actual: 200, expected: 503 });
    expect(error?.message).toMatch(/the script failed at 0\.3\d\d s {2}seed=3 \(2 of 8\)/);
    expect(error?.message).toContain("The script's GET api1/ gets 200.");
    expect(error?.stack).toContain(`report  ${folder}/timeline.html`);
    expect(error?.message).toMatch(
      /FAULTLINE_SEED=3 npx vitest run test\/runner\/script\/failures.slow.test.ts -t ".+ \.\*keeps its/,
    );
    const result = JSON.parse(readFileSync(join(folder, "result.json"), "utf8")) as RunResult;
    expect(result.verdicts.at(-1)).toMatchObject({
      checker: "script",
      violation: { expected: "503", observed: "200" },
    });
    expect(readdirSync(folder)).toContain("timeline.html");
    expect(error?.message).toContain(`replay  ${result.testCommand ?? "none"}`);
    expect((await replayRun({ result })).isSame).toBe(true);
  });

  it("shows the states that until saw last", async () => {
    const { error } = await attempt(CLUSTER, async (sim) => {
      sim.crash(["n1", "n2"]);
      await sim.until(() => sim.leader(), { within: "3s" });
    });
    expect(error?.message).toContain("sim.until() timed out after 3s of simulated time: sim.leader()");
    expect(error?.message).toMatch(/n1 {2}role is not set {2}\(process=down\)\n.*\n {2}n3 {2}role=\S+ since \d/);
    expect(lineOf(error)).not.toBe("none");
  });

  it("shows the last failed request of an asynchronous condition", async () => {
    const { error } = await attempt(SERVICE, async (sim) => {
      sim.fault({ kind: "kill", node: "api1" });
      await sim.until(async () => (await sim.fetch("http://api1/")).ok, { within: "1s" });
    });
    expect(error?.message).toMatch(/It last threw: fetch failed: GET api1\/ at .*ECONNREFUSED/);
    expect(error?.message).toMatch(/fails: ECONNREFUSED\. \(\d+ times, until 1\.\d+ s\)\n.*The script fails/);
  });

  it.each([undefined, "broken", { code: 7 }])("reports the thrown value %j", async (value) => {
    // eslint-disable-next-line @typescript-eslint/prefer-promise-reject-errors -- That is the case.
    const { error } = await attempt(CLUSTER, () => Promise.reject(value));
    expect(error).toMatchObject({ code: "SCRIPT_THROWN", cause: value });
  });

  it("names a rule that broke while it waited", async () => {
    const { error } = await attempt(SERVICE, async (sim) => {
      await sim.fetch("http://api1/crash").catch(() => undefined);
      await sim.until(() => sim.state("api1", "phase") === "serving", { within: "1s" });
    });
    expect(error?.code).toBe("SCRIPT_UNTIL");
    expect(error?.message).toMatch(/Also, no-uncaught-exception failed at[^]*The handler broke/);
  });

  it("says so if its run cannot be repeated without it", async () => {
    let mood = "calm";
    const moody = defineProgram("moody", ({ observer }) => {
      observer.state("mood", mood);
    });
    const script = async (sim: Sim): Promise<void> => {
      await sim.sleep("1s");
      mood = "angry";
      throw new Error("Failed.");
    };
    const { error } = await attempt({ nodes: [{ program: moody }] }, script, { reports });
    expect(error?.message).toContain("could not be repeated without its script");
  });
});

describe("a script that passes", () => {
  it("fails by a rule", async () => {
    const { error } = await attempt(SERVICE, (sim) => sim.fetch("http://api1/crash").catch(() => undefined), {
      reports,
    });
    expect(error).toBeInstanceOf(ScenarioFailure);
    expect(error?.message).toMatch(/no-uncaught-exception[^]*server\.mjs[^]*timeline\.html/);
  });

  it("is inconclusive if a listed rule had nothing to check", async () => {
    const { error } = await attempt({ ...CLUSTER, checks: ["all", "no-lost-ack"] }, (sim) => sim.sleep("1s"));
    expect(error?.message).toContain("no-lost-ack had nothing to check");
  });

  it("gets the place of an endless loop, and runs only once", async () => {
    const script = vi.fn((sim: Sim) => sim.fetch("http://api1/spin"));
    const { error } = await attempt({ ...SERVICE, limits: { cpuPerEvent: "100ms" } }, script);
    expect(error?.message).toMatch(/did not return within[^]*server\.mjs:\d+/);
    expect(script).toHaveBeenCalledOnce();
  });
});

describe("a mistake in a script", () => {
  const untyped = (sim: Sim): Record<string, (...args: unknown[]) => unknown> => sim as never;
  const cases: [string, Script][] = [
    ['unknown node "m1"; expected one of n1, n2, n3, script. Did you mean "n1"?', (sim) => sim.state("m1", "role")],
    ['Did you mean "n2"?', (sim) => sim.isolate("m2")],
    ["sim.leader() is undefined while no node leads", (sim) => sim.isolate(sim.leader() as string)],
    ["sim.leader() is undefined while no node leads", (sim) => sim.fetch(`http://${String(sim.leader())}/`)],
    [
      'no node ever had a state "fense". Did you mean "fence"?',
      (sim) => expect(sim.state("n1", "fense")).not.toBe("fenced"),
    ],
    ['Did you mean "role"?', (sim) => sim.until(() => sim.state("n1", "rol"), { within: "1s" })],
    ["invalid duration 2000", (sim) => untyped(sim)["sleep"]?.(2_000)],
    ['unknown option "timeout"', (sim) => untyped(sim)["until"]?.(() => true, { timeout: "1s" })],
    ["needs a function", (sim) => untyped(sim)["until"]?.(true)],
    ['unknown cluster "east"', (sim) => sim.leader("east")],
    ['invalid URL "/orders"', (sim) => sim.fetch("/orders")],
    ["GET/HEAD method cannot have body", (sim) => sim.fetch("http://n1/", { body: "x" })],
    ["pass JSON.stringify(value)", (sim) => untyped(sim)["fetch"]?.("http://n1/", { method: "POST", body: {} })],
    ['"n1" is down by fault "crash-1"', (sim) => [sim.crash("n1"), sim.pause("n1")]],
    ['takes no "at" with a time', (sim) => untyped(sim)["fault"]?.({ kind: "crash", node: "n1", at: "1s" })],
    ["command or image", (sim) => sim.exec("n1", "true")],
    ["cannot be stopped", (sim) => sim.crash("script")],
    ["sim.sleep() was not awaited", (sim) => void sim.sleep("1s")],
    ["sim.until() was not awaited", (sim) => [sim.until(() => false, { within: "1s" })].map(() => sim.sleep("2s"))[0]],
    ["sim.sleep() was still under way", (sim) => void sim.sleep("1s").then(() => expect.unreachable())],
    [
      "sim.sleep() was not awaited, so no simulated time passed",
      (sim) => {
        void sim.sleep("1s");
        expect(sim.leader()).toBeDefined();
      },
    ],
    ["simulate() was called inside a script", () => simulate(CLUSTER, () => undefined)],
    [
      "simulate() was called inside a script",
      async (sim) => {
        await sim.sleep("1s");
        await nextTurn();
        await simulate(CLUSTER, () => undefined);
      },
    ],
    ["setTimeout was replaced during the simulation", (sim) => [vi.useFakeTimers(), sim.sleep("1s")][1]],
    [
      "Date.now was replaced during the simulation",
      (sim) => [vi.spyOn(Date, "now").mockReturnValue(0), sim.sleep("1s")][1],
    ],
    ["Math.random was replaced during the simulation", () => void vi.spyOn(Math, "random").mockReturnValue(0)],
  ];

  it.each(cases)("gets the error: %s", async (message, script) => {
    const { error } = await attempt({ ...CLUSTER, duration: "3s" }, script);
    expect(error?.message).toContain(message);
  });

  it("is found if it installs fake timers beside programs that are files", async () => {
    const { error } = await attempt(SERVICE, async (sim) => {
      await sim.fetch("http://api1/");
      vi.useFakeTimers();
      await sim.sleep("1s");
    });
    expect(error?.code).toBe("SCRIPT_FAKE_TIMERS");
  });

  it("is refused with fake timers", async () => {
    vi.useFakeTimers();
    expect((await attempt(CLUSTER, () => undefined)).error?.code).toBe("SCRIPT_FAKE_TIMERS");
  });

  it("is found if real I/O ends while simulated time passes", async () => {
    const { error } = await attempt(CLUSTER, async (sim) => {
      const later = async (): Promise<void> => {
        for (let turn = 0; turn < 2; turn++) await nextTurn();
        sim.crash("n1");
      };
      await Promise.all([sim.sleep("10m"), later()]);
    });
    expect(error?.code).toBe("SCRIPT_OUT_OF_TURN");
  });

  it("is found if sim outlives its script", async () => {
    let kept: Sim | undefined;
    await simulate(CLUSTER, (sim) => void (kept = sim));
    expect(() => kept?.leader()).toThrow("sim.leader() was used after the end of its simulation");
    expect(() => kept?.sleep("1s")).toThrow("after the end");
  });

  it("is found if it needs more than the duration, even if it retries for ever", async () => {
    const { error } = await attempt({ ...CLUSTER, duration: "2s" }, async (sim) => {
      for (;;)
        try {
          await sim.sleep("5s");
        } catch {
          continue;
        }
    });
    expect(error?.message).toContain("The run ended at 2.000 s, while the script awaited sim.sleep(). Raise duration");
  });
});

describe("the end of a test", () => {
  it.each<[string, (sim: Sim) => Promise<unknown>]>([
    ["hangs", () => new Promise(() => undefined)],
    ["awaits a step", (sim) => sim.sleep("50m")],
  ])("stops a script that %s", async (_, wait) => {
    const controller = new AbortController();
    const script = async (sim: Sim): Promise<void> => {
      await sim.sleep("1s");
      void nextTurn()
        .then(nextTurn)
        .then(() => controller.abort(new Error("Timed out.")));
      await wait(sim);
    };
    const { error } = await attempt(CLUSTER, script, { context: { signal: controller.signal } });
    expect(error?.message).toMatch(/^Timed out\.\n\n {2}The simulation of seed 1 had reached [^]*Raise testTimeout/);
  });
});

describe("concurrent scripts", () => {
  it("run one after the other, as they would alone", async () => {
    expect(await Promise.all([findDigest(), findDigest(), findDigest()])).toEqual([digest, digest, digest]);
  });
});
