// Pull requests whose harmful lines are known, among harmless ones.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, statSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, it } from "vitest";
import type { Blame } from "../../../src/results/regression.ts";
import { CLI, createFolder } from "../folder.ts";

const FILES = {
  ".gitignore": "node_modules\nreports\ndist\ntmp\nsummary.md\n",
  "package.json": '{ "type": "module", "dependencies": { "left-pad": "1.0.0" } }',
  "config.js": `export const config = {
  lockMs: 3_000,
  everyMs: 5_000,
  backoff: 1,
};
`,
  "bank.js": `export async function getRates() {
  const response = await fetch("http://bank/rates", {
    signal: AbortSignal.timeout(1_000),
  });
  return response.text();
}
`,
  "worker.js": `import { Redis } from "ioredis";
import { getRates } from "./bank.js";
import { config } from "./config.js";
const DELAY_MAX = 5_000;
const redis = new Redis("redis://redis").on("error", () => {});
let failures = 0;
async function refresh() {
  try {
    const rates = await getRates();
    if (await redis.set("lock", crypto.randomUUID(), "PX", config.lockMs, "NX")) {
      await redis.hset("rates", "EUR", rates);
      await redis.del("lock");
    }
    failures = 0;
  } catch {
    failures++;
  }
  setTimeout(refresh, Math.min(DELAY_MAX, config.everyMs * config.backoff ** failures));
}
await refresh();
`,
};

/** A repository whose main has accepted some rows, with harmless edits in its working tree. */
function createBranch(rows: string, { build = "" } = {}) {
  const folder = createFolder({
    ...FILES,
    ...(build && { "faultline.config.json": JSON.stringify({ build }) }),
    "rates.yaml": `nodes:
  - { name: redis, program: redis }
  - { name: worker, run: ./${build && "dist/"}worker.js, after: redis }
  - { name: bank, program: http-stub, config: { routes: { GET /rates: { body: "1" } } } }
incidents: { only: [${rows}], timings: 3 }
duration: 20s`,
  });
  const { path, run, edit, write } = folder;
  const shell = (line: string) => execFileSync("sh", ["-c", line], { cwd: path, stdio: "pipe" });
  const commit = () => shell("git add -A && git -c user.name=a -c user.email=a@example.com commit -qm change");
  write("node_modules/.keep", "");
  symlinkSync(resolve("node_modules/ioredis"), join(path, "node_modules/ioredis"));
  shell(build);
  expect(run("run rates.yaml --update --no-report").code).toBe(0);
  shell("git init -qb main");
  commit();
  for (const file of ["bank.js", "worker.js"]) edit(file, "getRates", "fetchRates");
  edit("bank.js", "1_000", "900");
  edit("worker.js", "await refresh", 'console.log("started");\nawait refresh');
  const blame = (flags = "--base main") => {
    const { code, stdout } = run(`run rates.yaml --json --no-report ${flags}`);
    expect(code).toBe(1);
    const { hunks, ...rest } = JSON.parse(stdout).suite.causes[0].blame as Blame;
    return { ...rest, places: hunks.map(({ file, line }) => `${file}:${line}`) };
  };
  const slowDown = () => {
    edit("config.js", "backoff: 1", "backoff: 20");
    edit("worker.js", "MAX = 5_000", "MAX = 50_000");
  };
  return { ...folder, shell, commit, blame, slowDown };
}

const listFiles = (path: string) =>
  readdirSync(path, { recursive: true, encoding: "utf8" })
    .filter((name) => !/^(reports|summary)/.test(name))
    .map((name) => `${name} ${statSync(join(path, name)).mtimeMs}`);

describe("run --base", () => {
  it("names a longer lock on the console, in an annotation and on the page, and changes no file", () => {
    const { path, run, edit, read } = createBranch("worker is killed");
    edit("config.js", "3_000", "30_000");
    // Its neighbours are in the same hunk.
    edit("config.js", "= {", "= { // Times are in ms.");
    edit("config.js", "5_000", "5000");
    const before = listFiles(path);
    const { code, text } = run("run rates.yaml --base main --reporter default,github");
    expect(code).toBe(1);
    expect(text).toMatch(
      /in the distributed lock\n[^]*caused by config.js:2, 1 of 6 hunks\n.*3_000,\n.*30_000,\n.*no longer worse/,
    );
    expect(text).toMatch(/^::error file=config.js,line=2,/m);
    const page = read(/report (\S+timeline.html)/.exec(text)![1]!);
    expect(page).toMatch(/<h1.*rose from .* because of config.js:2<[^]*<b>main<[^]*<b>this branch</);
    expect(page).not.toContain("Every rule passed");
    expect(listFiles(path)).toEqual(before);
  });

  it("finds two lines that are harmful only together, through the source map of a bundle", () => {
    const build = `node "${resolve("node_modules/rolldown/bin/cli.mjs")}" worker.js -d dist -s --external ioredis`;
    const { slowDown, shell, blame, write } = createBranch("bank is unreachable", { build });
    slowDown();
    shell(build);
    expect(blame()).toMatchObject({ status: "proven", places: ["config.js:4", "worker.js:4"] });
    write("faultline.config.json", '{ "build": "echo error: no compiler; exit 1" }');
    expect(blame().conclusion).toMatch(/main does not build .*: error: no compiler/);
    write("faultline.config.json", "{}");
    expect(blame().conclusion).toMatch(/dist\/worker.js is not in git, so main needs a build/);
  });

  it("gives one message for two rows, with both ends of a moved timer", () => {
    const { run, edit } = createBranch("bank is unreachable, bank refuses connections");
    const [timer] = / {2}setTimeout.*\n/.exec(FILES["worker.js"])!;
    edit("worker.js", timer, "");
    edit("worker.js", "  } catch", `  ${timer}  } catch`);
    const { stdout } = run("run rates.yaml --base main --no-report --reporter default,github");
    expect(stdout.match(/^✗ .* got worse$/gm)).toHaveLength(1);
    expect(stdout).toMatch(
      /new failure: work-resumes[^]*caused by worker.js:15 and worker.js:19,[^]*1 more row got worse/,
    );
    expect(stdout.match(/^::error file=\S+?,line=\d+/gm)).toEqual(
      [15, 19].map((line) => `::error file=worker.js,line=${line}`),
    );
  });

  it("removes its folder when the terminal closes during a build", async () => {
    const { path, env, slowDown, write } = createBranch("bank is unreachable");
    slowDown();
    write("tmp/.keep", "");
    const child = spawn(process.execPath, [CLI, "run", "rates.yaml", "--base", "main", "--no-report"], {
      cwd: path,
      env: { ...env, TMPDIR: join(path, "tmp"), FAULTLINE_BUILD: "kill -HUP $PPID; sleep 40" },
      stdio: "ignore",
    });
    expect(await once(child, "close")).toEqual([129, null]);
    expect(readdirSync(join(path, "tmp")).join()).not.toContain("faultline-base");
  });

  it("keeps the verdict, and says why it blames nothing", async () => {
    const { path, env, slowDown, blame, commit, edit, shell, write } = createBranch("bank is unreachable");
    slowDown();
    expect(blame("--base mian").conclusion).toMatch(/git knows no commit "mian"/);
    expect(blame("--base main --base-timeout 1ms").conclusion).toMatch(/time limit of 1ms/);

    write("tmp/.keep", "");
    const child = spawn(process.execPath, [CLI, "run", "rates.yaml", "--base", "main", "--no-report"], {
      cwd: path,
      env: { ...env, TMPDIR: join(path, "tmp") },
    });
    let output = "";
    child.stdout.on("data", (chunk) => (output += String(chunk)));
    child.stderr.on("data", (chunk) => String(chunk).includes("Looking for") && child.kill("SIGINT"));
    expect(await once(child, "close")).toEqual([1, null]);
    expect(output).toMatch(/got worse[^]*The search was interrupted/);
    expect(readdirSync(join(path, "tmp")).join()).not.toContain("faultline-base");

    commit();
    // No run loads this package.
    edit("package.json", "1.0.0", "2.0.0");
    expect(blame().conclusion).toBe(
      "The row is as bad on main, so no line is blamed. The accepted results are out of date.",
    );
    shell("git rev-parse HEAD > .git/shallow");
    expect(blame("--base HEAD^1").conclusion).toMatch(/clone is shallow/);
  });
});
