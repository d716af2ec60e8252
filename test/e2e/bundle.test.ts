import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it } from "vitest";
import { programFrames } from "../../src/lab/run/stack-frames.ts";
import { mappedStack } from "../../src/live/process-end.ts";
import { listSources } from "./bundle.ts";
import { faultline, testFolder } from "./run-cli.ts";

const folder = testFolder();
const scripts = readdirSync("dist", { recursive: true, encoding: "utf8" })
  .filter((name) => name.endsWith(".js"))
  .map((name) => resolve("dist", name))
  .map((path) => ({ path, sources: listSources(pathToFileURL(path).href) }));
const sources = scripts.flatMap((script) => script.sources);

describe("the bundle", () => {
  it("has each module once", () => {
    expect(sources).toContain("src/examine/examine.ts");
    expect(sources).toHaveLength(new Set(sources).size);
  });

  it("shows a frame of a chunk exactly if it shows frames of the chunk's sources", () => {
    const isShown = (path: string): boolean => programFrames(`at f (${resolve(path)}:1:1)`).length > 0;
    const wrong = scripts.flatMap(({ path, sources: own }) =>
      own.filter((source) => (source.startsWith("src/") && isShown(source)) !== isShown(path)),
    );
    expect(wrong).toEqual([]);
    expect(isShown("src/components/raft/raft-node.ts")).toBe(true);
    expect(isShown("src/examine/examine.ts")).toBe(false);
  });

  it("has source maps that lead to the line of an error", async () => {
    const { Rng } = (await import(
      pathToFileURL("dist/sim/kernel/rng.js").href
    )) as typeof import("../../src/sim/kernel/rng.ts");
    const error = await Promise.resolve()
      .then(() => new Rng("no seed!"))
      .catch((thrown: unknown) => thrown);
    const [, file = "", line] = /\((.*rng\.ts):(\d+):\d+\)/.exec(mappedStack(error)) ?? [];
    expect(readFileSync(file, "utf8").split("\n")[Number(line) - 1]).toContain("throw new");
  });

  it("has stack traces with the lines of a chunk whose bytecode is kept", async () => {
    const { createCatalog } = (await import(
      pathToFileURL("dist/catalog/catalog.js").href
    )) as typeof import("../../src/catalog/catalog.ts");
    const { findWorkload } = (await import(
      pathToFileURL("dist/lab/pack/lookups.js").href
    )) as typeof import("../../src/lab/pack/lookups.ts");
    const error = await Promise.resolve()
      .then(() => findWorkload({ catalog: createCatalog() } as never, "none"))
      .catch((thrown: unknown) => thrown as Error);
    const [, chunk = "", chunkLine] = /\((file:.*\.js):(\d+):\d+\)/.exec((error as Error).stack ?? "") ?? [];
    const code = readFileSync(new URL(chunk), "utf8");
    expect(code).toContain("compileChunk");
    expect(code.split("\n")[Number(chunkLine) - 1]).toContain("throw new RangeError(`Unknown workload");
    const [, file = "", line] = /\((.*lookups\.ts):(\d+):\d+\)/.exec(mappedStack(error)) ?? [];
    expect(readFileSync(file, "utf8").split("\n")[Number(line) - 1]).toContain("Unknown workload");
  });

  it("has the licence of each package in it", () => {
    const packages = new Set(sources.flatMap((source) => /.*node_modules\/([^/]+)/.exec(source)?.[1] ?? []));
    const sections = readFileSync(join("dist", "packages", "LICENSES.txt"), "utf8").split(/\n\n(?=== )/);
    expect(packages).toContain("zod");
    for (const name of packages)
      expect(
        sections.find((section) => section.includes(`== ${name} `)),
        name,
      ).toMatch(
        /Permission is hereby granted|Permission to use|Redistribution and use|Apache License|Blue Oak Model License/,
      );
  });

  it("explains a wrong option in English in any locale", () => {
    const { code, stderr } = faultline(folder.path, ["run", "x.yaml", "--sed", "7"], { LC_ALL: "de_DE.UTF-8" });
    expect([code, stderr]).toEqual([
      2,
      'Unknown option or argument "sed". Did you mean --seed?\nTry: faultline --help\n',
    ]);
  });

  it("checks the version of Node.js before it loads anything else", () => {
    const imports = (path: string): string[] =>
      [...readFileSync(path, "utf8").matchAll(/^import .*"(\..*)";$/gm)].map(([, name = ""]) =>
        resolve(path, "..", name),
      );
    const first = imports(resolve("dist/cli/start.js"));
    expect(first.flatMap((path) => listSources(pathToFileURL(path).href))).toEqual(["src/ports/node-version.ts"]);
    expect(first.flatMap(imports)).toEqual([]);
  });
});
