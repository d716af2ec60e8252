// Each write says which job has made it, and the model must find the same without reading that.
import { join } from "node:path";
import { expect, it } from "vitest";
import { runScenario, type ScenarioInput } from "../../../src/index.ts";
import type { RunExtension } from "../../../src/lab/run/extension.ts";
import { isClaimedAt } from "../../../src/service/task-states.ts";
import { noteOrigins } from "../../../src/service/tasks/origin-log.ts";
import { ACTIVITY } from "../../../src/packs/component-rules/effects/activity.ts";
import { Service } from "../../../src/packs/component-rules/effects/service.ts";
import { readContent } from "../../../src/packs/component-rules/effects/tokens.ts";

const OWN_WAYS = [
  "fetch",
  "agent",
  "pool",
  "client",
  "limiter",
  "mutex",
  "pipeline",
  "autoPipeline",
  "children",
  "callback",
];
const SHARED_WAYS = ["queue", "batcher"];

async function listWrites(tasks: number, { hasLines = false } = {}) {
  const env = { TASKS: String(tasks), WAYS: [...OWN_WAYS, ...SHARED_WAYS].join(" ") };
  const nodes = [
    { name: "db", program: "postgres", config: { init: "CREATE TABLE rows (text text)" } },
    { name: "redis", program: "redis" },
    { name: "store", program: "http-stub", config: { routes: { "POST /rows": { status: 204 } } } },
    { name: "w", run: join(import.meta.dirname, "jobs.mjs"), env, after: "db" },
  ];
  let readService!: () => Service;
  const follow: RunExtension = async (scenario) => {
    const hooks = await noteOrigins(scenario, { hasLines, hasSteps: true });
    return {
      ...hooks,
      views: [ACTIVITY],
      connect: ({ readView }) => void (readService = () => new Service(readView(ACTIVITY), hooks.readTasks())),
    };
  };
  const scenario = { name: "jobs", nodes, skipChecks: ["no-stale-token"], duration: "2s" } as ScenarioInput;
  await runScenario(scenario, { seed: 1, extensions: [follow] });
  const { actions, work } = readService();
  return actions
    .filter(({ isWrite }) => isWrite)
    .map((action) => {
      const [, way, truth] = /(\w+)\/(job:\d+|none)/.exec(readContent(action.call!))!;
      const { certainty, leases, step } = work.ownerOf(action);
      const keys = leases.filter((lease) => isClaimedAt(lease, step)).map(({ key }) => key);
      return {
        way: way!,
        truth,
        found: certainty === "followed" ? keys.join() || "none" : certainty,
        stack: step.stack,
      };
    });
}

it.each([1, 8, 50])("gives each write of %d tasks the lock of its own job, and no other", async (tasks) => {
  const writes = await listWrites(tasks);
  const wrong = writes.filter(
    ({ way, truth, found }) => found !== truth && !(SHARED_WAYS.includes(way) && found === "unknown"),
  );
  expect(wrong.map(({ way, truth, found }) => `${way}: ${found}, not ${truth}`)).toEqual([]);
  for (const way of [...OWN_WAYS, "queue", "after"])
    expect(
      writes.filter((write) => write.way === way),
      way,
    ).toHaveLength(tasks);
});

it("finds the same tasks and stacks in the run that explains", async () => {
  expect(await listWrites(8, { hasLines: true })).toEqual(await listWrites(8));
});
