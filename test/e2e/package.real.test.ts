// The packed package, unpacked where no other package is installed.
import { mkdirSync, readdirSync, readFileSync, renameSync, statSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { emptyProject, install, pack, run } from "./npm.ts";
import { testFolder } from "./run-cli.ts";

const folder = testFolder();
const modules = join(folder.path, "node_modules");
const installed = join(modules, "faultline");
const bundled = join(folder.path, "bundled");
const { exports, dependencies } = JSON.parse(readFileSync("package.json", "utf8")) as {
  exports: Record<string, unknown>;
  dependencies: Record<string, string>;
};
const entries = Object.keys(exports)
  .filter((name) => !name.endsWith(".json"))
  .map((name) => `faultline${name.slice(1)}`);

function measureFolder(path: string) {
  const files = readdirSync(path, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return files.reduce((sum, { parentPath, name }) => sum + statSync(join(parentPath, name)).size, 0);
}

beforeAll(() => {
  mkdirSync(modules);
  expect(run(folder.path, ["tar", "-xzf", pack()])).toEqual({ code: 0, text: "" });
  renameSync(join(folder.path, "package"), installed);
  renameSync(join(installed, "node_modules"), bundled);
  folder.write("package.json", '{ "type": "module" }\n');
});

it("brings its own copies of its dependencies, so that none takes the place of an application's", () => {
  const own = readdirSync(bundled);
  // Users pass our arbitraries to their own fast-check.
  expect(Object.keys(dependencies).filter((name) => !own.includes(name))).toEqual(["fast-check"]);
});

it("unpacks to at most 18 MB", () => {
  expect(measureFolder(installed) + measureFolder(bundled)).toBeLessThanOrEqual(18_000_000);
});

it("takes at most 21 MB once it is installed, with all that it brings", () => {
  const project = emptyProject(join(folder.path, "project"));
  expect(install(project, pack())).toMatchObject({ code: 0 });
  expect(measureFolder(join(project, "node_modules"))).toBeLessThanOrEqual(21_000_000);
});

it("has components that need no other package", () => {
  const own = entries.filter((name) => /^faultline\/(components|programs|live)/.test(name));
  folder.write("components.js", own.map((name) => `import "${name}";\n`).join(""));
  expect(run(folder.path, ["node", "components.js"])).toEqual({ code: 0, text: "" });
});

it("draws the overview of a report without the installed d3-node", () => {
  folder.write("small.yaml", "name: small\nnodes: [{ program: ha-node, count: 3 }]\nduration: 1s\n");
  const { code } = run(folder.path, ["node", join(installed, "dist/cli/start.js"), "run", "small.yaml", "--seed", "1"]);
  expect(code).toBe(0);
  expect(readFileSync(join(folder.path, "reports/small-1/overview.svg"), "utf8")).toContain("<svg");
});

it("has types that a strict compiler accepts, for every export", () => {
  for (const name of [...Object.keys(dependencies), "@types", "vitest"])
    symlinkSync(resolve("node_modules", name), join(modules, name));
  const reexports = entries.map((name, i) => `export * as entry${i} from "${name}";\n`);
  folder.write(
    "user.ts",
    `${reexports.join("")}
    import { defineScenario, runScenario } from "faultline";
    const base = { name: "typed", duration: "1s", nodes: [{ program: "redis" }] } as const;
    export const scenario = defineScenario({
      ...base,
      nodes: [...base.nodes],
      workload: [{ kind: "http", target: "http://app", steps: [{ request: "GET /" }] }],
      faults: [{ kind: "redis-slow", by: "1s", at: "1s" }],
    });
    export const { result } = await runScenario(scenario, { seed: 1 });
    import type { HeldLock, PingFailureDetector, WriteFence } from "faultline/components";
    declare const lock: HeldLock, fence: WriteFence, pings: PingFailureDetector;
    await fence.restoreWriteAccess(lock.fencing);
    pings.lastHeartbeatFrom("n2");
    // @ts-expect-error -- The result has its own type, and not any.
    export const digest: number = result.digest;
    // @ts-expect-error -- The keys of a pack's workload have their types.
    defineScenario({ ...base, nodes: [], workload: [{ kind: "http", steps: 7 }] });
    `,
  );
  const compilerOptions = {
    strict: true,
    skipLibCheck: false,
    declaration: true,
    emitDeclarationOnly: true,
    module: "nodenext",
    target: "esnext",
    types: ["node"],
  };
  for (const exactOptionalPropertyTypes of [true, false]) {
    const config = { compilerOptions: { ...compilerOptions, exactOptionalPropertyTypes }, files: ["user.ts"] };
    folder.write("tsconfig.json", JSON.stringify(config));
    const { text } = run(folder.path, ["node", resolve("node_modules/typescript7/bin/tsc"), "-p", "."]);
    // The declarations of other packages may have errors of their own.
    const ours = text.split("\n").filter((line) => /^(user\.ts|node_modules\/faultline\/|error)/.test(line));
    expect(ours).toEqual([]);
  }
  expect(readFileSync(join(folder.path, "user.d.ts"), "utf8")).toContain("export declare const scenario");
});
