// Which ends of a process a fault explains.
import { describe, expect, it } from "vitest";
import { formatWarning, listWarnings } from "../../src/results/warnings.ts";
import { project, SERVER } from "../lab/stack/project.ts";

const LOGGER = `
  import { appendFile } from "node:fs/promises";
  let failure;
  setInterval(() => appendFile("app.log", "tick").catch((error) => (failure = error)), 200);`;

const { run, load } = project({
  "server.mjs": SERVER,
  "late-bug.mjs": `${LOGGER} setTimeout(() => undefined.total, Number(process.env.AT));`,
  "late-exit.mjs": `${LOGGER} setTimeout(() => { console.log("no licence"); process.exit(1); }, 5000);`,
  "late-report.mjs": `${LOGGER} setTimeout(() => { throw failure; }, 5000);`,
  "prompt-exit.mjs": `${LOGGER} setInterval(() => failure && process.exit(1), 100);`,
  "waits.mjs": `fetch("http://db").then(() => setInterval(() => {}, 1000), () => process.exit(1));`,
  "awaits.mjs": `await fetch("http://db"); setInterval(() => {}, 1000);`,
  "polls.mjs": `setInterval(() => fetch("http://db").catch(() => process.exit(1)), 1000);`,
  "starts-once.mjs": `
    import { mkdir } from "node:fs/promises";
    await fetch("http://db");
    await mkdir("running").catch(() => process.exit(1));
    setInterval(() => {}, 1000);`,
  "connects-and-fails.mjs": `fetch("http://db").finally(() => process.exit(1));`,
  "test.py": `print("fine")`,
  tool: "#!/usr/bin/env bash\necho fine",
  www: "#!/usr/bin/env node\nconsole.log(1)",
});

describe("a disk that was full from 1 s to 1.5 s", () => {
  const runOnFullDisk = (file: string, atMs = 5_000) =>
    run(`
      nodes: [{ name: app, run: ./${file}, env: { AT: ${atMs} } }]
      faults: [{ kind: disk-full, node: app, at: 1s, for: 500ms }]
      duration: 6s`);

  it.each([
    ["a later TypeError", "late-bug.mjs", 5_000],
    ["a TypeError at that time", "late-bug.mjs", 1_400],
    ["a later exit for another reason", "late-exit.mjs", 0],
  ])("does not explain %s", async (_what, file, atMs) => {
    expect((await runOnFullDisk(file, atMs)).result.outcome).toBe("violated");
  });

  it.each([
    ["a later ENOSPC", "late-report.mjs"],
    ["an exit right after the failed write", "prompt-exit.mjs"],
  ])("explains %s, with a warning", async (_what, file) => {
    const { result } = await runOnFullDisk(file);
    expect(result.outcome).toBe("holds");
    expect(listWarnings(result).map(formatWarning).join()).toMatch(
      /because the disk of app was full .* to 1.500 s \(fault "disk-full"\)/,
    );
  });
});

describe("a service that exits while its server starts", () => {
  const runStack = (app: string, delayMs: number) =>
    run(`
      nodes: [{ name: db, run: ./server.mjs, env: { DELAY: ${delayMs} } }, { name: app, ${app} }]
      checks: []
      duration: 8s`);

  it("passes if it has a restart policy, and its exits are counted", async () => {
    const { result } = await runStack("run: ./waits.mjs, restart: on-failure", 1_000);
    const { tolerated = [] } = result.verdicts.find(({ checker }) => checker === "no-failed-exit") ?? {};
    expect(result.outcome).toBe("holds");
    expect(tolerated).toMatchObject([{ handling: "counted", disturbance: { kind: "start-up", nodes: ["db"] } }]);
  });

  it.each([
    ["without a restart policy", "run: ./waits.mjs", 1_000],
    ["if the server never comes up", "run: ./waits.mjs, restart: on-failure", 99_000],
    ["if it goes on exiting after that", "run: ./connects-and-fails.mjs, restart: on-failure", 1_000],
  ])("fails %s", async (_when, app, delayMs) => {
    expect((await runStack(app, delayMs)).result.outcome).toBe("violated");
  });
});

describe("a service without a restart policy, which a search has started again at 2 s", () => {
  it.each([
    ["may exit while its server is down", "waits.mjs", "1.5s", "holds"],
    ["may throw while its server is down", "awaits.mjs", "1.5s", "holds"],
    ["may not exit in a later outage", "polls.mjs", "14s", "violated"],
    ["may not exit for what its last process left", "starts-once.mjs", "14s", "violated"],
  ])("%s", async (_what, file, outageAt, outcome) => {
    const { result } = await run(`
      nodes: [{ name: db, run: ./server.mjs }, { name: app, run: ./${file}, after: db, restart: and-report }]
      faults: [{ kind: kill, node: app, at: 1s, for: 1s }, { kind: kill, node: db, at: ${outageAt}, for: 2s }]
      checks: []
      duration: 18s`);
    expect(result.outcome).toBe(outcome);
  });
});

describe("a file under run", () => {
  it.each(["test.py", "tool"])("is refused before the run if it is in another language: %s", async (file) => {
    const loading = load(`nodes: [{ run: ./server.mjs }]\nworkload: [{ run: ./${file} }]`);
    await expect(loading).rejects.toThrow(/is not a Node.js file[^]*make it a node with command/);
  });

  it("needs no extension", async () => {
    expect((await run("nodes: [{ run: ./www }]\nchecks: []\nduration: 1s")).result.outcome).toBe("holds");
  });
});
