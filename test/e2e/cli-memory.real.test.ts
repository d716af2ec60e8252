import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { faultline, testFolder } from "./run-cli.ts";

const folder = testFolder();

function runWith(program: string): ReturnType<typeof faultline> {
  folder.write("app.js", `console.log("up"); let kept = []; setInterval(() => { ${program} }, 10);`);
  folder.write(
    "leak.yaml",
    'name: leak\nnodes: [{ run: ./app.js, observe: { app: "^(up)" } }]\nchecks: [{ always: { app: up } }]\nduration: 1s\n',
  );
  const args = ["run", "leak.yaml", "--seed", "7", "--no-report", "--output-file.junit=junit.xml"];
  return faultline(folder.path, args, { NODE_OPTIONS: "--max-old-space-size=128" });
}

it("ends a run that fills the heap as not decided, with scenario, seed and its JUnit file", () => {
  const { code, stdout } = runWith("kept.push(new Array(5e5).fill(1.5));");
  expect(code).toBe(3);
  expect(stdout).toMatch(/Scenario "leak" with seed 7 ran out of memory .* NODE_OPTIONS=--max-old-space-size=256/);
  expect(readFileSync(join(folder.path, "junit.xml"), "utf8")).toContain('type="OUT_OF_MEMORY"');
});

it("lets a run pass that only makes garbage", () => {
  expect(runWith("kept = [new Array(5e5).fill(1.5), ...kept.slice(0, 8)];").code).toBe(0);
});
