import { readFileSync } from "node:fs";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { describe, expect, it } from "vitest";
import { consoleReport } from "../../../src/output/console/console-report.ts";
import { fromRun } from "../../../src/output/results/from-run.ts";
import { formatJunit } from "../../../src/output/junit.ts";
import { runScenario, shrinkScenario, type ScenarioInput } from "../../../src/index.ts";
import { failureText } from "../../../src/integrations/tests/scenario-failure.ts";
import { writeReport } from "../../../src/report/write-report.ts";
import { testFolder } from "../../e2e/run-cli.ts";

const FILES = {
  "ticks.js": `let ticks = 0;
    setInterval(() => ticks++, 1000);
    require("node:http").createServer((_, response) => response.end(String(ticks))).listen(80);`,
  "check.js": `console.log("asking <server>");
    fetch("http://" + (process.env.HOST ?? "server")).then((r) => r.text()).then(
      (ticks) => console.log(ticks >= 7 ? "OK" : "BAD: only " + ticks + " ticks"),
      () => console.log("BAD: no server"),
    );`,
  "health.js": `let last = Date.now(), isBroken = false;
    setInterval(() => {
      isBroken ||= process.env.FRAGILE && Date.now() - last > 3000;
      last = Date.now();
      console.log(isBroken ? "broken" : "healthy");
    }, 1000);`,
  "unknown.js": `require("node:net").connect(6379, "cache").write("CLIENT SETINFO a b\\r\\nGEOADD k 1 2 m\\r\\n");`,
};
const folder = testFolder();
for (const [name, text] of Object.entries(FILES)) folder.write(name, text);
const file = (name: string): string => join(folder.path, name);

function ticks(env: Record<string, string> = {}): ScenarioInput {
  return {
    name: "ticks",
    nodes: [
      { name: "server", run: file("ticks.js") },
      { name: "check", run: file("check.js"), env, observe: { "verdict=ok": "^OK", "verdict=bad": "^BAD" } },
    ],
    faults: [
      { id: "late", kind: "kill", node: "check", at: "0s", until: "8500ms" },
      { id: "stall", kind: "pause", node: "server", at: "1s", for: "4s", optional: true },
    ],
    checks: [{ never: { verdict: "bad" } }],
    duration: "9s",
  };
}

describe("a failure of a program that prints", () => {
  it("quotes the line and those before it, also without records", async () => {
    const { result } = await runScenario(ticks(), { seed: "1" });
    expect(result.verdicts[0]?.violation).toMatchObject({
      message: expect.stringMatching(/^check became verdict=bad at \S+ s: "BAD: only \d ticks"$/),
      lines: [{ time: 0 }, { node: "check", text: "asking <server>" }, { isCause: true }],
    });
  });

  it("has its lines and notes in the console, a failed test, JUnit and the page", async () => {
    const run = await runScenario(ticks({ HOST: "servr" }), { seed: "1", keepTrace: true });
    const { html } = await writeReport(file("report"), run.result, run.trace!);
    const unescape = (text: string): string =>
      text.replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll("&quot;", '"');
    for (const text of [
      consoleReport(run),
      failureText(run),
      unescape(formatJunit([fromRun(run)])),
      unescape(readFileSync(html, "utf8")),
    ]) {
      expect(text).toContain("check  asking <server>");
      expect(text).toContain('the host "servr", which no node has. Did you mean "server"?');
      expect(text).toMatch(/check (exits|ends)/);
    }
    expect(readFileSync(html, "utf8")).not.toContain("asking <server>");
  });

  it("blames no fault that only delayed a start, or that no record links to it", async () => {
    const run = await runScenario(ticks(), { seed: "1", keepTrace: true });
    const text = stripVTControlCharacters(consoleReport(run));
    expect(text).not.toContain("fault late");
    expect(text).not.toContain("needs this fault");
  });

  it("keeps the start order and the cause when it is shrunk", async () => {
    const { scenario } = await shrinkScenario(ticks(), { seed: "1" });
    expect(scenario.faults).toMatchObject([{ id: "late", until: "8500ms" }, { id: "stall" }]);
    expect(scenario.nodes).toHaveLength(2);
  });

  it("keeps the server whose absence would print another bad line", async () => {
    const { scenario } = await shrinkScenario({ ...ticks(), faults: [] }, { seed: "1" });
    expect(scenario.nodes.map(({ name }) => name)).toEqual(["server", "check"]);
  });
});

it("warns of a pattern that never matched, unless it is for a bad line", async () => {
  const healthy = { ...ticks(), faults: ticks().faults!.slice(0, 1) };
  const { result } = await runScenario(healthy, { seed: "1" });
  expect([result.exitCode, result.unmatched]).toEqual([0, undefined]);
  const other = await runScenario({ ...healthy, checks: [{ "at-most-one": { verdict: "ok" } }] }, { seed: "1" });
  expect(other.result.unmatched).toHaveLength(1);
});

it("names a command that Redis lacks, but none that clients only try", async () => {
  const nodes = [{ name: "cache", program: "redis" }, { run: file("unknown.js") }];
  const { result } = await runScenario({ name: "unknown", nodes, duration: "1s" }, { seed: "1" });
  expect(result.notes).toEqual(["cache received the command GEOADD, which the simulated Redis does not have."]);
});

describe("an obligation", () => {
  const verdictOf = async (
    rule: object,
    { duration = "30s", FRAGILE = "1", kind = "pause" } = {},
  ): Promise<unknown> => {
    const scenario = {
      name: "health",
      nodes: [{ run: file("health.js"), env: { FRAGILE }, observe: { health: "^(healthy|broken)" } }],
      faults: [{ kind, node: "n1", at: "5s", for: "5s", ...(kind === "skew" ? { offset: "1m" } : {}) }],
      checks: [{ eventually: { health: "healthy", within: "10s", after: "all.stop", ...rule } }],
      duration,
    };
    return (await runScenario(scenario as ScenarioInput, { seed: "1" })).result.verdicts[0];
  };

  it("that is open at the end leaves eventually not decided", async () => {
    expect(await verdictOf({}, { kind: "skew", duration: "19s" })).toMatchObject({
      verdict: "inconclusive",
      reason: "the run ended at 19.000 s while waiting for health=healthy; for a verdict, set duration above 20.000 s",
    });
    expect(await verdictOf({}, { kind: "skew" })).toMatchObject({ verdict: "violated" });
  });

  it("with fresh needs a line after its beginning, even one that repeats the state", async () => {
    expect(await verdictOf({})).toMatchObject({ verdict: "holds" });
    expect(await verdictOf({ fresh: true })).toMatchObject({ verdict: "violated" });
    expect(await verdictOf({ fresh: true }, { FRAGILE: "" })).toMatchObject({ verdict: "holds" });
  });

  it("that ends an outage leaves the run undecided while it is open, even under all", async () => {
    const verdictWith = async (checks: ScenarioInput["checks"] & {}, duration: string): Promise<unknown> => {
      const faults = [{ kind: "crash", node: "leader", at: "2s", for: "5s" }] as const;
      const scenario = {
        name: "leaderless",
        nodes: [{ program: "ha-node", count: 3 }],
        faults: [...faults],
        checks,
        duration,
      };
      const { result } = await runScenario(scenario, { seed: "1" });
      return result.verdicts.find(({ checker }) => checker === "leader-exists")?.verdict;
    };
    expect(await verdictWith(["leader-exists"], "2050ms")).toBe("inconclusive");
    expect(await verdictWith(["leader-exists"], "4s")).toBe("holds");
    expect(await verdictWith("all", "2050ms")).toBe("inconclusive");
    expect(await verdictWith("all", "4s")).toBe("holds");
  });
});
