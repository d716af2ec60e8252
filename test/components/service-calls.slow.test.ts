// The rules for what a service does with its locks, fences and breakers. The metamorphic test has a broken and a fixed program for each.
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { runScenario, simulate, type ScenarioInput, type SimScenario } from "../../src/index.ts";
import { toLoadedScenario } from "../../src/examine/run-spec.ts";
import { explainRun } from "../../src/examine/explain-run.ts";
import { createBaselineInput } from "../../src/service/runs/related-scenarios.ts";
import { formatSeconds } from "../../src/text/units.ts";

const ROUTES = { "POST /rows": { status: 204, takes: "100ms" }, "POST /audit": { status: 204 } };
const CUT = { kind: "partition", shape: "split", groups: [["w"], ["redis"]], at: "1s", for: "2500ms" };
const STORE_AWAY = { kind: "partition", shape: "isolate", node: "store", at: "1s" };
const ERRORS = { kind: "stub-errors", status: 503, at: "1s", for: "1500ms" };

function createScenario(shape: string, keys: object = {}): ScenarioInput {
  const nodes = [
    { name: "redis", program: "redis" },
    { name: "store", program: "http-stub", config: { routes: ROUTES } },
    { name: "w", run: join(import.meta.dirname, "services/shapes.mjs"), env: { SHAPE: shape } },
  ];
  return { name: "shapes", nodes, faults: [CUT], duration: "5s", ...keys } as ScenarioInput;
}

async function judge(rule: string, scenario: ScenarioInput) {
  const { result } = await runScenario(scenario, { seed: 1 });
  return result.verdicts.find(({ checker }) => checker === rule)!;
}

async function summarize(scenario: ScenarioInput) {
  const { result } = await explainRun(await runScenario(scenario, { seed: 1, keepTrace: true }));
  const { headline, steps, code, context } = result.clusterExplanation!;
  return { headline, context, steps: steps.map(({ text }) => text), code: code.map((line) => line.code) };
}

describe("late writes", () => {
  const judgeWrites = (shape: string, keys?: object) => judge("no-stale-token", createScenario(shape, keys));

  it("passes calls that only waited in a pool, and says what it learned", async () => {
    const verdict = await judgeWrites("pool");
    expect(verdict).toMatchObject({ verdict: "holds", learned: ['POST /rows is protected by the lock "job" of w'] });
    expect(verdict.warnings).toBeUndefined();
  });

  it("keeps the verdict and an account if the explanation is interrupted", async () => {
    const run = await runScenario(createScenario("batch"), { seed: 1, keepTrace: true });
    const { result } = await explainRun(run, { signal: AbortSignal.abort(130) });
    expect(result).toMatchObject({ outcome: "violated", exitCode: 1, verdicts: run.result.verdicts });
    expect(result.account).toMatchObject({ neededFaults: [] });
    expect(result.clusterExplanation).toBeUndefined();
  });

  it("tells the story of a batch, with the fault as its cause", async () => {
    expect(await summarize(createScenario("batch"))).toEqual({
      headline: 'w kept writing after it had lost the lock "job"',
      context: [],
      steps: [
        expect.stringMatching(/^w gets the lock "job" with token @0\.\d{3}s\.$/),
        expect.stringContaining("cut off"),
        'w loses the lock "job", because it was not extended in time.',
        expect.stringMatching(/^w sends POST \/rows to store: the first of \d+ late writes/),
      ],
      code: expect.arrayContaining([expect.stringContaining("locks.acquire"), expect.stringContaining("i < 30")]),
    });
  });

  it("fails writes that one check has scheduled, although none follows another", async () => {
    expect((await judgeWrites("scheduled")).verdict).toBe("violated");
  });

  it("fails a single write after an acquire that failed, as the first one does while Redis connects", async () => {
    const { violation } = await judgeWrites("fails-open", { faults: [], duration: "1s" });
    expect(violation?.headline).toBe('w wrote although it had failed to get the lock "job"');
  });

  it("does not take equal writes that overlap for retries", async () => {
    expect((await judgeWrites("equal-writes")).verdict).toBe("violated");
  });

  it("only warns of retries", async () => {
    const verdict = await judgeWrites("retry", { faults: [CUT, ERRORS] });
    expect(verdict).toMatchObject({ verdict: "holds", warnings: [expect.stringContaining("It repeats a call")] });
  });

  it("warns of a single retry after the loss, and not of one that checks first", async () => {
    const faults = [
      { kind: "partition", shape: "isolate", node: "w", at: { before: "w -> store POST /rows", nth: 4 }, for: "2s" },
    ];
    const late = await judgeWrites("late-retry", { faults });
    expect(late).toMatchObject({ verdict: "holds", warnings: [expect.stringContaining("It repeats a call")] });
    expect((await judgeWrites("checked-retry", { faults })).warnings).toBeUndefined();
  });

  it("judges a script by its scenario without the faults", async () => {
    const { nodes } = createScenario("batch");
    const run = simulate(
      { nodes } as SimScenario,
      async (sim) => {
        await sim.sleep("1s");
        sim.partition("w", "redis");
        await sim.sleep("2s");
      },
      { reports: false },
    );
    await expect(run).rejects.toThrow(/no-stale-token failed[^]*w still sent POST .* it had lost the lock/);
  });

  it("ignores an exempt call, and names the lock that then protects nothing", async () => {
    const verdict = await judgeWrites("batch", { protectedCalls: [{ call: "store POST /rows", by: "none" }] });
    expect(verdict).toMatchObject({
      verdict: "not-exercised",
      learned: ['the lock "job" of w protected no call that was seen without faults'],
    });
  });

  it("fails a declared call that never had its lock, without any fault", async () => {
    const protectedCalls = [{ call: "store POST /audit", by: "lock" }];
    const { violation } = await judgeWrites("audit-first", { protectedCalls, faults: [], duration: "1s" });
    expect(violation?.headline).toBe("w wrote without the lock");
  });

  it("warns of a declaration that matches nothing", async () => {
    const protectedCalls = [{ call: "store POST /row", by: "lock" }];
    const { warnings } = await judgeWrites("pool", { protectedCalls, faults: [], duration: "1s" });
    expect(warnings).toEqual([expect.stringContaining('"store POST /row" in protectedCalls matched no call')]);
  });

  it("rejects a declaration for a node that does not exist", () => {
    const scenario = createScenario("pool", { protectedCalls: [{ call: "stor POST /rows", by: "lock" }] });
    expect(() => toLoadedScenario(scenario)).toThrow(/"stor".*"store"/s);
  });
});

describe("an open breaker", () => {
  const judgeCalls = (shape: string) => judge("breaker-open-zero", createScenario(shape, { faults: [ERRORS] }));

  it("fails retries that ignore its signal", async () => {
    expect((await judgeCalls("breaker-ignores-signal")).violation?.headline).toBe(
      'w kept calling store while the breaker "store" was open',
    );
  });

  it("passes retries that end with it, and a call that is only made beside it", async () => {
    const verdict = await judgeCalls("breaker-with-signal");
    expect(verdict).toMatchObject({
      verdict: "holds",
      learned: ['POST /rows is protected by the breaker "store" of w'],
    });
    expect(verdict.warnings).toBeUndefined();
  });

  it("fails a fallback whose connections never open, and passes another call to the same server", async () => {
    const faults = [STORE_AWAY];
    for (const shape of ["breaker-fallback", "breaker-fallback-http"]) {
      const { violation } = await judge("breaker-open-zero", createScenario(shape, { faults }));
      expect(violation?.message, shape).toMatch(/^w tried to send POST \/rows to store at .* had been open since/);
    }
    const other = await judge("breaker-open-zero", createScenario("breaker-reports", { faults }));
    expect(other.verdict).toBe("holds");
    expect(other.warnings).toBeUndefined();
    expect(other.unchecked).toBeUndefined();
  });

  it.each(["breaker-fallback", "breaker-fallback-http"])(
    "shows the line of a call that %s never sent",
    async (shape) => {
      const { steps, code } = await summarize(createScenario(shape, { faults: [STORE_AWAY] }));
      expect(steps.at(-1)).toMatch(/^w tries to send POST \/rows to store/);
      expect(code).toContainEqual(expect.stringContaining(`"${shape}"`));
    },
  );

  it("says that it cannot see the calls of a driver that never connects", async () => {
    const verdict = await judge("breaker-open-zero", createScenario("breaker-driver", { faults: [STORE_AWAY] }));
    expect(verdict.verdict).toBe("holds");
    expect(verdict.unchecked).toEqual([expect.stringMatching(/^calls of w to store .* could not connect/)]);
  });

  it("gives a call that had to connect one time, in the message and in the steps", async () => {
    const { violation } = await judgeCalls("breaker-new-connections");
    expect(violation?.message).toContain(`to store at ${formatSeconds(violation!.steps!.at(-1)!.time)},`);
  });

  it("names the line that creates one for each call", async () => {
    const { headline, code } = await summarize(createScenario("breaker-per-call", { faults: [ERRORS] }));
    expect(headline).toBe("w creates a new breaker for each call, so none can open");
    expect(code).toEqual([expect.stringContaining("new CircuitBreaker")]);
  });
});

describe("work that stops", () => {
  const judgeWork = (shape: string, keys?: object) =>
    judge("work-resumes", createScenario(shape, { faults: [ERRORS], ...keys }));

  it("fails in a short run, because a longer one shows that it never resumes", async () => {
    const { violation } = await judgeWork("gives-up");
    expect(violation).toMatchObject({ time: 5_000_000, headline: "POST /rows to store never succeeded again" });
    expect(violation?.message).toMatch(/stopped at 0\.\d+ s, and came back only after a restart/);
  });

  it("passes if the longer run shows that it only backs off", async () => {
    const verdict = await judgeWork("backs-off");
    expect(verdict.verdict).toBe("holds");
    expect(verdict.warnings ?? verdict.unchecked).toBeUndefined();
  });

  it("is not checked while a fault lasts", async () => {
    const { unchecked } = await judgeWork("gives-up", { faults: [{ kind: "stub-errors", status: 503, at: "1s" }] });
    expect(unchecked).toEqual([expect.stringContaining("the fault stub-errors lasts until the end")]);
  });

  it("blames no fault for an election that never had a leader", async () => {
    const faults = [{ kind: "pause", node: "w", at: "1s", for: "1s" }];
    const { headline, context } = await summarize(createScenario("wrong-port", { faults }));
    expect({ headline, context }).toEqual({ headline: 'No node ever won the election "leader"', context: [] });
  });
});

it("a storm, the other runs of a search and a shrunk case have one baseline", () => {
  const supervise = (restart: string) =>
    createScenario("pool").nodes.map((group) => (group.run === undefined ? group : { ...group, restart }));
  const storm = createScenario("pool", { nodes: supervise("on-failure") });
  const nodes = supervise("and-report");
  const searched = createScenario("pool", { name: "found", nodes, faults: [ERRORS], duration: "7300ms" });
  expect(createBaselineInput(toLoadedScenario(searched))).toEqual(createBaselineInput(toLoadedScenario(storm)));
});

describe("a protection that only another replica's silence suggests", () => {
  const createReplicas = (env: object, keys: object = {}) => {
    const [redis, store] = createScenario("").nodes;
    const replicas = { name: "w", count: 2, run: join(import.meta.dirname, "services/replicas.mjs"), env };
    const nodes = [redis, store, replicas, { name: "lb", program: "load-balancer", config: { to: "w" } }];
    const faults = [{ kind: "partition", shape: "split", groups: [["leader"], ["redis"]], at: "4s", for: "4s" }];
    return createScenario("", { nodes, faults, duration: "10s", skipChecks: ["work-stays-solo"], ...keys });
  };

  it("warns, and says how to decide it", async () => {
    expect(await judge("no-stale-token", createReplicas({ FLAG: 1 }))).toMatchObject({
      verdict: "holds",
      warnings: [
        expect.stringMatching(/guessed: without faults, only the holder made this call.*"store POST \/rows", by: none/),
      ],
    });
  });

  it.each([
    { checks: ["all", "no-stale-token"] },
    { protectedCalls: [{ call: "store POST /rows", by: "fence" }] },
    { found: { seed: "1", fingerprint: "no-stale-token:sent", version: "0.9.0" } },
  ])("fails with %j", async (keys) => {
    expect((await judge("no-stale-token", createReplicas({ FLAG: 1 }, keys))).verdict).toBe("violated");
  });

  it("is none if all clients use the replica that leads", async () => {
    const judged = [];
    for (const target of ["http://w1", "http://w2"]) {
      const steps = [{ request: "POST /rows" }];
      const workload = [{ kind: "http", target, clients: 1, rate: "4/s", from: "2s", steps }];
      judged.push(await judge("no-stale-token", createReplicas({}, { workload })));
    }
    expect(judged.flatMap(({ violation, warnings = [] }) => violation?.message ?? warnings)).toEqual([]);
  });

  it("is none if a balancer gave that replica only other requests", async () => {
    const steps = [{ request: "POST /rows" }, { request: "POST /audit" }];
    const workload = [{ kind: "http", target: "http://lb", clients: 1, rate: "4/s", from: "2s", steps }];
    const { violation, warnings, learned } = await judge("no-stale-token", createReplicas({}, { workload }));
    expect(violation ?? warnings).toBeUndefined();
    expect(learned).toEqual([expect.stringContaining("protected no call")]);
  });
});
