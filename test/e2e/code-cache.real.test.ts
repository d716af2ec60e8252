import { execFile } from "node:child_process";
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { programFiles } from "../sim/node/loader/hosted-world.ts";

const FILES = {
  "main.mjs": `
    import { version } from "./typed.ts";
    import common from "./common.cjs";
    console.log(version, await common.load(), common.trace());`,
  "typed.ts": `export const version: string = "v1"; export const password = "hunter2-in-source";`,
  "package.json": `{ "type": "module" }`,
  "late.mjs": `export default "late1";`,
  "common.cjs": `
    exports.load = async () => (await import("./late.mjs")).default + " common1";
    exports.trace = function () { return new Error("here").stack.replaceAll("\\n", ""); };
    // ${"Large enough to be worth saving. ".repeat(2_000)}`,
};
const COMMAND = `
  const { runScenario } = await import(process.env.DIST + "/examine/examine.js");
  const printed = [];
  const listeners = [{ triggers: ["point:stdout"], on: ({ fields }) => printed.push(fields.text) }];
  const scenario = { name: "cached", nodes: [{ run: "./main.mjs" }], duration: "1s" };
  const { result } = await runScenario(scenario, { seed: "1", listeners });
  console.log(JSON.stringify({ digest: result.digest, printed }));`;

/** A project with a cache folder of its own. Each run is a new process. */
function project() {
  const folder = programFiles(FILES);
  const cache = join(folder, "cache", "faultline", "code");
  const run = async (more = {}) => {
    const env = { XDG_CACHE_HOME: join(folder, "cache"), TMPDIR: folder, DIST: resolve("dist"), ...more };
    const args = ["--input-type=module", "--eval", COMMAND];
    const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: folder, env });
    return JSON.parse(stdout) as { digest: string; printed: string[] };
  };
  const entries = () => readdirSync(cache).map((name) => join(cache, name));
  return { folder, cache, run, entries };
}

describe("compiled code on disk", () => {
  it("changes no digest, whether it is missing, written twice at once, used or damaged", async () => {
    const { cache, run, entries } = project();
    const plain = await run({ FAULTLINE_CODE_CACHE: "off" });
    expect([plain.printed, existsSync(cache)]).toEqual([[expect.stringMatching(/^v1 late1 common1 .*cjs:3:/)], false]);
    expect(await Promise.all([run(), run()])).toEqual([plain, plain]);

    const inodes = () => entries().map((path) => statSync(path).ino);
    const written = inodes();
    expect(written).toHaveLength(5);
    expect([await run(), inodes()]).toEqual([plain, written]);
    for (const path of entries()) expect(readFileSync(path).includes("hunter2")).toBe(false);

    for (const path of entries()) writeFileSync(path, readFileSync(path).fill(7, 100, 104));
    expect(await run()).toEqual(plain);
    expect(inodes()).not.toEqual(written);
  });

  it("is not used for a changed file of the same size and time", async () => {
    const { folder, run } = project();
    await run();
    for (const name of ["typed.ts", "late.mjs", "common.cjs"] as const) {
      const { atime, mtime } = statSync(join(folder, name));
      writeFileSync(join(folder, name), FILES[name].replace('1"', '2"'));
      utimesSync(join(folder, name), atime, mtime);
    }
    expect((await run()).printed[0]).toMatch(/^v2 late2 common2 /);
  });

  it("is not used by a version of Faultline that rewrites modules in another way", async () => {
    const { folder, run } = project();
    const DIST = join(folder, "other", "dist");
    cpSync("dist", DIST, { recursive: true, filter: (path) => !/\.(map|d\.ts)$/.test(path) });
    cpSync("package.json", join(DIST, "../package.json"));
    symlinkSync(resolve("node_modules"), join(DIST, "../node_modules"));
    for (const name of readdirSync(DIST, { recursive: true, encoding: "utf8" }).filter((one) => one.endsWith(".js"))) {
      const text = readFileSync(join(DIST, name), "utf8");
      const head = /function rewriteModule\((\w+)\) \{/;
      if (head.test(text)) writeFileSync(join(DIST, name), text.replace(head, `$& $1 = $1.replace("late1", "other");`));
    }
    await run();
    expect((await run({ DIST })).printed[0]).toMatch(/^v1 other common1 /);
  });

  it("is not kept in a folder that others can write", async () => {
    const { cache, run, entries } = project();
    mkdirSync(cache, { recursive: true, mode: 0o700 });
    chmodSync(cache, 0o777);
    expect([(await run()).printed.length, entries()]).toEqual([1, []]);
  });
});
