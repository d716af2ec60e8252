// The storms of a project's programs. `scenario-plan.slow.test.ts` has those of the built-in programs.
import { describe, expect, it } from "vitest";
import { surveyScenario } from "../../src/examine/discovery.ts";
import { measureScale } from "../../src/examine/reactions.ts";
import type { LoadedScenario } from "../../src/lab/scenario/model.ts";
import { drawPlan } from "../../src/plans/random-plan.ts";
import type { Strategy, Trial } from "../../src/runner/failures/trial.ts";
import { isUnguessedStorm, RUNS_BEFORE_STORMS, skipStorms } from "../../src/search/strategies/shares.ts";
import { createStrategy } from "../../src/search/strategies/strategies.ts";
import { project } from "../lab/stack/project.ts";
import { isAtCall } from "../../src/sim/faults/trigger.ts";
import { parseDuration } from "../../src/text/units.ts";

type Fault = LoadedScenario["scenario"]["faults"][number];

const SECOND = 1_000_000;

/** A fault that waits for a step of its victim may begin from `since` on. */
const findStart = (at: unknown) => (isAtCall(at) ? parseDuration(at.since!)! : Number(at));

const { load } = project({
  // Reports a peer that has been silent for TIMEOUT_MS. No timer has that length.
  "member.mjs": `
    import { createSocket } from "node:dgram";
    import { appendFileSync } from "node:fs";
    const heard = new Map(process.env.PEERS.split(",").map((peer) => [peer, performance.now()]));
    const socket = createSocket("udp4").on("error", () => {}).bind(9000);
    socket.on("message", (peer) => heard.set(String(peer), performance.now()));
    setInterval(() => {
      if (process.env.FILES) appendFileSync("log", "beat", { flush: true });
      for (const [peer, time] of heard) {
        socket.send(process.env.ID, 9000, peer, () => {});
        if (performance.now() - time > Number(process.env.TIMEOUT_MS)) console.log("a peer is dead");
      }
    }, 500);`,
  "api.mjs": `
    import { createServer } from "node:http";
    createServer((_, response) => response.end()).listen(80);`,
  // Its first new call connects only when the cut has healed.
  "caller.mjs": `
    import { createServer, get } from "node:http";
    createServer((_, response) => response.end()).listen(80);
    let path = "/usual";
    const call = (peer) => get("http://" + peer + path, { agent: false, timeout: 500 }, (answer) => answer.resume());
    setInterval(() => {
      const request = call(process.env.PEERS).on("error", () => (path = "/rejoin"));
      request.on("timeout", () => request.destroy());
    }, 500);`,
});

async function openCluster(rest: string, { timeoutMs = 2_500, files = "yes" } = {}) {
  const env = `{ ID: "{id}", PEERS: "{peers}", TIMEOUT_MS: ${timeoutMs}, FILES: "${files}" }`;
  const loaded = await load(`nodes: [{ name: n, count: 3, run: ./member.mjs, env: ${env} }]\n${rest}`);
  const survey = await measureScale(loaded, (await surveyScenario(loaded)).survey);
  const draw = (seed: number): readonly Fault[] => drawPlan(loaded, String(seed), { survey }).scenario.faults;
  return { loaded, survey, draw };
}

async function drawStorms(plan: string, options?: { files: string }): Promise<(readonly Fault[])[]> {
  const { draw } = await openCluster(`plan: ${plan}\nduration: 60s`, options);
  return Array.from({ length: 100 }, (_, i) => draw(i + 1));
}

const listNodes = (fault: Fault): string[] => {
  const { node, nodes } = fault as { node?: string; nodes?: string[] };
  return nodes ?? (node === undefined ? [] : [node]);
};

function countDownAtOnce(faults: readonly Fault[]): number {
  const listDown = (time: number) => faults.filter(({ at, until = 0 }) => findStart(at) <= time && time < until);
  return Math.max(...faults.map(({ at }) => listDown(findStart(at)).flatMap(listNodes).length));
}

describe("a storm", () => {
  it("has the same faults for the same seed, also after a new survey, and others for another seed", async () => {
    const first = await openCluster("plan: {}\nduration: 60s");
    const second = await openCluster("plan: {}\nduration: 60s");
    expect(second.draw(7)).toEqual(first.draw(7));
    expect(first.draw(8)).not.toEqual(first.draw(7));
  });

  it("has more than ten faults by default, on every node, and a climate", async () => {
    const storms = await drawStorms("{}");
    expect(Math.max(...storms.map(({ length }) => length))).toBeGreaterThan(10);
    expect(new Set(storms.flat().flatMap(listNodes))).toEqual(new Set(["n1", "n2", "n3"]));
    expect(storms.flat().map(({ kind }) => kind)).toContain("jitter");
  });

  it("starts a late member together with a wiped one, only if disks may be lost and the members keep files", async () => {
    const countPairs = (storms: (readonly Fault[])[]): number =>
      storms.filter((faults) => {
        const late = faults.find(({ kind, at }) => kind === "crash" && at === 1_000);
        return faults.some(({ kind, until }) => kind === "wipe" && until === late?.until);
      }).length;
    const losingDisks = "{}\nexplore: { allow: [data-loss] }";
    expect(countPairs(await drawStorms(losingDisks))).toBeGreaterThan(0);
    expect(countPairs(await drawStorms(losingDisks, { files: "" }))).toBe(0);
    expect(countPairs(await drawStorms("{}"))).toBe(0);
  });

  it("keeps to `kinds`", async () => {
    const faults = (await drawStorms("{ kinds: [pause, delay] }")).flat();
    expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(["pause", "delay"]));
  });

  it("keeps to `targets`", async () => {
    const faults = (await drawStorms("{ targets: [n2] }")).flat();
    expect(new Set(faults.map((fault) => listNodes(fault).join()))).toEqual(new Set(["n2"]));
  });

  it("keeps to `count`", async () => {
    const storms = await drawStorms("{ count: 2..3 }");
    expect(Math.max(...storms.map(({ length }) => length))).toBe(3);
  });

  it("keeps to `window`", async () => {
    const faults = (await drawStorms("{ window: [5s, 20s] }")).flat();
    expect(Math.min(...faults.map(({ at }) => findStart(at)))).toBe(5 * SECOND);
    expect(Math.max(...faults.map(({ until = 0 }) => until))).toBe(20 * SECOND);
  });

  it.each([
    ["no limit by default", "", "yes", 3],
    ["the limit of `budget`", "budget: minority-down", "yes", 1],
    ["one member at a time if they write no file", "", "", 1],
    ["no limit even then with `budget: none`", "budget: none", "", 3],
  ])("ends processes with %s", async (_, budget, files, most) => {
    const storms = await drawStorms(`{ kinds: [kill], ${budget} }`, { files });
    expect(Math.max(...storms.map(countDownAtOnce))).toBe(most);
  });
});

it("the scale follows a doubled timeout", async () => {
  const measure = async (timeoutMs: number) => (await openCluster("duration: 10s", { timeoutMs })).survey.scale;
  expect(await measure(9_000)).toEqual({ quickest: 10 * SECOND, slowest: 10 * SECOND });
  expect(await measure(18_000)).toEqual({ quickest: 20 * SECOND, slowest: 20 * SECOND });
});

it("the scale takes neither the healing nor the housekeeping of an HTTP server for a reaction", async () => {
  const loaded = await load(
    `nodes: [{ name: n, count: 2, run: ./caller.mjs, env: { PEERS: "{peers}" } }]\nduration: 10s`,
  );
  const { scale } = await measureScale(loaded, (await surveyScenario(loaded)).survey);
  expect(scale?.slowest).toBeLessThan(10 * SECOND);
});

/** Runs the first few seeds that a search gives to storms, until one has many faults that wait for no call. */
async function findDenseRun(strategy: Strategy, isStorm: (run: number) => boolean): Promise<Trial | undefined> {
  const runs = Array.from({ length: 200 }, (_, index) => index + 1).filter(isStorm);
  for (const run of runs.slice(0, 5)) {
    const trial = await strategy.run({ seed: String(run) });
    const timed = trial.result.faults.filter(({ spec }) => !/"(before|after|answered)":/.test(JSON.stringify(spec)));
    if (timed.filter(({ touched }) => touched > 0).length > 5) return trial;
  }
  return undefined;
}

it("gives some later runs of a search to storms, if several own nodes were not taken for a cluster", async () => {
  const search = async (nodes: string) => {
    const loaded = await load(
      `nodes: [${nodes}, { name: app, run: ./caller.mjs, env: { PEERS: api } }]\nduration: 20s`,
    );
    const { survey } = await surveyScenario(loaded);
    expect(survey.cluster).toBeUndefined();
    return findDenseRun(await createStrategy(loaded, { plans: "search", survey }), isUnguessedStorm);
  };
  const storm = await search("{ name: api, run: ./api.mjs }");
  expect(storm?.result.exitCode).toBe(0);
  const alone = await search('{ name: api, program: http-stub, config: { routes: { "GET /*": { status: 200 } } } }');
  expect(alone).toBeUndefined();
});

describe("a search of a cluster", () => {
  it("gives every second run to a storm after its first ones, and numbers the others without a gap", () => {
    const numbers = [0, 1, 2, 3, 4].map((later) => skipStorms(RUNS_BEFORE_STORMS + later));
    expect(numbers).toEqual([10, undefined, 11, undefined, 12]);
  });

  it("runs a storm in place of a tactic there", async () => {
    const { loaded, survey } = await openCluster("duration: 15s");
    const strategy = await createStrategy(loaded, { plans: "search", survey });
    const storm = await findDenseRun(strategy, (run) => skipStorms(run) === undefined);
    expect(storm?.result.exitCode).toBe(0);
    expect(storm?.tactics).toBeUndefined();
    expect((await strategy.run({ seed: "1" })).tactics).not.toHaveLength(0);
  });
});
