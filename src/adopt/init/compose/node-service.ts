// A service of a Compose file that runs code of the project.
import { existsSync } from "node:fs";
import { basename, dirname, join, posix, resolve } from "node:path";
import { followCommand, type CommandEffect } from "../commands/follow.ts";
import { listCopiedPaths, locateDotEnv, locateProgram, type ShellContext } from "../commands/shell-context.ts";
import { splitWords } from "../../../text/shell-words.ts";
import { createEnvironment, readLayer, type VariableLayer } from "../environment.ts";
import { findPackageFolder, formatPath, isExampleEnv, isFile, listDependencies } from "../files.ts";
import { findMain, type ServiceDraft } from "../processes.ts";
import { DEFAULT_PORT, findPortInCode, findProjectStart, listens, withServerLast } from "../project.ts";
import type { Service } from "../../../lab/scenario/compose/compose-file.ts";
import { listCopies, type ContainerImage } from "./dockerfile.ts";
import { isNodePreparation, listOmittedInstructions } from "./dockerfile-gaps.ts";
import { findMovedFiles } from "./moved-files.ts";
import { redact } from "./variables.ts";
import { OPEN_FILE } from "../stack-draft.ts";

export interface NodeService {
  /** Absent if the service is left out. */
  readonly process?: Omit<ServiceDraft, "node"> & { readonly context: ShellContext };
  /** Present if its command could not be followed: why. Its process then has {@link OPEN_FILE}. */
  readonly open?: { readonly reason: string; readonly unbuilt?: string } | undefined;
  readonly port?: number | undefined;
  readonly gaps: readonly string[];
}

export interface ServiceSource {
  /** With placeholders where it refers to a secret. */
  readonly service: Service;
  readonly exactVariables: Service["variables"];
  readonly image: ContainerImage;
  readonly dotEnv: string | undefined;
}

/** Packages by which a program reads the `.env` in its folder. */
const ENV_READERS = /^(dotenv.*|@dotenvx\/dotenvx|@nestjs\/config|@fastify\/env|env-cmd)$/;
const DEBUGGER_PORT = 9_229;

/** Finds the commands and the environment of a service. */
export function readNodeService(source: ServiceSource): NodeService {
  const { service, image } = source;
  const found = findPlace(service, image);
  if (found === undefined) return { gaps: ["left out, because it has no build and no mounted folder with its code."] };
  const layers = listLayers(source);
  const context = { ...found, dotEnv: source.dotEnv, variables: createEnvironment(layers).variables };
  const gaps = service.missingEnvFiles.map((path) => `the env_file ${path} does not exist.`);
  const manifest = listCopiedPaths(posix.join(context.workdir ?? "/", "package.json"), context.copies ?? []).find(
    isFile,
  );
  if (manifest !== undefined && dirname(manifest) !== context.folder)
    gaps.push(
      `its image has ${formatPath(context.folder, manifest)} as its package.json; copy that file before you install.`,
    );
  const { words, actions: own } = followService(service, image, context);
  let actions = withServerLast(own);
  let open: NodeService["open"];
  if (findMain(actions) === undefined && actions.at(-1)?.type !== "sql") {
    const shown = `"${words
      .slice(0, 3)
      .map((word) => redact("", word))
      .join(" ")}" leads to no Node.js file`;
    // A script that is too intricate to follow most likely ends in the project's start.
    const isScript = words.some((word) => word.endsWith(".sh") && locateProgram(word, context) !== undefined);
    actions = isScript || image.context !== service.build?.context ? findProjectStart(context).actions : [];
    if (actions.length > 0) gaps.push(`${shown}, so the start script of package.json stands in for it.`);
    else {
      open = explainOpenStart(own.at(-1), context, shown);
      const { folder: cwd } = context;
      actions = [
        ...own.slice(0, -1),
        { type: "node", file: join(cwd, OPEN_FILE), cwd, args: [], env: {}, envFiles: [] },
      ];
    }
  }
  gaps.push(
    ...listOmittedInstructions(
      { ...image, unread: image.unread?.filter(({ words: own }) => own.join(" ") !== "USER node") ?? [] },
      isNodePreparation,
    ),
    ...Object.keys(image.texts ?? {}).map(
      (path) => `the Dockerfile writes ${path}; save that text as a file, and supply it under files.`,
    ),
  );
  const main = findMain(actions);
  const folder = findPackageFolder(main?.cwd ?? context.folder) ?? context.folder;
  const readsEnvFile = listDependencies(folder).some((name) => ENV_READERS.test(name));
  const dotEnv = readsEnvFile ? locateDotEnv(context, folder) : undefined;
  const lacksEnvFile =
    service.missingEnvFiles.length > 0 ||
    service.envFiles.some(isExampleEnv) ||
    (readsEnvFile && (dotEnv === undefined || isExampleEnv(dotEnv)));
  const defaults = dotEnv === undefined ? [] : [readLayer(dotEnv)];
  const port = main && findPort(source, main.file, main.env["PORT"] ?? context.variables["PORT"]);
  return {
    process: { actions, defaults, layers, context, lacksEnvFile, moved: findMovedFiles(context) },
    port,
    gaps,
    open,
  };
}

/** @param last  The command at which the way ended. */
function explainOpenStart(last: CommandEffect | undefined, context: ShellContext, reason: string): NodeService["open"] {
  if (last?.type !== "skipped") return { reason };
  const [program = ""] = last.text.split(" ");
  const path = posix.resolve(context.workdir ?? "/", program);
  const unmade = (context.copies ?? []).filter(({ source }) => !existsSync(source) && !source.includes("*"));
  const [unbuilt] = /[/.]/.test(program) ? listCopiedPaths(path, unmade) : [];
  if (unbuilt !== undefined) return { reason: `its start script ${program} does not exist before the build`, unbuilt };
  return { reason: reason.startsWith(`"${program}`) ? reason : `${reason}, but to "${last.text}"` };
}

/** Compose starts no shell. It reads a command only up to the first operator outside quotes. */
function cutAtOperator(line: string): string {
  return /^(?:\\.|'[^']*'|"(?:\\.|[^"\\])*"|(?!\d>)[^;&|<>'"\\])*/s.exec(line)?.[0] ?? "";
}

export function listCutCommands({ entrypoint, command }: Service): string[] {
  return Object.entries({ entrypoint, command })
    .filter(([, line]) => typeof line === "string" && cutAtOperator(line) !== line)
    .map(
      ([key]) =>
        `Compose starts no shell, so its ${key} ends at the first of ; & | < > outside quotes. Write sh -c "…" if it should go on.`,
    );
}

/** The entry point and the command of a container. Empty if only its base image knows them. */
export function listStartWords(service: Service, image: ContainerImage): string[] {
  const toWords = (given: Service["command"]): readonly string[] | undefined =>
    typeof given === "string" ? splitWords(cutAtOperator(given)) : (given ?? undefined);
  const entrypoint = toWords(service.entrypoint);
  const command = toWords(service.command) ?? (entrypoint === undefined ? image.command : undefined) ?? [];
  return [...(entrypoint ?? image.entrypoint ?? []), ...command];
}

function followService(
  service: Service,
  image: ContainerImage,
  context: ShellContext,
): { words: readonly string[]; actions: readonly CommandEffect[] } {
  const given = listStartWords(service, image);
  const words = given.length === 0 ? ["npm", "start"] : given;
  return { words, actions: followCommand(words, { ...context, isContainerCommand: true }) };
}

/** The variables of the image, and then those of Compose. The `.env` supplies the secrets that it passes on. */
export function listLayers({ service, exactVariables: exact, image, dotEnv }: ServiceSource): VariableLayer[] {
  const inDotEnv = dotEnv === undefined ? {} : readLayer(dotEnv).exact;
  const isPassedOn = Object.entries(exact).some(
    ([key, value]) => inDotEnv[key] === value && redact(key, value) !== value,
  );
  const files = [...(dotEnv !== undefined && isPassedOn ? [dotEnv] : []), ...service.envFiles];
  return [{ exact: image.env }, { exact, masked: service.variables, files }];
}

/** The folder on this machine that is the container's working directory. */
function findPlace(service: Service, image: ContainerImage): ShellContext | undefined {
  const { context } = image;
  const workdir = service.working_dir ?? image.workdir ?? "/";
  const copies = listCopies(service, image);
  const mounted = listCopiedPaths(workdir, copies.slice(image.copies.length))[0];
  const manifest = listCopiedPaths(
    posix.join(workdir, "package.json"),
    copies.filter(({ isInside }) => isInside !== true),
  ).find(isFile);
  const known =
    mounted ?? (manifest !== undefined && basename(manifest) === "package.json" ? dirname(manifest) : undefined);
  if (known !== undefined) return { folder: resolve(known), workdir, copies };
  if (context === undefined) return undefined;
  // A service of a monorepo works in a folder below the copied one.
  const parts = workdir.split("/").slice(2);
  const below = parts
    .map((_, i) => join(context, ...parts.slice(i)))
    .find((path) => isFile(join(path, "package.json")));
  return { folder: below ?? context, workdir, copies };
}

/** The port inside the container. The first published one may be that of a debugger or of metrics. */
function findPort({ service, image }: ServiceSource, file: string, variable: string | undefined): number | undefined {
  const { ports, expose } = service;
  if (ports === undefined && expose === undefined && service.healthcheck === undefined && !listens(file))
    return undefined;
  const named = [
    ...(ports ?? []).map(({ target }) => target),
    ...(expose ?? []).map((port) => Number.parseInt(port, 10)),
  ];
  const inCode = findPortInCode(file);
  const candidates = [
    Number(variable),
    ...named.filter((port) => port === inCode),
    ...named,
    inCode ?? 0,
    ...image.ports,
  ];
  return candidates.find((port) => port > 0 && port !== DEBUGGER_PORT) ?? (listens(file) ? DEFAULT_PORT : undefined);
}
