import { spawnSync } from "node:child_process";
import { cpSync, globSync, mkdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { TEMPLATES } from "../../adopt/init/new-project.ts";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { sweep } from "../../../src/search/sweep/sweep.ts";
import { faultline, testFolder } from "../../e2e/run-cli.ts";
import { findPlanted, findPlantedInFiles, PLANTED } from "./planted.ts";
import { globFiles } from "../../../src/runner/files/glob-files.ts";

const folder = testFolder();
const at = (path: string): string => join(folder.path, path);
const read = (path: string): string => readFileSync(at(path), "utf8");

/** Runs a command, and checks its exit code and that it prints no secret. */
function run(line: string, code: number): string {
  const outcome = faultline(folder.path, line.split(" "), { GITHUB_STEP_SUMMARY: at("reports/summary.md") });
  const printed = outcome.stdout + outcome.stderr;
  expect(outcome.code, printed).toBe(code);
  expect(findPlanted(printed), line).toEqual([]);
  return printed;
}

type Steps = readonly { readonly uses?: string; readonly with?: { readonly path?: string } }[];
const workflow = parse(TEMPLATES.find(({ path }) => path.startsWith(".github/"))?.text ?? "") as {
  jobs: { scenarios: { steps: Steps } };
};
const action = parse(readFileSync("action.yml", "utf8")) as { runs: { steps: Steps } };

/** The files that the first upload among some steps selects. */
function listUploaded(steps: Steps): string[] {
  const { path = "" } = steps.find(({ uses }) => uses?.startsWith("actions/upload-artifact"))?.with ?? {};
  const patterns = path.replaceAll("${{ steps.run.outputs.reports }}", "reports");
  return globFiles(
    patterns
      .trim()
      .split("\n")
      .flatMap((pattern) => [pattern, `${pattern}/**`]),
    folder.path,
  ).map((file) => join(folder.path, file));
}

const reporters = (name: string): string =>
  `--reporter default,github ${["junit", "json", "jsonl", "html"].map((one) => `--output-file.${one}=reports/${name}.${one}`).join(" ")}`;

beforeAll(() => {
  cpSync("test/lab/secrets/service", folder.path, { recursive: true });
  symlinkSync(resolve("node_modules"), at("node_modules"));
  const failing = read("careless.yaml").replace("name: careless", "name: failing");
  const fault = '{ kind: crash, node: mail, at: { before: "api -> mail POST /send", nth: 2 } }';
  folder.write("failing.yaml", `${failing}faults: [${fault}]\n`);
  // PostgreSQL makes a run ten times as slow, so one scenario alone has it.
  const init = "CREATE TABLE users (name text, password text, api_token text)";
  const stored = read("careless.yaml")
    .replace(
      "name: careless\nnodes:",
      `name: stored\nnodes:\n  - { name: db, program: postgres, config: { user: app, init: "${init}" } }`,
    )
    .replace("env: {", "env: { USES_DB: 1,");
  folder.write("stored.yaml", stored.replace("expect: 201", "expect: 200"));
  folder.write("careless.ts", `export default ${JSON.stringify(parse(read("careless.yaml")))};\n`);
  mkdirSync(at("reports"));
});

describe("a service that is careless with its secrets", { timeout: 300_000 }, () => {
  it("has them masked by every command", () => {
    expect(run(`run failing.yaml --logs --verify ${reporters("run")}`, 1)).toContain("postgres://app:•••@db/app");
    run("run failing.yaml --seed 2 --bare", 1);
    run("run stored.yaml --logs --json", 1);
    run("report reports/stored-1 --format html,text,otlp,ndjson,chrome-trace,shiviz", 0);
    run("report reports/failing-1 --json --format html,text,otlp,ndjson,chrome-trace,shiviz", 0);
    run("diff reports/failing-1 reports/failing-2 --json", 1);
    expect(run("replay reports/failing-1 --json", 1)).toContain("the same run");
    run("show failing.yaml --json", 0);
    run("shrink reports/failing-1 --runs 4", 0);
    for (const shard of [1, 2])
      run(`sweep failing.yaml --seeds 1..2 --shard ${shard}/2 --workers 1 ${reporters("sweep")}`, 1);
    expect(run(`explore careless.ts --seeds 1..4 --workers 1 ${reporters("explore")}`, 1)).toContain("replay");
  });

  it("has the values of an envFile masked whatever their names, and its records kept from git and other users", () => {
    folder.write("plain.env", "LICENSE=madeUp-05-4a7d\nBOT=123456:madeUp-06\nMODE=production\n");
    folder.write(
      "plain.mjs",
      `await fetch(\`http://api/bot\${process.env.BOT}/send?key=madeUp-08\`, { method: "POST", body: '{"pw":"madeUp-10"}' });
       throw new Error(JSON.stringify(process.env));`,
    );
    folder.write(
      "plain.yaml",
      `name: plain
nodes:
  - { name: api, program: http-stub, config: { routes: { POST /*: {} } } }
  - { name: app, run: ./plain.mjs, envFile: plain.env, after: api }
duration: 1s`,
    );
    const printed = run("run plain.yaml --reports own", 1);
    const shared = [printed, read("own/plain-1/result.json"), read("own/plain-1/origins.json")].join();
    expect(shared).not.toContain("madeUp");
    expect(shared).toContain("production");
    expect(read("own/.gitignore")).toBe("*\n");
    expect(statSync(at("own/plain-1/trace.bin")).mode & 0o777).toBe(0o600);
  });

  it("has them masked by the doctor", () => {
    const program =
      "console.log(process.env.JWT_SECRET, (JSON.calls = (JSON.calls ?? 0) + 1)); Promise.reject(process.env.JWT_SECRET);";
    folder.write("drifts.mjs", program.replaceAll("JSON", "Object.getPrototypeOf(async () => {})"));
    folder.write(
      "drifts.yaml",
      read("careless.yaml")
        .replace("server.mjs", "drifts.mjs")
        .replace(/workload:[^]*/, "duration: 1s\n"),
    );
    expect(run("doctor drifts.yaml --json", 4)).toMatch(/here .*•••[^]*there .*•••/);
  });

  it("has them masked in the journal of a search", async () => {
    const journal = at("journal.jsonl");
    await sweep(await loadFile(at("careless.yaml")), { seeds: "1..4", plans: "search", journal });
    expect(read("journal.jsonl")).toContain("postgres://app:•••@db/app");
    expect(findPlantedInFiles([journal])).toEqual([]);
  });

  it("has them masked by a search under vitest", () => {
    const from = JSON.stringify(resolve("dist/integrations/vitest/index.js"));
    const options = '{ scenario: "careless.yaml", runs: 8, shrinkRuns: 2, reports: false }';
    folder.write("search.test.mjs", `import { explore } from ${from};\nexplore("careless", ${options});\n`);
    const { stdout, stderr } = spawnSync(process.execPath, [resolve("node_modules/vitest/vitest.mjs"), "run"], {
      cwd: folder.path,
      encoding: "utf8",
      env: { PATH: process.env["PATH"] ?? "", NO_COLOR: "1" },
    });
    expect(stderr).toMatch(/postgres:\/\/app:•••@db\/app[^]*JWT_SECRET: .*•••/);
    expect(findPlanted(stdout + stderr)).toEqual([]);
  });

  it("has none in the upload of the action or of the first workflow", () => {
    const uploaded = listUploaded(action.runs.steps);
    expect(listUploaded(workflow.jobs.scenarios.steps)).toEqual(uploaded);
    const names = uploaded.map((path) => path.replace(/.*\//, ""));
    const kinds = "result.json origins.json timeline.html overview.svg diff.html sweep.json summary.md run.ndjson";
    expect(names).toEqual(expect.arrayContaining(kinds.split(" ")));
    expect(findPlantedInFiles(uploaded)).toEqual([]);
  });

  it("has all of them in the records, which stay", () => {
    expect(findPlantedInFiles([at("reports/stored-1/trace.bin")])).toHaveLength(PLANTED.length + 1);
  });

  describe("with the upload alone", () => {
    beforeAll(() => {
      for (const path of listUploaded(action.runs.steps)) {
        const copy = at(relative(at("reports"), path).replace(/^/, "download/"));
        mkdirSync(dirname(copy), { recursive: true });
        cpSync(path, copy);
      }
      rmSync(at("reports/explore-careless"), { recursive: true });
    });

    it("replays a run and a finding", () => {
      const [finding = ""] = globSync("download/explore-*/*/result.json", { cwd: folder.path });
      for (const path of ["download/failing-1", finding])
        expect(run(`replay ${path} --no-report`, 1)).toContain("the same run");
      expect(run(`shrink ${finding} --runs 1`, 0)).toMatch(/wrote .*\.ts/);
    });

    it("merges the shards into the bytes of a whole sweep", () => {
      const shards = [1, 2].map((shard) => `download/sweep-failing-shard-${shard}-of-2`);
      run(`merge ${shards.join(" ")} --out merged.json`, 1);
      run("sweep failing.yaml --seeds 1..2 --workers 1", 1);
      expect(read("merged.json")).toBe(read("reports/sweep-failing/sweep.json"));
    });

    it("finds it the same as the stored run", () => {
      expect(run("diff download/failing-1 reports/failing-1", 0)).toContain("the same run");
    });

    it("refuses a replay after the secret has changed, which the records still allow", () => {
      writeFileSync(at("failing.yaml"), read("failing.yaml").replace("inlineJwt9Pa4Uc", "another1Secret"));
      expect(run("replay download/failing-1 --no-report", 2)).toMatch(/RESULT_MASKED[^]*trace\.bin.*failing\.yaml/);
      expect(run("replay reports/failing-1 --no-report", 1)).toContain("the same run");
    });
  });

  it("warns if a report cannot know the values of a file", () => {
    rmSync(at("secrets.env"));
    expect(faultline(folder.path, ["report", "reports/failing-2"]).stderr).toContain("secrets.env is missing here");
  });
});
