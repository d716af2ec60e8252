import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { onTestFinished } from "vitest";

export const CLI = resolve("dist/cli/start.js");

/** A user's folder for one test. */
export function createFolder(files: Record<string, string>) {
  const path = realpathSync(mkdtempSync(join(tmpdir(), "faultline-suite-")));
  onTestFinished(() => rmSync(path, { recursive: true }));
  const read = (name: string) => readFileSync(join(path, name), "utf8");
  let hasRunWarm = false;
  let isCodeStale = false;
  const write = (name: string, text: string) => {
    if (hasRunWarm && !/\.(yaml|accepted)$/.test(name)) isCodeStale = true;
    mkdirSync(dirname(join(path, name)), { recursive: true });
    writeFileSync(join(path, name), text);
  };
  for (const [name, text] of Object.entries(files)) write(name, text);
  const env = {
    PATH: process.env["PATH"] ?? "",
    NO_COLOR: "1",
    FAULTLINE_WORKERS: "1",
    GITHUB_STEP_SUMMARY: "summary.md",
  };
  const node = (...args: string[]) => {
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: path, env, encoding: "utf8" });
    return { code: status, stdout, text: stdout + stderr };
  };
  const edit = (name: string, from: string, to: string) => {
    if (!read(name).includes(from)) throw new Error(`${name} has no "${from}".`);
    write(name, read(name).replaceAll(from, to));
  };
  const run = (line: string) => node(CLI, ...line.split(" "));
  /**
   * Like `run`, but in the test's own process. `faultlineWarm` says which tests can use it. That process loads a code file only once, so
   * the commands after a `write` or an `edit` of one get a new process.
   */
  const runWarm = async (line: string) => {
    if (isCodeStale) return run(line);
    hasRunWarm = true;
    const { faultlineWarm } = await import("../e2e/in-process.ts");
    const { code, stdout, stderr } = await faultlineWarm(path, line.split(" "), env);
    return { code, stdout, text: stdout + stderr };
  };
  return { path, env, read, write, edit, node, run, runWarm };
}

/** Serves from a fallback for a while after `tax` has gone. */
export const SHOP = {
  "api.mjs": `import { createServer } from "node:http";
const KEEP_MS = 28000;
let fetchedAt = -Infinity;
createServer(async (_, response) => {
  await fetch("http://tax/rate", { signal: AbortSignal.timeout(200) }).then((answer) => answer.text()).then(() => (fetchedAt = performance.now()), () => {});
  response.writeHead(performance.now() - fetchedAt < KEEP_MS ? 200 : 503).end();
}).listen(80);`,
  "shop.yaml": `nodes:
  - { name: api, run: ./api.mjs, restart: always }
  - { name: tax, program: http-stub, config: { routes: { GET /*: { body: "20" } } } }
workload: [{ kind: http, target: "http://api", rate: 1/s, until: 8s, steps: [{ request: GET /price, expect: 200 }] }]
incidents: { only: ["* is unreachable", "* is killed"], timings: 3 }
`,
};

/** Dies of any error of `licence`. */
export const POLLER = {
  "poller.mjs": `const get = (url) => fetch(url, { signal: AbortSignal.timeout(500) }).then((answer) => answer.text());
setInterval(() => get("http://bank/rates").catch(() => {}), 2000);
setInterval(() => get("http://licence/check"), 2000);`,
  "poller.yaml": `nodes:
  - { name: poller, run: ./poller.mjs, restart: and-report }
  - { name: bank, program: http-stub, config: { routes: { GET /*: { body: "1" } } } }
  - { name: licence, program: http-stub, config: { routes: { GET /*: { body: ok } } } }
duration: 15s
incidents: { only: ["connections * are reset", "* licence go silent"], timings: 1 }
`,
};
