// The programs in VERSION/live use the components on real servers, as the manual of their release says, and assert what it promises.
// CHECKOUT names another built checkout to test. It runs the programs of its own release and of the earlier ones.
import { fork } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { it } from "vitest";
import { startCluster, startSentinel, startSingle, type Deployment } from "./redis-servers.ts";
import { CHECKOUT, releasesSince } from "./releases.ts";

const here = import.meta.dirname;
const { version } = JSON.parse(readFileSync(join(CHECKOUT, "package.json"), "utf8")) as { version: string };
const PROGRAMS = releasesSince("0.12.0")
  .filter((release) => release.localeCompare(version, "en", { numeric: true }) <= 0)
  .filter((release) => existsSync(join(here, release, "live")))
  .flatMap((release) => readdirSync(join(here, release, "live")).map((file) => `${release}/live/${file}`));
/** These try every client. The others are about one use of a single server. */
const WORKERS = PROGRAMS.filter((program) => program.endsWith("worker.mjs"));

/** A user's project, in which `faultline` is the checkout. */
function createProject(programs: readonly string[]): string {
  const project = mkdtempSync(join(tmpdir(), "faultline-released-"));
  for (const file of ["deployment.mjs", ...programs]) cpSync(join(here, file), join(project, file));
  mkdirSync(join(project, "node_modules"));
  const packages = { faultline: CHECKOUT, ioredis: "node_modules/ioredis", redis: "node_modules/redis" };
  for (const [name, folder] of Object.entries(packages))
    symlinkSync(resolve(folder), join(project, "node_modules", name), "junction");
  return project;
}

/** Starts a program. Each call of the result lets it run on, until it asks for a restart or ends. */
function start(program: string, options: { project: string; deployment: Deployment; signal: AbortSignal }) {
  const { project, deployment, signal } = options;
  const env = { DEPLOYMENT: JSON.stringify({ kind: deployment.kind, port: deployment.port }) };
  const child = fork(program, { cwd: project, env, execArgv: [], silent: true, signal });
  let errors = "";
  child.stderr?.on("data", (text) => (errors += String(text)));
  const ended = once(child, "close").then(([code]) => (code === 0 ? "passed" : `exit code ${String(code)}: ${errors}`));
  let isWaiting = false;
  return (): Promise<string | undefined> => {
    if (isWaiting) child.send("restarted");
    isWaiting = true;
    return Promise.race([ended, once(child, "message").then(() => undefined)]);
  };
}

it.concurrent.for([
  { name: "one Redis", deploy: startSingle, programs: PROGRAMS },
  { name: "Sentinel", deploy: startSentinel, programs: WORKERS },
  { name: "a Redis Cluster", deploy: startCluster, programs: WORKERS },
])("released programs work on $name, also after a restart", async ({ deploy, programs }, context) => {
  const { expect, onTestFinished } = context;
  const ending = new AbortController();
  const deployment = await deploy();
  const project = createProject(programs);
  onTestFinished(async () => {
    ending.abort();
    await deployment.stop();
    rmSync(project, { recursive: true, force: true });
  });

  const running = new Map(programs.map((file) => [file, start(file, { project, deployment, signal: ending.signal })]));
  const results: Record<string, string> = {};
  let restarts = 0;
  for (;;) {
    const turns = [...running].map(async ([program, runOn]) => {
      const result = await runOn();
      if (result === undefined) return;
      running.delete(program);
      results[program] = result;
    });
    await Promise.all(turns);
    if (running.size === 0) break;
    await deployment.restart();
    restarts++;
  }
  expect(results).toEqual(Object.fromEntries(programs.map((program) => [program, "passed"])));
  expect(restarts).toBeGreaterThan(0);
});
