import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { consoleReport } from "../../../src/output/console/console-report.ts";
import { lineProbes } from "../../../src/search/sweep/probes.ts";
import { checkScenario } from "../../../src/lab/scenario/validate.ts";
import { at, defineScenario, hosted, partition, pause, runScenario, type ScenarioInput } from "../../../src/index.ts";
import { programFiles } from "../../sim/node/loader/hosted-world.ts";
import { createCatalog } from "../../../src/catalog/catalog.ts";

/** Grants one lock for 1.5 s at a time, over TCP. */
const LOCK = `
let holder = "";
let until = 0;
require("node:net").createServer((socket) => {
  socket.on("data", (text) => {
    const [what, who] = String(text).split(" ");
    if (what === "give") until = holder === who ? 0 : until;
    else if (Date.now() <= until) socket.write("no");
    else {
      holder = who;
      until = Date.now() + 1500;
      socket.write("yours");
    }
  });
}).listen(6000);
`;

/** Works under the lock for less than its lease. Nothing stops it when it was paused meanwhile. */
const WORKER = `
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const socket = require("node:net").connect(6000, "lock1");
const take = () => {
  socket.write("take " + process.env.ID);
  return new Promise((resolve) => socket.once("data", (text) => resolve(String(text) === "yours")));
};
(async () => {
  for (;;) {
    if (await take()) {
      console.log("holds the lock");
      await sleep(800);
      console.log("gives it back");
      socket.write("give " + process.env.ID);
    }
    await sleep(150);
  }
})();
`;

const seeds = Array.from({ length: 20 }, (_, i) => String(i + 1));
const held = { "lock=held": "^holds the lock", "lock=free": "^gives it back" };

type Observed = NonNullable<ScenarioInput["nodes"][number]["observe"]>;

function scenario(change: Partial<ScenarioInput> = {}, observe: Observed = held): ScenarioInput {
  const folder = programFiles({ "lock.js": LOCK, "worker.js": WORKER });
  return {
    name: "one-worker",
    nodes: [
      { run: join(folder, "lock.js"), prefix: "lock" },
      { run: join(folder, "worker.js"), count: 3, env: { ID: "{id}" }, observe },
    ],
    checks: [{ "at-most-one": { lock: "held" } }],
    duration: "8s",
    ...change,
  };
}

describe("an everyday program whose lines are observed", () => {
  it("keeps a rule in 20 seeds in which it is right, and breaks it where a pause makes it wrong", async () => {
    const cut = partition({ shape: "isolate", node: "random(1)", for: "300ms", optional: true });
    const stall = pause({ id: "stall", node: "random(1)", for: "3s" });
    const right = scenario({ faults: [at(["1s", "4s"], cut)] });
    const wrong = scenario({ faults: [at(["1s", "4s"], stall)] });
    const broken: string[] = [];
    for (const seed of seeds) {
      expect((await runScenario(right, { seed })).result).toMatchObject({ outcome: "holds", exitCode: 0 });
      const [verdict] = (await runScenario(wrong, { seed })).result.verdicts;
      if (verdict?.violation !== undefined) broken.push(verdict.violation.message);
    }
    expect(broken.length).toBeGreaterThan(2);
    for (const message of broken)
      expect(message).toMatch(/because n\d has been paused since \S+ s by the fault "stall"$/);
  });

  it("proves nothing about a state whose patterns no line matched, and says so first", async () => {
    const { result } = await runScenario(scenario({ checks: [] }, { ...held, role: "is (leader|follower)" }), {
      seed: "1",
    });
    const reason = 'No line of n1 … n3 matched "role: is (leader|follower)", so nothing is known of the state "role".';
    expect(result).toMatchObject({ exitCode: 3, unproven: [reason] });
    expect(consoleReport({ result })).toContain(reason);
  });

  it("says nothing of patterns where a program died before it could print", async () => {
    const file = join(programFiles({ "dies.js": "throw new Error('no config')" }), "dies.js");
    const nodes = [{ run: file, observe: held }];
    const { result } = await runScenario(scenario({ nodes }), { seed: "1" });
    expect(result).toMatchObject({ exitCode: 1, errors: [{ message: "Error: no config" }] });
    expect(result.unproven).toBeUndefined();
  });

  it("names a pattern that no line matched, and goes by the others", async () => {
    const { result } = await runScenario(scenario({}, { ...held, "lock=lost": "^lost it" }), { seed: "1" });
    const said = 'No line of n1 … n3 matched "lock=lost: ^lost it".';
    expect(result).toMatchObject({ exitCode: 0, unmatched: [said] });
    expect(consoleReport({ result })).toContain(said);
  });

  it("has a probe for each pattern, so that a sweep says which of them no line ever matched", () => {
    const { loaded } = checkScenario(scenario(), createCatalog());
    expect(lineProbes(loaded!.scenario).map(({ name }) => name)).toEqual([
      "a line that matches lock=held",
      "a line that matches lock=free",
    ]);
  });
});

describe("states that patterns give", () => {
  const check = (rule: object, nodes = scenario().nodes) =>
    checkScenario({ ...scenario(), nodes, checks: [{ never: rule }] }, createCatalog());

  it("are known to rules before the run", () => {
    expect(check({ lock: "Held" }).problems).toMatchObject([{ code: "SCENARIO_UNKNOWN_STATE", nearest: "held" }]);
    expect(check({ lok: "held" }).loaded?.warnings).toEqual([
      'No pattern of observe gives a state "lok". Did you mean "lock"?',
    ]);
    // Published on a channel, perhaps.
    expect(check({ phase: "third" }).loaded?.warnings).toEqual([]);
  });

  it("are known of programs in code too", () => {
    const file = join(programFiles({ "app.js": "" }), "app.js");
    const program = hosted({ run: file, name: "observed-app", observe: { role: /is (leader|follower)/i } });
    const { nodes } = defineScenario({ name: "app", nodes: [{ program }], duration: "1s" });
    expect(check({ role: "Leader" }, nodes).problems).toMatchObject([{ nearest: "leader" }]);
    expect(() => hosted({ run: file, observe: { role: "is leader" } })).toThrow(
      /observe "role" .* a group that holds the value/,
    );
  });
});
