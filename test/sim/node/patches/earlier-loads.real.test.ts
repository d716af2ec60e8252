// What Node.js loads once in a real process must not show in a run. Each case needs a process of its own.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import { programFiles } from "../loader/hosted-world.ts";

/** Runs a program twice, with some code of the test before each run. */
function runTwice(program: string, before: readonly [string, string] = ["", ""]) {
  const run = join(programFiles({ "main.mjs": program }), "main.mjs");
  const scenario = { name: "loads", nodes: [{ name: "n1", run }], duration: "1s" };
  const print = `console.log((await runScenario(${JSON.stringify(scenario)}, { seed: "1" })).result.digest);`;
  const script = `import { runScenario } from "${pathToFileURL("dist/index.js").href}"; ${before.map((code) => code + print).join("")}`;
  const { stdout, stderr } = spawnSync(process.execPath, ["--input-type=module", "-e", script], { encoding: "utf8" });
  return { digests: stdout.trim().split("\n"), stderr };
}

it("gives a FormData the same boundary, also if the test has loaded undici", () => {
  const program = `console.log(new Response(new FormData()).headers.get("content-type"), Math.random());`;
  const { digests } = runTwice(program);
  expect(digests).toEqual([expect.stringMatching(/^\w+$/), digests[0]]);
  expect(runTwice(program, [`new Response("x");`, ""]).digests).toEqual(digests);
});

it("prints no warning of a deprecated module on the real console", () => {
  const { digests, stderr } = runTwice(`import "node:punycode"; import "node:sys";`);
  expect(stderr).toBe("");
  expect(digests).toHaveLength(2);
});
