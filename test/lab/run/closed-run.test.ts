import { describe, expect, it } from "vitest";
import { runScenario } from "../../../src/index.ts";
import { project } from "../stack/project.ts";

const pack = (name: string) =>
  `import { definePack, defineProgram } from "faultline";
   export const program = defineProgram("${name}", ({ observer }) => observer.state("from", "${name}"));
   definePack({ name: "${name}", programs: [program] });`;
const redis = (state: string) =>
  `import { registerProgram, defineProgram } from "faultline";
   registerProgram(defineProgram("redis", ({ observer }) => observer.state("from", "${state}")));`;

const { load } = project({
  "shared.ts": pack("shared"),
  "first.ts": 'import "./shared.ts";',
  "second.ts": 'export { program } from "./shared.js";',
  "types.ts": 'import type { program } from "./shared.ts";\n// import "./shared.ts";',
  "factory.ts": 'import { definePack } from "faultline"; export const make = (name) => definePack({ name });',
  "maker.ts": 'import { make } from "./factory.ts"; make("made");',
  "bystander.ts": 'import "./factory.ts";',
  "one.ts": redis("one"),
  "other.ts": redis("other"),
});
const using = (files: string, program = "redis") =>
  load(`${files === "" ? "" : `use: [${files}]\n`}nodes: [{ program: ${program} }]\nduration: 1s`);
const packsOf = async (files: string) => [...(await using(files)).scenario.catalog.code.pack.keys()];

describe("the catalog of a scenario", () => {
  it("has what its files import, also where another scenario evaluated that module", async () => {
    expect(await packsOf("./first.ts")).toContain("shared");
    expect(await packsOf("./second.ts")).toContain("shared");
  });

  it("has nothing of a neighbour", async () => {
    await using("./first.ts");
    expect(await packsOf("./maker.ts")).toContain("made");
    for (const files of ["", "./types.ts", "./bystander.ts"])
      expect((await packsOf(files)).filter((name) => ["shared", "made"].includes(name))).toEqual([]);
    await expect(using("", "shared")).rejects.toThrow('Unknown program "shared"');
  });

  it("may give a name another meaning than its neighbour does", async () => {
    const all = [await using("./one.ts"), await using("./other.ts"), await using("")];
    const digests = [];
    for (const loaded of all) digests.push((await runScenario(loaded, { seed: "1" })).result.digest);
    expect(new Set(digests).size).toBe(3);
    await expect(using("./one.ts, ./other.ts")).rejects.toThrow("SCENARIO_DUPLICATE_NAME");
  });
});
