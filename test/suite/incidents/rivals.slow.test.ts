// The rows about two leaders, lost answers, clients that leave and deployments.
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { runScenario } from "../../../src/examine/examine.ts";
import { toLoadedScenario } from "../../../src/examine/run-spec.ts";
import { listRows, LOAD } from "./play.ts";

const RIVALS = join(import.meta.dirname, "rivals.mjs");
const PAY = { name: "db", program: "http-stub", config: { routes: { "POST /charges": {}, "GET /rates": {} } } };
const REDIS = { name: "store", program: "redis" };
const FIXED = { env: { FIXED: "1" } };
const ONCE = ["all", { "at-most-once": { call: "db POST /charges", by: "body" } }];

type More = { nodes?: object[]; [key: string]: unknown };

function createStack(service: string, app: object = {}, { nodes = [], ...rest }: More = {}) {
  const all = [PAY, ...nodes, { name: "app", run: RIVALS, args: [service], ...app }];
  return { name: "stack", nodes: all, incidents: "all", ...(!("workload" in rest) && { duration: "16s" }), ...rest };
}

const withSteps = (...steps: object[]) => ({ workload: [{ ...LOAD[0], steps }] });
const play = async (scenario: object, row: string, timing = 1) => (await listRows(scenario)).play(row, timing);

describe("a leader that is cut from a store with an unknown protocol", () => {
  const nodes = [{ name: "store", run: RIVALS, args: ["lease server"], cluster: "store" }];
  const cut = (app: object, more = {}) =>
    play(createStack("keeps leading", { count: 2, ...app }, { nodes, ...more }), "app is cut from store");

  it("fails without any check, and measures the time with two leaders", async () => {
    const { verdict, reason, metrics, advice, trial } = await cut({});
    expect(verdict).toBe("failed");
    expect(reason).toContain("two replicas led at once");
    expect(advice?.join()).toMatch(/lease.*fencing token/);
    // The lease of 4 s passes first, and each end of the overlap waits for a turn of 2 s.
    const { startedAt, stoppedAt } = trial.result.faults[0]!;
    expect(Math.abs(metrics!["overlap"]!.value - (stoppedAt - startedAt - 4e6))).toBeLessThan(4e6);
  });

  it("survives if it stops before its lease ends", async () => {
    expect(await cut(FIXED, { checks: ONCE })).toMatchObject({ verdict: "passed", metrics: { overlap: { value: 0 } } });
  });
});

it("cuts replicas that watch each other apart", async () => {
  const { reason } = await play(createStack("watches its peer", { count: 2 }), "app is cut from its peers");
  expect(reason).toContain("two replicas led at once");
});

it("has no such rows where they cannot matter", async () => {
  const { names } = await listRows(createStack("reads a body", {}, { workload: LOAD }));
  expect(names).toContain("app is cut off");
  expect(names.filter((name) => /cut from|briefly|give up/.test(name))).toEqual([]);
});

describe("a lost answer", () => {
  const ROW = "db never answers some calls";

  it("hits the probe of a breaker after an outage, in a run that repeats from its written form", async () => {
    const afterOutage = "db never answers after an outage";
    expect((await play(createStack("one probe"), ROW, 2)).verdict).not.toBe("failed");
    expect(await play(createStack("one probe"), afterOutage)).toMatchObject({ verdict: "failed" });
    const { verdict, trial } = await play(createStack("one probe", FIXED), afterOutage);
    expect(verdict).toBe("passed");
    expect((await runScenario(trial.written(), { seed: trial.result.seed })).result.digest).toBe(trial.result.digest);
  });

  it("does not fail a handler that waits for a long timeout", async () => {
    const { reason, verdict } = await play(createStack("long timeout", {}, { workload: LOAD }), ROW);
    expect(reason ?? verdict).toBe("passed");
  });
});

describe("clients that give up", () => {
  const POST = { request: "POST /", json: { id: "{uuid}" }, expect: 200 };

  it.each([{ request: "GET /", expect: 200 }, POST])("empty a pool that leaks, with $request", async (step) => {
    expect((await play(createStack("leaks slots", {}, withSteps(step)), "clients give up")).verdict).toBe("failed");
    const { reason, verdict } = await play(createStack("leaks slots", FIXED, withSteps(step)), "clients give up");
    expect(reason ?? verdict).toBe("passed");
  });

  it("need no answer to a request whose body never came", async () => {
    const { reason, verdict, trial } = await play(createStack("reads a body", {}, withSteps(POST)), "clients give up");
    expect(reason ?? verdict).toBe("passed");
    expect(trial.result.faults[0]?.touched).toBe(300);
  });
});

it("leaves a stored time in the future after a clock is corrected", async () => {
  const ROW = "a clock of app jumps and is corrected";
  expect((await play(createStack("stores its next turn"), ROW)).verdict).toBe("failed");
  expect((await play(createStack("stores its next turn", FIXED), ROW)).verdict).toBe("passed");
});

it("shows a stale write with a pause that is shorter than the timeout", async () => {
  const more = { nodes: [REDIS], checks: ["all", { never: { write: "stale" } }] };
  const rows = await listRows(
    createStack("stale build", { count: 2, observe: { "write=stale": "^stale", "write=fresh": "^fresh" } }, more),
  );
  expect((await rows.play("app is paused")).verdict).toBe("passed");
  expect((await rows.play("app is paused briefly")).verdict).toBe("failed");
});

describe("a deployment", () => {
  const ROW = "app is deployed";
  const ready = { request: "GET /" };
  const lb = { name: "lb", program: "load-balancer", after: "app", config: { to: "app:80", retries: 1 } };

  it.each([
    ["one replica", {}, "http://app"],
    ["one replica behind a balancer", { ready }, "http://lb"],
    ["two replicas that stop first", { ready, count: 2, surge: false }, "http://lb"],
  ])("waits for readiness, and so serves all requests with %s", async (_, app, target) => {
    const more = { nodes: target === "http://lb" ? [lb] : [], workload: [{ ...LOAD[0], target }] };
    const { verdict, reason, metrics, trial } = await play(createStack("starts slowly", app, more), ROW, 2);
    expect(reason ?? verdict).toBe("passed");
    expect(metrics?.["unserved"]?.value).toBe(0);
    expect((await runScenario(trial.written(), { seed: trial.result.seed })).result.digest).toBe(trial.result.digest);
  });

  it("runs a single replica twice, unless the scenario forbids that", async () => {
    expect((await play(createStack("timer"), ROW)).reason).toContain("both processes sent POST /charges to db");
    expect((await play(createStack("timer", { surge: false }), ROW)).verdict).toBe("passed");
  });

  it("stops a service with a disk first, and says so", async () => {
    const { incidents } = await listRows(createStack("writes a file", { stopGrace: "30s" }));
    expect(incidents.find(({ name }) => name === ROW)?.describe("")).toBe(`${ROW} (stops first: own disk, 30 s grace)`);
  });

  it.each([
    [{ surge: true }, /must name that replica\.\s+Expected "app-surge"/],
    [{}, /Give app "surge: true"/],
  ])("refuses a fault surge on the usual replica of a group with %j", (keys, message) => {
    const scenario = { ...createStack("timer", keys), faults: [{ kind: "surge", node: "app", at: "1s" }] };
    expect(() => toLoadedScenario(scenario as never)).toThrow(message);
  });

  it("refuses an extra replica for a fixed address", () => {
    const scenario = createStack("timer", { surge: true, address: "10.1.1.1" });
    expect(() => toLoadedScenario(scenario as never)).toThrow(/cannot have an extra replica/);
  });
});

it("fails work that a renewed marker blocks, and claims no long lease", async () => {
  const { trial, ...outcome } = await play(createStack("renews a marker", {}, { nodes: [REDIS] }), "app is killed");
  expect(outcome).toMatchObject({ verdict: "failed" });
  expect(trial.result.verdicts.find(({ violation }) => violation)?.violation?.message).toMatch(/15 s.*keep renewing/);
});

it("takes the name of an added incident in only and skip", async () => {
  const add = [{ name: "mine", faults: [{ kind: "pause", node: "app", for: "1s" }] }];
  const list = async (choice: object) =>
    (await listRows(createStack("timer", {}, { incidents: { add, ...choice } }))).names;
  expect(await list({ only: ["mine"] })).toEqual(["mine"]);
  expect(await list({ only: ["app is killed"], skip: ["mine"] })).toEqual(["app is killed"]);
});
