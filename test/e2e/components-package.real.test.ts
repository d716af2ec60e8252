// The package faultline-components, installed from its tarball.
import { cpSync, lstatSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { publint } from "publint";
import ts from "typescript";
import { beforeAll, describe, expect, it } from "vitest";
import { install, packComponents, run } from "./npm.ts";
import { faultline, testFolder } from "./run-cli.ts";

const PARTS = ["circuit-breaker", "failure-detector", "hlc", "lock", "raft", "split-brain"];
/** Node.js itself requires the ES modules. This is the file that Jest gets. */
const COMMON_JS = "./node_modules/faultline-components/index.js";

const folder = testFolder();
const modules = join(folder.path, "node_modules");
let installed: string[];

beforeAll(() => {
  folder.write("package.json", '{ "type": "module" }');
  expect(install(folder.path, packComponents())).toMatchObject({ code: 0 });
  installed = readdirSync(modules, { recursive: true, encoding: "utf8" });
  symlinkSync(process.cwd(), join(modules, "faultline"), "junction");
  symlinkSync(resolve("node_modules/ioredis"), join(modules, "ioredis"), "junction");
});

function evaluate(script: string): unknown {
  folder.write(
    "script.mjs",
    `import { createRequire } from "node:module"; const require = createRequire(import.meta.url);\n${script}`,
  );
  const { code, text } = run(folder.path, [process.execPath, "script.mjs"]);
  expect(code, text).toBe(0);
  return JSON.parse(text);
}

it("installs alone, in under 1.1 MB of disk blocks, and publint has no complaint", async () => {
  expect(installed.filter((path) => !/^(faultline-components|\.package-lock\.json$)/.test(path))).toEqual([]);
  const blocks = installed.map((path) => Math.ceil(lstatSync(join(modules, path)).size / 4_096));
  expect(4_096 * blocks.reduce((sum, count) => sum + count)).toBeLessThan(1_100_000);
  const { messages } = await publint({ pkgDir: join(modules, "faultline-components"), pack: false, level: "warning" });
  expect(messages).toEqual([]);
});

it("has the exports of faultline/components in both formats, and Node.js loads one copy", () => {
  const seen = evaluate(`
    const missing = [];
    for (const part of ${JSON.stringify(PARTS)}) {
      const copies = [await import("faultline-components/" + part), require("${COMMON_JS}".replace("index", part)), require("${COMMON_JS}")];
      for (const name of Object.keys(await import("faultline/components/" + part)))
        if (!copies.every((copy) => name in copy)) missing.push(name);
    }
    const isOneCopy = require("faultline-components").RedisLock === (await import("faultline-components/lock")).RedisLock;
    console.log(JSON.stringify({ missing, isOneCopy }));`);
  expect(seen).toEqual({ missing: [], isOneCopy: true });
});

it("shares errors and events with the other format and with faultline", () => {
  const seen = evaluate(`
    const copies = [await import("faultline-components"), require("${COMMON_JS}"), await import("faultline/components")];
    const names = Object.keys(copies[0]).filter((name) => name.endsWith("Error") && name in copies[2]);
    const wrong = [];
    for (const made of names)
      for (const asked of names) {
        const isExpected = made === asked || copies[0][asked].isPrototypeOf(copies[0][made]);
        for (const maker of copies)
          for (const asker of copies)
            if (Object.create(maker[made].prototype) instanceof asker[asked] !== isExpected) wrong.push(made + " " + asked);
      }
    class Mine extends copies[0].FaultlineError {}
    const subclass = [new Mine("A", "") instanceof copies[1].FaultlineError, new copies[1].FaultlineError("A", "") instanceof Mine];
    const breakers = [];
    copies[2].subscribeToEvents((event) => event.point === "breaker.config" && breakers.push(event.fields.name));
    copies.forEach((copy, i) => new copy.CircuitBreaker({ name: "b" + i }));
    console.log(JSON.stringify({ hasErrors: names.length > 10, wrong, subclass, breakers }));`);
  expect(seen).toEqual({ hasErrors: true, wrong: [], subclass: [true, false], breakers: ["b0", "b1", "b2"] });
});

it.each([
  ["use.mts", ts.ModuleKind.NodeNext],
  ["use.cts", ts.ModuleKind.Node16],
  ["use.ts", ts.ModuleKind.CommonJS],
])("has types in %s, without those of Node.js", (name, module) => {
  const text = `import { CircuitBreaker } from "faultline-components";
    import { RedisLock } from "faultline-components/lock";
    export const wrong: number[] = [CircuitBreaker, RedisLock];`;
  // oxlint-disable-next-line typescript/no-deprecated -- Many projects still have this resolution.
  const older = { moduleResolution: ts.ModuleResolutionKind.Node10, ignoreDeprecations: "6.0" };
  const options = { module, target: ts.ScriptTarget.ES2022, types: [], strict: true, skipDefaultLibCheck: true };
  const program = ts.createProgram([join(folder.path, folder.write(name, text))], {
    ...options,
    ...(name === "use.ts" && older),
  });
  expect(ts.getPreEmitDiagnostics(program).map(({ messageText }) => messageText)).toEqual([
    "Type 'typeof CircuitBreaker' is not assignable to type 'number'.",
    "Type 'typeof RedisLock' is not assignable to type 'number'.",
  ]);
});

describe.each([
  ["import", 'import $1 from "faultline-components";'],
  ["require", 'const $1 = createRequire(import.meta.url)("faultline-components");'],
  ["commonjs", `const $1 = createRequire(import.meta.url)("${COMMON_JS.replace(".", "..")}");`],
])("examples/billing in the simulator, with the package by %s", (way, statement) => {
  beforeAll(() => {
    const example = join(folder.path, way);
    cpSync("examples/billing", example, { recursive: true });
    for (const name of readdirSync(example).filter((file) => file.endsWith(".ts"))) {
      const text = readFileSync(join(example, name), "utf8").replace(
        /import (\{[^}]*\}) from "faultline\/components";/,
        statement,
      );
      expect(text).not.toContain("faultline/components");
      writeFileSync(join(example, name), `import { createRequire } from "node:module"; ${text}`);
    }
  });

  it("fails the rule of the fence in its draft", { tags: way === "require" ? ["release"] : [] }, () => {
    const { code, stdout } = faultline(folder.path, ["run", `${way}/draft.yaml`, "--seed", "1", "--no-report"]);
    expect(stdout).toContain("no-stale-token failed");
    expect(stdout).toContain(`${way}/draft.ts:7  w1 checks the fence`);
    expect(code).toBe(1);
  });

  it("passes once it is fixed", { tags: "release" }, () => {
    const { code, stdout } = faultline(folder.path, ["run", `${way}/billing.yaml`, "--seed", "1", "--no-report"]);
    expect(code, stdout).toBe(0);
  });
});
