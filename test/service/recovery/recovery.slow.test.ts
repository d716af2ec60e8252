// The rules that compare a service with a control run.
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { runScenario, shrinkScenario, simulate } from "../../../src/index.ts";
import { buildModel } from "../../../src/report/model/build-model.ts";
import { BUG, createScenario, createScripted, ERRORS, judge, leaders, service } from "./scenarios.ts";

const KILL_HOLDER = { kind: "kill", at: { after: "w -> store POST /rows", nth: 2 }, for: "1s" };
const CLIENTS = { kind: "http", target: "http://w", clients: 1, rate: "0.2/s", until: "12s" };
const ORDERS = [{ ...CLIENTS, steps: [{ request: "POST /orders/{n}", expect: [200, 409] }] }];

describe("work that stops for good", () => {
  const broken: Record<string, [create: (env: object) => ReturnType<typeof createScenario>, message: RegExp]> = {
    "a worker that exits with 0": [
      (env) => createScenario(service("loop", env)),
      /^POST \/rows to store stopped at 5\.\d+ s, and came back only after a restart.*at least every 5\.1 s$/,
    ],
    "a five-minute job": [
      (env) =>
        createScenario(service("loop", { ...env, PERIOD_MS: 300_000 }), {
          faults: [{ ...ERRORS, at: "599s" }],
          duration: "15m",
        }),
      /^POST \/rows to store stopped at 300\./,
    ],
    "one tenant of three": [
      (env) =>
        createScenario(service("tenants", env), {
          faults: [{ kind: "reset", at: { before: "w -> store POST /rows", nth: 5 } }],
        }),
      /^POST \/rows to store for tenant=1\d stopped at 0\..*A restart did not help/,
    ],
    "a subscriber that only listens": [
      (env) =>
        createScenario([service("subscriber", env), service("publisher", {}, { name: "p" })], {
          faults: [{ kind: "reset", links: [["w", "redis"]], at: "12s" }],
        }),
      /^messages from redis stopped at 10\./,
    ],
    "a server whose clients had ended, beside a final check": [
      (env) =>
        createScenario(service("server", env), {
          workload: ORDERS,
          finally: [{ request: "POST http://store/spare", expect: 204, wait: "1s" }],
        }),
      /^POST \/orders\/\* to w stopped at 10\..*last got 409/,
    ],
  };

  it.each(Object.entries(broken))("fails %s, and passes its fix", async (_, [create, message]) => {
    expect((await judge(create(BUG))).violation?.message).toMatch(message);
    const fixed = await judge(create({}));
    expect(fixed).toMatchObject({ verdict: "holds", learned: [expect.stringContaining("succeeded again within")] });
    expect(fixed.warnings ?? fixed.unchecked).toBeUndefined();
  });

  it("is not excused by a lasting fault of another Redis, which nobody uses", async () => {
    const nodes = [service("tenants", BUG), { name: "cache", program: "redis" }];
    const faults = [ERRORS, { kind: "kill", node: "cache", at: "1s" }];
    expect((await judge(createScenario(nodes, { faults }))).verdict).toBe("violated");
  });

  it("shrinks to a case that fails with the same evidence", async () => {
    const faults = [{ kind: "delay", by: "5ms", at: "1s", for: "5s" }, ERRORS];
    const { scenario } = await shrinkScenario(createScenario(service("loop", BUG), { faults, duration: "2m" }), {
      seed: "1",
      runs: 40,
    });
    expect(scenario.faults?.map(({ kind }) => kind)).toEqual(["stub-errors"]);
    // The report must still show several missed turns.
    expect(scenario.duration).toMatch(/^([3-5]\ds|1m)$/);
    expect((await judge(scenario)).violation?.message).toContain("came back only after a restart");
  });
});

describe("values that stop recurring in calls", () => {
  async function listWarnings(authors: string): Promise<string> {
    const replicas = service("gossip", { AUTHORS: authors, PERIOD_MS: 1_000 }, { count: 3 });
    const { result } = await runScenario(createScenario(replicas), { seed: 1 });
    return JSON.stringify(result.warnings ?? []);
  }

  it("give a warning, unless they are the names of the callers", async () => {
    expect(await listWarnings("ann,bob,eve")).toContain("POST /rows");
    expect(await listWarnings("w1,w2,w3")).not.toContain("POST /rows");
  });
});

describe("work that stops in part", () => {
  const RESET_ONE = { kind: "reset", at: { before: "w2 -> store POST /rows", nth: 3 } };
  const broken: Record<string, [create: (env: object) => ReturnType<typeof createScenario>, message: RegExp]> = {
    "a subscriber whose pings go on in an unknown protocol": [
      (env) =>
        createScenario([service("broker", {}, { name: "broker" }), service("display", env, { after: "broker" })], {
          faults: [{ kind: "reset", links: [["w", "broker"]], at: "12s" }],
        }),
      /^messages from broker became so rare that they may be only pings, and came back only after a restart/,
    ],
  };

  it("fails for one replica of two, and passes its fix", async () => {
    const run = (env: object) => judge(createScenario(service("loop", env, { count: 2 }), { faults: [RESET_ONE] }));
    expect((await run(BUG)).violation?.message).toMatch(/^w2 stopped making calls after 5\.\d+ s, and was still idle/);
    const fixed = await run({});
    expect([fixed.verdict, fixed.warnings]).toEqual(["holds", undefined]);
  });

  it.each(Object.entries(broken))("warns of %s, and passes its fix", async (_, [create, message]) => {
    expect(await judge(create(BUG))).toMatchObject({ verdict: "holds", warnings: [expect.stringMatching(message)] });
    const fixed = await judge(create({}));
    expect([fixed.verdict, fixed.warnings]).toEqual(["holds", undefined]);
  });

  it.each([
    ["cools down for four minutes", service("cools-down", { PAUSE_MS: 240_000 }, { count: 2 }), RESET_ONE],
    ["is stopped for good", service("loop", {}, { count: 2 }), { kind: "kill", node: "w2", at: "12s" }],
  ])("says nothing of a replica that %s", async (_, services, fault) => {
    const { verdict, warnings, unchecked } = await judge(createScenario(services, { faults: [fault] }));
    expect([verdict, warnings, unchecked]).toEqual(["holds", undefined, undefined]);
  });
});

describe("correct work that is silent for long", () => {
  const lease = (minutes: number) =>
    createScenario(service("lease", { PAUSE_MS: minutes * 60_000 }), { faults: [KILL_HOLDER] });

  it.each([
    ["a pause of 15 minutes", createScenario(service("cools-down", { PAUSE_MS: 900_000 })), "came back only at 915."],
    ["a lease that ends just after the restart", lease(25), "came back only at 150"],
    ["a lease of an hour", lease(60), "setting all clocks ahead"],
    ["a fallback", createScenario(service("fails-over")), "may have moved to POST /spare"],
  ])("only warns of %s", async (_, scenario, words) => {
    expect(await judge(scenario)).toMatchObject({ verdict: "holds", warnings: [expect.stringContaining(words)] });
  });

  it.each([
    ["a lease of a minute", lease(1)],
    ["a backlog that runs out without faults too", createScenario(service("backlog"))],
    ["a backlog that outlasts the short control of all seeds", createScenario(service("backlog", { JOBS: 24 }))],
  ])("passes %s", async (_, scenario) => {
    const { verdict, warnings } = await judge(scenario);
    expect(verdict).toBe("holds");
    expect(warnings).toBeUndefined();
  });

  const storesTime = (shape: string) =>
    service(shape, {}, { run: join(import.meta.dirname, "programs/stored-time.mjs") });

  it("waits for a claim that ends at a stored time, and passes with a bound that covers it", async () => {
    const claiming = (keys = {}) => createScenario(storesTime("claim"), { faults: [KILL_HOLDER], ...keys });
    expect(await judge(claiming())).toMatchObject({
      verdict: "holds",
      warnings: [expect.stringContaining("came back only at")],
    });
    const checks = ["all", { "work-resumes": { bound: "1h" } }];
    expect((await judge(claiming({ checks }))).verdict).toBe("holds");
  });

  it.each(["10s", "88s"])("fails work that stops when its clock is set back by an hour at %s", async (at) => {
    const faults = [{ kind: "step", node: "w", by: "-1h", at }];
    const { violation } = await judge(createScenario(storesTime("due"), { faults, duration: "90s" }));
    expect(violation?.message).toMatch(/^POST \/rows to store stopped at .* came back only after a restart/);
  });

  it("fails a stated bound, also if the work is back within the run, and waits for a longer one", async () => {
    const within = (bound: string, PAUSE_MS: number) =>
      judge(
        createScenario(service("cools-down", { PAUSE_MS }), {
          duration: "2m",
          checks: [{ "work-resumes": { bound } }],
        }),
      );
    expect((await within("20s", 60_000)).violation?.message).toMatch(/came back only at 75\..*the bound is 20s/);
    expect((await within("1h", 1_800_000)).verdict).toBe("holds");
  });

  it("leaves clients unchecked that have lost their session", async () => {
    const workload = [
      { ...CLIENTS, until: "55s", setup: [{ request: "POST /login" }], steps: [{ request: "GET /me" }] },
    ];
    const faults = [{ kind: "kill", node: "w", at: "7s", for: "1s" }];
    const scenario = createScenario(service("sessions"), { workload, faults, duration: "1m" });
    expect((await judge(scenario, "recovers")).verdict).toBe("holds");
    const { unchecked } = await judge(scenario);
    expect(unchecked).toEqual([expect.stringContaining("its clients get 401")]);
  });

  it("keeps a fault that had no effect in the run out of the long run", async () => {
    const faults = [
      { ...ERRORS, at: "24s" },
      { id: "late", kind: "stub-errors", at: "29s", optional: true },
    ];
    expect((await judge(createScenario(service("loop"), { faults }))).verdict).toBe("holds");
  });

  it("leaves a new version unchecked", async () => {
    const faults = [{ kind: "restart", node: "w", env: { SHAPE: "publisher" }, at: "9s", down: "1s" }];
    const { unchecked } = await judge(createScenario(service("loop"), { faults }));
    expect(unchecked).toEqual([expect.stringContaining("may have changed what the service does")]);
  });
});

describe("doubled work", () => {
  const keys = { faults: [{ kind: "pause", node: "leader", at: "4s", for: "5s" }], duration: "15s" };

  it("fails after a pause of the replica that works, and the timeline shows both leaders", async () => {
    const scenario = createScenario(leaders({ BUG: "blind-renewal" }), keys);
    const { result, trace } = await runScenario(scenario, { seed: 1, keepTrace: true });
    expect(result.verdicts.map(({ violation }) => violation?.headline)).toContainEqual(
      expect.stringMatching(/^w1 kept writing after it had lost the lock/),
    );
    const leading = buildModel(result, trace!).nodes.filter(({ states }) =>
      states[0]?.bands.some(({ value, from, to }) => value === "leader" && from < 12e6 && to > 12e6),
    );
    expect(leading.map(({ id }) => id).sort()).toEqual(["w1", "w2"]);
  });

  it("is not found in the fix, or in replicas whose timers were only in step", async () => {
    expect((await judge(createScenario(leaders(), keys), "work-stays-solo")).verdict).toBe("holds");
    const inStep = createScenario(service("in-step", {}, { count: 2 }), { faults: [{ ...KILL_HOLDER, for: "2s" }] });
    expect((await judge(inStep, "work-stays-solo")).verdict).toBe("holds");
  });

  it("is found in a standby, unless that may have joined another service which makes the same call", async () => {
    const standby = { name: "standby", run: join(import.meta.dirname, "programs/standby.mjs") };
    const { violation } = await judge(createScenario([leaders(), standby]), "work-stays-solo");
    expect(violation?.headline).toMatch(/^standby and w\d both keep sending POST \/rows/);
    const others = service("loop", {}, { name: "other", count: 2 });
    expect((await judge(createScenario([leaders(), standby, others]), "work-stays-solo")).verdict).toBe("holds");
  });
});

it.each([{}, BUG])("a run that goes on in place has the result of one that is repeated: %o", async (env) => {
  const scenario = createScenario(service("server", env), { workload: ORDERS, duration: "13s" });
  // A first run makes the baseline, and so cannot go on.
  await runScenario(scenario, { seed: 1 });
  const starts: number[][] = [];
  const listeners = () => {
    const times = starts[starts.push([]) - 1]!;
    return [{ triggers: ["sent"], on: ({ time }: { time: number }) => void times.push(time) }];
  };
  const { result: inPlace } = await runScenario(scenario, { seed: 2, listeners });
  const { result: repeated } = await runScenario(scenario, { seed: 2, keepTrace: true, isBrief: true });
  expect({ ...inPlace, timing: 0 }).toEqual({ ...repeated, timing: 0 });
  expect(starts).toHaveLength(env === BUG ? 2 : 1);
  expect(Math.max(...starts.flat())).toBeLessThanOrEqual(13e6);
});

describe("a script", () => {
  const pauseLeader = (env: object) =>
    simulate(
      createScripted(leaders(env)),
      async (sim) => {
        const old = await sim.until(() => sim.leader());
        const pause = sim.pause(old);
        expect(await sim.until(() => sim.leader())).not.toBe(old);
        pause.heal();
        await Promise.all([sim.waitForNormal({ within: "20s" }), sim.sleep("1s")]);
      },
      { reports: false },
    );
  const failStore = (env: object, waits: boolean) =>
    simulate(
      createScripted(service("loop", env)),
      async (sim) => {
        await sim.sleep("9s");
        sim.fault({ kind: "stub-errors", for: "2s" });
        await (waits ? sim.waitForNormal() : sim.sleep("5s"));
        expect(sim.now).toBeLessThan(21_000);
      },
      { reports: false },
    );

  it("finds the leader by its work, and awaits the return to normal", async () => {
    await pauseLeader({});
    await failStore({}, true);
  });

  it("fails that wait with the finding of the rule", async () => {
    await expect(pauseLeader({ BUG: "blind-renewal" })).rejects.toThrow(/timed out after 20s.*both keep sending POST/);
    await expect(failStore(BUG, true)).rejects.toThrow(/timed out after 5m.*POST \/rows to store stopped at 5\./);
  });

  it("fails for stopped work without any assertion", async () => {
    await expect(failStore(BUG, false)).rejects.toThrow("came back only after a restart");
  });
});
