import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { builtOf, isBuildCurrent } from "./built-modules.ts";
import { testFolder } from "./e2e/run-cli.ts";

const root = testFolder().path;

function write(path: string, second: number): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), "");
  utimesSync(join(root, path), second, second);
}

const INPUTS = ["src/sim/deep/one.ts", "src/bundled.ts", "tsconfig.json", "tsconfig.build.json"];
const LAST_BUILT = "dist/report/viewer/start.js";
for (const path of [...INPUTS, "dist/sim/deep/one.js", "dist/removed.js"]) write(path, 1);

it("takes a build for current only until one of its inputs changes", () => {
  expect(isBuildCurrent(root)).toBe(false);
  for (const [i, path] of INPUTS.entries()) {
    write(LAST_BUILT, 10 * i + 2);
    expect(isBuildCurrent(root)).toBe(true);
    write(path, 10 * i + 3);
    expect(isBuildCurrent(root), path).toBe(false);
  }
});

it("replaces only sources that exist and were built", () => {
  expect(builtOf(root, join(root, "src/sim/deep/one.ts"))).toBe(join(root, "dist/sim/deep/one.js"));
  for (const path of ["src/bundled.ts", "src/removed.ts", "tsconfig.json"])
    expect(builtOf(root, join(root, path)), path).toBeUndefined();
});
