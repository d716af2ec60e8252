// The four screens that a newcomer sees first. `UPDATE_GOLDEN=1` rewrites them; read the new text before you commit it.
import { execSync, spawnSync } from "node:child_process";
import { symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, it } from "vitest";
import { applyDiff } from "../docs/apply-diff.ts";
import { installCopy } from "../docs/installed-copy.ts";
import { snippetsOf } from "../docs/snippets.ts";
import { readText } from "../read-text.mjs";
import { CLI, createFolder } from "../suite/folder.ts";

/** @returns the number of its lines. */
function expectScreen(name: string, printed: string): number {
  const file = `test/golden/screens/${name}.txt`;
  // The golden traces pin digests, and the real time differs from run to run.
  const text = printed.replace(/digest [\da-f]{16} {2}took [\d.]+ s/, "digest …  took … s");
  if (process.env["UPDATE_GOLDEN"] === "1") writeFileSync(file, text);
  expect(text).toBe(readText(file));
  return text.split("\n").length - 1;
}

/** Runs a scenario of this repository as its reader does, but keeps the report out of the repository. */
function runExample(...args: string[]): string {
  const { path, env } = createFolder({});
  const { stdout } = spawnSync(process.execPath, [CLI, "run", ...args, "--reports", path], { env, encoding: "utf8" });
  return stdout.replace(new RegExp(`\\S*${path.split(/[\\/]/).at(-1)}`, "g"), "reports");
}

it("prints the demo in 40 lines", () => {
  const printed = runExample("scenarios/examples/five-components.yaml", "--seed", "7");
  expect(expectScreen("demo", printed)).toBeLessThanOrEqual(40);
});

it("prints a failure in 30 lines", () => {
  expect(expectScreen("failure", runExample("examples/rates/stalled.yaml"))).toBeLessThanOrEqual(30);
});

it("prints the first table of the tutorial's worker, and its regression in 15 lines", { timeout: 300_000 }, () => {
  const { path, run } = createFolder({
    "package.json": '{ "type": "module" }',
    "worker.js": readText("examples/rates/worker.js"),
    "compose.yaml": readText("examples/rates/compose.yaml"),
  });
  installCopy(path);
  for (const name of ["ioredis", "redlock"])
    symlinkSync(resolve("node_modules", name), join(path, "node_modules", name));
  const edit = (part: string): void => {
    const { text } = snippetsOf("docs/start/test-a-worker.md").find((snippet) => snippet.text.includes(part))!;
    const [comment, ...lines] = text.trimEnd().split("\n");
    applyDiff(join(path, comment!.split(" ")[1]!), lines);
  };

  expect(run("init").code).toBe(0);
  edit("+  - name: bank");
  // Some rows of each verdict. The tutorial's own test runs the whole table.
  expectScreen("table", run("run -t bank.is.(unreachable|slow)|redis.restarts|redis.is.down$|worker.is.killed$").stdout);

  edit("+  setTimeout(refresh");
  edit("+const options");
  expect(run("run -t worker.is.(killed|paused)$ --update --no-report").code).toBe(0);
  execSync("git init -qb main && git add -A && git -c user.name=a -c user.email=a@example.com commit -qm main", {
    cwd: path,
  });
  edit("300_000");
  const { code, stdout } = run("run -t worker.is.(killed|paused)$ --base main");
  expect(expectScreen("regression", stdout)).toBeLessThanOrEqual(15);
  expect(code).toBe(1);
});
