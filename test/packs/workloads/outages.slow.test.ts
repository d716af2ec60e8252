// An outage that is still open when the load ends never passes.
import { describe, expect, it } from "vitest";
import { listWarnings, OPEN, runProgram } from "./one-file.ts";
import { findVerdict } from "./run.ts";

const CLIENT = `export const add = (element) => call("add", element);
export const read = () => call("read");`;
const KILL = "faults: [{ kind: kill, node: n, at: 1s, for: 200ms }]";

/** A durable set, which refuses writes while the condition holds. */
function refusesWhen(condition: string): string {
  return `if (f === "read") return fs.existsSync("set") ? fs.readFileSync("set", "utf8") : [];
if (${condition}) throw new Error();
fs.appendFileSync("set", a + " ");`;
}

function run(condition: string, { nodes = "", keys = "", rest = KILL, open = OPEN } = {}) {
  const yaml = `nodes: [{ name: n, run: ./server.cjs }, ${nodes}]
workload: [{ kind: set, client: ./client.mjs, target: n, clients: 2, until: 2s, ${keys} }]
${rest}`;
  return runProgram(yaml, { handler: refusesWhen(condition), client: open + CLIENT });
}

describe("a store that stays read-only after a restart", () => {
  it.each([
    ["under a short load", {}],
    ["with a client that has no open", { open: "" }],
    ["beside a job that has finished", { nodes: "{ name: migrate, run: ./job.cjs }" }],
    ["if the restart comes after the load", { rest: "faults: [{ kind: kill, node: n, at: 3s, for: 200ms }]" }],
  ])("fails majority-serves %s, and its fix passes", async (_, options) => {
    const broken = await run("hasRestarted", options);
    expect(broken.findings).toMatch(/^majority-serves: No write was answered for 30s from/);

    const fixed = await run("false", options);
    expect(fixed.outcome).toBe("holds");
    expect(findVerdict(fixed, "majority-serves")).toBe("holds");
    expect(listWarnings(fixed)).toEqual([]);
  });

  it("is inconclusive if the duration leaves no time to judge it", async () => {
    const ran = await run("hasRestarted", { rest: `${KILL}\nduration: 8s` });
    expect(ran.outcome).toBe("inconclusive");
    expect(ran.findings).toMatch(/majority-serves: no write was answered from 0\.\d+ s to the end of the run/);
  });

  it("only gets a warning in a saved finding that leaves no time to judge it", async () => {
    const found = 'found: { seed: "1", fingerprint: "set-complete:complete:delivered", version: 0.6.0 }';
    const ran = await run("hasRestarted", { rest: `${KILL}\nduration: 8s\n${found}` });
    expect(ran.outcome).toBe("holds");
    expect(listWarnings(ran)).toEqual([expect.stringContaining("majority-serves: no write was answered from")]);
  });
});

it("fails a store that stops taking writes without any fault", async () => {
  const ran = await run("process.uptime() > 1", { rest: "" });
  expect(findVerdict(ran, "majority-serves")).toBe("violated");
});

it("passes a correct store without any fault if the scenario lists the rule", async () => {
  expect((await run("false", { rest: "checks: [majority-serves]" })).outcome).toBe("holds");
});

describe("a store that recovers after the load has ended", () => {
  it("passes within the bound", async () => {
    const ran = await run("hasRestarted && process.uptime() < 10");
    expect(ran.outcome).toBe("holds");
    expect(listWarnings(ran)).toEqual([]);
  });

  it("gets a warning beyond the bound, and fails if the scenario lists the rule", async () => {
    const late = "hasRestarted && process.uptime() < 40";
    expect(listWarnings(await run(late))).toEqual([expect.stringMatching(/for 30s .* one was answered at 4\d\./)]);
    expect((await run(late, { rest: `${KILL}\nchecks: [all, majority-serves]` })).outcome).toBe("violated");
  });
});

it("counts an outage that lasts only as long as its fault", async () => {
  const rest = "faults: [{ kind: kill, node: n, at: 1s, for: 33s }]";
  const yaml = `nodes: [{ name: n, run: ./server.cjs }]
workload: [{ kind: set, client: ./client.mjs, clients: 1, rate: 15/s }]
${rest}`;
  const { outcome, result } = await runProgram(yaml, { handler: refusesWhen("false"), client: OPEN + CLIENT });
  expect(outcome).toBe("holds");
  const verdict = result.verdicts.find(({ checker }) => checker === "majority-serves");
  expect(verdict?.tolerated).toMatchObject([{ handling: "counted", count: 1 }]);
});

describe("followers that never listen again after a restart", () => {
  const runFollowers = (killed: string, afterRestart: string) =>
    runProgram(
      `nodes: [{ name: n, count: 3, run: ./server.cjs, env: { ID: "{id}" } }]
workload: [{ kind: set, client: ./client.mjs, until: 2s, settle: 5s }]
faults: [{ kind: kill, nodes: [${killed}], at: 1s, for: 200ms }]`,
      {
        handler: `if (id !== "n1") throw new Error();\n${refusesWhen("false")}`,
        client: OPEN + CLIENT,
        more: `if (hasRestarted) { ${afterRestart} }`,
      },
    );
  const HANG = "server.close(); setInterval(() => {}, 1000);";

  it("leave the run inconclusive if they are the majority", async () => {
    const ran = await runFollowers("n2, n3", HANG);
    expect(ran.outcome).toBe("inconclusive");
    expect(ran.findings).toContain("replicas-agree: n2 and n3 could not be reached after the faults");
  });

  it("get a warning if they are a minority", async () => {
    const ran = await runFollowers("n3", HANG);
    expect(ran.outcome).toBe("holds");
    expect(listWarnings(ran)).toEqual(["replicas-agree: n3 could not be reached after the faults"]);
  });

  it("differ from followers that refuse reads, whose data are listed as unchecked", async () => {
    const ran = await runFollowers("n2, n3", "");
    expect(ran.outcome).toBe("holds");
    expect(listWarnings(ran)).toEqual([]);
    const verdict = ran.result.verdicts.find(({ checker }) => checker === "replicas-agree");
    expect(verdict?.unchecked).toEqual(["the data of n2 and n3, which answered no final read"]);
  });
});
