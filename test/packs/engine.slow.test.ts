import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import {
  defineChecker,
  defineInvariant,
  definePack,
  defineProgram,
  defineScenario,
  patchScenario,
  runScenario,
  type NodeEnv,
  type ScenarioInput,
} from "../../src/index.ts";
import { scenarioJsonSchema } from "../../src/catalog/json-schema.ts";
import { buildModel } from "../../src/report/model/build-model.ts";
import { writeReport } from "../../src/report/write-report.ts";
import type { LoadedScenario } from "../../src/lab/scenario/model.ts";
import type { Trace } from "../../src/trace/trace.ts";
import { buildCatalog, findRunCatalog } from "../../src/catalog/catalog.ts";
import { undefine } from "../../src/lab/scenario/definitions.ts";
import { checkScenario } from "../../src/lab/scenario/validate.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-packs-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function runFile(path: string) {
  return runLoaded((await loadFile(path))[0]);
}

async function runLoaded(loaded: LoadedScenario | undefined) {
  const { result, trace } = await runScenario(loaded as LoadedScenario, { seed: "1", keepTrace: true });
  return { result, trace: trace as Trace };
}

async function verdictsOf(scenario: ScenarioInput) {
  const { result } = await runScenario(scenario, { seed: "1" });
  return Object.fromEntries(result.verdicts.map(({ checker, verdict }) => [checker, verdict]));
}

describe("the engine without any pack", () => {
  it("runs, judges and draws a user's servers", async () => {
    const [loaded] = await loadFile("examples/elector/two-leaders.yaml");
    const catalog = buildCatalog([]);
    const { result, trace } = await runLoaded(checkScenario(loaded!.input, catalog).loaded);
    const { html } = await writeReport(folder, result, trace);
    expect(result.outcome).toBe("violated");
    expect(readFileSync(html, "utf8")).toContain("n1 and n2 were both leader for");
    expect(JSON.stringify(scenarioJsonSchema(catalog))).not.toMatch(/ha-node|redis-down|no-lost-ack/);
  });
});

describe("a pack outside the package", () => {
  it("has its program, fault, rule and decoder in the schema, the story and the page", async () => {
    const { result, trace } = await runFile("examples/pack/tickets.yaml");
    const model = buildModel(result, trace);
    const schema = JSON.stringify(scenarioJsonSchema(findRunCatalog(result)));
    for (const name of ["ticket-server", "counter-stuck", "unique-tickets"]) expect(schema).toContain(`"${name}"`);
    expect(result.story[0]?.text).toBe("The counter of desk1 is stuck.");
    expect(model.headline).toBe("desk1 issued ticket 4 again");
    expect(model.messageTypes.map(({ name }) => name)).toEqual(expect.arrayContaining(["next ticket", "→ ticket 1"]));
    expect(await verdictsOf({ name: "other", nodes: [{ program: "redis" }], duration: "1s" })).not.toHaveProperty(
      "unique-tickets",
    );
  });

  it("has its calls read by rules and faults", async () => {
    const [loaded] = await loadFile("examples/pack/tickets.yaml");
    const { result } = await runScenario(
      {
        ...loaded!.input,
        faults: [{ kind: "pause", at: { before: "desk NEXT", nth: 2 }, for: "1s" }],
        checks: [{ "at-most-once": { call: "desk NEXT" } }],
      },
      { seed: "1" },
    );
    expect(result.story[0]?.text).toContain("right before customer1's NEXT to desk1");
    expect(result.verdicts[0]?.violation?.message).toMatch(/took effect twice .* at 1\.4/);
  });

  it("is refused with a misspelt key", () => {
    expect(() => definePack({ name: "typo", checker: [] } as never)).toThrow(/"checker".*Did you mean "checkers"/s);
  });
});

describe("checks: all", () => {
  const boaster = defineProgram("boaster", ({ observer }: NodeEnv) => observer.state("role", "leader"));

  it("leaves the rules of Raft out for a program that only says that it leads", async () => {
    const nodes = [{ program: boaster, count: 3 }];
    expect(await verdictsOf(defineScenario({ name: "boast", nodes, duration: "1s" }))).toEqual({
      "no-uncaught-exception": "holds",
    });
    const named = defineScenario({ name: "boast", nodes, checks: ["quorum-legality"], duration: "1s" });
    expect(await verdictsOf(named)).toEqual({ "quorum-legality": "inconclusive" });
  });

  it("includes the rules whose records a program declares, and no others", async () => {
    const verdicts = await verdictsOf({ name: "cold", nodes: [{ program: "ha-node", count: 3 }], duration: "1us" });
    expect(verdicts).toHaveProperty("leader-exists");
    expect(verdicts).not.toHaveProperty("no-lost-receipt");
  });

  it("includes the rules whose records an undeclared program writes", async () => {
    const writer = defineProgram("eager-writer", ({ observer }: NodeEnv) => observer.state("writable", "yes"));
    const scenario = defineScenario({ name: "eager", nodes: [{ program: writer, count: 2 }], duration: "1s" });
    expect(await verdictsOf(scenario)).toMatchObject({ "single-primary": "violated" });
  });
});

describe("a program's state with the name of one of the simulator", () => {
  const faults = [{ kind: "partition", shape: "isolate", node: "n2", at: "1s", for: "1s", optional: true } as const];

  it.each(["link", "process", "clock"])("is judged alone: %s", async (key) => {
    const program = defineProgram(`says-${key}`, ({ observer }: NodeEnv) => observer.state(key, "fine"));
    const isFine = defineInvariant(`${key}-fine`, "It is fine.", (nodes) => nodes.every((one) => one[key] !== "cut"));
    const states = { [key]: ["fine"] };
    const pack = definePack({
      name: "clash",
      programs: [{ name: program.name, states, load: () => Promise.resolve(program) }],
    });
    onTestFinished(() => undefine("pack", pack.name));
    const checks = [{ always: { [key]: "fine" } }, isFine];
    const scenario = defineScenario({
      name: "clash",
      nodes: [{ program: program.name, count: 2 }],
      faults,
      checks,
      duration: "3s",
    });
    expect(Object.values(await verdictsOf(scenario))).toEqual(["holds", "holds"]);
  });

  it("leaves the simulator's state to programs without it", async () => {
    const nodes = [{ program: defineProgram("idle-one", () => undefined), count: 2 }];
    const scenario = defineScenario({
      name: "links",
      nodes,
      faults,
      checks: [{ never: { link: "cut" } }],
      duration: "3s",
    });
    expect(Object.values(await verdictsOf(scenario))).toEqual(["violated"]);
  });
});

describe("two scenarios whose code has the same names", () => {
  const shop = (stock: string) =>
    defineScenario({
      name: "shop",
      nodes: [{ program: defineProgram("shop", ({ observer }: NodeEnv) => observer.state("stock", stock)) }],
      checks: [defineInvariant("stocked", `Stock is ${stock}.`, ([node]) => (node?.["stock"] ?? stock) === stock)],
      expect: [{ node: "n1", state: { stock }, by: "1s" }],
      duration: "5s",
    });

  it("each run their own, also when patched, varied or stored in a result", async () => {
    const tea = shop("tea");
    const rice = shop("rice");
    const plan = { kinds: ["skew"], vary: { "nodes[0].count": "1..2" } };
    const stored = (await runScenario(rice, { seed: "1" })).result.scenario as ScenarioInput;
    for (const scenario of [tea, rice, patchScenario(rice, { nodes: 2 }), { ...rice, plan }, stored]) {
      const { result } = await runScenario(scenario, { seed: "1" });
      expect([result.outcome, result.nodes[0]?.program]).toEqual(["holds", "shop"]);
    }
  });

  it("may not both be in one scenario", () => {
    const nodes = [1, 2].map(() => ({ program: defineProgram("twin", () => undefined) }));
    expect(() => defineScenario({ name: "twins", nodes, duration: "1s" })).toThrow("SCENARIO_DUPLICATE_NAME");
  });
});

describe("the context of a user's rule", () => {
  it("has the cluster", async () => {
    const rule = defineChecker("one-leader-seen", {
      title: "Leaders",
      rule: "A leader is seen.",
      triggers: ["state:role"],
      premises: (_, cluster) => (cluster.quorum === 2 ? undefined : "another size"),
      create(context) {
        return { on: () => context.judged(Number(context.cluster.quorum === 2)) };
      },
    });
    const scenario = defineScenario({
      name: "seen",
      nodes: [{ program: "ha-node", count: 3 }],
      checks: [rule],
      duration: "2s",
    });
    expect(await verdictsOf(scenario)).toEqual({ "one-leader-seen": "holds" });
  });
});
