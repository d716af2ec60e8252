// The package faultline-components, installed from its tarball.
import { cpSync, lstatSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { publint } from "publint";
import ts from "typescript";
import { beforeAll, describe, expect, it } from "vitest";
import { emptyProject, install, packComponents, run } from "./npm.ts";
import { faultline, testFolder } from "./run-cli.ts";

const { exports, version } = JSON.parse(readFileSync("package.json", "utf8")) as { exports: object; version: string };
/** `""`, `"/lock"` and so on. */
const PARTS = Object.keys(exports).flatMap((path) => /^\.\/components(.*)/.exec(path)?.[1] ?? []);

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

it("installs alone, in under 1.5 MB of disk blocks, and publint has no complaint", async () => {
  expect(installed.filter((path) => !/^(faultline-components|\.package-lock\.json$)/.test(path))).toEqual([]);
  const blocks = installed.map((path) => Math.ceil(lstatSync(join(modules, path)).size / 4_096));
  expect(4_096 * blocks.reduce((sum, count) => sum + count)).toBeLessThan(1_500_000);
  const { messages } = await publint({ pkgDir: join(modules, "faultline-components"), pack: false, level: "warning" });
  expect(messages).toEqual([]);
});

it("has exactly the exports of faultline/components and the default ports, in one copy", () => {
  const seen = evaluate(`
    const list = (module) => Object.keys(module).filter((name) => !["default", "module.exports"].includes(name));
    const defaults = list(await import("faultline-components/defaults"));
    const different = [];
    for (const part of ${JSON.stringify(PARTS)}) {
      const expected = new Set([...list(await import("faultline/components" + part)), ...(part === "" ? defaults : [])]);
      for (const copy of [await import("faultline-components" + part), require("faultline-components" + part)])
        different.push(...expected.symmetricDifference(new Set(list(copy))));
    }
    const isOneCopy = require("faultline-components").RedisLock === (await import("faultline-components/lock")).RedisLock;
    console.log(JSON.stringify({ different, isOneCopy, defaults: defaults.sort() }));`);
  const manual = /`faultline-components\/defaults` has (.*)/.exec(
    readFileSync("docs/components/index.md", "utf8"),
  )![1]!;
  const defaults = [...manual.matchAll(/`([A-Z]\w+)`/g)].map(([, name]) => name!).sort();
  expect(seen).toEqual({ different: [], isOneCopy: true, defaults });
});

it("installs from a committed tarball under the name faultline, also by npm ci, and runs the examples that need nothing else", () => {
  const project = emptyProject(join(folder.path, "vendored"));
  const tarball = `vendor/faultline-components-${version}.tgz`;
  cpSync(packComponents(), join(project, tarball));
  expect(install(project, `faultline@file:./${tarball}`)).toMatchObject({ code: 0 });
  expect(run(project, ["npm", "ci", "--offline"])).toMatchObject({ code: 0 });
  expect(readdirSync(join(project, "node_modules"))).toEqual([".package-lock.json", "faultline"]);

  const covered = readdirSync("examples/components").filter(
    (name) => !/from "(?!faultline\/components|node:)/.test(readFileSync(join("examples/components", name), "utf8")),
  );
  expect(covered.length).toBeGreaterThan(3);
  for (const name of covered) {
    cpSync(join("examples/components", name), join(project, name.replace(".ts", ".mts")));
    const { code, text } = run(project, [process.execPath, name.replace(".ts", ".mts")]);
    expect(code, `${name}: ${text}`).toBe(0);
  }
});

it("shares errors and events with faultline", () => {
  const seen = evaluate(`
    const copies = [await import("faultline-components"), await import("faultline/components")];
    const names = Object.keys(copies[0]).filter((name) => name.endsWith("Error") && name in copies[1]);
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
    copies[1].subscribeToEvents((event) => event.point === "breaker.config" && breakers.push(event.fields.name));
    copies.forEach((copy, i) => new copy.CircuitBreaker({ name: "b" + i }));
    console.log(JSON.stringify({ hasErrors: names.length > 10, wrong, subclass, breakers }));`);
  expect(seen).toEqual({ hasErrors: true, wrong: [], subclass: [true, false], breakers: ["b0", "b1"] });
});

it.each([
  ["use.mts", ts.ModuleKind.NodeNext],
  ["use.cts", ts.ModuleKind.Node16],
  ["use.ts", ts.ModuleKind.CommonJS],
])("has types in %s, without those of Node.js", (name, module) => {
  const text = `import { CircuitBreaker } from "faultline-components";
    import { RedisLock } from "faultline-components/lock";
    import type { LiteFSSettingsDict } from "faultline-components/settings";
    // @ts-expect-error -- The types of zod are there.
    export const settings: LiteFSSettingsDict = { ENABLED: 7 };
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

  it("fails the rule of the fence in its draft", () => {
    const { code, stdout } = faultline(folder.path, ["run", `${way}/draft.yaml`, "--seed", "1", "--no-report"]);
    expect(stdout).toContain("no-stale-token failed");
    expect(stdout).toContain(`${way}/draft.ts:7  w1 checks the fence`);
    expect(code).toBe(1);
  });

  it("passes once it is fixed", () => {
    const { code, stdout } = faultline(folder.path, ["run", `${way}/billing.yaml`, "--seed", "1", "--no-report"]);
    expect(code, stdout).toBe(0);
  });
});
