import { describe, expect, it } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { project } from "../lab/stack/project.ts";

const { load, run } = project({
  "feed.js": `
    setInterval(() => (performance.now() < 1000 || performance.now() > 6000) && console.log("tick"), 200);
    console.log("charged 1");`,
  "server.js": `
    const fails = () => performance.now() > 1000 && performance.now() < Number(process.env.UNTIL ?? 0);
    require("node:http")
      .createServer((_, response) => setTimeout(() => response.writeHead(fails() ? 500 : 200).end(), process.env.DELAY ?? 0))
      .listen(80);`,
  "caller.js": `
    for (const ms of [500, 2100, 2200, 2300, 6000]) setTimeout(() => fetch("http://db/").then((r) => r.text()).catch(() => {}), ms);
    setInterval(() => {}, 1000);`,
});

describe("a success after the deadline", () => {
  it.each(["5s", "8s"])("does not satisfy eventually in a run of %s", async (duration) => {
    const { result } = await run(`
      nodes: [{ name: app, run: ./feed.js, observe: { feed=live: tick } }]
      faults: [{ id: nap, kind: pause, node: app, at: 1500ms, for: 500ms }]
      checks: [{ eventually: { feed: live, fresh: true, after: nap.stop, within: 1s } }]
      duration: ${duration}`);
    expect(result.verdicts[0]?.violation?.time).toBe(3_000_000);
  });

  it.each([
    ["1s", "inconclusive"],
    ["10s", "holds"],
  ])("with a bound of %s leaves recovers %s", async (bound, verdict) => {
    const { result } = await run(`
      nodes: [{ name: db, run: ./server.js, env: { UNTIL: 5000 } }, { name: app, run: ./caller.js }]
      faults: [{ kind: pause, node: db, at: 1500ms, for: 500ms }]
      checks: [{ recovers: { bound: ${bound} } }]
      duration: 8s`);
    expect(result.verdicts.find(({ checker }) => checker === "recovers")?.verdict).toBe(verdict);
  });

  it.each([
    [3_000, "violated"],
    [300, "holds"],
  ])("of a step with until, after %i ms, gives the outcome %s", async (delay, outcome) => {
    const { result } = await run(`
      nodes: [{ name: api, run: ./server.js, env: { DELAY: ${delay} } }]
      workload: [{ kind: http, target: "http://api", clients: 1, rounds: 1, steps: [{ request: GET /, until: 200, within: 1s }] }]`);
    expect(result.outcome).toBe(outcome);
  });
});

it("accepts the name of every verdict as --checks", async () => {
  const loaded = await load(`
    nodes: [{ name: api, run: ./server.js }, { name: app, run: ./feed.js, observe: { "feed=a, b": tick } }]
    workload: [{ kind: http, target: "http://api", clients: 1, rounds: 1, steps: [{ request: GET /, expect: 200 }] }]
    finally: [{ request: "GET http://api/", expect: 200 }]
    checks: [no-failed-exit, { at-most-once: { line: "^charged (\\\\d{1,3})" } }, { at-most-one: { feed: "a, b" } }]`);
  const names = (await runScenario(loaded, { seed: 1 })).result.verdicts.map(({ checker }) => checker);
  expect(names).toEqual(expect.arrayContaining(["no-failed-exit", "clients-succeed", "finally"]));
  const [again] = await loadFile(loaded.source!.path, names.join());
  const { result } = await runScenario(again!, { seed: 1 });
  expect(result.verdicts.map(({ checker }) => checker)).toEqual(names);
  expect(result.outcome).toBe("holds");
});
