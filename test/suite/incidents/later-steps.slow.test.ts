// An incident tests every step of a round, also after one has failed.
import { join } from "node:path";
import { expect, it } from "vitest";
import { loadSource } from "../../../src/integrations/tests/scenario-source.ts";
import { runRows } from "../../../src/suite/run-rows.ts";
import { openSuite } from "../../../src/suite/suite-run.ts";

async function measure(env: object, load: object = {}) {
  const routes = { "POST /orders": { status: 201 }, "GET /prices": { status: 200 } };
  const steps = [
    { request: "POST /orders/{n}", expect: 200, keep: { id: "json.id" } },
    { request: "GET /orders/{id}", expect: 200 },
    { request: "PUT /orders/{id}", expect: 200 },
    { request: "DELETE /orders/{n}", expect: 200 },
    { request: "GET /prices", expect: 200 },
  ];
  const loaded = await loadSource({
    name: "shop",
    nodes: [
      { name: "backend", program: "http-stub", config: { routes } },
      { name: "shop", run: join(import.meta.dirname, "later-steps.mjs"), env, after: "backend" },
    ],
    workload: [{ kind: "http", target: "http://shop", clients: 1, rate: "2/s", until: "15s", steps, ...load }],
    incidents: { only: ["backend answers 503"], timings: 1 },
  } as never);
  const suite = await openSuite(loaded, { output: undefined, isUpdate: false });
  await runRows(suite.all, { workers: 1 });
  const { verdict, worst } = suite.all[0]!.judge();
  const down = Object.entries(worst?.metrics?.["downtime"]?.byWork ?? {}).filter(([, { value }]) => value > 20e6);
  return { verdict, down: down.map(([step]) => step) };
}

it("charges only the step that fails, and takes the 404 of a later step for no failure", async () => {
  expect(await measure({})).toEqual({ verdict: "passed", down: ["POST /orders/{n}"] });
});

it("finds the outage of a later step", async () => {
  expect((await measure({ FALLBACK: "no" })).down).toEqual(["GET /prices", "POST /orders/{n}"]);
});

it("charges every later step if the workload skips them", async () => {
  expect((await measure({}, { laterSteps: "skip" })).down).toHaveLength(5);
});
