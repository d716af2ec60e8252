import { execFileSync } from "node:child_process";
import { realpathSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { programFiles } from "../sim/node/loader/hosted-world.ts";
import { MODULE_CASES } from "../sim/node/loader/module-cases.ts";

describe("what hosted programs are expected to print is what node prints", () => {
  it.each(MODULE_CASES)("$name", ({ files, prints }) => {
    const folder = realpathSync(programFiles(files));
    const printed = execFileSync(process.execPath, [join(folder, Object.keys(files)[0] ?? "")], { encoding: "utf8" });
    expect(printed.replaceAll(folder, ".").trimEnd().split("\n")).toEqual(prints);
  });
});
