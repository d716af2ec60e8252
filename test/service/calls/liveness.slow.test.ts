import { describe, expect, it } from "vitest";
import { runStack } from "./stack.ts";

const OUTAGE = "{ kind: kill, node: cache1, at: 2s, for: 1s }";
const RESTART = "{ kind: kill, node: api1, at: 2s, for: 1s }";

interface Setting {
  readonly fault?: string;
  readonly env?: string;
  readonly checks?: string;
  readonly duration?: string;
}

const run = (route: string, { fault = OUTAGE, env = "", checks = "all", duration = "60s" }: Setting = {}) =>
  runStack(`
nodes:
  - { program: redis, prefix: cache }
  - { run: routes.cjs, prefix: back }
  - { run: routes.cjs, prefix: api, env: { ${env} } }
  - { run: caller.cjs, prefix: user, env: { ROUTE: ${route}, ${env} } }
faults: [${fault}]
checks: ${checks}
duration: ${duration}`);

describe("checks: all", () => {
  const ROUTES = ["/ok", "/stream", "/poll", "/slow-poll", "/blocks", "/checks", "/destroys", "/upload", "/gateway"];

  it.each(ROUTES)("has no complaint about %s", async (route) => {
    for (const setting of [
      {},
      { env: "TIMEOUT: 1000, UNTIL: 40000, LOGGER: on" },
      { env: "TIMEOUT: 1000", fault: RESTART },
    ]) {
      const { result } = await run(route, setting);
      expect(result.verdicts.flatMap(({ violation }) => violation?.message ?? [])).toEqual([]);
      expect(result.outcome).toBe("holds");
    }
  });
});

describe("requests-end", () => {
  it.each<[string, Setting, RegExp]>([
    ["/swallows", {}, /^violated: GET \/swallows, which api1 received at 2\.\d+ s, still had no answer at 33.000 s/],
    ["/swallows", { env: "TIMEOUT: 1000, LOGGER: on" }, /^violated: .*its client gave up at 3\./],
    ["/swallows", { fault: "" }, /^holds/],
    ["/swallows", { fault: `${OUTAGE}, { kind: kill, node: api1, at: 20s, for: 1s }` }, /^holds/],
    ["/swallows", { fault: `${OUTAGE}, { kind: kill, node: api1, at: 40s, for: 1s }` }, /^violated/],
    ["/forgets", { fault: "", env: "TIMEOUT: 1000" }, /^violated: .*30s after it began/],
    ["/forgets", { checks: "[all, requests-end]" }, /^violated/],
    ["/swallows", { checks: "[requests-end]", duration: "10s" }, /^inconclusive: .*when the run ended/],
    ["/swallows", { checks: "[{ requests-end: { bound: 5s } }]", duration: "10s" }, /^violated: .*at 8.000 s/],
    ["/poll", { checks: "[requests-end]", env: "TIMEOUT: 1000" }, /^holds/],
    ["/checks", { checks: "[requests-end]", env: "TIMEOUT: 1000" }, /^holds/],
    ["/stream", { checks: "[requests-end]" }, /^holds/],
  ])("%s with %j", async (route, setting, verdict) => {
    expect((await run(route, setting)).verdict("requests-end")).toMatch(verdict);
  });

  it.each<[string, Setting, "unchecked" | "warnings", string]>([
    ["/swallows", { duration: "10s" }, "unchecked", "when the run ended"],
    [
      "/swallows",
      { env: "TIMEOUT: 1000, LOGGER: on, FIRST: /swallows" },
      "warnings",
      "Send requests to a second route",
    ],
    ["/forgets", {}, "warnings", "If it is not a long poll, list requests-end"],
  ])("reports %s with %j under %s", async (route, setting, key, text) => {
    const { result } = await run(route, setting);
    expect(result.verdicts.find(({ checker }) => checker === "requests-end")?.[key]?.[0]).toContain(text);
    expect(result.outcome).toBe("holds");
  });
});

describe("recovers", () => {
  it.each<[string, Setting, RegExp]>([
    ["/ok", { checks: "[recovers]" }, /^holds/],
    ["/stays-broken", { env: "UNTIL: 40000" }, /^violated: user → api GET \/stays-broken always succeeded .* with 500/],
    [
      "/stays-silent",
      { env: "UNTIL: 40000, TIMEOUT: 1000", checks: "[all, recovers]" },
      /^violated: .*no answer in time/,
    ],
    ["/stays-broken", { checks: "[recovers]" }, /^inconclusive: .*such calls until 33.000 s/],
    ["/stays-broken", { checks: "[{ recovers: { bound: 1s } }]" }, /^violated/],
    ["/stays-broken", { env: "UNTIL: 40000", fault: "{ kind: kill, node: cache1, at: 2s }" }, /^not-exercised/],
    [
      "/stays-broken",
      { env: "UNTIL: 40000", fault: `${OUTAGE}, { kind: kill, node: api1, at: 20s, for: 1s }` },
      /^holds/,
    ],
  ])("%s with %j", async (route, setting, verdict) => {
    expect((await run(route, setting)).verdict("recovers")).toMatch(verdict);
  });
});
