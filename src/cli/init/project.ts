import { existsSync, readFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { findEntryFile } from "../../sim/node/loader/entry-file.ts";
import { redact } from "./compose/variables.ts";
import { toScenarioName, type NodeDraft, type StackDraft } from "./stack-draft.ts";
import { findStart, readPackage } from "./start-file.ts";

const REDIS_CLIENTS = ["ioredis", "redis", "bullmq", "bull", "iovalkey"];
const DEFAULT_PORT = 3_000;

/** The project's own service, from `npm start`, or from `main` if that file listens. `undefined` if there is none. */
export function draftFromPackage(folder: string): StackDraft | undefined {
  const { dependencies = {}, main } = readPackage(folder);
  const fromScript = findStart(["npm", "start"], { folder });
  const start = fromScript ?? findStart(["node", main ?? "index.js"], { folder });
  const port = start && findPortInCode(start.file);
  if (start === undefined || (fromScript === undefined && port === undefined)) return undefined;
  const gaps = start.skipped.map((skipped) => `${skipped} does not run before the service.`);
  if (findEntryFile(start.file) === undefined)
    gaps.push(`${relative(folder, start.file)} does not exist; build the project first.`);
  const hasRedis = REDIS_CLIENTS.some((name) => name in dependencies);
  if (hasRedis)
    gaps.push("Redis is the host redis, not localhost; rename REDIS_URL and REDIS_HOST to what your code reads.");
  const env = {
    ...(port === undefined ? {} : { PORT: `${port}` }),
    ...(hasRedis ? { REDIS_URL: "redis://redis:6379", REDIS_HOST: "redis" } : {}),
    ...Object.fromEntries(Object.entries(start.env).map(([key, value]) => [key, redact(key, value)])),
  };
  const { file: run, args, cwd, envFiles } = start;
  const app: NodeDraft = {
    name: "app",
    run,
    args,
    cwd,
    after: hasRedis ? ["redis"] : [],
    envFile: envFiles.filter(existsSync),
    env,
  };
  return {
    name: toScenarioName(basename(folder)),
    origin: existsSync(join(folder, "package.json")) ? "package.json" : "server.js",
    nodes: [...(hasRedis ? [{ name: "redis", program: "redis" }] : []), app],
    front: env.PORT === undefined ? undefined : { name: "app", port: Number(env.PORT), route: findRouteInCode(run) },
    gaps,
  };
}

/** The port of a file that listens, by its text: a number beside `listen` or `PORT`, else 3000. */
export function findPortInCode(file: string): number | undefined {
  const code = readCode(file);
  if (!/\.listen\(|\bserve\(/.test(code)) return undefined;
  const [, port] = /\.listen\(\s*(\d+)/.exec(code) ?? /\bport\b[^\n\d]{0,40}(\d{2,5})\b/i.exec(code) ?? [];
  return port === undefined ? DEFAULT_PORT : Number(port);
}

/** A path without parameters that a file serves by `app.get`: the root, a health check, or the first. */
export function findRouteInCode(file: string): string | undefined {
  const routes = [...readCode(file).matchAll(/\b(?:app|server|fastify)\.get\(\s*["'`](\/[\w./-]*)["'`]/g)].map(
    ([, path = ""]) => path,
  );
  return routes.find((path) => path === "/") ?? routes.find((path) => /health|ping|status/.test(path)) ?? routes[0];
}

function readCode(file: string): string {
  const path = findEntryFile(file);
  return path === undefined ? "" : readFileSync(path, "utf8");
}
