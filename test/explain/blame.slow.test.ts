// No page points at the wrong thing.
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { runScenario } from "../../src/index.ts";
import { buildPageContent } from "../../src/report/model/page-content.ts";
import { explainRun } from "../../src/examine/explain-run.ts";
import { findMainVerdict } from "../../src/results/account/main-failure.ts";
import { createScenario, load } from "../service/recovery/scenarios.ts";

function service(SHAPE: string, keys: object = {}) {
  return { name: "w", run: join(import.meta.dirname, "fixtures/blame.mjs"), env: { SHAPE, ID: "{id}" }, ...keys };
}
const PRODUCER = service("producer", { name: "p", cluster: "producers" });

async function explain(nodes: object, keys: object = {}) {
  const scenario = createScenario(nodes, {
    duration: "12s",
    faults: [],
    workload: load({ expect: 200 }, { from: "1s", until: "10s" }),
    ...keys,
  });
  const { result, trace } = await explainRun(await runScenario(scenario, { seed: 1, keepTrace: true }));
  const text = (result.clusterExplanation?.steps.map((step) => step.text) ?? result.explanation?.lede)?.join("\n");
  return { result, text, ...buildPageContent(result, trace!, { isBare: false }) };
}

describe("a crash", () => {
  it.each([
    ["emits", /^A Producer \*\*emitted the error, and has no listener/],
    ["timer", /\*\*threw the error/],
  ])("comes before the failed requests, and is not blamed on one in flight: %s", async (shape, wanted) => {
    const { result, text } = await explain(service(shape));
    expect(result.verdicts.find(({ checker }) => checker === "clients-succeed")?.verdict).toBe("violated");
    expect(findMainVerdict(result)?.checker).toBe("no-uncaught-exception");
    expect(text).toMatch(wanted);
    expect(result.explanation!.columns.map(({ name }) => name)).not.toContain("GET /");
  });

  it("introduces its request, and shows a printed object once", async () => {
    const { result, text, model } = await explain(service("throws"));
    expect(text).toMatch(/^\{A\} is `GET \/` on w\.\n\{A\} \*\*threw/);
    const printed = result.explanation!.rows.filter(({ type }) => type === "printed");
    expect(printed.map((row) => row.text.slice(0, 12))).toEqual(["{ message: '", "<img onerror"]);
    const errors = model.nodes.at(-1)!.service!.tracks.find(({ name }) => name === "Errors")!;
    expect(errors.instance).toBe("1 line");
    expect(errors.bands[0]!.words).toMatch(/^\{ message/);
  });
});

it("shows the deployment that interrupted a job, and no leader among queue workers", async () => {
  const { text, glance, result } = await explain([service("worker", { count: 2 }), PRODUCER], {
    workload: [],
    checks: [{ "at-most-once": { call: "store POST /rows", by: "body" } }],
    faults: [{ kind: "rolling-restart", nodes: ["w"], how: "stop", down: "100ms", gap: "4s", at: "1500ms" }],
  });
  expect(text).toMatch(/made the call.*\nSIGTERM ends w\d after the last step of task \{A\}\.\n.*made the call again/);
  expect(glance!.rows.map(({ kind }) => kind)).not.toContain("leader");
  expect(result.story.map((line) => line.text)).toContain("w1 and w2 have been restarted.");
});

describe("a stall", () => {
  it("has the first call whose failure the service keeps", async () => {
    const faults = [{ kind: "partition", shape: "split", groups: [["w"], ["store"]], at: "500ms", for: "2s" }];
    const { text } = await explain(service("remembers"), { faults });
    expect(text).toMatch(/w's first POST \/rows to store at blame.mjs:\d+ gets no connection/);
  });

  it("is about the busy queue, whose jobs wait", async () => {
    const faults = [{ kind: "reset", node: "w", at: "10s" }];
    const { result, text } = await explain([service("quits"), PRODUCER], { workload: [], faults, duration: "30s" });
    expect(result.clusterExplanation!.headline).toMatch(/^BRPOP busy /);
    expect(text).toMatch(/accepted jobs wait: busy gets \d+ writes from p/);
  });
});
