// The packed package under other package managers and runtimes.
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { linkPackages, pack, run } from "./npm.ts";
import { faultline, testFolder } from "./run-cli.ts";

const DRAFT = ["run", "billing/draft.yaml", "--seed", "1", "--no-report"];
const folder = testFolder();

/** A new project beside the tools. @returns it, and the path of one of their files. */
function prepare(name: string, tool: string): { project: string; path: string } {
  const [tools, project] = ["tools", "project"].map((part) => join(folder.path, name, part)) as [string, string];
  for (const path of [tools, project]) mkdirSync(path, { recursive: true });
  expect(linkPackages(tools, "other-tools")).toMatchObject({ code: 0 });
  writeFileSync(join(project, "package.json"), '{ "type": "module" }');
  cpSync("examples/billing", join(project, "billing"), { recursive: true });
  return { project, path: join(tools, "node_modules", tool) };
}

function expectDraftToFail(text: string): void {
  const digest = /digest \w+/.exec(faultline(process.cwd(), DRAFT.with(1, "examples/billing/draft.yaml")).stdout)?.[0];
  expect(text).toContain("no-stale-token failed");
  expect(text).toContain(digest);
}

describe.skipIf(process.platform !== "linux" || process.arch !== "x64")("on Linux x86-64", { timeout: 900_000 }, () => {
  const { version } = JSON.parse(readFileSync("node_modules/ioredis/package.json", "utf8")) as { version: string };

  it("a node imports its packages under Yarn Plug'n'Play, with the digest of npm", () => {
    const { project, path } = prepare("yarn", "@yarnpkg/cli-dist/bin/yarn.js");
    const env = {
      YARN_ENABLE_TELEMETRY: "0",
      YARN_ENABLE_IMMUTABLE_INSTALLS: "false",
      YARN_GLOBAL_FOLDER: join(folder.path, "yarn", "global"),
      YARN_NPM_REGISTRY_SERVER: run(project, ["npm", "config", "get", "registry"]).text.trim(),
    };
    const yarn = (...args: string[]) => run(project, [process.execPath, path, ...args], env);
    writeFileSync(join(project, "yarn.lock"), "");
    const added = yarn("add", "--dev", `faultline@file:${pack()}`, `ioredis@${version}`);
    expect(added.code, added.text).toBe(0);
    expect(readFileSync(join(project, ".pnp.cjs"), "utf8")).toContain("ioredis");
    expectDraftToFail(yarn("faultline", ...DRAFT).text);
  });

  it("pnpm installs the tarball, and a node runs with the digest of npm", () => {
    const { project, path } = prepare("pnpm", "@pnpm/exe.linux-x64/pnpm");
    const store = ["--store-dir", join(folder.path, "pnpm", "store")];
    expect(run(project, [path, "add", "-D", pack(), `ioredis@${version}`, ...store])).toMatchObject({ code: 0 });
    expectDraftToFail(run(project, [path, "exec", "faultline", ...DRAFT]).text);
  });

  it.each([
    ["Bun", "@oven/bun-linux-x64/bin/bun", []],
    ["Deno", "@deno/linux-x64-glibc/deno", ["-A", "--no-check"]],
  ])("%s runs built-in programs, and refuses a run node by name", (name, tool, flags) => {
    const { project, path } = prepare(name, tool);
    mkdirSync(join(project, "node_modules"));
    symlinkSync(process.cwd(), join(project, "node_modules", "faultline"));
    writeFileSync(
      join(project, "nodes.test.js"),
      `import { test } from "node:test";
       import { simulate } from "faultline";
       test("built in", () => simulate({ nodes: [{ program: "ha-node", count: 3 }] }, async (sim) => void (await sim.until(() => sim.leader()))));
       test("a file", () => simulate({ nodes: [{ name: "ledger", run: "./billing/ledger.ts" }] }, (sim) => sim.sleep("1s")));`,
    );
    const quiet = { DO_NOT_TRACK: "1", DENO_NO_UPDATE_CHECK: "1" };
    const { text } = run(project, [path, "test", ...flags, "./nodes.test.js"], quiet);
    expect(text).toMatch(/1 pass[^]*1 fail/);
    expect(text).toContain(`run nodes need Node.js, and this is ${name}.`);
  });
});
