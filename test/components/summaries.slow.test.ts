// What the story and the summary say about a service with components.
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { explainCluster } from "../../src/explain/cluster/explain-cluster.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { listMarks } from "../explain/first-screen.ts";

async function run(scenario: object) {
  const { result, trace } = await runScenario({ name: "summary", ...scenario } as never, { seed: 1, keepTrace: true });
  const messages = result.verdicts.flatMap(({ violation }) => violation?.message ?? []).join("\n");
  return { result, trace: trace!, messages, story: result.story.map(({ text }) => text) };
}

function workers(env: object) {
  return { name: "w", count: 2, run: join(import.meta.dirname, "services/elected.mjs"), env };
}

describe("two leaders by different locks", () => {
  it("are in conflict from the second opening on, and the keys are named", async () => {
    const ran = await run({
      nodes: [workers({ JOB: "job-{id}" }), { name: "redis", program: "redis" }],
      duration: "2s",
    });
    const violation = ran.result.verdicts.find(({ checker }) => checker === "single-primary")?.violation;
    const [, second] = [...ran.trace].filter(
      (record) =>
        record.kind === "state" &&
        record.key === "fence" &&
        record.value === "open" &&
        Number(record.fields["epoch"]) > 0,
    );
    expect(listMarks(explainCluster(ran)!, "conflict").map(({ from }) => from.time)).toEqual([second?.time]);
    expect(violation?.message).toMatch(/w(\d) was elected by the lock "job-w\1", and w(\d) by the lock "job-w\2"/);
  });

  it("have their servers named if the key is the same", async () => {
    const servers = { name: "r", count: 2, program: "redis" };
    const { messages } = await run({ nodes: [workers({ SERVER: "r{index}" }), servers], duration: "2s" });
    expect(messages).toMatch(/w(\d) has the lock "reports" from r\1, and w(\d) from r\2/);
  });
});

it("a message to Redis is named by its call", async () => {
  const ran = await run({
    nodes: [workers({}), { name: "redis", program: "redis" }],
    faults: [
      { kind: "crash", node: "redis", at: "1s", for: "1s" },
      { kind: "step", node: "redis", by: "-60s", at: "1500ms" },
      // w1 remembers its token, so the token falls only if w2 gets the next grant.
      { kind: "pause", node: "w1", at: "1900ms", for: "2s" },
    ],
    checks: ["fencing-grows"],
    duration: "5s",
  });
  const steps = explainCluster(ran)!.steps.map(({ text }) => text);
  expect(steps).toContainEqual(expect.stringMatching(/^redis receives "Lua script reports .*" from w\d/));
});

describe("the story of an isolated node", () => {
  const tell = async (faults: object[]) =>
    (await run({ nodes: [{ program: "ha-node", count: 3 }], faults, duration: "7s" })).story;
  const isolation = { kind: "partition", shape: "isolate", node: "n3", at: "2s" };
  const hold = { kind: "hold", links: [["n1", "n2"]], at: "2900ms" };
  const listReturns = (story: string[]) => story.filter((line) => /n3 (follows|has not rejoined)/.test(line));

  it("tells its return when the partition heals, although a hold ends earlier", async () => {
    const story = await tell([
      { ...isolation, for: "3s" },
      { ...hold, for: "100ms" },
    ]);
    expect(listReturns(story)).toEqual([expect.stringMatching(/^The network heals/)]);
  });

  it("tells its return when the partition heals, although a hold on other nodes ends just after that", async () => {
    const story = await tell([
      { ...isolation, for: "1s" },
      { ...hold, for: "101ms" },
    ]);
    expect(listReturns(story)).toEqual([expect.stringMatching(/^The network heals/)]);
  });

  it("does not say that it failed to rejoin while the partition lasts", async () => {
    expect(listReturns(await tell([isolation, { ...hold, for: "100ms" }]))).toEqual([]);
  });
});
