import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { parse } from "yaml";
import { run } from "../../../src/cli/init.ts";
import { completePackage, newPackage } from "../../../src/adopt/init/package-file.ts";
import { TEMPLATES } from "./new-project.ts";
import { loadScenarios } from "../../../src/cli/scenario-files.ts";
import { loadConfig } from "../../../src/cli/config/load-config.ts";
import { withSlashes } from "../../../src/text/paths.ts";

const FLAGS = { boot: true, deploy: false, "dry-run": false };

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "faultline-init-"));
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(root, { recursive: true });
});

const at = (path: string): string => join(root, path);
const read = (path: string): string => readFileSync(at(path), "utf8");

/** Its output, without the colours that a terminal or CI would get. */
async function init(dryRun = false, folder = root): Promise<string> {
  let told = "";
  vi.spyOn(process.stdout, "write").mockImplementation((text) => {
    told += String(text);
    return true;
  });
  expect(await run({ folder, from: undefined, ...FLAGS, "dry-run": dryRun })).toBe(0);
  vi.restoreAllMocks();
  return stripVTControlCharacters(told);
}

describe("a new project", () => {
  it("has a scenario, a test, a config file, a workflow and a package.json", async () => {
    await init();
    const files = readdirSync(root, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    const paths = files.map((entry) => withSlashes(join(entry.parentPath, entry.name).slice(root.length + 1)));
    expect(paths.toSorted()).toEqual(["package.json", ...TEMPLATES.map(({ path }) => path)].toSorted());
    expect(JSON.parse(read("package.json"))).toMatchObject({
      private: true,
      type: "module",
      scripts: { test: "vitest run" },
      devDependencies: { vitest: "^4.1.0" },
    });
  });

  it("has files that are right", async () => {
    await init();
    await expect(loadScenarios([at("scenarios")])).resolves.toHaveLength(2);
    expect(await loadConfig(at("faultline.config.ts"), root)).toMatchObject({
      scenarios: [withSlashes(at("scenarios"))],
    });
    expect(parse(read(".github/workflows/faultline.yml"))).toHaveProperty("jobs.scenarios.steps");
    // The tests name scenarios that are there.
    for (const test of readdirSync(at("test")))
      expect(existsSync(at(/scenario: "(.*)"/.exec(read(`test/${test}`))?.[1] ?? "?"))).toBe(true);
  });

  it("ends with the tutorials for a cluster and for a service", async () => {
    const pages = [...(await init()).matchAll(/node_modules\/faultline\/(\S+)$/gm)].map(([, page]) => page);
    expect(pages).toEqual(["docs/start/simulate-a-cluster.md", "docs/start/test-a-worker.md"]);
  });

  it("is only told with --dry-run", async () => {
    const told = await init(true);
    for (const { path } of TEMPLATES) expect(told).toContain(path);
    expect(told).toContain("Nothing was written.");
    expect(readdirSync(root)).toEqual([]);
  });

  it.each([
    ["/x/My Project", "my-project"],
    ["/x/..hidden", "hidden"],
    ["/x/---", "scenarios"],
  ])("in %s is called %s", (folder, name) => {
    expect(JSON.parse(newPackage(folder, "1.0.0"))).toMatchObject({ name });
  });
});

describe("a project in a repository", () => {
  const git = (line: string) => execFileSync("git", line.split(" "), { cwd: root, stdio: "ignore" });
  const COMMIT = "-c user.name=a -c user.email=a@example.com commit --allow-empty -m first";

  it.each([
    ["master", ["init -b master"]],
    ["master", ["init -b master", COMMIT, "checkout -b feature"]],
    ["trunk", ["init -b trunk"]],
    ["release/2", ["init -b main", "symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/release/2"]],
  ])("runs its workflow on %s after %j", async (branch, commands) => {
    commands.forEach(git);
    await init();
    expect(parse(read(".github/workflows/faultline.yml"))).toHaveProperty("on.push.branches", [branch]);
  });

  it("has its workflow at the top, if it is in a subfolder", async () => {
    git("init");
    expect(await init(false, at("apps/svc"))).toContain("../../.github/workflows/faultline-apps-svc.yml  written");
    expect(existsSync(at("apps/svc/.github"))).toBe(false);
    const text = read(".github/workflows/faultline-apps-svc.yml");
    expect(parse(text)).toMatchObject({
      defaults: { run: { "working-directory": "apps/svc" } },
      jobs: { scenarios: { name: "scenarios (apps/svc)" } },
    });
    expect(text).toContain("path: apps/svc/reports/shards");
    expect(text).toMatch(/^ +apps\/svc\/reports\n +!apps\/svc\/reports\/\*\*\/trace\.bin$/m);
    expect(text).not.toMatch(/^ +!?reports/m);
  });

  it("is installed with the package manager of its workspace", async () => {
    git("init");
    writeFileSync(at("pnpm-workspace.yaml"), "packages: [svc]");
    writeFileSync(at("pnpm-lock.yaml"), "");
    mkdirSync(at("svc"));
    writeFileSync(at("svc/package.json"), "{}");
    await init(false, at("svc"));
    expect(read(".github/workflows/faultline-svc.yml")).toContain(
      "- run: npm install --global --force corepack && corepack enable && pnpm install\n",
    );
  });

  it("writes nothing outside a folder that the repository ignores", async () => {
    git("init");
    writeFileSync(at(".gitignore"), "scratch/\n");
    await init(false, at("scratch/svc"));
    expect(existsSync(at(".github"))).toBe(false);
    expect(existsSync(at("scratch/svc/.github/workflows/faultline.yml"))).toBe(true);
  });
});

describe("a project that is there", () => {
  it("is entered by a line that a shell takes, whatever its folder is called", async () => {
    const plain = withSlashes(at("plain"));
    expect(await init(false, plain)).toContain(`  cd ${plain.includes(" ") ? `"${plain}"` : plain}\n`);
    expect(await init(false, withSlashes(at("it's mine")))).toContain(`  cd "${withSlashes(at("it's mine"))}"\n`);
  });

  it("keeps every file, and hears of each", async () => {
    mkdirSync(at("scenarios"));
    for (const path of ["scenarios/leader-crash.yaml", "faultline.config.json", ".gitignore"])
      writeFileSync(at(path), "mine");
    const told = await init();
    for (const path of ["scenarios/leader-crash.yaml", "faultline.config.json", ".gitignore"])
      expect(read(path)).toBe("mine");
    expect(existsSync(at("faultline.config.ts"))).toBe(false);
    expect(told).toMatch(/– faultline\.config\.json {2}exists and is unchanged/);
    expect(told).toMatch(/– \.gitignore {2}.*consider adding reports\//);
    expect(existsSync(at("test/leader-crash.test.ts"))).toBe(true);
  });

  it("lacks nothing the second time", async () => {
    await init();
    const before = read("package.json");
    const told = await init();
    expect(told).not.toContain("✓");
    expect(read("package.json")).toBe(before);
  });

  it("gets the scripts and packages it lacks, with its own kept and its indentation", () => {
    const text = '{\n\t"name": "shop",\n\t"scripts": { "test": "jest" },\n\t"dependencies": { "vitest": "4.0.0" }\n}\n';
    const change = completePackage(text, "package.json", "git+https://example.com/f.git");
    expect(change.added).toEqual(['script "test:faults"', 'script "sweep"', "faultline"]);
    expect(change.kept).toEqual(['script "test"']);
    expect(change.text).toMatch(/^{\n\t"name": "shop",\n\t"scripts": {\n\t\t"test": "jest",/);
    expect(JSON.parse(change.text ?? "")).toMatchObject({
      scripts: { test: "jest", sweep: "faultline sweep" },
      dependencies: { vitest: "4.0.0" },
      devDependencies: { faultline: "git+https://example.com/f.git" },
    });
    expect(completePackage(change.text ?? "", "package.json", "git+https://example.com/f.git").text).toBeUndefined();
  });

  it("gets a test in place of the one that npm init writes where there is none", async () => {
    const none = 'echo "Error: no test specified" && exit 1';
    writeFileSync(at("package.json"), JSON.stringify({ type: "commonjs", scripts: { test: none } }));
    expect(await init()).toContain("  npm test\n");
    expect(JSON.parse(read("package.json"))).toMatchObject({ type: "commonjs", scripts: { test: "vitest run" } });
  });

  it("is told how to run the new test where npm test is another runner's", async () => {
    writeFileSync(at("package.json"), JSON.stringify({ scripts: { test: "jest" }, devDependencies: { vitest: "4" } }));
    expect(await init()).toContain("  npx vitest run\n");
  });

  it.each(["not JSON", "[]", "7"])(
    "is refused with a package.json that is %s, before anything is written",
    async (text) => {
      writeFileSync(at("package.json"), text);
      await expect(run({ folder: root, ...FLAGS })).rejects.toThrow("INIT: The file is not a JSON object.");
      expect(readdirSync(root)).toEqual(["package.json"]);
    },
  );

  it("is refused when it is a file", async () => {
    writeFileSync(at("file"), "");
    await expect(run({ folder: at("file"), ...FLAGS })).rejects.toThrow("The path is a file");
  });
});
