import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { loadStoredRun } from "../../../src/cli/stored-run.ts";
import { defineScenario, hosted } from "../../../src/index.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { ScenarioError } from "../../../src/lab/scenario/problems.ts";
import { withSlashes } from "../../../src/text/paths.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-run-"));
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, text: string): string {
  const path = join(folder, name);
  mkdirSync(join(path, ".."), { recursive: true });
  writeFileSync(path, text);
  return path;
}

/** Node and text of each line that programs of a scenario file print. */
async function printed(path: string): Promise<readonly string[]> {
  const [loaded] = await loadFile(path);
  const { result, trace } = await runScenario(loaded!, { seed: "1", keepTrace: true });
  expect(result.error).toBeUndefined();
  return [...trace!].flatMap((record) =>
    record.kind === "point" && record.name === "stdout" ? `${record.node}: ${String(record.fields["text"])}` : [],
  );
}

async function problemsOf(path: string): Promise<readonly string[]> {
  try {
    await loadFile(path);
  } catch (error) {
    if (error instanceof ScenarioError)
      return error.problems.map(({ code, message, expected }) => `${code}: ${message} Expected ${expected}.`);
  }
  return [];
}

describe("nodes that run a file", () => {
  it("run it as written beside the scenario, with variables and arguments", async () => {
    write(
      "app/worker.js",
      "setTimeout(() => console.log(process.env.NAME, process.env.OTHERS, process.env.PORT, process.argv.slice(2).join()), 10);",
    );
    const path = write(
      "app/one.yaml",
      `name: one
nodes: [{ run: ./worker.js, count: 3, env: { NAME: "{id}", OTHERS: "{peers}", PORT: 80 }, args: ["--id", "{id}", 7] }]
checks: []
duration: 1s`,
    );
    expect(await printed(path)).toEqual([
      "n1: n1 n2,n3 80 --id,n1,7",
      "n2: n2 n1,n3 80 --id,n2,7",
      "n3: n3 n1,n2 80 --id,n3,7",
    ]);
  });

  it("are named in code as in data, and their files are hashed", async () => {
    write("code/worker.ts", "import { text } from './text.ts'; const say: string = text; console.log(say);");
    write("code/text.ts", "export const text = 'typed';");
    const path = write(
      "code/two.ts",
      `import { defineScenario } from "faultline";
export default defineScenario({ name: "two", nodes: [{ run: "./worker" }], checks: [], duration: "1s" });`,
    );
    expect(await printed(path)).toEqual(["n1: typed"]);
    const [loaded] = await loadFile(path);
    const { result } = await runScenario(loaded!, { seed: "1" });
    const place = withSlashes(relative(".", join(folder, "code")));
    expect(result.files).toEqual({
      [`${place}/text.ts`]: expect.stringMatching(/^[0-9a-f]{64}$/) as string,
      [`${place}/worker.ts`]: expect.stringMatching(/^[0-9a-f]{64}$/) as string,
    });
  });

  it("run a file that is no scenario for itself, and never on this machine", async () => {
    const path = write(
      "server.js",
      "process.title = 'a server'; const load = { nodes: 1, duration: 2 }; module.exports = { load }; console.log('up');",
    );
    expect(await printed(path)).toEqual(["n1: up"]);
    expect(process.title).not.toBe("a server");
  });

  it("still loads a scenario without defineScenario", async () => {
    write("plain/worker.js", "console.log('plain')");
    write(
      "plain/made.mjs",
      "export default { name: 'made', nodes: [{ run: './worker.js' }], checks: [], duration: '1s' };",
    );
    const path = write("plain/again.mjs", "export { default } from './made.mjs';");
    expect(await printed(path)).toEqual(["n1: plain"]);
  });

  it.each([
    ["{ run: ./gone.js }", /^SCENARIO_RUN_FILE: File .*gone\.js not found/],
    ["{ run: ./server.js, program: redis }", /either program or run/],
    ["{ count: 2 }", /either program or run/],
    ["{ program: redis, env: { A: b } }", /no such key without run/],
  ])("refuses %s", async (group, expected) => {
    write("server.js", "");
    const path = write("bad.yaml", `name: bad\nnodes: [${group}]\nduration: 1s`);
    expect((await problemsOf(path)).join("\n")).toMatch(expected);
  });
});

describe("files of one name", () => {
  it("are programs of their own", () => {
    const [a, b] = ["a", "b"].map((value) => hosted({ run: write(`${value}/same.js`, "") }));
    const scenario = { name: "same", duration: "1s", nodes: [{ program: a! }, { program: b! }, { program: a! }] };
    expect(defineScenario(scenario).nodes.map(({ program }) => program)).toEqual(["same.js", "same.js#2", "same.js"]);
  });
});

describe("a program made by hosted", () => {
  it("has its files in the result too", async () => {
    write("made/worker.js", "");
    const path = write(
      "made/in-code.ts",
      `import { defineScenario, hosted } from "faultline";
export default defineScenario({ name: "in-code", nodes: [{ program: hosted({ run: "./worker.js" }) }], checks: [], duration: "1s" });`,
    );
    const [loaded] = await loadFile(path);
    const { result } = await runScenario(loaded!, { seed: "1" });
    expect(Object.keys(result.files ?? {})).toEqual([withSlashes(relative(".", join(folder, "made/worker.js")))]);
  });
});

describe("a stored run", () => {
  it("is only made again with the files that its nodes ran", async () => {
    const worker = write("stored/worker.js", "console.log(1)");
    const path = write("stored/one.yaml", "name: one\nnodes: [{ run: ./worker.js }]\nchecks: []\nduration: 1s");
    const [loaded] = await loadFile(path);
    const { result } = await runScenario(loaded!, { seed: "1" });
    const stored = write("stored/result.json", JSON.stringify(result));
    expect((await loadStoredRun(stored, undefined)).seed).toBe("1");
    writeFileSync(worker, "console.log(2)");
    await expect(loadStoredRun(stored, undefined)).rejects.toThrow(/worker\.js has changed since/);
  });
});
