import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, symlinkSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { testFolder } from "./e2e/run-cli.ts";

const BANNED = [
  ["no-restricted-globals", "export const now = Date.now();"],
  ["no-restricted-globals", "export const now = performance.now();"],
  ["no-restricted-globals", "setTimeout(() => 1, 1);"],
  ["no-restricted-globals", "setImmediate(() => 1);"],
  ["no-restricted-globals", "export const id = crypto.randomUUID();"],
  ["no-restricted-globals", "export const text = new Intl.NumberFormat().format(1);"],
  ["no-real-world-properties", "export const x = Math.random();"],
  ["no-real-world-properties", "export const x = Math.pow(2, 0.5);"],
  ["no-real-world-properties", "export const x = Math.log(2) + 1;"],
  ["no-real-world-properties", `export const x = Math["asinh"](2);`],
  ["no-real-world-properties", "export const { sin } = Math;"],
  ["no-real-world-properties", "process.nextTick(() => 1);"],
  ["no-unstable-syntax", "export const root = (x: number): number => x ** 0.5;"],
  ["no-unstable-syntax", "let x = 2; x **= 0.5; export const y = x;"],
  ["no-unstable-syntax", "export function keys(o: object): void { for (const key in o) { String(key); } }"],
  ["no-unstable-syntax", `export const order = "a".localeCompare("b");`],
  ["no-restricted-imports", `export { randomUUID } from "node:crypto";`],
  ["no-restricted-imports", `import { setTimeout as later } from "timers/promises"; export const x = later;`],
  ["no-floating-promises", "export async function f(): Promise<void> { await Promise.resolve(); }\nf();"],
  [
    "switch-exhaustiveness-check",
    `export function f(x: "a" | "b"): number { switch (x) { case "a": return 1; } return 2; }`,
  ],
  ["plain-code", "export const [a, b] = [1, 2];"],
].map(([rule = "", text = ""], i) => ({ rule, text, file: `src/sim/kernel/banned-${i}.ts` }));
const PERMITTED = {
  text: "export const now = Date.now() + performance.now() + Math.random();",
  file: "src/ports/defaults/system-clock.ts",
};

const folder = testFolder();
let diagnostics: { filename: string; code: string }[] = [];

// The project's own configuration, in a project that has only these files.
beforeAll(() => {
  for (const file of [".oxlintrc.json", "scripts/lint-rules.mjs", "tsconfig.json", "package.json"])
    cpSync(file, join(folder.path, file));
  symlinkSync(resolve("node_modules"), join(folder.path, "node_modules"));
  for (const { file, text } of [...BANNED, PERMITTED]) {
    mkdirSync(dirname(join(folder.path, file)), { recursive: true });
    folder.write(file, text);
  }
  const { stdout } = spawnSync("npx", ["oxlint", "--format", "json", "src"], { cwd: folder.path, encoding: "utf8" });
  ({ diagnostics } = JSON.parse(stdout));
});

/** A code is `plugin(rule)`. */
const rulesBrokenIn = (file: string) =>
  diagnostics.filter(({ filename }) => filename === file).map(({ code }) => /\((.*)\)/.exec(code)?.[1]);

describe("lint of simulated code", () => {
  it.each(BANNED)("finds $rule in: $text", ({ rule, file }) => {
    expect(rulesBrokenIn(file)).toContain(rule);
  });

  it("leaves the same code alone where the real world begins", () => {
    expect(rulesBrokenIn(PERMITTED.file)).toEqual([]);
  });
});
