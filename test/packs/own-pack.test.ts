import { afterAll, describe, expect, it } from "vitest";
import { z } from "zod";
import {
  defineChecker,
  defineProgram,
  nodeId,
  runScenario,
  sweep,
  type ClientConfig,
  type NodeEnv,
  definePack,
} from "../../src/index.ts";
import { lasting } from "../../src/lab/pack/incident.ts";
import { onState } from "../../src/lab/pack/probe.ts";
import { every } from "../../src/programs/define-program.ts";
import { undefine } from "../../src/lab/scenario/definitions.ts";

const kettle = defineProgram("kettle", ({ observer, transport }: NodeEnv) => {
  transport.subscribe((from) => {
    observer.state("water", "hot");
    transport.send(from, { type: "tea.cup" });
  });
});

const drinker = defineProgram("drinker", ({ observer, timers, transport }: NodeEnv, { nodes }: ClientConfig) => {
  let order = -1;
  transport.subscribe(() => {
    observer.complete(order, "ok");
  });
  every(timers, { name: "thirst", periodMs: 500 }, () => {
    order = observer.invoke({ name: "drink" });
    transport.send(nodeId(nodes[0] ?? ""), { type: "tea.order" });
  });
});

const meter = defineProgram("meter", ({ observer }: NodeEnv) => {
  observer.state("power", "on");
});

const tea = definePack({
  name: "tea",
  programs: [
    {
      name: "kettle",
      config: z.strictObject({ meter: z.boolean().optional() }),
      states: { water: ["hot"] },
      load: () => Promise.resolve(kettle),
    },
  ],
  workloads: [{ name: "drinkers", serves: "kettle", program: drinker }],
  checkers: [
    defineChecker("water-boils", {
      title: "Water boils",
      rule: "A kettle that has an order boils water.",
      triggers: ["state:water"],
      create: (context) => ({ on: () => context.judged() }),
    }),
  ],
  probes: [onState("the water was hot", "water", "hot")],
  device: {
    id: "meter",
    program: {
      name: "meter",
      config: z.strictObject({}),
      states: { power: ["on"] },
      load: () => Promise.resolve(meter),
    },
    effect: () => ({ triggers: [], on: () => undefined, connect: () => undefined }),
  },
  story: ({ log }) =>
    Promise.resolve({
      triggers: ["state:water"],
      begins: () => " The tea gets cold.",
      on: (record) => void log.add(record, "The water boils."),
      finish: () => ({ summary: [{ name: "taste", value: "good", isGood: true }] }),
    }),
  draws: {
    incidents: (scenario, { moment }) =>
      scenario.nodes.some(({ program }) => program === "kettle")
        ? [
            moment(1_000_000).map((at) => ({
              drafts: [lasting("disk-full", { node: "all" }, at, at + 1_000_000)],
              cost: { from: at, to: at + 1_000_000, takesDown: 0, endangersQuorum: false },
            })),
          ]
        : [],
  },
});
afterAll(() => {
  // Other files are tested in the same process.
  undefine("pack", tea.name);
});

describe("a pack that a project defines", () => {
  it("has its workload, rule, story, figures and incidents in runs", async () => {
    const { result } = await runScenario(
      {
        name: "tea-time",
        nodes: [{ program: "kettle" }],
        workload: [{ kind: "drinkers" }],
        faults: [{ kind: "crash", node: "n1", at: "1s", for: "1s" }],
        plan: { kinds: ["skew"], count: 1, incidents: 4 },
        duration: "20s",
      },
      { seed: "1" },
    );
    expect(result.counts.ok).toBeGreaterThan(10);
    expect(result.verdicts.find(({ checker }) => checker === "water-boils")).toMatchObject({ verdict: "holds" });
    expect(result.story.map(({ text }) => text)).toContain("The water boils.");
    expect(result.story[0]?.text).toBe("n1 loses power. The tea gets cold.");
    expect(result.summary).toEqual([{ name: "taste", value: "good", isGood: true }]);
    expect(result.faults.map(({ kind }) => kind)).toContain("disk-full");
  });

  it("has its probes in sweeps", async () => {
    const scenario = { name: "tea", nodes: [{ program: "kettle" }], workload: [{ kind: "drinkers" }], duration: "5s" };
    const { tallies } = await sweep([scenario], { seeds: "1..2" });
    expect(tallies[0]?.probes).toMatchObject({ "the water was hot": 2 });
  });

  it("has its device in the scenarios that ask for it, and in no others", async () => {
    const run = (isWanted: boolean, power: string) =>
      runScenario(
        {
          name: "tea",
          nodes: [{ program: "kettle", config: { meter: isWanted } }],
          expect: [{ node: "meter", state: { power }, by: "1s" }],
          duration: "2s",
        },
        { seed: "1" },
      );
    expect((await run(true, "on")).result.expects).toMatchObject([{ held: true }]);
    await expect(run(true, "off")).rejects.toThrow(/"off"/);
    await expect(run(false, "on")).rejects.toThrow(/"meter"/);
  });
});
