// Regressions whose cause is in a submodule or a package, or that leave their runs without a verdict.
import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { createFolder } from "../folder.ts";

const COMMIT = "git add -A; git -c user.name=a -c user.email=a@example.com commit -qm change";

const SCENARIO = `nodes:
  - { name: books, program: http-stub, config: { routes: { POST /entries: { status: 201 } } } }
  - { name: worker, run: ./worker.cjs, after: books }
faults: [{ kind: refuse, node: books, connections: all, at: 5s, for: 2s }]
duration: 20s`;

/** A worker that rests after an error for as long as another module says. */
const createWorker = (settings: string) => `const { pauseMs } = require("${settings}");
(async function post() {
  const isOk = await fetch("http://books/entries", { method: "POST" }).then((answer) => answer.ok, () => false);
  setTimeout(post, isOk ? 1_000 : pauseMs);
})();`;

/** @param setUp  A script that runs in the new repository before main is accepted and committed. */
function createMain(files: Record<string, string>, setUp = "") {
  const folder = createFolder({ ".gitignore": "node_modules\nreports", "job.yaml": SCENARIO, ...files });
  const shell = (script: string) => execFileSync("sh", ["-ec", script], { cwd: folder.path, stdio: "pipe" });
  shell(`git init -qb main; ${setUp}`);
  expect(folder.run("run job.yaml --update --no-report").code).toBe(0);
  shell(COMMIT);
  const blame = () => {
    const { code, stdout } = folder.run("run job.yaml --base main --no-report");
    expect(code).toBe(1);
    return stdout;
  };
  return { ...folder, shell, blame };
}

describe("run --base", () => {
  it("blames a line of a submodule, and names the submodule if the clone lacks its old commit", () => {
    const { edit, shell, blame } = createMain(
      { "worker.cjs": createWorker("./lib/settings.cjs"), "lib/settings.cjs": "exports.pauseMs = 1_000;\n" },
      `cd lib; git init -qb main; ${COMMIT}`,
    );
    edit("lib/settings.cjs", "1_000", "8_000");
    shell(`git checkout -qb change; (cd lib; ${COMMIT}); ${COMMIT}`);
    expect(blame()).toContain("caused by lib/settings.cjs:1");

    shell(`cd lib; rm -rf .git; git init -qb main; ${COMMIT}`);
    const text = blame();
    expect(text).toMatch(/^ +submodule lib \w{7} → \w{7}: main was run with this branch's version/m);
    expect(text).not.toMatch(/--update|out of date|as bad/);
  });

  it("names the changed packages that the run has loaded, and blames a line of a package that git has", () => {
    const lock = (backoff: string, linter: string) =>
      JSON.stringify({
        packages: { "node_modules/backoff": { version: backoff }, "node_modules/linter": { version: linter } },
      });
    const { edit, write, shell, blame } = createMain({
      "worker.cjs": createWorker("backoff"),
      "package-lock.json": lock("1.0.0", "8.0.0"),
      "node_modules/backoff/package.json": '{ "name": "backoff", "version": "1.0.0" }',
      "node_modules/backoff/index.js": "exports.pauseMs = 1_000;\n",
    });
    write("package-lock.json", lock("1.1.0", "8.1.0"));
    edit("node_modules/backoff/package.json", "1.0.0", "1.1.0");
    edit("node_modules/backoff/index.js", "1_000", "8_000");
    const text = blame();
    expect(text).toMatch(/^ +backoff 1.0.0 → 1.1.0: main was run with this branch's version/m);
    expect(text).not.toMatch(/linter|--update|out of date|as bad/);

    edit("node_modules/backoff/index.js", "8_000", "1_000");
    shell(`git add -f node_modules; ${COMMIT}`);
    edit("node_modules/backoff/index.js", "1_000", "8_000");
    expect(blame()).toContain("caused by node_modules/backoff/index.js:1");
  });

  it("blames a line that leaves a run too few successes for a verdict", () => {
    const { edit, blame } = createMain({
      "job.yaml": `nodes: [{ name: n, run: ./server.mjs }]
workload: [{ kind: unique-ids, client: ./client.mjs, clients: 1, rate: 5/s, until: 8s }]
faults: [{ kind: kill, node: n, at: [1s, 4s], for: 200ms }]
duration: 20s`,
      "server.mjs": `import { existsSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
const readyAt = Date.now() + (existsSync("started") ? 500 : 0);
writeFileSync("started", "");
createServer((_, response) => response.writeHead(Date.now() < readyAt ? 503 : 200).end(crypto.randomUUID())).listen(7000);`,
      "client.mjs": `export function open() {}
export async function generate() {
  const answer = await fetch("http://n:7000");
  if (!answer.ok) throw new Error("not ready");
  return answer.text();
}`,
    });
    edit("server.mjs", "500", "8_000");
    expect(blame()).toContain("caused by server.mjs:3");
  });
});
