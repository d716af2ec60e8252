// A service in another language than Node.js, as a `command` node.
//
// An example. An image has `WORKDIR /code`, `COPY . .` and `CMD python manage.py migrate && gunicorn shop.wsgi`:
//
// 1. The node gets that command as it is, with its shell. So it migrates at each start, and its shell decides who gets SIGTERM.
// 2. `container-files.ts` finds that /code is the project's folder, which a command node has at /app.
// 3. `steps.ts` finds that the shell runs two programs.
// 4. `find-program.ts` finds both in the project's `.venv`, or says how to install them.
import { statSync } from "node:fs";
import { basename, join, posix } from "node:path";
import { findInstalled, SYSTEM_PATH } from "../../../hosts/command/installed.ts";
import { listCopiedPaths } from "../commands/shell-context.ts";
import { listOmittedInstructions } from "../compose/dockerfile-gaps.ts";
import { maskArguments } from "../compose/variables.ts";
import { createEnvironment } from "../environment.ts";
import { formatPath, isFile } from "../files.ts";
import type { Processes, ServiceDraft } from "../processes.ts";
import type { NodeDraft, Obstacle } from "../stack-draft.ts";
import { findProgram, type ContainerStart, type FoundProgram } from "./find-program.ts";
import { createStandIns, listMissingProbes, STAND_IN_FOLDER } from "./stand-ins.ts";
import { SHELL, type CalledScript } from "./steps.ts";
import { isPythonInstall, listPythonInstall } from "./toolchains.ts";

const CONFIG_FILE = /^(?:--?[\w.-]+=)?(\/[\w./-]+\.(?:conf|cfg|ini|json|toml|ya?ml|xml|properties))$/;
/** These name installations that only the image has. */
const OF_IMAGE = /^(PATH|VIRTUAL_ENV|PYTHONHOME|JAVA_HOME|GEM_HOME|BUNDLE_(PATH|DEPLOYMENT)|GO(ROOT|PATH))$/;
/** A command has these folders of the system already, and cannot write to most of them. */
const SYSTEM_FOLDER = /^\/(usr|s?bin|lib|lib64|dev|proc|run|var\/run)(\/|$)|^\/(app|etc|tmp)?$/;
const READ_ONLY_FOLDER = /^\/(usr|s?bin|lib|lib64)\//;
/** The place of a virtual environment that lies outside the copied folder. */
const MOUNTED_ENVIRONMENT = "/venv";

/** A script names the virtual environment of its image by such a path. */
const IMAGE_ENVIRONMENT = /(?<![\w.$}])\/[\w./-]*venv(?=\/bin\/)/g;

/** The programs that the container needs for certain. A bare name before the service may be any tool of the image, so it needs no build. */
function listNeededPrograms(start: ContainerStart): FoundProgram[] {
  const { first, steps } = start;
  return [...new Set([first, ...steps])].flatMap((step) => {
    const found = findProgram(step, start);
    const isKnown = step.words[0]?.includes("/") === true || (found.missing?.kind ?? "install") === "install";
    return step === first || step === steps.at(-1) || (step.isCertain && isKnown) ? found : [];
  });
}

/** The first thing that this machine lacks to run a container's programs. */
export function findMissingProgram(start: ContainerStart): Obstacle | undefined {
  return listNeededPrograms(start).findLast(({ missing }) => missing !== undefined)?.missing;
}

export function createCommandNode({ node, defaults, layers }: ServiceDraft, start: ContainerStart): Processes {
  const { files, code, environment, first } = start;
  const { replaced, env, ...others } = createEnvironment([...defaults, ...layers]);
  const own = Object.entries(env)
    .filter(([key]) => !OF_IMAGE.test(key))
    .map(([key, value]) => [key, files.translate(value)] as const);
  const onNode = environment && (files.findOnNode(environment) ?? MOUNTED_ENVIRONMENT);
  const standIns = createStandIns(start);
  const ownPath = [
    ...(Object.keys(standIns).length > 0 ? [STAND_IN_FOLDER] : []),
    ...(onNode ? [`${onNode}/bin`] : []),
  ];
  const given = { ...listGivenFiles(start), ...node.files };
  const install = listPythonInstall(code, environment);
  const locked = listLockedScripts(start)
    .map(({ path }) => files.translate(path))
    .filter((path) => !SYSTEM_FOLDER.test(path));
  const process: NodeDraft = {
    ...node,
    ...others,
    cwd: files.findFolder(first.workdir),
    files: given,
    texts: { ...listTexts(start), ...standIns },
    env: {
      ...(ownPath.length > 0 && {
        PATH: [...ownPath, ...SYSTEM_PATH.filter((path) => path.endsWith("/bin"))].join(":"),
      }),
      ...Object.fromEntries(own),
    },
    config: createConfig(start, { volumes: node.volumes ?? [], given }),
    real: {
      command: maskArguments(findProgram(first, start).words),
      init: locked.length === 0 ? [] : [["chmod", "+x", ...new Set(locked)]],
      project: files.root,
    },
    foreign: {
      missing: findMissingProgram(start),
      install,
      isInstalledInProject: environment !== undefined && install.length > 0,
      builds: [...new Set(listNeededPrograms(start).flatMap(({ build }) => build ?? []))],
    },
  };
  return {
    nodes: [process],
    sql: [],
    replaced,
    gaps: [...listStartGaps(start), ...listFileGaps(start), ...listImageGaps(start)],
  };
}

function createConfig(
  start: ContainerStart,
  { volumes, given }: { readonly volumes: readonly string[]; readonly given: Readonly<Record<string, string>> },
): Record<string, unknown> {
  const { files, environment, image, texts, first } = start;
  const ignoreFile = files.isCopied ? image.ignoreFile : undefined;
  const { links, mounts } = files.listOtherPaths();
  // The image builds these for itself, so its `.dockerignore` often lists them.
  const outputs =
    ignoreFile === undefined ? [] : listNeededPrograms(start).flatMap(({ binary, archive }) => binary ?? archive ?? []);
  const onNode = environment && files.findOnNode(environment);
  const named = texts.length === 0 ? [] : ([...texts, ...first.words].join("\n").match(IMAGE_ENVIRONMENT) ?? []);
  const environments = [...named.map((path) => files.translate(path)), onNode ?? MOUNTED_ENVIRONMENT].filter(
    (path) => path !== onNode,
  );
  const added = [
    ...outputs.map((file) => [files.findOnNode(file), file]),
    ...environments.map((path) => [path, environment]),
  ].flatMap(([path, source]) =>
    path === undefined || source === undefined ? [] : [[path, formatPath(files.root, source)] as const],
  );
  const allMounts = { ...mounts, ...listProgramMounts(start), ...Object.fromEntries(added) };
  const folders = [...volumes, ...(image.folders ?? [])].map((path) => files.translate(path.replace(/\/$/, "")));
  return {
    dockerignore: ignoreFile && formatPath(files.root, ignoreFile),
    links,
    mounts: allMounts,
    volumes: [...new Set(folders)].filter(
      (path) => !SYSTEM_FOLDER.test(path) && !(path in given) && !(path in allMounts) && !(path in links),
    ),
  };
}

/** The scripts that only the Dockerfile makes executable. */
function listLockedScripts({ scripts }: ContainerStart): CalledScript[] {
  return scripts.filter(({ source }) => (statSync(source).mode & 0o100) === 0);
}

/** The files of here-documents, by their paths on the node. */
function listTexts({ image, files }: ContainerStart): Record<string, string> {
  const entries = Object.entries(image.texts ?? {}).filter(([path]) => !READ_ONLY_FOLDER.test(path));
  return Object.fromEntries(entries.map(([path, text]) => [files.translate(path), maskArguments([text]).join()]));
}

/** The ways in which the node starts otherwise than its container. */
function listStartGaps(start: ContainerStart): string[] {
  const { dropped, first, steps, image, code, files } = start;
  const [program = "", flag, text = ""] = first.words;
  const isShell = SHELL.test(posix.basename(program));
  const unknown = steps.slice(0, -1).filter((step) => step.isCertain && !step.words[0]?.includes("/"));
  const tools = unknown.filter((step) => /^(source|build)$/.test(findProgram(step, start).missing?.kind ?? ""));
  const missing = [...new Set([...listMissingProbes(start), ...tools.map(({ words }) => words[0])])];
  const standIns = Object.keys(createStandIns(start)).map((path) => posix.basename(path));
  // Debian's sh starts a child even for a lone command, and that of Alpine does not.
  const isAlpineShell = isShell && flag === "-c" && image.base.includes("alpine") && !/\bexec\b/.test(text);
  const locked = listLockedScripts(start).filter(({ path }) => SYSTEM_FOLDER.test(files.translate(path)));
  return [
    ...dropped.map(
      (name) =>
        `it starts without ${name}${name === "dumb-init" && isShell ? ", which would also send signals to the children of its shell" : ""}.`,
    ),
    ...standIns.map((name) => `a script that only runs its arguments stands in for ${name}.`),
    ...missing.map((name) => `its start script calls ${name}, which is not on this machine.`),
    ...locked.map(
      ({ source }) => `its start script calls ${formatPath(code.project, source)}; make that file executable.`,
    ),
    ...(isAlpineShell
      ? [
          "the sh of Alpine lets its last command receive the stop signal, and that of this machine may not; write exec before that command.",
        ]
      : []),
  ];
}

function listImageGaps(start: ContainerStart): string[] {
  const { image, code } = start;
  const repeated = listNeededPrograms(start).map(({ repeats }) => repeats);
  const variables = Object.keys(image.env).filter((key) => OF_IMAGE.test(key));
  const texts = Object.keys(image.texts ?? {}).filter((path) => READ_ONLY_FOLDER.test(path));
  return [
    ...listOmittedInstructions(image, (command) => repeated.includes(command) || isPythonInstall(command, code)),
    ...(variables.length === 0
      ? []
      : [`its image sets ${variables.join(", ")} for its own installations, which is not taken over.`]),
    ...texts.map((path) => `the Dockerfile writes ${path}; save that text as a file, and supply it under files.`),
  ];
}

/** The files that a command names by their absolute paths, and that no `COPY` takes from the project. */
function listImageFiles({ steps, files, context, image }: ContainerStart): string[] {
  const paths = steps.flatMap(({ words }) => words.slice(1).flatMap((word) => CONFIG_FILE.exec(word)?.[1] ?? []));
  const isCopied = (path: string): boolean =>
    listCopiedPaths(path, context.copies ?? []).some(isFile) || path in (image.texts ?? {});
  return [...new Set(paths)].filter((path) => !isCopied(path) && !(files.translate(path) in files.listFiles()));
}

/** A build often installs a file of the project under its own name, as `make install` does. */
function findNamesake(path: string, { code }: ContainerStart): string | undefined {
  return [join(code.folder, posix.basename(path))].find(isFile);
}

function listFileGaps(start: ContainerStart): string[] {
  return listImageFiles(start).map((path) => {
    const namesake = findNamesake(path, start);
    return namesake === undefined
      ? `only its image has ${path}; supply that file under files.`
      : `${formatPath(start.code.project, namesake)} stands in for ${path}, which only its image has.`;
  });
}

function listGivenFiles(start: ContainerStart): Record<string, string> {
  const { files, first, texts } = start;
  const named = first.words.join(" ");
  const binaries = listNeededPrograms(start).map(({ binary }) => binary);
  const isNeeded = (path: string, source: string): boolean =>
    !binaries.includes(source) && (texts.length > 0 || !path.endsWith(".sh") || named.includes(basename(path)));
  const copied = Object.entries(files.listFiles()).filter(([path, source]) => isNeeded(path, source));
  const namesakes = listImageFiles(start).flatMap((path) => {
    const source = findNamesake(path, start);
    return source === undefined ? [] : [[files.translate(path), source] as const];
  });
  return Object.fromEntries([...copied, ...namesakes]);
}

/** A script looks for its programs under the names and the paths that the image has. */
function listProgramMounts(start: ContainerStart): Record<string, string> {
  const { files, first, steps } = start;
  const mounts = steps.flatMap((step) => {
    const [word = ""] = step.words;
    const { binary, words, missing } = findProgram(step, start);
    if (step === first || (missing !== undefined && step !== steps.at(-1) && !word.includes("/"))) return [];
    const path = word.includes("/") ? files.translate(posix.resolve(step.workdir, word)) : `/usr/local/bin/${word}`;
    if (binary !== undefined) return files.findOnNode(binary) === path ? [] : [[path, formatPath(files.root, binary)]];
    const isInPlace = words[0] === word || (word.includes("/") && (isFile(path) || path.includes("venv/bin/")));
    const installed = isInPlace ? undefined : findInstalled(words[0] ?? "");
    return installed === undefined ? [] : [[path, installed]];
  });
  return Object.fromEntries(mounts) as Record<string, string>;
}
