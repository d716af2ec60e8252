// `run --shard` on several machines, and `merge` on another one.
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { createFolder, POLLER, SHOP } from "./folder.ts";

const PLAIN = { "plain.yaml": "nodes: [{ program: ha-node, count: 3 }]\nduration: 1s\n" };

/** Runs three shards, and moves the reports of each into `shards`, as a CI service downloads them. */
function runShards(folder: ReturnType<typeof createFolder>, line: string) {
  for (const index of [1, 2, 3]) {
    folder.run(`${line} --shard ${index}/3`);
    cpSync(join(folder.path, "reports"), join(folder.path, `shards/job-${index}`), { recursive: true });
    rmSync(join(folder.path, "reports"), { recursive: true });
  }
}

it(
  "joins the shards into the result of one command, and never passes without one of them",
  { timeout: 120_000 },
  () => {
    const folder = createFolder({ ...SHOP, ...POLLER, ...PLAIN });
    folder.edit("poller.yaml", "timings: 1", "timings: 2");
    expect(folder.run("run shop.yaml --update").code).toBe(0);
    folder.edit("api.mjs", "KEEP_MS = 28000", "KEEP_MS = 1000");
    const line = "run plain.yaml poller.yaml shop.yaml";
    const readSuites = () => ["poller", "shop"].map((name) => folder.read(`reports/suite-${name}/suite.json`));
    const withoutTimes = (text: string) => text.replace(/(?<=digest \w+) .*/g, "");

    const whole = folder.run(`${line} --reporter github`);
    const expected = { suites: readSuites(), summary: folder.read("summary.md") };
    expect(whole.stdout).toContain("shop › tax is unreachable got worse");
    expect(expected.suites[0]).toContain('"sameFailureAs":"connections to licence are reset"');
    rmSync(join(folder.path, "reports"), { recursive: true });
    rmSync(join(folder.path, "summary.md"));

    runShards(folder, line);
    const merged = folder.run("merge shards --reporter github");
    expect(merged.code).toBe(1);
    expect({ suites: readSuites(), summary: folder.read("summary.md") }).toEqual(expected);
    expect(withoutTimes(merged.stdout)).toBe(withoutTimes(whole.stdout));
    const links = Array.from(folder.read("reports/index.html").matchAll(/href="([^"]+)"/g), ([, href = ""]) => href);
    expect(links.filter((href) => href.startsWith(".."))).toEqual([]);
    expect(links.length).toBeGreaterThan(1);
    expect(links.filter((href) => !existsSync(join(folder.path, "reports", href)))).toEqual([]);

    const missing = folder.run("merge shards/job-1 shards/job-3");
    expect(missing.text).toContain("Shard 2/3 has no result");
    expect(missing.code).toBe(2);
  },
);

it("refuses shards of different commits or commands, and a damaged file", { timeout: 120_000 }, () => {
  const folder = createFolder(SHOP);
  folder.edit("shop.yaml", "timings: 3", "timings: 1");
  folder.edit("shop.yaml", "restart: always", "restart: always, env: { API_TOKEN: hunter2hunter2 }");
  folder.run("run shop.yaml --shard 1/2");
  expect(folder.read("reports/shard-1-of-2.json")).not.toContain("hunter2");
  folder.run("run shop.yaml --shard 2/2");
  expect(folder.run("merge reports").code).toBe(0);

  folder.edit("api.mjs", "28000", "29000");
  folder.run("run shop.yaml --shard 2/2");
  expect(folder.run("merge reports")).toMatchObject({ code: 2, text: expect.stringContaining("api.mjs differs") });

  expect(folder.run("run missing.yaml --shard 2/2").code).toBe(2);
  expect(folder.run("merge reports").text).toContain("Shard 2/2 has no result");

  folder.run("run shop.yaml --shard 3/3");
  expect(folder.run("merge reports").text).toContain("another number of shards");

  folder.write("reports/shard-3-of-3.json", "{}");
  expect(folder.run("merge reports").text).toMatch(/shard-3-of-3.json.*The file is damaged/);
});

const READER = {
  "conf.json": "1",
  "notes.txt": "a",
  "reader.mjs": 'import { readFileSync } from "node:fs";\nreadFileSync("conf.json");\nsetInterval(() => {}, 1000);',
  "a.yaml": "nodes: [{ name: app, run: ./reader.mjs }]\nduration: 1s\n",
  "b.yaml": "nodes: [{ name: app, run: ./reader.mjs }]\nduration: 2s\n",
};

function createSharded() {
  const folder = createFolder(READER);
  const shard = (index: number) => folder.run(`run a.yaml b.yaml --shard ${index}/2 --reports parts/${index}`);
  const expectRefusal = (text: RegExp) =>
    expect(folder.run("merge parts")).toMatchObject({ code: 2, text: expect.stringMatching(text) });
  return { ...folder, shard, expectRefusal };
}

it("refuses a shard that has read another version of a data file, also without git", () => {
  const { write, shard, expectRefusal } = createSharded();
  shard(1);
  shard(2);
  write("conf.json", "2");
  expectRefusal(/shard-1-of-2.json MERGE_CODE.*working directory: conf.json differs/);
  shard(1);
  expectRefusal(/shard-2-of-2.json MERGE_CODE.*conf.json differs/);
});

it("refuses a shard of another commit or of other changes, but not for the logs of a job", () => {
  const { path, run, write, shard, expectRefusal } = createSharded();
  const shell = (line: string) => execFileSync("sh", ["-c", line], { cwd: path, stdio: "pipe" });
  const commit = "git -c user.name=a -c user.email=a@example.com commit -qam change";
  shell(`git init -q && git add . && ${commit}`);
  shard(1);
  write("job.log", "an untracked file");
  shard(2);
  expect(run("merge parts").code).toBe(0);

  write("notes.txt", "b");
  expectRefusal(/shard-1-of-2.json MERGE_CODE.*working directory: notes.txt differs/);
  shell(commit);
  shard(1);
  expectRefusal(/shard-2-of-2.json MERGE_CODE.*it ran commit \w{12}, and not/);
  rmSync(join(path, ".git"), { recursive: true });
  expectRefusal(/shard-2-of-2.json MERGE_CODE.*shard-1-of-2.json: it ran commit/);
});

it("says that all shards are missing", () => {
  const { run } = createFolder({ "empty/.keep": "" });
  for (const name of ["empty", "absent"])
    expect(run(`merge ${name}`)).toMatchObject({ code: 2, text: expect.stringContaining("All shards are missing") });
});
