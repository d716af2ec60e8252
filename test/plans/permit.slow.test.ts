// Every list of every generator keeps to the limits of its scenario. The oracle here reads the written faults, and shares no code with `permit.ts`.
import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { surveyScenario } from "../../src/examine/discovery.ts";
import { runScenario } from "../../src/examine/examine.ts";
import type { LoadedScenario, ScenarioInput } from "../../src/lab/scenario/model.ts";
import { recheck } from "../../src/plans/generate-plan.ts";
import { drawPlan } from "../../src/plans/random-plan.ts";
import { DrawnRuns } from "../../src/search/strategies/drawn-runs.ts";
import { parseDuration } from "../../src/text/units.ts";
import { project } from "../lab/stack/project.ts";

const { load } = project({
  "package.json": '{ "type": "module" }',
  "kit.js": readFileSync("test/clusters/kit.js"),
  "member.js": readFileSync("test/plans/recipes/member.js"),
  "client.js": `
    import { call } from "./kit.js";
    let node;
    export const open = (name) => void (node = name);
    export const isDefinite = (error) => error.status === 421;
    export const generate = () => call(node, "generate", []);`,
  "api.js": `
    import { createServer } from "node:http";
    createServer(async (_, response) => {
      await fetch("http://pay/charges", { method: "POST" }).catch(() => {});
      response.end(String(Date.now()));
    }).listen(80);`,
});

const SYSTEMS = {
  "a cluster": `
    nodes: [{ name: n, count: 3, run: ./member.js, env: { PEERS: "{peers}", MODE: refuses, FILES: "yes" }, observe: { role: 'now (\\w+)' } }]
    workload: [{ kind: unique-ids, client: ./client.js, rate: 6/s }]`,
  "a service": `
    nodes: [{ name: n, count: 3, run: ./api.js }, { name: pay, program: http-stub, config: { routes: { "POST /*": { status: 200 } } } }]
    workload: [{ kind: http, target: "http://n", rate: 3/s, steps: [{ request: POST /orders }] }]`,
  "a built-in program": `
    nodes: [{ program: ha-node, count: 3 }]
    workload: [{ kind: kv, clients: 2, rate: 2/s }]
    duration: 30s`,
};

/** The kinds, or the values of `how`, that each family certainly has. */
const FAMILIES = {
  partitions: ["partition", "flap"],
  kills: ["kill"],
  "power-loss": ["crash", "wipe", "disk-torn-write"],
  pauses: ["pause"],
  deployments: ["stop"],
  clocks: ["skew", "step", "drift", "freeze"],
  delays: ["hold", "delay", "jitter", "disk-slow"],
  losses: ["reset", "loss", "blackhole", "duplicate"],
};
type Family = keyof typeof FAMILIES;
type Fault = Record<string, unknown> & { kind: string; id: string };

const limits = fc.record({
  explore: fc.record({
    spare: fc.constantFrom<string[]>([], ["n1"]),
    without: fc.subarray(Object.keys(FAMILIES) as Family[], { maxLength: 3 }),
    allow: fc.subarray(["data-loss", "corruption"]),
  }),
  plan: fc.oneof(
    { weight: 4, arbitrary: fc.constant({}) },
    fc.record({ kinds: fc.subarray(["partition", "kill", "crash", "pause", "delay"], { minLength: 1 }) }),
    fc.constant({ targets: ["n2"] }),
    fc.constant({ count: "1..3", stragglers: false }),
    fc.constant({ window: ["3s", "15s"] }),
  ),
}) as fc.Arbitrary<{
  explore: { spare: string[]; without: Family[]; allow: string[] };
  plan: { kinds?: string[]; targets?: string[]; count?: string; window?: string[] };
}>;

/** The targets that a fault names itself. Of a partition with two sides, the smaller one. */
function listVictims(fault: Fault): string[] {
  const { node, nodes, groups, shape, links } = { ...fault, ...(typeof fault["shape"] === "object" && fault["shape"]) };
  if (Array.isArray(groups)) {
    const named = (groups as string[][]).flat();
    const rest = ["n1", "n2", "n3"]
      .filter((id) => !named.includes(id))
      .slice(named.filter((id) => /[.-]|leader|call/.test(id)).length);
    const sides = (groups as string[][]).map((side) => (side.includes("rest") && rest.length === 1 ? rest : side));
    return sides.toSorted(
      (a, b) => a.length + 9 * Number(a.includes("rest")) - b.length - 9 * Number(b.includes("rest")),
    )[0]!;
  }
  return shape === "links" ? (links as string[][]).flat() : ([node ?? nodes ?? []].flat() as string[]);
}

/** True if a target could mean n1. */
function mayBeFirst(target: string, fault: Fault): boolean {
  if (target !== "caller" && target !== "callee") return !/^(n[23]|pay|c\d+|.*\.node)$/.test(target);
  const [pattern = ""] = Object.values(fault["at"] as Record<string, string>);
  const [from = "", to = from] = pattern.split(/ -> | /);
  const isOwnStep = !pattern.includes("->");
  return mayBeFirst(target === "caller" || isOwnStep ? from : to, fault);
}

describe.each(Object.entries(SYSTEMS))("the faults of %s", (name, yaml) => {
  it(
    "keep to spare, without, allow and the keys of the plan, in a plan and in a search",
    { timeout: 300_000 },
    async () => {
      const plain = await load(yaml);
      const survey = { ...(await surveyScenario(plain)).survey, scale: { quickest: 1_000_000, slowest: 5_000_000 } };
      let count = 0;
      const check = fc.property(
        limits,
        fc.integer({ min: 1, max: 60 }),
        fc.boolean(),
        async ({ explore, plan }, number, isSearch) => {
          // A search with the key `explore` takes its limits from that key alone.
          const own = isSearch ? {} : plan;
          const loaded: LoadedScenario = recheck(plain, { ...plain.input, explore, plan: own } as ScenarioInput);
          const seen = name.includes("built-in") ? undefined : survey;
          const drawn = isSearch
            ? (await new DrawnRuns(loaded, survey).draw(String(number))).loaded
            : drawPlan(loaded, String(number), { survey: seen });
          const faults = (drawn.input.faults ?? []) as Fault[];
          count += faults.length;
          const off = explore.without.flatMap((family) => FAMILIES[family]);
          for (const fault of faults) {
            const text = JSON.stringify(fault);
            expect(off, text).not.toContain(fault.kind === "damage" ? "" : (fault["how"] ?? fault.kind));
            if (explore.spare.length > 0)
              expect(
                listVictims(fault).filter((target) => mayBeFirst(target, fault)),
                text,
              ).toEqual([]);
            if (!explore.allow.includes("data-loss")) expect(fault.kind, text).not.toBe("wipe");
            if (!explore.allow.includes("corruption")) expect(["damage", "bit-rot"], text).not.toContain(fault.kind);
            if (own.kinds) expect(own.kinds, text).toContain(fault.kind);
            if (own.targets) expect(listVictims(fault), text).toEqual(["n2"]);
          }
          if (own.count) expect(faults.length).toBeLessThanOrEqual(3);
          if (own.window)
            for (const { at, since } of faults.filter((fault) => fault["since"] === undefined))
              expect(
                parseDuration((at as { since?: string }).since ?? (at as string)),
                String(since),
              ).toBeGreaterThanOrEqual(3_000_000);
        },
      );
      await fc.assert(check, { numRuns: 150, endOnFailure: true });
      expect(count).toBeGreaterThan(500);
    },
  );

  it("act on no spared node in their runs, whatever their roles turn out to mean", { timeout: 300_000 }, async () => {
    const loaded = await load(`${yaml}\n    plan: { window: [2s, 12s] }\n    explore: { spare: [n1] }`);
    const hit = new Set<string>();
    for (const seed of [1, 2, 3, 4])
      for (const { kind, groups, spec } of (await runScenario(loaded, { seed })).result.faults) {
        const isOnLinks = kind !== "partition" && (groups.length > 1 || "links" in (spec as object));
        const [victims = []] = groups.toSorted((a, b) => a.length - b.length);
        if (!isOnLinks && groups.length < 3 && (groups.length < 2 || victims.length < 2))
          for (const node of victims) hit.add(node);
      }
    expect(hit).not.toContain("n1");
    expect(hit.has("n2") || hit.has("n3")).toBe(true);
  });
});
