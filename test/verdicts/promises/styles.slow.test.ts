// The judge of data in plain runs with written faults, for one store behind ten styles of API.
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { runScenario, type ScenarioInput } from "../../../src/index.ts";

const KEYS = [{ request: "PUT /kv/{key}", json: { value: "{n}" } }, { request: "GET /kv/{key}" }];
const NOTES = [{ request: "POST /notes", json: { text: "note {n}" } }, { request: "GET /notes" }];
const rpc = (method: string, params: object) => ({ jsonrpc: "2.0", id: "{uuid}", method, params });

const LOADS = {
  envelope: { steps: KEYS },
  token: {
    setup: [{ request: "POST /login", keep: { token: "json.token" } }],
    steps: KEYS.map((step) => ({ ...step, headers: { authorization: "{token}" } })),
  },
  cookie: { steps: [{ request: "POST /login" }, ...KEYS], until: "10s" },
  cursor: { steps: NOTES },
  link: { steps: NOTES },
  "json-rpc": {
    steps: [
      { request: "POST /rpc", json: rpc("put", { key: "{key}", value: "{n}" }) },
      { request: "POST /rpc", json: rpc("get", { key: "{key}" }), reads: true },
    ],
  },
  graphql: {
    steps: [
      { request: "POST /graphql", json: { query: "mutation Put", variables: { key: "{key}", value: "{n}" } } },
      { request: "POST /graphql", json: { query: "query Get", variables: { key: "{key}" } } },
    ],
  },
  base64: { steps: KEYS },
  ids: { steps: [{ ...NOTES[0], keep: { id: "json.id" } }, { request: "GET /notes/{id}" }] },
  counter: {
    steps: [{ request: "POST /sums/{key}", json: { by: { between: [1, 9] } } }, { request: "GET /sums/{key}" }],
  },
};
type Style = keyof typeof LOADS;
const STYLES = Object.keys(LOADS) as Style[];
const RULES = { drops: "writes-stay", "never-replicates": "members-agree", forgets: "data-survives-restart" };
const GROSS = Object.keys(RULES) as (keyof typeof RULES)[];

async function run(STYLE: Style, bugs: readonly string[], more: object = {}) {
  const env = { ID: "{id}", PEERS: "{peers}", STYLE, BUGS: bugs.join() };
  const scenario = {
    name: "styles",
    nodes: [{ name: "n", count: 3, run: join(import.meta.dirname, "styles.mjs"), env }],
    workload: [{ kind: "http", target: "http://n:8000", clients: 1, rate: "2/s", until: "8s", ...LOADS[STYLE] }],
    faults: [
      { kind: "partition", shape: "isolate", node: "n1", at: "2s", for: "2s" },
      ...(bugs.includes("forgets") || bugs.length === 0
        ? [{ kind: "stop", nodes: ["n1", "n2", "n3"], at: "11s", for: "1s" }]
        : []),
    ],
    promises: { within: "30s" },
    ...more,
  };
  const { result } = await runScenario(scenario as ScenarioInput, { seed: "1" });
  const texts = result.verdicts.flatMap(({ checker, verdict, violation, reason }) =>
    verdict === "violated" || verdict === "inconclusive"
      ? `${checker} ${verdict}: ${violation?.message ?? reason}`
      : [],
  );
  return { exitCode: result.exitCode, text: texts.join("\n") };
}

async function expectRule(style: Style, bug: (typeof GROSS)[number]) {
  expect((await run(style, [bug])).text).toContain(`${RULES[bug]} violated`);
}

describe.each(STYLES)("a store in the style %s", (style) => {
  const own = GROSS[STYLES.indexOf(style) % GROSS.length]!;
  it("passes if it is correct", async () => expect(await run(style, [])).toEqual({ exitCode: 0, text: "" }));
  it(`fails if it ${own}`, () => expectRule(style, own));
  it.each(GROSS.filter((bug) => bug !== own))("fails if it %s", (bug) => expectRule(style, bug));
});

it("never passes a store that fails, whatever further bugs and whatever style it gets", async () => {
  const property = fc.property(fc.constantFrom(...STYLES), fc.subarray(GROSS), async (style, further) => {
    expect((await run(style, ["no-retry", ...further])).exitCode).not.toBe(0);
  });
  await fc.assert(property, { numRuns: 6 });
});

it("finds an entry that a list has twice", async () => {
  const { text } = await run("link", ["doubles"], { promises: { within: "30s", agree: false } });
  expect(text).toMatch(
    /additions-count-once violated: n\d shows 7\d{6} twice for GET \/notes, although POST \/notes sent it once/,
  );
});

it("judges a second workload, which reads what the first one writes", async () => {
  const workload = KEYS.map((step) => ({
    kind: "http",
    target: "http://n:8000",
    rate: "2/s",
    until: "8s",
    steps: [step],
  }));
  expect((await run("envelope", ["no-retry"], { workload })).text).toContain("members-agree violated");
});

describe("a run without the key promises", () => {
  it("is judged too, also beyond its duration", async () => {
    const more = { promises: undefined, duration: "8s" };
    expect((await run("envelope", ["no-retry"], more)).text).toContain("members-agree violated");
  });

  it("is judged if it has a single service, which is killed", async () => {
    const nodes = (BUGS: string) => [
      { name: "n", run: join(import.meta.dirname, "styles.mjs"), env: { PEERS: "n", STYLE: "envelope", BUGS } },
    ];
    const more = { promises: undefined, faults: [{ kind: "kill", node: "n", at: "4s", for: "1s" }] };
    expect((await run("envelope", [], { ...more, nodes: nodes("forgets") })).text).toContain("data-survives-restart");
    expect((await run("envelope", [], { ...more, nodes: nodes("") })).exitCode).toBe(0);
  });
});

describe("missing evidence", () => {
  const withLoad = (load: object) => ({
    workload: [{ kind: "http", target: "http://n:8000", clients: 1, rate: "2/s", until: "6s", ...load }],
  });

  it("is inconclusive if a token expires that the auditor cannot get again", async () => {
    const steps = KEYS.map((step) => ({ ...step, headers: { authorization: "{token}" } }));
    const setup = [{ request: "POST /login/{key}", keep: { token: "json.token" } }];
    const { exitCode, text } = await run("token", ["no-retry"], withLoad({ setup, steps }));
    expect(text).toMatch(/inconclusive: the last read of GET \/kv\/k\d+ at n\d got the error 401/);
    expect(exitCode).toBe(3);
  });

  it("is inconclusive if only a page of a list shows the writes", async () => {
    const { exitCode, text } = await run("newest" as Style, [], withLoad({ steps: NOTES }));
    expect(text).toContain("GET /notes shows only a page of 10 entries");
    expect(exitCode).toBe(3);
  });

  it("is inconclusive if no read shows what the steps write", async () => {
    const steps = [KEYS[0], { request: "GET /kv/other" }];
    const { exitCode, text } = await run("envelope", [], withLoad({ steps }));
    expect(text).toContain("GET /kv/other never showed a value that PUT /kv/{key} had sent");
    expect(exitCode).toBe(3);
  });
});
