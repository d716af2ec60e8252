// The contract of outages: failures within one are counted, and it must end.
import { describe, expect, it } from "vitest";
import { simulate, type RunResult } from "../../../src/index.ts";
import { api, BUG, createScripted, ERRORS, load, run } from "./scenarios.ts";

const OK = { expect: 200 };
const RESET = { kind: "reset", links: [["w", "redis"]], at: "9s" };
const BALANCER = { name: "lb", program: "load-balancer", config: { to: "w", health: "/ready", interval: "5s" } };

/** Everything that keeps a run from a clean pass. */
function report({ verdicts, warnings = [], outcome }: RunResult): string {
  const failures = verdicts.flatMap(({ checker, violation }) =>
    violation ? `${checker} fails: ${violation.message}` : [],
  );
  return [...failures, ...warnings.map(({ text }) => `warns: ${text}`)].join("\n") || outcome;
}

describe("a breaker that stays open", () => {
  it.each([
    ["with expect", load(OK), "30s"],
    ["without it", load(), "30s"],
    ["if the run outlasts it", load(OK, { until: "90s" }), "95s"],
    ["if the run ends 40 s into it", load({}, { until: "50s" }), "55s"],
  ])("for a minute passes %s", async (_, workload, duration) => {
    expect(report(await run(api("breaker"), { workload, duration }))).toBe("holds");
  });

  it("for eight minutes warns", async () => {
    const result = await run(api("breaker", { PAUSE_MS: 480_000 }), { workload: load(OK), checks: [] });
    expect(report(result)).toMatch(/^warns: GET \/ got 500 .* ended only at 4[89]\d\./);
  });

  it("fails a written settle, and a named recovers", async () => {
    const settled = await run(api("breaker"), { workload: load(OK, { settle: "8s" }) });
    expect(report(settled)).toMatch(/^clients-succeed fails: .*in the 8s before it, which is the workload's settle/);
    const named = await run(api("breaker"), {
      workload: load({}, { until: "50s" }),
      duration: "55s",
      checks: ["recovers"],
    });
    expect(report(named)).toMatch(/^recovers fails/);
  });

  it("is waited for if a fault covers the whole load", async () => {
    const faults = [{ ...ERRORS, at: "0s", for: "6s" }];
    expect(report(await run(api("plain"), { workload: load(OK, { until: "5s" }), faults }))).toBe("holds");
  });
});

describe("a part of the requests", () => {
  it.each([
    [3, {}, "recovers"],
    [20, OK, "clients-succeed"],
  ])("fails the run if one in %d fails for good", async (SIZE, step, rule) => {
    const keys = { workload: load(step, { until: "58s" }), duration: "1m" };
    expect(report(await run(api("pool", { SIZE, ...BUG }), keys))).toMatch(
      new RegExp(`^${rule} fails: GET / got 500 in \\d+ of \\d+ requests .*A restart of the service ended it$`),
    );
    expect(report(await run(api("pool", { SIZE }), keys))).toBe("holds");
  });

  it.each([
    { kind: "delay", by: "5ms", at: "0s" },
    { kind: "drift", node: "w", ppm: 100, at: "0s" },
  ])("fails it also beside a lasting $kind", async (background) => {
    const keys = { workload: load(OK), faults: [ERRORS, { ...background, optional: true }] };
    expect(report(await run(api("pool", BUG), keys))).toMatch(/^clients-succeed fails/);
    expect(report(await run(api("pool"), keys))).toBe("holds");
  });

  it("may fail if it does so without faults too", async () => {
    expect(report(await run(api("flaky"), { workload: load(), faults: [{ ...ERRORS, for: "4s" }] }))).toBe("holds");
  });

  it("keeps a script's wait for normal from ending", async () => {
    const scenario = { ...(createScripted(api("pool", BUG)) as object), workload: load({}, { until: "2m" }) };
    const test = simulate(
      scenario as never,
      async (sim) => {
        await sim.sleep("9s");
        sim.fault({ kind: "stub-errors", for: "2s" });
        await sim.waitForNormal({ within: "20s" });
      },
      { reports: false },
    );
    await expect(test).rejects.toThrow(/timed out after 20s.*GET \/ got 500 in \d of/);
  });
});

describe("what lasts after the faults", () => {
  const cases: Record<string, [create: (env: object) => Promise<RunResult>, finding: RegExp]> = {
    "a replica that is broken after its restart": [
      (env) =>
        run(api("lock-file", env, { count: 2 }), {
          workload: load(OK, { clients: 2, until: "24s" }),
          faults: [{ kind: "kill", node: "w1", at: "9s", for: "2s" }],
        }),
      /^clients-succeed fails: GET \/ got 500 .*A restart did not help$/,
    ],
    "a 401 that a restart cures": [
      (env) => run(api("keys", env), { workload: load() }),
      /^work-resumes fails: .*only after a restart/,
    ],
    "a second timer in one process": [
      (env) => run(api("timers", env)),
      /^work-stays-solo fails: w keeps sending POST \/rows to store, at 2\.0 times/,
    ],
    "exits of every later process": [
      (env) => run(api("exits", env, { restart: "always" }), { duration: "2m" }),
      /^no-failed-exit fails: w kept exiting after the faults/,
    ],
    "a replica that its balancer never takes back": [
      (env) =>
        run([api("pool", { SIZE: 1, ...env }, { count: 2 }), BALANCER], {
          workload: load(OK, { target: "http://lb" }),
          faults: [{ kind: "partition", shape: "split", groups: [["w1"], ["store"]], at: "9s", for: "8s" }],
        }),
      /^work-resumes fails: lb stopped sending requests to w1 .*had not taken it back/m,
    ],
    "a leaked client": [
      (env) => run(api("clients", env), { faults: [RESET] }),
      /^warns: 2 connections of w to redis were still open/,
    ],
    "a loop of reconnects": [
      (env) => run(api("reconnects", env), { faults: [RESET] }),
      /^warns: attempts to connect from w to redis still came 60 times a minute/,
    ],
  };

  it.each(Object.entries(cases))("is reported for %s, and not for its fix", async (_, [create, finding]) => {
    expect(report(await create(BUG))).toMatch(finding);
    expect(report(await create({}))).toBe("holds");
  });

  it("is nothing for a backlog that takes ten minutes to drain", async () => {
    expect(report(await run(api("backlog"), { faults: [{ ...ERRORS, for: "10m" }], duration: "630s" }))).toBe("holds");
  });

  it("is nothing for a pool that has filled up", async () => {
    expect(
      report(await run(api("fills-pool"), { faults: [{ kind: "pause", node: "redis", at: "9s", for: "6s" }] })),
    ).toBe("holds");
  });

  it("is nothing for a balancer whose probes a fault has timed out", async () => {
    const faults = [{ kind: "hold", node: "lb", at: "5500ms", for: "21s" }];
    expect(report(await run([api("plain"), BALANCER], { workload: load(OK, { target: "http://lb" }), faults }))).toBe(
      "holds",
    );
  });

  it("only warns of a dead subscription if the writes that followed its messages go on", async () => {
    const faults = [{ kind: "half-open", links: [["w", "redis"]], end: "server", at: "9s" }];
    const listen = async (env: object) =>
      report(await run([api("listener", env), api("waker", {}, { name: "p", cluster: "p" })], { faults }));
    expect(await listen({})).toMatch(/^warns: messages from redis stopped .*woken a worker early: POST \/rows/);
    // Its heartbeat has the rhythm of the messages, and owes nothing to them.
    expect(await listen(BUG)).toMatch(/^work-resumes fails: messages from redis stopped/);
  });

  it("only warns of a dead subscription that woke a queue's script, which also runs on a timer", async () => {
    const faults = [{ kind: "half-open", links: [["w", "redis"]], end: "server", how: "reset", at: "9s" }];
    const nodes = [api("script-listener"), api("waker", {}, { name: "p", cluster: "p" })];
    expect(report(await run(nodes, { faults }))).toMatch(/^warns: messages from redis stopped .*woken a worker early/);
  });

  it("can be exempted as its hint says", async () => {
    const { verdicts } = await run(api("timers", BUG));
    const [, call] =
      /call: "(.*)", by: none/.exec(verdicts.find(({ violation }) => violation)?.violation?.hint ?? "") ?? [];
    expect((await run(api("timers", BUG), { protectedCalls: [{ call, by: "none" }] })).outcome).toBe("holds");
  });
});
