import { execFileSync, spawnSync } from "node:child_process";
import { realpathSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { EXIT_CASES } from "../sim/node/loader/exit-cases.ts";
import { programFiles } from "../sim/node/loader/hosted-world.ts";
import { MODULE_CASES } from "../sim/node/loader/module-cases.ts";
import { RUNTIME_CASES } from "../sim/node/loader/runtime-cases.ts";

describe("what hosted programs are expected to print is what node prints", () => {
  it.each(MODULE_CASES)("$name", ({ files, prints }) => {
    const folder = realpathSync(programFiles(files));
    const printed = execFileSync(process.execPath, [join(folder, Object.keys(files)[0] ?? "")], { encoding: "utf8" });
    expect(printed.replaceAll(folder, ".").trimEnd().split("\n")).toEqual(prints);
  });
});

describe("hosted programs are expected to end as node ends them", () => {
  it.each(EXIT_CASES)("$name", ({ source, prints, code = 0 }) => {
    const cwd = programFiles({ "main.mjs": source });
    const { stdout, status } = spawnSync(process.execPath, ["main.mjs"], { cwd, encoding: "utf8", timeout: 20_000 });
    expect({ prints: stdout.split("\n").filter(Boolean), code: status }).toEqual({ prints, code });
  });
});

describe("threads, contexts and other parts of the runtime are expected to work as in node", () => {
  it.each(RUNTIME_CASES)("$name", ({ files, env = {}, prints }) => {
    const options = { cwd: programFiles(files), env, encoding: "utf8", timeout: 20_000 } as const;
    const printed = execFileSync(process.execPath, [Object.keys(files)[0] ?? ""], options);
    expect(printed.trimEnd().split("\n")).toEqual(prints);
  });
});
