// The storms of a project's programs. `scenario-plan.slow.test.ts` has those of the built-in programs.
import { describe, expect, it } from "vitest";
import { surveyScenario } from "../../src/examine/discovery.ts";
import { measureScale } from "../../src/examine/reactions.ts";
import type { LoadedScenario } from "../../src/lab/scenario/model.ts";
import { drawPlan, openSubject } from "../../src/plans/random-plan.ts";
import { dealSeed, DENSE } from "../../src/plans/generators.ts";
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
  const { loaded, survey, draw } = await openCluster(`plan: ${plan}\nduration: 60s`, options);
  const subject = openSubject(loaded, { survey, isSearch: false });
  const seeds = Array.from({ length: 400 }, (_, i) => i + 1).filter(
    (seed) => dealSeed(subject, String(seed)).generator === DENSE,
  );
  return seeds.slice(0, 100).map(draw);
}

const listNodes = (fault: Fault): string[] => {
  const { node, nodes } = fault as { node?: string; nodes?: string[] };
  return nodes ?? (node === undefined ? [] : [node]);
};

function countDownAtOnce(faults: readonly Fault[]): number {
  const listDown = (time: number) =>
    faults.filter(({ at, until = 0 }) => findStart(at) <= time && time < Number(until));
  return Math.max(...faults.map(({ at }) => listDown(findStart(at)).flatMap(listNodes).length));
}

describe("a dense storm", () => {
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
    expect(Math.max(...faults.map(({ until = 0 }) => Number(until)))).toBe(20 * SECOND);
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

it.each([
  ["a plan", false],
  ["a search", true],
])("%s of a cluster deals its seeds to episodes, dense storms and aimed faults", async (_, isSearch) => {
  const { loaded, survey } = await openCluster("plan: {}\nduration: 15s");
  const subject = openSubject(loaded, { survey, isSearch });
  const turns = Array.from({ length: 60 }, (_, i) => dealSeed(subject, String(i + 1)));
  const byName = Object.groupBy(turns, ({ generator }) => generator.name);
  expect(Object.keys(byName)).toEqual(["episodes", "dense", "aimed"]);
  for (const own of Object.values(byName)) expect(own!.map(({ turn }) => turn)).toEqual(own!.map((_, i) => i));
});
