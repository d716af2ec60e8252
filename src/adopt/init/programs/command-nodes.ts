// A service in another language than Node.js, as `command` nodes: the service itself, and the migrations before it.
//
// An example. An image has `WORKDIR /code`, `COPY . .` and `CMD python manage.py migrate && gunicorn shop.wsgi`:
//
// 1. `steps.ts` divides that command into two steps.
// 2. `container-files.ts` finds that /code is the project's folder, which a command node has at /app.
// 3. `find-program.ts` finds both programs in the project's `.venv`, or says how to install them.
// 4. The migration becomes a set-up node, if the stack has a database. Any other step needs the service's disk, and stays in its command.
import { basename, join, posix } from "node:path";
import { findInstalled, SYSTEM_PATH } from "../../../hosts/command/installed.ts";
import { listCopiedPaths } from "../commands/shell-context.ts";
import { joinWords } from "../../../text/shell-words.ts";
import { maskArguments } from "../compose/variables.ts";
import { createEnvironment } from "../environment.ts";
import { formatPath, isFile } from "../files.ts";
import type { ProcessContext, Processes, ServiceDraft } from "../processes.ts";
import { findFreeName, type NodeDraft, type Obstacle } from "../stack-draft.ts";
import { listDatabases } from "../stores/addresses.ts";
import { findProgram, type ContainerStart } from "./find-program.ts";
import type { ProgramStep } from "./steps.ts";
import { listPythonInstall } from "./toolchains.ts";

const MIGRATION =
  /migrat|\b(alembic|db) upgrade\b|\bdb:(prepare|setup|schema:load)\b|\binit[-_]?db\b|^(goose|dbmate)\b/i;
const SEED = /\b(seeds?|loaddata)\b/i;
const CONFIG_FILE = /^(?:--?[\w.-]+=)?(\/[\w./-]+\.(?:conf|cfg|ini|json|toml|ya?ml|xml|properties))$/;
/** These name installations that only the image has. */
const OF_IMAGE = /^(PATH|VIRTUAL_ENV|PYTHONHOME|JAVA_HOME|GEM_HOME|BUNDLE_(PATH|DEPLOYMENT)|GO(ROOT|PATH))$/;
/** A command has these folders of the system already, and cannot write to most of them. */
const SYSTEM_FOLDER = /^\/(usr|s?bin|lib|lib64|dev|proc|run|var\/run)(\/|$)|^\/(app|etc|tmp)?$/;
/** The place of a virtual environment that lies outside the copied folder. */
const MOUNTED_ENVIRONMENT = "/venv";

/** The first thing that this machine lacks to run a container's programs. */
export function findMissingProgram(start: ContainerStart): Obstacle | undefined {
  // The last program of a script is a guess, so only the service's own counts.
  const steps = [...start.steps, ...[start.steps.at(-1)?.inner ?? []].flat()];
  return steps.map((step) => findProgram(step, start).missing).findLast((missing) => missing !== undefined);
}

export function createCommandNodes(
  service: ServiceDraft,
  start: ContainerStart,
  { others }: ProcessContext,
): Processes {
  const { node } = service;
  const hasDatabase = listDatabases(others).length > 0;
  const nodes: NodeDraft[] = [];
  const local: ProgramStep[] = [];
  let after = node.after ?? [];
  for (const step of start.steps.slice(0, -1)) {
    const role = hasDatabase ? findRole(step) : undefined;
    if (role === undefined) {
      local.push(step);
      continue;
    }
    const { process } = createProcess(service, { ...start, steps: [...local, step] });
    const isSame = ({ isSetUp, cwd, real }: NodeDraft): boolean =>
      isSetUp === true && cwd === process.cwd && String(real?.command) === String(process.real?.command);
    const earlier = others.find(isSame);
    const name = earlier?.name ?? findFreeName([role, `${node.name}-${role}`], [...others, node, ...nodes]);
    if (earlier === undefined) nodes.push({ name, ...process, after, owner: node.name, isSetUp: true });
    after = [name];
  }
  const { process, replaced } = createProcess(service, { ...start, steps: [...local, ...start.steps.slice(-1)] });
  return { nodes: [...nodes, { ...node, ...process, after }], sql: [], replaced, gaps: listFileGaps(start) };
}

/** The files that a command names by their absolute paths, and that no `COPY` takes from the project. */
function listImageFiles({ steps, files, context }: ContainerStart): string[] {
  const paths = steps.flatMap(({ words }) => words.slice(1).flatMap((word) => CONFIG_FILE.exec(word)?.[1] ?? []));
  const isCopied = (path: string): boolean => listCopiedPaths(path, context.copies ?? []).some(isFile);
  return [...new Set(paths)].filter((path) => !isCopied(path) && !(files.translate(path) in files.listFiles()));
}

/** A build often installs a file of the project under its own name, as `make install` does. */
function findNamesake(path: string, { code }: ContainerStart): string | undefined {
  return [join(code.folder, posix.basename(path))].find(isFile);
}

function listFileGaps(start: ContainerStart): string[] {
  const { files, buildCommands, code } = start;
  const ofImage = listImageFiles(start);
  const unknown = ofImage.map((path) => {
    const namesake = findNamesake(path, start);
    return namesake === undefined
      ? `only its image has ${path}; supply that file under files.`
      : `${formatPath(code.project, namesake)} stands in for ${path}, which only its image has.`;
  });
  const edited = buildCommands
    .filter(([program, ...args]) => program === "sed" && args.some((word) => word.startsWith("-i")))
    .flatMap((words) => words.filter((word) => ofImage.includes(word) || files.translate(word) in files.listFiles()));
  const changes = edited.map((path) => `the Dockerfile changes ${path} with sed; name a changed copy under files.`);
  return [...unknown, ...new Set(changes)];
}

function findRole({ words }: ProgramStep): "migrate" | "seed" | undefined {
  const text = words.map((word) => posix.basename(word)).join(" ");
  // Django's makemigrations and a mkdir write files, which the service needs on its own disk.
  if (/makemigrations|^(mkdir|cp|mv|ln|rm)\b/.test(text)) return undefined;
  if (MIGRATION.test(text)) return "migrate";
  return SEED.test(text) ? "seed" : undefined;
}

function createProcess(
  { node, defaults, layers }: ServiceDraft,
  start: ContainerStart,
): { process: Omit<NodeDraft, "name">; replaced: readonly string[] } {
  const { files, code, environment, steps } = start;
  const main = steps.at(-1) as ProgramStep;
  const { replaced, env, ...others } = createEnvironment([...defaults, ...layers, { exact: main.env }]);
  const own = Object.entries(env).flatMap(([key, value]) =>
    OF_IMAGE.test(key) ? [] : [[key, files.translate(value)]],
  );
  const onNode = environment && (files.findOnNode(environment) ?? MOUNTED_ENVIRONMENT);
  const mounts = {
    ...files.listMounts(),
    ...listProgramMounts(start),
    ...(environment && onNode === MOUNTED_ENVIRONMENT && { [onNode]: formatPath(files.root, environment) }),
  };
  const folders = [...(node.volumes ?? []), ...start.folders].map((path) => files.translate(path.replace(/\/$/, "")));
  const given = listGivenFiles(start);
  const install = listPythonInstall(code, environment);
  const builds = steps.flatMap((step) => findProgram(step.inner ?? step, start).build ?? []);
  return {
    replaced,
    process: {
      ...others,
      cwd: files.findFolder(main.workdir),
      files: given,
      env: {
        ...(onNode && { PATH: [`${onNode}/bin`, ...SYSTEM_PATH.filter((path) => path.endsWith("/bin"))].join(":") }),
        ...(Object.fromEntries(own) as Record<string, string>),
      },
      config: {
        mounts,
        volumes: [...new Set(folders)].filter((path) => !SYSTEM_FOLDER.test(path) && !(path in given)),
      },
      real: { command: joinSteps(start), init: [], project: files.root },
      foreign: {
        missing: findMissingProgram(start),
        install,
        isInstalledInProject: environment !== undefined && install.length > 0,
        builds: [...new Set(builds)],
      },
    },
  };
}

function listGivenFiles(start: ContainerStart): Record<string, string> {
  const { files, steps } = start;
  const hasScript = steps.some(({ inner }) => inner !== undefined);
  const named = steps.flatMap(({ words }) => words).join(" ");
  const binaries = steps.map((step) => findProgram(step.inner ?? step, start).binary);
  const isNeeded = (path: string, source: string): boolean =>
    !binaries.includes(source) && (hasScript || !path.endsWith(".sh") || named.includes(basename(path)));
  const copied = Object.entries(files.listFiles()).filter(([path, source]) => isNeeded(path, source));
  const namesakes = listImageFiles(start).flatMap((path) => {
    const source = findNamesake(path, start);
    return source === undefined ? [] : [[files.translate(path), source] as const];
  });
  return Object.fromEntries([...copied, ...namesakes]);
}

/** A script that runs as it is written looks for its program under the name and the path that the image has. */
function listProgramMounts(start: ContainerStart): Record<string, string> {
  const { files, steps } = start;
  const mounts = steps.flatMap(({ inner }) => {
    if (inner === undefined) return [];
    const [word = ""] = inner.words;
    const { binary, words } = findProgram(inner, start);
    const path = word.includes("/") ? files.translate(posix.resolve(inner.workdir, word)) : `/usr/local/bin/${word}`;
    if (binary !== undefined) return files.findOnNode(binary) === path ? [] : [[path, formatPath(files.root, binary)]];
    const renamed = word.includes("/") || words[0] === word ? undefined : findInstalled(words[0] ?? "");
    return renamed === undefined ? [] : [[path, renamed]];
  });
  return Object.fromEntries(mounts) as Record<string, string>;
}

/** One step is the node's command. Several are joined by a shell, which the last one replaces so that it receives the signals. */
function joinSteps(start: ContainerStart): string[] {
  const { files, steps } = start;
  const main = steps.at(-1) as ProgramStep;
  const toWords = (step: ProgramStep): string[] => maskArguments(findProgram(step, start).words);
  const earlier = steps.slice(0, -1).map((step) => {
    const own = Object.entries(step.env).filter(([key, value]) => main.env[key] !== value && !OF_IMAGE.test(key));
    const assignments = maskArguments(own.map(([key, value]) => `${key}=${value}`));
    const line = joinWords([...(own.length > 0 ? ["env", ...assignments] : []), ...toWords(step)]);
    return step.workdir === main.workdir ? line : `(${joinWords(["cd", files.translate(step.workdir)])} && ${line})`;
  });
  if (earlier.length === 0) return toWords(main);
  return ["sh", "-c", [...earlier, `exec ${joinWords(toWords(main))}`].join(" && ")];
}
