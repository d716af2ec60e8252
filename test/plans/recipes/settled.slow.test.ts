import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { ClusterSurvey } from "../../../src/model/clusters.ts";
import { findHarshness } from "../../../src/plans/harshness.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { project } from "../../lab/stack/project.ts";
import { openRecipes } from "./open-recipes.ts";

const { load, run } = project({
  "package.json": '{ "type": "module" }',
  "kit.js": readFileSync("test/clusters/kit.js"),
  "replica.js": readFileSync("test/plans/recipes/replica.js"),
  "dying.js": `import "./replica.js"; import { self } from "./kit.js"; if (self === "n3") setTimeout(() => process.exit(1), 3000);
    if (self === "n1") setTimeout(() => setInterval(() => console.log("cannot reach a peer"), 100), 3000);`,
  "member.js": readFileSync("test/plans/recipes/member.js"),
  "client.js": `
    import { call } from "./kit.js";
    let node;
    export const open = (name) => void (node = name);
    export const isDefinite = (error) => error.status === 421;
    export const read = (key) => call(node, "read", [key]);
    export const write = (key, value) => call(node, "write", [key, value]);
    export const generate = () => call(node, "generate", []);`,
  "poller.js": `
    import { call, self, serve } from "./kit.js";
    let count = 0;
    serve({ generate: () => self + "-" + ++count, poll: () => null });
    setTimeout(() => setInterval(() => process.env.PEERS.split(",").forEach((peer) => call(peer, "poll", [])), 50), 2800);`,
  // Its leader changes at 2 s, and the former one then refuses everything.
  "handover.js": `
    import { Refusal, self, serve } from "./kit.js";
    const check = () => { if (self !== (performance.now() < 2000 ? "n1" : "n2")) throw new Refusal("not the leader"); };
    serve({ read: () => (check(), null), write: check });`,
  // Each node has a value of its own, and n1 refuses writes after a second.
  "loner.js": `
    import { Refusal, self, serve } from "./kit.js";
    let value = null;
    serve({
      read: () => value,
      write(_, next) {
        if (self === "n1" && performance.now() > 1000) throw new Refusal("no majority");
        value = next;
      },
    });`,
});

const MODULE = "{ kind: register, client: ./client.js, rate: 30/s, until: 4s }";
const STEPS = `steps: [
  { request: POST /write, json: ["{key}", "v{n}"], as: { write: "{key}", value: "v{n}" } },
  { request: POST /read, json: ["{key}"], as: { read: "{key}", value: json } } ]`;
const store = (bug: string, workload = MODULE, rest = ""): string => `
nodes: [{ name: n, count: 3, run: ./replica.js, env: { PEERS: "{peers}", BUG: "${bug}" } }]
workload: [${workload.replaceAll("\n", "")}]
${rest}`;

async function openSearch(yaml: string, measured: Partial<ClusterSurvey> = { evidence: "acknowledgements" }) {
  return (await openRecipes(await load(yaml), measured)).play;
}

describe("a settled cluster", () => {
  it("keeps the files of its first boot, except under the recipe for the bootstrap", async () => {
    const play = await openSearch(store("bootstrap"));
    expect((await play("power of all nodes")).result.outcome).toBe("holds");
    const { result, written } = await play("during the bootstrap");
    expect(result.outcome).toBe("violated");
    expect(findHarshness(written().input)).toBe("bootstrap");
  });
});

describe("the load of a search", () => {
  it("goes on after an episode that breaks a rule, and its written run has the same digest", async () => {
    const play = await openSearch(store("unsynced", MODULE.replace("4s", "8s")));
    const { result, written, seed } = await play("power of all nodes", { runs: 3 });
    const { time } = result.verdicts.find(({ checker }) => checker === "linearizable")!.violation!;
    expect(result.faults.some(({ startedAt }) => startedAt > time)).toBe(true);
    expect((await runScenario(written(), { seed })).result.digest).toBe(result.digest);
  });

  it("has a burst of writes for a leader that is cut off", async () => {
    const { result, written, seed } = await (await openSearch(store("")))("burst of writes");
    expect(result.outcome).toBe("holds");
    expect(result.counts.info + result.counts.fail).toBeGreaterThan(200);
    expect((await runScenario(written(), { seed })).result.digest).toBe(result.digest);
  });

  it("gives http steps the clients and the final reads of register", async () => {
    const play = await openSearch(store("unsynced", `{ kind: http, target: "http://n:8000", until: 4s, ${STEPS} }`));
    const { result, written, seed } = await play("power of all nodes", { runs: 3 });
    expect(written().input.workload).toMatchObject([{ generator: "register", clients: 6 }]);
    expect(result.verdicts.find(({ checker }) => checker === "linearizable")?.verdict).toBe("violated");
    expect((await runScenario(written(), { seed })).result.digest).toBe(result.digest);
  });
});

describe("generator: register", () => {
  const generated = (steps: string): string =>
    store(
      "",
      `{ kind: http, target: "http://n:8000", generator: register, clients: 6, rate: 30/s, until: 2s, ${steps} }`,
    );

  it("holds on a correct store, with a set-up and final reads", async () => {
    const { result } = await run(generated(`setup: [{ request: POST /append, json: [] }], ${STEPS}`));
    expect(result.exitCode).toBe(0);
    expect(result.verdicts.find(({ checker }) => checker === "replicas-agree")?.verdict).toBe("holds");
  });

  it("refuses steps that are no reads and writes", async () => {
    await expect(load(generated("steps: [{ request: GET / }]"))).rejects.toThrow("as in every step");
  });
});

describe("a note", () => {
  it.each([
    ["the line", "stuck loud", 'n1 printed "sent snapshot 7 to n3"'],
    ["the message", "stuck", 'n3 sent "HTTP Service Unavailable" to n1'],
  ])("names %s that repeats without end", async (_, bug, text) => {
    expect((await run(store(bug))).result.notes?.join()).toContain(`The cluster never became idle: ${text}`);
  });

  it("leaves out the attempts to reach a member whose crash is reported", async () => {
    const dying = async (rest: string) => (await run(store("", MODULE, rest).replace("replica.js", "dying.js"))).result;
    expect(String((await dying("allowErrors: true")).notes)).toContain("never became idle");
    expect(String((await dying("")).notes)).not.toContain("never became idle");
  });

  it("does not take the empty polls of all members for endless work, if another program takes no part", async () => {
    const { result } = await run(`
      nodes: [{ name: n, count: 3, run: ./poller.js, env: { PEERS: "{peers}" } }, { name: controller, run: ./member.js }]
      workload: [{ kind: unique-ids, client: ./client.js, target: n, rate: 5/s, until: 3s }]
      duration: 6s`);
    expect(result.counts.ok).toBeGreaterThan(10);
    expect(String(result.notes)).not.toContain("never became idle");
  });

  it("does not take a heartbeat for endless work", async () => {
    expect((await run(store("loud"))).result.notes).toBeUndefined();
  });

  it.each([
    [2, true],
    [3, false],
  ])("names a deposed leader that none of %i clients asks: %s", async (clients, isNoted) => {
    const { result } = await run(`
      nodes: [{ name: n, count: 3, run: ./loner.js }]
      workload: [{ kind: http, target: "http://n:8000", clients: ${clients}, keys: 1, keepGoing: true, until: 6s, ${STEPS.replaceAll("\n", "")} }]
      faults: [{ kind: partition, shape: split, groups: [[n1], [n2, n3]], at: 1s, for: 5s, optional: true }]
      checks: [majority-serves]`);
    expect(result.notes?.join().includes("No client read from n1") ?? false).toBe(isNoted);
  });
});

it.each([
  ["7 s", "", 20],
  ["a stated settle", ", settle: 25s", 40],
])("waits %s for a node that refuses the final reads", async (_, settle, seconds) => {
  const { result } = await run(`
    nodes: [{ name: n, count: 2, run: ./handover.js }]
    workload: [{ kind: register, client: ./client.js, rate: 12/s, until: 4s${settle} }]`);
  expect(result.endTime / 1_000_000).toBeLessThan(seconds);
  expect(result.endTime / 1_000_000).toBeGreaterThan(seconds / 2);
});

it("needs the victim of a cut for a majority, after the last episode", async () => {
  const play = await openSearch(
    `
    nodes: [{ name: n, count: 3, run: ./member.js, env: { PEERS: "{peers}", BUG: gives-up } }]
    workload: [{ kind: unique-ids, client: ./client.js, rate: 12/s, until: 4s }]`,
    { survivesCut: true },
  );
  const { result } = await play("burst of writes", { runs: 3 });
  expect(result.verdicts.find(({ violation }) => violation)?.checker).toBe("majority-serves");
});
