import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { programFiles } from "../../sim/node/loader/hosted-world.ts";

const KEEP = "const keep = setInterval(() => {}, 60000);";
const FILES = {
  "plain.js": `${KEEP} process.on("exit", () => console.log("exit"));`,
  "graceful.js": `${KEEP} process.on("SIGTERM", () => setTimeout(() => { process.exitCode = 3; clearInterval(keep); }, 2000));`,
  "stubborn.js": `${KEEP} process.on("SIGTERM", () => {});`,
  "v1.js": `${KEEP} console.log("v1", process.env.A, process.env.B);`,
  "new/v2.js": `${KEEP} console.log("v2", process.env.A, process.env.B);`,
};

/** Runs a scenario file; `events` has the printed lines, and the process states after the first start. */
async function run(nodes: string, ...faults: string[]) {
  const yaml = `name: stops\nduration: 30s\nnodes: [${nodes}]\nfaults: [${faults.join(", ")}]\n`;
  const [loaded] = await loadFile(join(programFiles({ ...FILES, "case.yaml": yaml }), "case.yaml"));
  const { result, trace } = await runScenario(loaded!, { seed: "1", keepTrace: true });
  const events = [...trace!].flatMap((record) => {
    const head = `${record.time / 1e6} ${record.node}`;
    if (record.kind === "point" && record.name === "stdout") return `${head} ${String(record.fields["text"])}`;
    if (record.kind !== "state" || record.key !== "process" || record.time === 0) return [];
    const { reason, code, signal } = record.fields;
    return [head, reason, code ?? signal].join(" ").trim();
  });
  return { result, events };
}

describe("stop", () => {
  it.each([
    ["{ run: ./plain.js }", ["1 n1 stop SIGTERM", "2 n1 restart"]],
    ["{ run: ./graceful.js }", ["3 n1 stop 3", "3 n1 restart"]],
    ["{ run: ./stubborn.js }", ["11 n1 stop SIGKILL", "11 n1 restart"]],
    ["{ program: redis }", ["1 n1 stop 0", "2 n1 restart"]],
  ])("ends %s without failing the run, and starts it again once it has ended", async (nodes, expected) => {
    const { result, events } = await run(nodes, "{ kind: stop, node: n1, at: 1s, for: 1s }");
    expect(events).toEqual(expected);
    expect(result.outcome).toBe("holds");
  });

  it("reaches a paused process when it resumes, or kills it after grace", async () => {
    const { events } = await run(
      "{ run: ./plain.js, count: 2 }",
      "{ kind: pause, node: n1, at: 1s, for: 2s }",
      "{ kind: pause, node: n2, at: 1s, for: 9s }",
      "{ kind: stop, nodes: [all], grace: 4s, at: 2s }",
    );
    expect(events.filter((event) => event.includes("stop"))).toEqual(["3 n1 stop SIGTERM", "6 n2 stop SIGKILL"]);
  });

  it("leaves a node down that another fault killed during its grace", async () => {
    const faults = ["{ kind: stop, node: n1, at: 1s, for: 5s }", "{ kind: kill, node: n1, at: 2s }"];
    expect((await run("{ run: ./stubborn.js }", ...faults)).events).toEqual(["2 n1 kill"]);
  });
});

describe("how: stop", () => {
  it.each([
    ["restart, nodes: [all], down: 1s", ["3 n1 stop 3", "3 n2 stop 3", "4 n1 restart", "4 n2 restart"]],
    [
      "rolling-restart, nodes: [all], down: 1s, gap: 5s",
      ["3 n1 stop 3", "4 n1 restart", "11 n2 stop 3", "12 n2 restart"],
    ],
    [
      "restart-loop, node: n1, down: 1s, up: 1s, for: 5s",
      ["3 n1 stop 3", "4 n1 restart", "7 n1 stop 3", "7 n1 restart"],
    ],
  ])("counts the down time of %s from the end of the process", async (fault, expected) => {
    const { events } = await run("{ run: ./graceful.js, count: 2 }", `{ kind: ${fault}, how: stop, at: 1s }`);
    expect(events).toEqual(expected);
  });
});

describe("an upgrade", () => {
  const nodes = "{ run: ./v1.js, count: 2, env: { A: a, B: b } }";
  const upgrade =
    "{ kind: rolling-restart, nodes: [all], down: 1s, gap: 1s, run: ./new/v2.js, env: { B: '{id}' }, at: 1s }";

  it("lasts over later restarts, and its file is hashed", async () => {
    const { result, events } = await run(nodes, upgrade, "{ kind: restart, node: n1, down: 1s, at: 9s }");
    expect(events.filter((event) => / v\d/.test(event))).toEqual([
      "0 n1 v1 a b",
      "0 n2 v1 a b",
      "2 n1 v2 a n1",
      "4 n2 v2 a n2",
      "10 n1 v2 a n1",
    ]);
    expect(Object.keys(result.files ?? {}).some((file) => file.endsWith("new/v2.js"))).toBe(true);
  });

  it("has the same digest in another folder", async () => {
    expect((await run(nodes, upgrade)).result.digest).toBe((await run(nodes, upgrade)).result.digest);
  });

  it.each([
    ["a missing file", nodes, "run: ./v3.js", "SCENARIO_RUN_FILE"],
    ["a node that runs no file", `${nodes}, { program: redis }`, "env: { A: b }", "SCENARIO_UPGRADE_TARGET"],
    ["grace without a stop", nodes, "grace: 1s", "only with how: stop"],
  ])("rejects %s", async (_name, groups, fields, error) => {
    await expect(run(groups, `{ kind: restart, nodes: [all], down: 1s, ${fields}, at: 1s }`)).rejects.toThrow(error);
  });
});
