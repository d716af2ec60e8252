// The commands that install and build the packages of a stack, and those of them that have yet to run.
import { join, resolve } from "node:path";
import { findEntryFile } from "../../sim/node/loader/entry-file.ts";
import { shellWord } from "../../results/replay-line.ts";
import { listWorkspaces } from "./commands/workspaces.ts";
import { findPackageFolder, formatPath, isFile, isFolder, listAncestors, readPackage } from "./files.ts";
import { OPEN_FILE, OPEN_PROGRAM, type NodeDraft, type Obstacle } from "./stack-draft.ts";
import type { PackageManager, WorkflowStep } from "./workflow-template.ts";

/** The commands for one package, to be run in the project's folder. */
export interface Preparation {
  readonly install: string;
  readonly build: string | undefined;
}

const LOCK_FILES = { "pnpm-lock.yaml": "pnpm", "yarn.lock": "yarn" } as const;
const FOLDER_FLAGS = { npm: "--prefix", pnpm: "--dir", yarn: "--cwd" };

/** @param folder  The package; a workspace is installed with its project, and built with it if that has a build. */
export function findPreparation(project: string, folder = project): Preparation {
  const below = formatPath(resolve(project), resolve(folder));
  const root = below === "." ? undefined : findPreparation(project);
  const isWorkspace = root !== undefined && listWorkspaces(resolve(project)).includes(resolve(folder));
  const manager = findManager(isWorkspace ? project : folder);
  const place = root === undefined ? "" : ` ${FOLDER_FLAGS[manager]} ${shellWord(below)}`;
  const format = (words: string): string =>
    manager === "npm" ? `npm ${words}${place}` : `${manager}${place} ${words}`;
  const { scripts = {} } = readPackage(folder);
  const script = ["build", "build:prod", "compile"].find((name) => name in scripts);
  const build = script && format(`run ${script}`);
  return isWorkspace ? { install: root.install, build: root.build ?? build } : { install: format("install"), build };
}

/** The package manager of a package or of its workspace: the one of its lock file, or else the one that it declares. */
export function findManager(folder: string): PackageManager {
  const root = findWorkspaceRoot(folder) ?? folder;
  const locked = Object.entries(LOCK_FILES).find(([name]) => isFile(join(root, name)))?.[1];
  const declared = Object.values(LOCK_FILES).find((name) => readPackage(root).packageManager?.startsWith(`${name}@`));
  return locked ?? declared ?? "npm";
}

/** The folder that declares this one as a workspace. It has the lock file. */
function findWorkspaceRoot(folder: string): string | undefined {
  const [own = "", ...above] = listAncestors(resolve(folder));
  return above.find((ancestor) => listWorkspaces(ancestor).includes(own));
}

/** The commands that prepare a fresh clone. */
export function listPreparation(
  project: string,
  nodes: readonly NodeDraft[],
): { readonly installs: string[]; readonly builds: string[] } {
  const hasRoot = nodes.length === 0 || isFile(join(project, "package.json"));
  const folders = [...(hasRoot ? [resolve(project)] : []), ...listPackages(nodes)];
  const builds = [
    findPreparation(project).build,
    ...nodes.map(({ run = "" }) => (BUILT_FILE.test(formatPath(project, run)) ? findBuild(project, run) : undefined)),
    ...nodes.flatMap(({ foreign }) => foreign?.builds ?? []),
  ];
  return {
    installs: [...new Set(folders.map((folder) => findPreparation(project, folder).install))],
    builds: [...new Set(builds.filter((build) => build !== undefined))],
  };
}

/** The steps that give a new machine the packages of the programs in other languages. A compiled program needs only its build. */
export function listForeignInstalls(nodes: readonly NodeDraft[]): WorkflowStep[] {
  const commands = nodes.flatMap(({ foreign }) => (foreign?.isInstalledInProject === true ? foreign.install : []));
  const unknown = nodes.filter(({ foreign }) => foreign?.isInstalledInProject === false && foreign.builds.length === 0);
  const programs = [...new Set(unknown.map(({ name, owner = name }) => owner))];
  const tools = commands.some((command) => command.includes("uv sync")) ? ["pipx install uv"] : [];
  const open =
    programs.length === 0 ? [] : [{ fillIn: `install the runtime and the packages of ${programs.join(", ")}` }];
  return [...tools, ...new Set(commands), ...open];
}

const BUILT_FILE = /(^|\/)(dist|build|out|lib)\/.*\.[cm]?js$/;

/** Everything that must be installed and built before the stack can start, so that the user learns it at once. */
export function findUnprepared(project: string, nodes: readonly NodeDraft[]): Obstacle | undefined {
  const open = nodes.filter(({ run }) => run?.endsWith(OPEN_FILE));
  if (open.length > 0) return describeOpenFiles(open);
  const foreign = findUnpreparedPrograms(nodes);
  if (foreign !== undefined) return foreign;
  const missing = [...new Set(nodes.flatMap(({ run }) => run ?? []))].filter((run) => findEntryFile(run) === undefined);
  const tools = missing.filter((file) => file.includes("node_modules"));
  const unbuilt = missing.filter((file) => !tools.includes(file));
  const uninstalled = listPackages(nodes).filter(
    (folder) => !isInstalled(folder) || tools.some((file) => file.startsWith(folder)),
  );
  if (uninstalled.length === 0 && missing.length === 0) return undefined;
  const installs = (uninstalled.length === 0 && tools.length > 0 ? [project] : uninstalled).map(
    (folder) => findPreparation(project, folder).install,
  );
  const commands = [...new Set([...installs, ...unbuilt.flatMap((file) => findBuild(project, file) ?? [])])];
  const manifests = uninstalled.map((folder) => formatPath(project, join(folder, "package.json")));
  const text =
    manifests.length > 0
      ? `The packages of ${manifests.join(", ")} are not installed.`
      : `${formatPath(project, missing[0] ?? "")} does not exist${missing.length > 1 ? `, nor do ${missing.length - 1} more` : ""}.`;
  if (commands.length === 0)
    return { kind: "other", text, advice: "create that file, for which no build was found, or correct run" };
  return { kind: installs.length > 0 ? "install" : "build", text, commands };
}

function findUnpreparedPrograms(nodes: readonly NodeDraft[]): Obstacle | undefined {
  const open = nodes.filter(({ real }) => real?.command[0] === OPEN_PROGRAM).map(({ name }) => name);
  if (open.length > 0) {
    const text = `The command that starts ${open.join(", ")} is not known, because neither Compose nor the Dockerfile names one.`;
    return { kind: "open", text, advice: `replace ${OPEN_PROGRAM} by that command` };
  }
  const all = nodes.flatMap(({ foreign }) => foreign?.missing ?? []);
  const [first] = all;
  if (first?.commands === undefined) return first;
  const text = [...new Set(all.map((missing) => missing.text))].join(" ");
  return { kind: first.kind, text, commands: [...new Set(all.flatMap(({ commands = [] }) => commands))] };
}

function describeOpenFiles(nodes: readonly NodeDraft[]): Obstacle {
  const text = `The file that starts ${nodes.map(({ name }) => name).join(", ")} is not known.`;
  const commands = [...new Set(nodes.flatMap(({ build }) => build ?? []))];
  return commands.length > 0
    ? { kind: "build", text, commands }
    : { kind: "open", text, advice: `replace ${OPEN_FILE} by that file` };
}

/** The command that most likely writes a file: the build of its package, the compiler there, or the build of the project. */
export function findBuild(project: string, file: string): string | undefined {
  const folder = findPackageFolder(file) ?? resolve(project);
  const compiler = isFile(join(folder, "tsconfig.json"))
    ? `npx tsc --project ${shellWord(formatPath(resolve(project), folder))}`
    : undefined;
  return findPreparation(project, folder).build ?? compiler ?? findPreparation(project).build;
}

function listPackages(nodes: readonly NodeDraft[]): string[] {
  const folders = nodes.flatMap(({ run, cwd }) =>
    run === undefined || cwd === undefined ? [] : (findPackageFolder(cwd) ?? []),
  );
  return [...new Set(folders)].filter((folder) => Object.keys(readPackage(folder).dependencies ?? {}).length > 0);
}

/** Optional and aliased packages may be absent, so a folder with its own `node_modules` needs only one of them. */
function isInstalled(folder: string): boolean {
  // Yarn's Plug'n'Play has no such folder.
  if (listAncestors(folder).some((ancestor) => isFile(join(ancestor, ".pnp.cjs")))) return true;
  const names = Object.keys(readPackage(folder).dependencies ?? {});
  const isFound = (name: string): boolean =>
    listAncestors(folder).some((ancestor) => isFolder(join(ancestor, "node_modules", name)));
  return isFolder(join(folder, "node_modules")) ? names.some(isFound) : names.every(isFound);
}
