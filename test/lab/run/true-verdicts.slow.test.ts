import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { checkUp } from "../../../src/runner/checkup.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import type { LoadedScenario } from "../../../src/lab/scenario/model.ts";
import { measureWireBytes } from "../../../src/sim/network/link-bandwidth.ts";
import { programFiles } from "../../sim/node/loader/hosted-world.ts";

/** A scenario in a new folder; by default one node runs `app.mjs`. */
async function load(files: Record<string, string>, keys: object = {}): Promise<LoadedScenario> {
  const scenario = { name: "case", duration: "5s", nodes: [{ run: "./app.mjs" }], ...keys };
  const [loaded] = await loadFile(join(programFiles({ ...files, "case.json": JSON.stringify(scenario) }), "case.json"));
  return loaded!;
}

describe("limits", () => {
  it("apply to each event, so many slow callbacks are no hang", async () => {
    const app = `import { pbkdf2Sync } from "node:crypto";
      for (let i = 1; i <= 100; i++) setTimeout(() => pbkdf2Sync("a", "b", 15000, 32, "sha512"), i);`;
    const loaded = await load({ "app.mjs": app }, { limits: { cpuPerEvent: "200ms" } });
    expect((await runScenario(loaded, { seed: "1" })).result).toMatchObject({ outcome: "holds", endTime: 5_000_000 });
  });

  it("leave a run undecided, whatever its faults and expectations have missed", async () => {
    const loaded = await load(
      { "app.mjs": "setInterval(() => {}, 1);" },
      {
        limits: { events: 50 },
        faults: [{ kind: "kill", node: "n1", at: "4s" }],
        expect: [{ node: "n1", state: { process: "down" }, by: "5s" }],
      },
    );
    const { result } = await runScenario(loaded, { seed: "1" });
    expect(result).toMatchObject({ exitCode: 3, error: { message: expect.stringContaining("limits.events") } });
  });
});

describe("a pattern with nested repetition", () => {
  const nodes = [{ run: "./app.mjs", observe: { role: "^(?:\\w+\\s?)*I am (leader|follower)$" } }];

  it("works on harmless lines", async () => {
    const loaded = await load({ "app.mjs": `console.log("I am leader");` }, { nodes });
    const { trace } = await runScenario(loaded, { seed: "1", keepTrace: true });
    expect([...trace!]).toContainEqual(expect.objectContaining({ key: "role", value: "leader" }));
  });

  it("is an error of the scenario when it does not end, however often the line is printed", async () => {
    const app = `for (let i = 0; i < 100; i++) console.log("a".repeat(60) + "!");`;
    await expect(runScenario(await load({ "app.mjs": app }, { nodes }), { seed: "1" })).rejects.toMatchObject({
      name: "ScenarioError",
      message: expect.stringContaining("(?:\\w+\\s?)*I am"),
    });
  });
});

describe("stacks", () => {
  const files = {
    "node_modules/lib/index.js": "exports.call = (work) => [1].map(work)[0];",
    "app.mjs": `import { call } from "lib"; import fs from "node:fs";
console.log(call(function make() { return new Error("mine"); }).stack);
console.log((await fetch("http://n1:1234").catch((error) => error)).stack);
try { fs.readFileSync(); } catch (error) { console.log(error.stack.replace(/: .*/, "")); }
const error = new Error("last"); void error.stack; throw error;`,
  };

  it("have only the program's frames for the program, and real paths in findings", async () => {
    const { result, trace } = await runScenario(await load(files), { seed: "1", keepTrace: true });
    const lines = [...trace!].flatMap((one) =>
      one.kind === "point" && one.name === "stdout" ? one.fields["text"] : [],
    );
    expect(lines).toEqual([
      "Error: mine",
      "    at make (app.mjs:2:43)",
      "    at exports.call (node_modules/lib/index.js:1:30)",
      "    at app.mjs:2:13",
      "TypeError: fetch failed",
      "TypeError [ERR_INVALID_ARG_TYPE]",
      "    at app.mjs:4:10",
    ]);
    expect(result.errors?.[0]?.place).toMatch(/faultline-host-.*app\.mjs:5:15$/);
  });
});

it("doctor finds no leak when a node with an open connection is killed", async () => {
  const app = `import net from "node:net";
    net.createServer((socket) => socket.resume()).listen(80);
    setTimeout(() => net.connect(80, "n1").on("error", () => {}), 100);`;
  const keys = { nodes: [{ run: "./app.mjs", count: 2 }], faults: [{ kind: "kill", node: "n2", at: "1s" }] };
  expect((await checkUp(await load({ "app.mjs": app }, keys), { seed: "1" })).leaks).toEqual([]);
});

it("bandwidth charges a packet its bytes, not their JSON", () => {
  const segment = { type: "tcp.data", sport: 1, dport: 2, seq: 0, ack: 0, win: 0, data: "\0".repeat(1_000) };
  expect(measureWireBytes(segment)).toBe(1_040);
});
