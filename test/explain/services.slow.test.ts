// The story, the lanes and the stalls of services without any instrumentation.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { runScenario, simulate } from "../../src/index.ts";
import { buildPageContent } from "../../src/report/model/page-content.ts";
import { renderHtml } from "../../src/report/page/html.ts";
import { renderOverview } from "../../src/report/picture/svg-overview.ts";
import { loadSvgRenderer } from "../../src/report/picture/svg-renderer.ts";
import { explainRun } from "../../src/examine/explain-run.ts";
import { whySlice } from "../../src/results/why/slice.ts";
import { createScenario, createScripted } from "../service/recovery/scenarios.ts";
import { formatRounded } from "../../src/text/words.ts";

const ERRORS = { kind: "stub-errors", at: "4500ms", for: "1s" };
const CRASH = { kind: "crash", node: "redis", at: "4500ms", for: "1s" };
const KILL = { ...CRASH, kind: "kill" };
const EVENTUALLY = { eventually: { job: "done", within: "8s", after: "all.stop", fresh: true } };
const SECRET = "hunterhunterhunterhunterhunter";
const PLAIN = ["no-uncaught-exception"];

function service(SHAPE: string, keys: object = {}) {
  const run = join(import.meta.dirname, "fixtures/stalls.mjs");
  return {
    name: "w",
    run,
    env: { SHAPE, ID: "{id}", API_TOKEN: SECRET, KEYS: 300 },
    observe: { "job=done": "^done" },
    ...keys,
  };
}

async function explain(nodes: object, keys: object) {
  const scenario = createScenario(nodes, { duration: "15s", checks: [EVENTUALLY], faults: [ERRORS], ...keys });
  const { result, trace } = await explainRun(await runScenario(scenario, { seed: 1, keepTrace: true }));
  const toText = (lines: readonly { text: string }[] = []) => lines.map(({ text }) => text).join("\n");
  return { result, trace: trace!, steps: toText(result.clusterExplanation?.steps), story: toText(result.story) };
}

it("links a crash at a refused connection to the fault that keeps the server down", async () => {
  const faults = [{ kind: "kill", node: "store", at: "1s", for: "10s" }];
  const { result, trace } = await explain(service("fragile"), { faults, checks: PLAIN });
  expect(whySlice(trace, result.verdicts[0]!.violation!).faults).toMatchObject([{ kind: "kill", isOnTheWay: true }]);
});

describe("a stall", () => {
  it.each([
    ["blocks", CRASH, /BRPOP jobs.* at stalls.mjs:\d+, and still waits .* that redis lost at 4.500 s/i],
    ["leaks-lock", ERRORS, /w gets the lock lock:job at stalls.mjs:\d+, and does not release it[^]*busy \d+ times/],
    ["loop", ERRORS, /its last error, "failed: refused". It never tries POST \/rows/],
    ["gives-up", KILL, /redis is back at 5.500 s, but w does not connect again[^]*"failed: Connection is closed."/],
    ["subscriber", KILL, /w connects to redis again, but does not repeat SUBSCRIBE prices/],
    ["subscriber", CRASH, /No reset reaches w, which still listens/],
  ])("is explained by what changed: %s", async (shape, fault, wanted) => {
    expect((await explain(service(shape), { faults: [fault] })).steps).toMatch(wanted);
  });

  describe("behind a final check", () => {
    const steps = [{ request: "POST /jobs", timeout: "1s" }];
    const workload = [{ kind: "http", target: "http://w", clients: 1, rate: "10/s", until: "20s", steps }];
    const checkLength = (length: number, faults: object[]) =>
      explain(service("queue"), {
        workload,
        faults,
        duration: "30s",
        checks: "all",
        // That rule would find the stall by itself.
        skipChecks: ["work-resumes"],
        finally: [{ request: "GET http://w/jobs", equals: length, wait: "5s" }],
      });

    it("is named in place of the one request that the fault broke", async () => {
      const { result, steps } = await checkLength(0, [{ ...CRASH, at: "10050ms", for: "2s" }]);
      expect(result.explanation?.pattern).toBeUndefined();
      expect(steps).toMatch(/BRPOP jobs.* still waits .* that redis lost at 10.050 s[^]*final check/i);
    });

    it("has the fault that dropped its connection as a cause, and not another one", async () => {
      const at = { after: "w -> redis BRPOP*", nth: 100 };
      const silence = { kind: "half-open", links: [["w", "redis"]], end: "server", how: "reset", at };
      const { steps } = await checkLength(0, [silence, { kind: "pause", node: "w", at: "11s", for: "200ms" }]);
      expect(steps).toMatch(/still waits [^]*reset at the server's end only/);
      expect(steps).not.toContain("paused");
    });

    it("is not claimed for work that ends with the load", async () => {
      const { result, steps } = await checkLength(7, [KILL]);
      expect(result.explanation?.rule.name).toBe("finally");
      expect(steps).toBe("");
    });
  });

  it("names the key that a process took just before it died, although no work ever began", async () => {
    const faults = [{ kind: "kill", at: { after: "w -> redis SETNX*" }, for: "1s" }];
    const { steps } = await explain(service("expires-late"), { faults });
    expect(steps).toMatch(/SETNX turn .* gets 0, .* for a process of w that has ended since/);
  });

  it("names the other replica that has stopped too", async () => {
    const { steps } = await explain(service("loop", { count: 2 }), {});
    expect(steps).toMatch(/(w\d) prints its last error.* Also stopped after an error: (?!\1)w\d at 5\.\d+ s\./);
  });

  it("blames no lock that a leader keeps without faults too, and charts both runs", async () => {
    const { steps, result, trace } = await explain(service("leader", { count: 2 }), {});
    expect(steps).toContain("It never tries POST /rows");
    expect(steps).not.toMatch(/release|busy/);
    const page = renderHtml(buildPageContent(result, trace, { isBare: false }), undefined);
    expect(page).toMatch(/id="glance".*POST \/rows.*>4 served.*The same without faults.*>13 served/);
  });

  it("has the repeated error for recovers", async () => {
    const { steps } = await explain(service("script"), { faults: [KILL], checks: [{ recovers: { bound: "5s" } }] });
    expect(steps).toMatch(/From here on, .* gets .*NOSCRIPT.* (\d+) times in a row[^]*failed \1 times/);
  });

  it("names the reset that broke the last call, and the reconnect that follows the last error", async () => {
    const faults = ["4500ms", "5500ms"].map((at) => ({ kind: "reset", links: [["w", "redis"]], at }));
    const { steps, result } = await explain(service("drops-command"), { faults, checks: ["work-resumes"] });
    expect(steps).toMatch(/prints its last error.* It does connect to redis again, at 5\.[5-9]/);
    const resets = result.clusterExplanation!.steps.filter(({ text }) => / (?:is|are) reset/.test(text));
    expect(resets.map(({ time }) => time)).toEqual([4_500_000]);
  });

  it("has the fault that dropped a subscriber's connection as a cause, and not another one", async () => {
    const silence = { kind: "half-open", end: "server", how: "reset", links: [["w", "redis"]], at: "4500ms" };
    // Each fault suffices, so a run without one of them cannot show the cause.
    const faults = [silence, { ...silence, at: "6s" }];
    const { steps, result } = await explain(service("subscriber"), { faults });
    expect(steps).toContain("No reset reaches w, which still listens");
    const resets = result.clusterExplanation!.steps.filter(({ text }) => text.includes("server's end only"));
    expect(resets.map(({ time }) => time)).toEqual([4_500_000]);
  });

  it("does not call a connection closed whose reset never arrived", async () => {
    const faults = [{ kind: "half-open", links: [["w", "redis"]], end: "server", at: "4500ms" }];
    const { steps } = await explain(service("blocks"), { faults, checks: ["work-resumes"] });
    expect(steps).toMatch(/BRPOP jobs.*still waits for the answer .* on a connection that redis lost at 4\.5/i);
  });

  it("is explained for the expired wait of a script", async () => {
    const reports = mkdtempSync(join(tmpdir(), "stall-"));
    onTestFinished(() => rmSync(reports, { recursive: true }));
    const run = simulate(
      createScripted(service("blocks")),
      async (sim) => {
        await sim.sleep("4500ms");
        sim.restart("redis", { how: "crash", down: "1s" });
        await sim.waitForLine("w", "done", { within: "10s" });
      },
      { reports },
    );
    await expect(run).rejects.toThrow(/BRPOP jobs.*still waits for the answer/i);
  });

  it("names the node whose ended process had the state", async () => {
    const { result } = await explain(service("healthy"), {
      faults: [{ ...KILL, node: "w" }],
      checks: [{ eventually: { ...EVENTUALLY.eventually, after: "kill.stop", within: "1ms" } }],
    });
    expect(result.verdicts.find(({ violation }) => violation)?.violation?.observed).toContain(
      "only an earlier one of w",
    );
  });
});

it("shows what the first of two leaders got from its lock", async () => {
  const faults = [{ kind: "pause", node: "leader", at: "4500ms", for: "5s" }];
  const { steps } = await explain(service("leader", { count: 2 }), { faults, checks: ["work-stays-solo"] });
  expect(steps).toMatch(/After w\d has taken over, w\d sends PEXPIRE lock:leader at stalls.mjs:\d+, and gets 1/);
});

it("hints at ready for an early failure, and quotes the replica that never serves", async () => {
  const steps = [{ request: "GET /items", expect: 200 }];
  const workload = [{ kind: "http", target: "http://w", clients: 2, rate: "2/s", until: "3s", steps }];
  const run = await explain(service("listens-early", { count: 2 }), {
    workload,
    faults: [],
    checks: ["clients-succeed"],
  });
  expect(run.steps).toContain('w2 prints "The table is locked", and never serves GET /items');
  expect(run.steps).toContain("set `ready`");
});

it("shows the restart before a request that came too early", async () => {
  const steps = [{ request: "GET /items", expect: 200 }];
  const run = await explain(service("listens-early"), {
    workload: [{ kind: "http", target: "http://w", rate: "10/s", from: "1s", until: "8s", steps }],
    faults: [{ ...KILL, node: "w" }],
    checks: ["clients-succeed"],
  });
  expect(run.steps).toMatch(/w starts again[^]*with 404[^]*set `ready`/);
});

describe("a run that passes", () => {
  it("tells the first error and the recovery, and draws them", async () => {
    const { story, result, trace } = await explain(service("healthy"), {
      faults: [{ ...ERRORS, for: "4s" }],
      checks: PLAIN,
    });
    expect(story).toMatch(/w prints "failed: refused"[^]*w completes POST \/rows again, \d+ ms after the fault's end/);
    const lane = buildPageContent(result, trace, { isBare: false }).model.nodes.find(({ id }) => id === "w");
    const states = lane?.service?.tracks[0]?.bands.map(({ value }) => value);
    expect(states).toEqual(expect.arrayContaining(["ok", "fails", "silent"]));
  });

  it.each([
    ["one worker", service("healthy"), { ...ERRORS, for: "4s" }],
    ["a takeover", service("leader", { count: 2 }), { ...KILL, node: "leader", for: "5s" }],
  ])("gives the outage of %s one length in its metric, its story and its page", async (_name, nodes, fault) => {
    const { story, result, trace } = await explain(nodes, { faults: [fault], checks: PLAIN });
    const length = formatRounded(result.metrics!["downtime"]!.value);
    expect(story).toContain(`The outage lasts ${length}.`);
    const { glance } = buildPageContent(result, trace, { isBare: false });
    expect(glance?.outages[0]?.caption).toContain(length);
  });

  it("tells who holds the lock, and who takes over", async () => {
    const { story } = await explain(service("leader", { count: 2 }), {
      faults: [{ ...KILL, node: "leader", for: "5s" }],
      checks: PLAIN,
    });
    expect(story).toMatch(/(w\d) holds the lock lock:leader[^]*busy[^]*takes over POST \/rows from \1/);
  });

  it("folds many keys and kinds, escapes them, and masks a secret that it cuts", async () => {
    const { result, trace } = await explain(service("many-keys"), { faults: [], checks: PLAIN });
    const { model } = buildPageContent(result, trace, { isBare: false });
    const { phases, tracks } = model.nodes.find(({ id }) => id === "w")!.service!;
    expect(phases.map(({ value }) => value)).toEqual(["starting", "ready"]);
    expect(tracks.map(({ name, instance }) => `${name} ${instance}`)).toEqual([
      "Locks 300 keys",
      "Calls ",
      "Errors 1 line",
    ]);
    expect(tracks.flatMap(({ bands }) => bands).length).toBeLessThan(200);
    const picture = renderOverview(model, await loadSvgRenderer());
    expect(picture).toContain("&lt;img src=x");
    expect(picture).not.toMatch(/<i>|<img|hunter/);
    expect(JSON.stringify(buildPageContent(result, trace, { isBare: true }).model.nodes)).not.toMatch(/<i>|img/);
  });
});
