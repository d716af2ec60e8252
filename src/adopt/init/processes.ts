// The nodes for what a service's command does: the service itself, and the migrations and workers before it.
import { basename, dirname, join } from "node:path";
import { findEntryFile } from "../../sim/node/loader/entry-file.ts";
import { findCustomLoader, type CommandEffect, type Start } from "./commands/follow.ts";
import { maskArguments } from "./compose/variables.ts";
import { createEnvironment, readLayer, type VariableLayer } from "./environment.ts";
import { formatPath, readCode } from "./files.ts";
import type { ContainerStart } from "./programs/find-program.ts";
import { findFreeName, OPEN_FILE, toScenarioName, type NodeDraft } from "./stack-draft.ts";

/** A service that runs code of the project. */
export interface ServiceDraft {
  /** Its name, and its place in the stack. */
  readonly node: NodeDraft;
  /** Its commands, in order. Unless they only apply SQL, the last one is the service itself. */
  readonly actions: readonly CommandEffect[];
  /** Present for a program in another language, which has no actions. */
  readonly start?: ContainerStart;
  /** Variables that the program reads from files, which all others override. */
  readonly defaults: readonly VariableLayer[];
  readonly layers: readonly VariableLayer[];
  /** True if it expects an env file, of which the project has at most an example. */
  readonly lacksEnvFile?: boolean;
  /** Files that its container has under another name, by absolute paths. */
  readonly moved?: Readonly<Record<string, string>>;
}

export interface Processes {
  readonly nodes: readonly NodeDraft[];
  /** Files and folders that its tools apply to the database. */
  readonly sql: readonly string[];
  /** Variables whose secret no file supplies. */
  readonly replaced: readonly string[];
  readonly gaps: readonly string[];
}

export interface ProcessContext {
  readonly project: string;
  /** The nodes so far. A migration that is among them is not added again. */
  readonly others: readonly NodeDraft[];
}

const SKIPPED_SHOWN = 3;

/** The file that the commands end with. */
export function findMain(actions: readonly CommandEffect[]): Start | undefined {
  const last = actions.at(-1);
  return last?.type === "node" ? last : undefined;
}

/** True if a service ends in a process of its own, and does not only apply SQL. */
export function hasProcess({ actions, start }: Pick<ServiceDraft, "actions" | "start">): boolean {
  return start !== undefined || findMain(actions) !== undefined;
}

export function findRole({ file, args, cwd }: Pick<Start, "file" | "args" | "cwd">): "seed" | "migrate" | undefined {
  // The name of the project itself, such as seed-shop, says nothing about its files.
  const folder = dirname(file) === cwd ? "" : basename(dirname(file));
  const text = [folder, basename(file), ...args].join(" ");
  if (/seed/i.test(text)) return "seed";
  return /migrat/i.test(text) ? "migrate" : undefined;
}

export function createProcesses(
  { node, actions, defaults, layers, moved = {} }: ServiceDraft,
  context: ProcessContext,
): Processes {
  const nodes: NodeDraft[] = [];
  const gaps = new Set<string>();
  const replaced = new Set<string>();
  let after = node.after ?? [];
  const skipped = [...new Set(actions.flatMap((action) => (action.type === "skipped" ? action.text : [])))];
  for (const text of skipped.slice(0, SKIPPED_SHOWN)) gaps.add(`${text} does not run before it.`);
  const others = new Set(skipped.slice(SKIPPED_SHOWN).map((text) => text.split(" ")[0]));
  if (others.size > 0) gaps.add(`further commands do not run before it: ${[...others].join(", ")}.`);
  for (const action of actions) {
    if (action.type !== "node") continue;
    const files = action.envFiles.map(readLayer);
    const { replaced: own, ...environment } = createEnvironment([
      ...defaults,
      ...files,
      ...layers,
      { exact: action.env },
    ]);
    const given = Object.entries(moved)
      .filter(([, source]) => !actions.some((other) => other.type === "node" && other.file === source))
      .map(
        ([path, source]) => [path.startsWith(context.project) ? formatPath(action.cwd, path) : path, source] as const,
      );
    const start = { run: action.file, args: maskArguments(action.args), cwd: action.cwd, loaders: action.loaders };
    const loader = findCustomLoader(action.loaders);
    if (loader !== undefined) {
      const hasAliases = readCode(join(action.cwd, "jsconfig.json")).includes('"paths"');
      gaps.add(`${loader} does not run before it${hasAliases ? "; the paths of jsconfig.json stand in for it" : ""}.`);
    }
    const process = { ...start, files: { ...Object.fromEntries(given), ...node.files }, ...environment };
    if (
      findEntryFile(action.file) === undefined &&
      !action.file.includes("node_modules") &&
      !action.file.endsWith(OPEN_FILE)
    )
      gaps.add(`${formatPath(context.project, action.file)} does not exist; build the project first.`);
    for (const key of own) replaced.add(key);
    if (action === actions.at(-1)) {
      nodes.push({ ...node, ...process, after, isBehindShell: action.isBehindShell });
      continue;
    }
    if (action.output !== undefined && !/^\/dev\/|\blogs?\b/.test(action.output))
      gaps.add(
        `the output of ${basename(action.file)} is not written to ${action.output}; supply that file under files.`,
      );
    const role = findRole(action) ?? toScenarioName(basename(action.file).replace(/\.\w+$/, ""));
    const name = findFreeName([role, `${node.name}-${role}`], [...context.others, node, ...nodes]);
    const isSame = (other: NodeDraft): boolean =>
      other.isSetUp === true && other.run === process.run && String(other.args) === String(process.args);
    const earlier = context.others.find(isSame);
    if (earlier === undefined)
      nodes.push({
        name,
        ...process,
        after,
        owner: node.name,
        isSetUp: action.isBackground !== true,
        isOptional: action.isOptional,
      });
    if (action.isBackground !== true) after = [earlier?.name ?? name];
  }
  return {
    nodes,
    sql: actions.flatMap((action) => (action.type === "sql" ? action.path : [])),
    replaced: [...replaced],
    gaps: [...gaps],
  };
}
