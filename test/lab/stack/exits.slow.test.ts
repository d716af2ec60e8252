import { describe, expect, it } from "vitest";
import { project, SERVER } from "./project.ts";

const { run } = project({
  "server.mjs": SERVER,
  "gives-up.mjs": `setTimeout(() => { console.error("cannot open the database"); process.exit(1); }, 20);`,
  "code.mjs": `console.log("done"); process.exitCode = Number(process.argv[2]);`,
  "leader.mjs": `import "./server.mjs"; console.log("done"); setTimeout(() => process.exit(0), 500);`,
  "throws.mjs": `setTimeout(() => { throw new Error("boom"); }, 20);`,
  "needs-db.mjs": `setInterval(() => fetch("http://db").then((r) => r.text(), () => process.exit(1)), 100);`,
  "poisoned.mjs": `
    import { existsSync, writeFileSync } from "node:fs";
    if (existsSync("/tmp/pid")) { console.log("already running"); process.exit(1); }
    writeFileSync("/tmp/pid", "1");
    setInterval(() => {}, 1e3);`,
});

describe("an exit code other than 0", () => {
  it("fails the run, and the story names each exit, also before the first fault", async () => {
    const { result, story, findings } = await run(`
      nodes: [{ run: ./gives-up.mjs, count: 2 }, { run: ./code.mjs, args: [3] }, { run: ./code.mjs, args: [0] }]
      faults: [{ kind: crash, node: n1, at: 5s, for: 1s }]
      checks: [{ never: { process: paused } }]
      duration: 10s`);
    expect(result.exitCode).toBe(1);
    expect(findings).toBe('n3 exited with code 3 at 0.000 s. Its last line: "done"');
    expect(story.slice(0, 4)).toEqual([
      "n3 exits with code 3.",
      "n4 exits.",
      "n1 exits with code 1.",
      "n2 exits with code 1.",
    ]);
  });

  it.each([
    ["true", 0],
    ["[cannot open]", 0],
    ["[code 1]", 0],
    ["[something else]", 1],
  ])("with allowErrors: %s is exit %d", async (allowed, code) => {
    const { result } = await run(`nodes: [{ run: ./gives-up.mjs }]\nallowErrors: ${allowed}\nduration: 1s`);
    expect(result.exitCode).toBe(code);
  });

  const outage = (restart: string): string => `
    nodes: [{ name: db, run: ./server.mjs }, { name: api, run: ./needs-db.mjs, restart: "${restart}" }]
    faults: [{ kind: kill, node: db, at: 1s, for: 2s }]
    checks: []
    duration: 20s`;

  it("is no failure during a fault if the supervisor starts the process again", async () => {
    const { result, story } = await run(outage("on-failure"));
    expect(result.exitCode).toBe(0);
    expect(story).toContain("api is started again by its supervisor.");
  });

  it("is a failure during a fault without a supervisor", async () => {
    expect((await run(outage("no"))).findings).toMatch(/^api exited with code 1/);
  });

  it("is a failure without a fault, also with a supervisor", async () => {
    expect((await run("nodes: [{ run: ./gives-up.mjs, restart: always }]\nduration: 1s")).result.exitCode).toBe(1);
  });

  it.each(["false", "true"])(
    "in a loop that outlasts the faults is a failure with allowErrors: %s",
    async (allowed) => {
      const { findings } = await run(`
      nodes: [{ name: api, run: ./poisoned.mjs, restart: always }]
      faults: [{ kind: kill, node: api, at: 1s, for: 1s }]
      allowErrors: ${allowed}
      duration: 10s`);
      expect(findings).toMatch(/^api is in a crash loop: .*"already running"/);
    },
  );
});

describe("the supervisor", () => {
  it("doubles its delay, and with on-failure leaves a process that succeeded", async () => {
    const { starts } = await run(`
      nodes:
        - { name: always, run: ./code.mjs, args: [0], restart: always }
        - { name: once, run: ./code.mjs, args: [0], restart: on-failure }
      duration: 2s`);
    expect(starts).toEqual({ always: [0, 100, 300, 700, 1500], once: [0] });
  });

  it("waits for a machine that has no power", async () => {
    const { starts } = await run(`
      nodes: [{ run: ./code.mjs, args: [0], restart: always }]
      faults: [{ kind: crash, node: n1, at: 50ms, for: 1s }]
      duration: 1200ms`);
    expect(starts["n1"]).toEqual([0, 1100]);
  });

  it("does not excuse an uncaught error", async () => {
    const { findings } = await run("nodes: [{ run: ./throws.mjs, restart: always }]\nchecks: []\nduration: 100ms");
    expect(findings).toContain("died of an uncaught error");
  });
});

describe("the states of a process that exited with code 0", () => {
  const yaml = (file: string): string => `
    nodes: [{ run: ./${file}, args: [0], observe: { job=done: ^done } }]
    checks: [{ eventually: { job: done, within: 1s } }]
    expect: [{ node: n1, state: { job: done }, by: 1s, lasting: 2s }]
    duration: 5s`;

  it("still count for eventually and expect if it was a script", async () => {
    expect((await run(yaml("code.mjs"))).result.exitCode).toBe(0);
  });

  it("end with it if it was a server", async () => {
    const { result } = await run(yaml("leader.mjs"));
    expect([result.verdicts[0]?.verdict, result.expects[0]?.held]).toEqual(["violated", false]);
  });
});
