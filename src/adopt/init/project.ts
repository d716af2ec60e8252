// The service that a developer starts in the project's folder, outside of any container.
import { findEntryFile } from "../../sim/node/loader/entry-file.ts";
import { followCommand, type CommandEffect, type Start } from "./commands/follow.ts";
import type { ShellContext } from "./commands/shell-context.ts";
import { listWorkspaces } from "./commands/workspaces.ts";
import { listDependencies, readCode, readPackage } from "./files.ts";
import { findMain } from "./processes.ts";

export const DEFAULT_PORT = 3_000;
/** Pages that show queues or metrics to an operator. A request to one gives the service no work. */
export const ADMIN_PAGE = /(^|[^a-z])((bull-?|dash)?board|admin|arena|agendash|monitor|metrics)($|[^a-z])/i;
/** Scripts that start a service, the likeliest first. */
const START_SCRIPTS = ["start", "start:prod", "serve", "server", "dev", "start:dev"];
const WORKER_SCRIPT =
  /^(?!.*(test|build|lint|debug|watch|stop|clean|clear|seed|docker|deploy))(.*[:-])?(workers?|consumers?|processor|scheduler)([:-].*)?$|^(start|dev):(queue|jobs|cron)$/;
const SERVER = /^(express|fastify|koa|hono|restify|@hapi\/hapi|@nestjs\/core|@adonisjs\/core|@apollo\/server)$/;

export interface ProjectStart {
  /** Empty if the project has no service. */
  readonly actions: readonly CommandEffect[];
  readonly context: ShellContext;
  /** Set if `npm start` exists, and something else had to be taken. */
  readonly gap?: string | undefined;
}

/** Follows `npm start`, then the other usual scripts, then `main` if that file listens, and then the workspaces. */
export function findProjectStart(context: ShellContext): ProjectStart {
  const own = followPackage(context);
  const servers = listWorkspaces(context.folder).filter(hasServerPackage);
  const found =
    own ??
    servers.map((folder) => followPackage({ ...context, folder, workdir: undefined })).find((one) => one !== undefined);
  const [first] = followCommand(["npm", "start"], context).slice(-1);
  const isLost = readPackage(context.folder).scripts?.["start"] !== undefined && first?.type !== "node";
  const gap = `npm start leads to no Node.js file${first?.type === "skipped" ? `, but to "${first.text}"` : ""}.`;
  return { actions: [], context, ...found, gap: isLost ? gap : undefined };
}

function followPackage(context: ShellContext): ProjectStart | undefined {
  for (const script of START_SCRIPTS) {
    const actions = withServerLast(followCommand(["npm", "run", script], context));
    if (findMain(actions) !== undefined) return { actions, context };
  }
  const actions = followCommand(["node", readPackage(context.folder).main ?? "index.js"], context);
  return listens(findMain(actions)?.file ?? "") ? { actions, context } : undefined;
}

/** Of the processes that a command starts side by side, the one that listens is the service itself. */
export function withServerLast(actions: readonly CommandEffect[]): readonly CommandEffect[] {
  const main = findMain(actions);
  const server = actions.find((one) => one.type === "node" && one.isBackground === true && listens(one.file));
  if (main === undefined || server?.type !== "node" || listens(main.file)) return actions;
  const others = actions.filter((action) => action !== server && action !== main);
  return [...others, { ...main, isBackground: true }, { ...server, isBackground: false }];
}

/** The workers that a developer starts beside the service, each with a script such as `start:worker`. */
export function findWorkerScripts({ actions, context }: ProjectStart): { script: string; start: Start }[] {
  const scripts = Object.keys(readPackage(context.folder).scripts ?? {}).filter((name) => WORKER_SCRIPT.test(name));
  const taken = actions.filter((action) => action.type === "node");
  const roles = new Set<string>();
  // The script for development runs the same worker, often from its sources.
  const isForDevelopment = (script: string): number => +/(^|[:-])dev($|[:-])/.test(script);
  return scripts
    .sort((a, b) => isForDevelopment(a) - isForDevelopment(b))
    .flatMap((script) => {
      const start = findMain(followCommand(["npm", "run", script], context));
      const role = toWorkerRole(script);
      if (start === undefined || roles.has(role)) return [];
      roles.add(role);
      const describe = ({ file, args, env }: Start): string => JSON.stringify([file, args, env]);
      if (taken.some((other) => describe(other) === describe(start))) return [];
      taken.push(start);
      return { script, start };
    });
}

/** The name of a script without the words that only say how it is started. */
export function toWorkerRole(script: string): string {
  return script
    .split(/[:-]/)
    .filter((word) => !/^(start|run|dev|prod)$/.test(word))
    .join("-");
}

export function listens(file: string): boolean {
  return /\.listen\(|\bserve\(/.test(readEntry(file));
}

/** The port of a file that listens, by its text: a number beside `listen` or `PORT`. */
export function findPortInCode(file: string): number | undefined {
  const code = readEntry(file);
  const [, port] = /\.listen\(\s*(\d+)/.exec(code) ?? /\bport\b[^\n\d]{0,40}(\d{2,5})\b/i.exec(code) ?? [];
  return port === undefined || !listens(file) ? undefined : Number(port);
}

/** A path without parameters that a file serves by `app.get`: the root, a health check, or the first. */
export function findRouteInCode(file: string): string | undefined {
  const routes = [...readEntry(file).matchAll(/\b(?:app|server|fastify)\.get\(\s*["'`](\/[\w./-]*)["'`]/g)].map(
    ([, path = ""]) => path,
  );
  return (
    routes.find((path) => path === "/") ??
    routes.find((path) => /health|ping|status/.test(path)) ??
    routes.find((path) => !ADMIN_PAGE.test(path))
  );
}

/** True if a project has a package that serves HTTP. */
export function hasServerPackage(folder: string): boolean {
  return listDependencies(folder).some((name) => SERVER.test(name));
}

function readEntry(file: string): string {
  return readCode(findEntryFile(file) ?? "");
}
