// Finds the stack of a project: in its Compose file, in its package.json, or in both.
import { basename, join, resolve } from "node:path";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { readProjectCode } from "../project-code.ts";
import { locateDotEnv, type ShellContext } from "./commands/shell-context.ts";
import { findCompose, withOverride, type FoundCompose } from "./compose/find-compose.ts";
import { draftFromCompose, type ComposeDraft, type PlacedService } from "./compose/from-compose.ts";
import { createEnvironment, readLayer } from "./environment.ts";
import { formatPath, isExampleEnv, isFile, listDependencies } from "./files.ts";
import { findMigrations, isMigration } from "./migrations.ts";
import { listOutsideHosts } from "./outside-hosts.ts";
import { createCommandNode } from "./programs/command-nodes.ts";
import { describeContainer } from "./compose/lifecycle.ts";
import { draftDockerService, readOwnContainer } from "./programs/docker-service.ts";
import { replaceLocalAddresses } from "./real-node.ts";
import { createProcesses, findMain, hasProcess } from "./processes.ts";
import {
  DEFAULT_PORT,
  findPortInCode,
  findProjectStart,
  findRouteInCode,
  findWorkerScripts,
  hasServerPackage,
  listens,
  toWorkerRole,
} from "./project.ts";
import {
  findFreeName,
  isProcess,
  OPEN_FILE,
  toScenarioName,
  type FrontService,
  type NodeDraft,
  type StackDraft,
} from "./stack-draft.ts";
import { prepareDatabase, settleAccounts } from "./stores/accounts.ts";
import { findDatabase } from "./stores/addresses.ts";
import { connectProcess, createDefaultVariables, createMissingStores } from "./stores/connect.ts";
import { blankExampleLogin, fillAddresses, listVariableNames } from "./stores/open-addresses.ts";

type Part = ComposeDraft["parts"][number];

/** The stack, or else the reasons why there is none. */
export type FoundStack = StackDraft | { readonly nodes?: undefined; readonly gaps: readonly string[] };

/** Files that a developer keeps beside `.env`, and that override it. */
const LOCAL_ENV_FILES = [".env.development", ".env.local", ".env.development.local"];

const isService = (part: Part): part is PlacedService => "actions" in part;
const lacksEnvFile = (part: Part): part is PlacedService => isService(part) && part.lacksEnvFile === true;
const isMainService = (part: Part): boolean => isService(part) && hasProcess(part) && part.node.isSetUp !== true;
const toNode = (part: Part): NodeDraft => (isService(part) ? part.node : part);

/**
 * @param from  The Compose files that the user names.
 * @throws {ScenarioError} `COMPOSE` for an invalid file, and if those lead to no service.
 */
export function findStack(folder: string, from: readonly string[]): FoundStack {
  const project = resolve(folder);
  const found: FoundCompose | undefined =
    from.length === 0 ? findCompose(folder) : { paths: from.length > 1 ? from : from.flatMap(withOverride) };
  const compose = found && readServices(found, project);
  const notes = [found?.note ?? [], compose?.notes ?? []].flat();
  const gaps = [...(compose?.gaps ?? [])];
  let { parts = [], front } = compose ?? {};
  // Many Compose files hold only the stores, and the service runs beside them.
  const isLocal = !parts.some(isMainService);
  if (isLocal) {
    const local = draftLocalService({ folder: project, dotEnv: compose?.dotEnv }, parts.map(toNode));
    gaps.push(...local.gaps);
    notes.push(...(local.notes ?? []));
    if (local.parts.length === 0 && compose === undefined) return { gaps };
    if (local.parts.length === 0 && from.length > 0) {
      const message = ["No service runs code of this project.", ...gaps].join("\n  ");
      const expected = "a service that is built from a Dockerfile, or a start script in package.json";
      throw new ScenarioError({ code: "COMPOSE", file: from.join(", "), message, expected });
    }
    parts = [...parts, ...(local.parts.length > 0 ? local.parts : [createOpenService(project, parts.map(toNode))])];
    front = local.front;
  } else gaps.push(...listIdleWorkers(parts.filter(isService)));
  const names = parts.some(lacksEnvFile) ? listVariableNames(readProjectCode(project)) : [];
  const addressed = parts.map((part) => withAddresses(part, parts.map(toNode), names));
  notes.push(...addressed.flatMap(({ note }) => note ?? []));
  parts = addressed.map(({ part }) => withoutExampleLogin(part, parts.map(toNode)));
  const joined = joinParts(withMigrations(parts, front), project, isLocal);
  const files = [compose?.dotEnv ?? [], joined.nodes.flatMap(({ envFile = [] }) => envFile)].flat();
  for (const example of new Set(files.filter((path) => isExampleEnv(path) && !isFile(join(path, "../.env")))))
    notes.push(`${formatPath(project, example)} stands in for .env, which does not exist.`);
  const ofNode = isFile(join(project, "package.json")) ? "package.json" : "server.js";
  const own = joined.nodes.some(({ images }) => images !== undefined) ? "Dockerfile" : ofNode;
  const origin = [
    ...(found?.paths ?? []).map((path) => formatPath(project, resolve(path))),
    ...(isLocal && (found === undefined || isFile(join(project, own))) ? [own] : []),
  ].join(" and ");
  return {
    name: toScenarioName(compose?.name ?? basename(project)),
    origin,
    nodes: joined.nodes,
    front,
    notes: mergeLines(notes),
    gaps: mergeLines([...gaps, ...joined.gaps, ...listOutsideHosts(joined.nodes)]),
  };
}

/** If no command of the project can be followed, its services stay in the stack, each with a file to fill in. */
function readServices({ paths }: FoundCompose, project: string): ComposeDraft {
  const draft = draftFromCompose(paths, project);
  const hasStart = draft.parts.some(isMainService) || findProjectStart({ folder: project }).actions.length > 0;
  return hasStart ? draft : draftFromCompose(paths, project, { keepsOpen: true });
}

/** The place for the user's service, beside a Compose file that has only its stores. */
function createOpenService(project: string, stores: readonly NodeDraft[]): NodeDraft {
  const env = createDefaultVariables(stores, {});
  return { name: findFreeName(["app", "service"], stores), run: join(project, OPEN_FILE), env, variables: env };
}

/** A Compose file with one service may leave its workers to scripts. With more services, it most likely has them. */
function listIdleWorkers(services: readonly PlacedService[]): string[] {
  const [only, ...others] = services.filter(({ node }) => node.isSetUp !== true);
  const scripts = only === undefined || others.length > 0 ? [] : findWorkerScripts(only).map(({ script }) => script);
  if (scripts.length === 0) return [];
  return [
    `No service runs the workers of ${scripts.join(", ")}. If your queues need them, add a node with run: FILE for each.`,
  ];
}

/** Says once what holds for more than two services, as in `a, b, c: the env_file .env does not exist.` */
function mergeLines(lines: readonly string[]): string[] {
  const split = lines.map((line) => /^([\w.-]+): (.*)$/s.exec(line)?.slice(1) ?? []);
  const merged = lines.map((line, i) => {
    const names = split.flatMap(([name, text]) => (name !== undefined && text === split[i]?.[1] ? name : []));
    return names.length > 2 ? `${names.join(", ")}: ${split[i]?.[1] ?? ""}` : line;
  });
  return [...new Set(merged)];
}

/** Gives a service the addresses that its missing env file would have. */
function withAddresses(
  part: Part,
  nodes: readonly NodeDraft[],
  names: readonly string[],
): { part: Part; note?: string } {
  if (!lacksEnvFile(part)) return { part };
  const { variables } = createEnvironment([...part.defaults, ...part.layers.filter(({ isGuess }) => isGuess !== true)]);
  const filled = fillAddresses(nodes, variables, names);
  if (Object.keys(filled).length === 0) return { part };
  const context = { ...part.context, variables: { ...part.context.variables, ...filled } };
  return {
    part: { ...part, context, layers: [...part.layers, { exact: filled }] },
    note: `${part.node.name}: no env file has a value for ${Object.keys(filled).join(", ")}, so the address of the store is used.`,
  };
}

function withoutExampleLogin(part: Part, nodes: readonly NodeDraft[]): Part {
  if (!lacksEnvFile(part)) return part;
  const example = createEnvironment(part.defaults).variables;
  const given = createEnvironment(part.layers.filter(({ isGuess }) => isGuess !== true)).variables;
  return { ...part, layers: [...part.layers, { exact: blankExampleLogin(nodes, { example, given }) }] };
}

/** The service that the Dockerfile or else `npm start` runs, with the stores that it needs beside the given ones. */
function draftLocalService(
  start: ShellContext,
  nodes: readonly NodeDraft[],
): { parts: Part[]; front?: FrontService | undefined; gaps: string[]; notes?: string[] } {
  const found = findProjectStart(start);
  const own = readOwnContainer(start.folder);
  const container = own?.open === undefined && findMain(own?.process?.actions ?? []) !== undefined ? own : undefined;
  const { actions, context } = container?.process ?? found;
  const main = findMain(actions);
  const gaps = [(container === undefined && found.gap) || []].flat();
  if (main === undefined) return (own && draftDockerService(own, start, nodes)) ?? { parts: [], gaps };
  const name = findFreeName(["app", "service"], nodes);
  gaps.push(...(container?.gaps ?? []).map((gap) => `${name}: ${gap}`));
  if (own !== undefined && container === undefined)
    gaps.push(
      `${name}: the command of the Dockerfile leads to no Node.js file, so its command, variables and stop signal are not taken over.`,
    );
  const ofImage = container?.process?.layers ?? [];
  const folders = [...new Set([start.folder, main.cwd])];
  const defaults = folders
    .flatMap((folder) =>
      [locateDotEnv(start, folder) ?? [], LOCAL_ENV_FILES.map((name) => join(folder, name)).filter(isFile)].flat(),
    )
    .map(readLayer);
  const { variables } = createEnvironment([
    ...defaults,
    ...main.envFiles.map(readLayer),
    ...ofImage,
    { exact: main.env },
  ]);
  const stores = createMissingStores(nodes, folders.flatMap(listDependencies), variables);
  const usual = createDefaultVariables([...nodes, ...stores], variables);
  const given = Number(variables["PORT"]) || undefined;
  const isServer = given !== undefined || listens(main.file) || folders.some(hasServerPackage);
  const port = given ?? findPortInCode(main.file) ?? container?.image.ports[0] ?? DEFAULT_PORT;
  const layers = [
    ...ofImage,
    { exact: { ...(isServer && given === undefined && { PORT: `${port}` }), ...usual }, isGuess: true },
  ];
  const after = nodes.filter(({ isSetUp }) => isSetUp).map((node) => node.name);
  const common = {
    context: { ...context, variables },
    defaults,
    layers,
    lacksEnvFile: defaults.every(({ files = [] }) => files.every(isExampleEnv)),
  };
  const parts: Part[] = [
    ...stores,
    {
      ...container?.process,
      ...common,
      node: {
        name,
        after,
        localhost: isServer ? { [port]: name } : {},
        ...(container && describeContainer(container.service, container.image)),
      },
      actions,
    },
  ];
  const workers = findWorkerScripts({ actions: [...found.actions, ...actions], context: found.context });
  for (const { script, start: worker } of workers) {
    const workerName = findFreeName([toScenarioName(toWorkerRole(script))], parts.map(toNode));
    // The service has run its migrations by the time that it listens.
    parts.push({ ...common, node: { name: workerName, after: isServer ? [name] : after }, actions: [worker] });
  }
  return {
    parts,
    notes: workers.map(
      ({ script }) => `The script ${script} runs beside the service; delete its node if it should not.`,
    ),
    front: isServer ? { name, port, route: findRouteInCode(main.file) } : undefined,
    gaps,
  };
}

/** Lets the main service run the project's migrations first, unless some command does that already. */
function withMigrations(parts: readonly Part[], front: FrontService | undefined): readonly Part[] {
  const services = parts.filter(isService);
  const service = services.find(({ node }) => node.name === front?.name) ?? services.at(-1);
  const main = service && findMain(service.actions);
  const db = findDatabase(parts.map(toNode), service?.context.variables ?? {});
  if (!service || !main || !db || services.some(({ actions }) => actions.some(isMigration))) return parts;
  const places = [{ ...service.context, folder: main.cwd, workdir: undefined }, service.context];
  const search = { main: main.file, hasSchema: (db.init ?? []).length > 0, hasTables: db.program !== "mongodb" };
  const found = places.map((context) => findMigrations({ ...context, env: main.env, envFiles: main.envFiles }, search));
  const actions = [...(found.find((one) => one.length > 0) ?? []), ...service.actions];
  return parts.map((part) => (part === service ? { ...service, actions } : part));
}

function withoutLocalhost(node: NodeDraft): NodeDraft {
  if (node.real === undefined) return node;
  return { ...node, env: { ...node.env, ...replaceLocalAddresses(node) }, localhost: {} };
}

function joinParts(parts: readonly Part[], project: string, isLocal: boolean): { nodes: NodeDraft[]; gaps: string[] } {
  const nodes: NodeDraft[] = [];
  const gaps: string[] = [];
  const prepared = new Map<string, NodeDraft>();
  const replaced = new Map<string, readonly string[]>();
  for (const part of parts) {
    if (!isService(part)) {
      nodes.push(part);
      continue;
    }
    const context = { project, others: [...parts.map(toNode), ...nodes] };
    const own = part.start === undefined ? createProcesses(part, context) : createCommandNode(part, part.start);
    nodes.push(...own.nodes);
    replaced.set(part.node.name, own.replaced);
    gaps.push(...own.gaps.map((gap) => `${part.node.name}: ${gap}`));
    const variables = own.nodes.at(-1)?.variables ?? part.context.variables ?? {};
    const db = findDatabase(parts.map(toNode), variables);
    if (db !== undefined && db.program !== "mongodb")
      prepared.set(db.name, prepareDatabase(prepared.get(db.name) ?? db, variables, own.sql));
    else if (own.sql.length > 0)
      gaps.push(`${part.node.name}: its migrations are left out, because the stack has no SQL database.`);
  }
  const connected = nodes.map((node) =>
    isProcess(node) ? withoutLocalhost(connectProcess(node, nodes, isLocal)) : (prepared.get(node.name) ?? node),
  );
  const final = settleAccounts(connected, () => readProjectCode(project));
  for (const [name, keys] of replaced) {
    const open = keys.filter((key) => !final.settled.has(key));
    if (open.length > 0)
      gaps.push(
        `${name}: the secret in ${open.join(", ")} is not copied; put it into an envFile if the value matters.`,
      );
  }
  return { nodes: final.nodes, gaps };
}
