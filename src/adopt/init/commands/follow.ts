// Follows a command through shells, wrappers and the scripts of packages, to the things that it does in the end.
import { basename, join, relative } from "node:path";
import { findEntryFile } from "../../../sim/node/loader/entry-file.ts";
import { isFile, isFolder, readPackage, readText } from "../files.ts";
import { changeFolder, locate, locateDotEnv, locateProgram, type ShellContext } from "./shell-context.ts";
import { listScriptCommands, type ScriptCommand } from "./shell-script.ts";
import { joinWords } from "../../../text/shell-words.ts";
import {
  findDrizzleMigrations,
  findNestEntry,
  findNodemonCommand,
  findPrismaMigrations,
  findPrismaSeed,
  findTool,
} from "./tools.ts";
import { findWorkspace } from "./workspaces.ts";

/** A Node.js file that a command runs. */
export interface Start {
  readonly type: "node";
  /** Absolute; it may not exist yet, if a build writes it. */
  readonly file: string;
  readonly cwd: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly envFiles: readonly string[];
  /** Loaders and compilers that the real Node.js needs for it, such as `--import=tsx`. The simulator loads the modules itself. */
  readonly loaders?: readonly string[];
  /** The file into which the shell writes what it prints. */
  readonly output?: string;
  /** True if the next command does not wait for its end. */
  readonly isBackground?: boolean;
  /** True for a seed that no command of the project runs before the service. */
  readonly isOptional?: boolean;
  /** True if the shell of a container starts it without `exec`, and has no trap that passes signals on. */
  readonly isBehindShell?: boolean;
}

export type CommandEffect =
  | Start
  /** A tool applies the SQL files of a folder. */
  | { readonly type: "sql"; readonly path: string }
  /** A command that has no counterpart, by its first words. */
  | { readonly type: "skipped"; readonly text: string };

/** Programs that run the rest of their line. */
export const WRAPPERS = /^(exec|env|cross-env|npx|pnpx|dumb-init|tini|nohup|time|nice|corepack|docker-entrypoint\.sh)$/;
/** The same, after the name of a user. */
export const AS_USER = /^(gosu|su-exec)$/;
/** The same after `--`, once a store listens. */
export const WAITER = /wait-?for|^wait-on$|^dockerize$/;
/** The same, with the variables of a file. */
const ENV_LOADERS = /^(dotenv|dotenvx|env-cmd)$/;
const RUNNERS =
  /^(node|nodejs|nodemon|tsx|ts-node|ts-node-dev|tsnd|ts-node-esm|babel-node|pm2|pm2-runtime|pm2-docker|forever)$/;
const RUNNER_LOADERS: Readonly<Record<string, string>> = {
  tsx: "--import=tsx",
  "ts-node": "--require=ts-node/register",
  "ts-node-dev": "--require=ts-node/register",
  tsnd: "--require=ts-node/register",
  "ts-node-esm": "--loader=ts-node/esm",
};
const PRELOADS = /^(-r|--require|--import|--loader|--experimental-loader)$/;
/** Other flags of those programs whose value is the next word. */
const WITH_VALUE =
  /^(--env-file(-if-exists)?|--watch-path|--ignore|--ext|-e|-P|--project|--tsconfig|-i|--instances|--name|--delay|--config)$/;
/** Preloads that only compile TypeScript, resolve its paths or map stacks, which the simulator does itself. */
const COMPILERS = /^(ts-node|tsx|source-map-support|tsconfig-paths|@swc-node|esbuild-register)(\/|$)/;
/** Commands that only prepare a container, wait for a store, or build. */
const PREPARATION =
  /^((npm|pnpm|yarn) (i|ci|install|(run )?build\S*)( |$)|yarn$|corepack enable|(prisma generate|nest build|sleep|echo|printf|set|exit|true|:|wait|trap|shift|read|unset|shopt|break|continue|umask|ulimit|chmod|chown|mkdir|nc|pg_isready|tsc|rimraf)( |$))/;
const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)$/s;
const DEPTH_MAX = 24;

/** Lists what a command does, in order. */
export function followCommand(words: readonly string[], context: ShellContext, depth = 0): CommandEffect[] {
  const assigned = words.findIndex((word) => !ASSIGNMENT.test(word));
  if (assigned < 0 || PREPARATION.test(words.join(" "))) return [];
  if (assigned > 0) {
    const values = words.slice(0, assigned).map((word) => word.split(/=(.*)/s, 2) as [string, string]);
    return followCommand(
      words.slice(assigned),
      { ...context, env: { ...context.env, ...Object.fromEntries(values) } },
      depth,
    );
  }
  return (depth < DEPTH_MAX ? followProgram(words, context, depth + 1) : undefined) ?? [skip(words)];
}

/** The same for the text of a shell. */
export function followShellScript(
  text: string,
  context: ShellContext,
  args: readonly string[] = [],
  depth = 0,
): CommandEffect[] {
  const keepsSignals = context.isContainerCommand === true && !/^\s*trap\b/m.test(text);
  const follow = (command: ScriptCommand): CommandEffect[] => {
    const actions = followCommand(command.words, command.context, depth);
    if (!command.isCertain) return actions.length === 0 ? [] : [skip(command.words)];
    const last = actions.at(-1);
    if (last?.type !== "node") return actions;
    const { isBackground, output } = command;
    return actions.with(-1, {
      ...last,
      ...(isBackground && { isBackground }),
      ...(keepsSignals && !command.words.includes("exec") && { isBehindShell: true }),
      ...(output !== undefined && { output }),
    });
  };
  const isSkipped = (command: ScriptCommand): boolean => follow(command).some(({ type }) => type === "skipped");
  return listScriptCommands(text, args, { context, isSkipped }).flatMap(follow);
}

/** Words with a value stay out of the text, because they may hold a secret. */
function skip(words: readonly string[]): CommandEffect {
  const shown = words.slice(0, 4).filter((word) => !/[=@]/.test(word));
  return { type: "skipped", text: shown.join(" ").replace(/\s+/g, " ").slice(0, 60) };
}

function followProgram(
  [first = "", ...rest]: readonly string[],
  context: ShellContext,
  depth: number,
): CommandEffect[] | undefined {
  const program = basename(first).replace(/(?<=.)@.*/, "");
  const next = (words: readonly string[], from = context): CommandEffect[] => followCommand(words, from, depth);
  const afterDashes = rest.includes("--") ? rest.slice(rest.indexOf("--") + 1) : undefined;
  if (WAITER.test(program)) return next(afterDashes ?? []);
  const own = locateProgram(first, context);
  const text = own === undefined || own.includes("node_modules") ? undefined : readScript(own);
  if (own !== undefined && text !== undefined)
    return /^#!.*\bnode\b/.test(text)
      ? followRunner("node", [first, ...rest], context, depth)
      : followShellScript(text, context, rest, depth);
  if (WRAPPERS.test(program)) return next(dropFlags(rest));
  if (AS_USER.test(program)) return next(rest.slice(1));
  if (ENV_LOADERS.test(program)) return followEnvLoader(rest, context, next);
  if (/^(ba|a|da|z)?sh$/.test(program)) {
    const flag = rest.findIndex((word) => /^-\w*c$/.test(word));
    if (flag >= 0) return followShellScript(rest[flag + 1] ?? "", context, rest.slice(flag + 3), depth);
    const [path = "", ...args] = dropFlags(rest);
    return next([/[/.]/.test(path) ? path : `./${path}`, ...args]);
  }
  if (/^(npm|yarn|pnpm|turbo|lerna)$/.test(program)) return followPackageManager(program, rest, context, depth);
  if (RUNNERS.test(program)) return followRunner(program, rest, context, depth);
  if (/\.[cm]?[jt]s$/.test(first)) return followRunner("node", [first, ...rest], context, depth);
  return followTool(program, rest, context, depth);
}

/** @returns `undefined` for a file that is not a script. */
export function readScript(path: string): string | undefined {
  try {
    const text = readText(path);
    return text?.startsWith("#!") === true || path.endsWith(".sh") ? text : undefined;
  } catch {
    return undefined;
  }
}

function followEnvLoader(
  words: readonly string[],
  context: ShellContext,
  next: (words: readonly string[], from: ShellContext) => CommandEffect[],
): CommandEffect[] {
  const rest = words.slice(words[0] === "run" ? 1 : 0);
  const named: string[] = [];
  while (rest[0]?.startsWith("-") === true) {
    const [flag = "", attached] = (rest.shift() as string).split(/=(.*)/s);
    if (flag === "--") break;
    if (/^(-e|-f|--file|--env-file)$/.test(flag)) named.push(attached ?? rest.shift() ?? "");
  }
  return next(rest, withEnvFiles(context, named.length === 0 ? [".env"] : named.reverse()));
}

function withEnvFiles(context: ShellContext, paths: readonly string[]): ShellContext {
  const files = paths.flatMap((path) => (path === ".env" ? locateDotEnv(context) : locate(path, context)) ?? []);
  return { ...context, envFiles: [...(context.envFiles ?? []), ...files.filter(isFile)] };
}

function followTool(
  program: string,
  args: readonly string[],
  context: ShellContext,
  depth: number,
): CommandEffect[] | undefined {
  const { folder } = context;
  const line = [program, ...args].join(" ");
  const toSql = (path: string | undefined): CommandEffect[] | undefined =>
    path === undefined ? undefined : [{ type: "sql", path }];
  if (/^prisma (migrate (deploy|dev|reset)|db push)/.test(line))
    return toSql(findPrismaMigrations(folder, /--schema[= ](\S+)/.exec(line)?.[1]));
  if (/^drizzle-kit (migrate|push)/.test(line)) return toSql(findDrizzleMigrations(folder));
  const seed = line.startsWith("prisma db seed") ? findPrismaSeed(folder) : undefined;
  if (seed !== undefined) return followShellScript(seed, context, [], depth);
  if (line.startsWith("nest start")) return [createStart(findNestEntry(folder), [], context)];
  if (/^(concurrently|npm-run-all|run-[sp])$/.test(program)) {
    const isParallel = /^(concurrently|run-p)|\s(-p|--parallel)\b/.test(line);
    const parts = args.filter(
      (arg, i) => !arg.startsWith("-") && !/^(-n|--names|-c|--prefix-colors)$/.test(args[i - 1] ?? ""),
    );
    const commands = parts.map((part) =>
      program === "concurrently" ? part.replace(/^(npm|yarn|pnpm):/, "$1 run ") : `npm run ${part}`,
    );
    return followShellScript(commands.join(isParallel ? " & " : " && "), context, [], depth);
  }
  // These start other processes or native programs.
  const file = /^(prisma|drizzle-kit|nest|next|nuxt|vite|webpack|nx|react-scripts|ng|vue-cli-service|parcel)$/.test(
    program,
  )
    ? undefined
    : findTool(program, folder);
  return file === undefined ? undefined : [createStart(file, args, context)];
}

function followPackageManager(
  program: string,
  words: readonly string[],
  from: ShellContext,
  depth: number,
): CommandEffect[] | undefined {
  // How a package manager passes signals on depends on its version.
  let context: ShellContext = { ...from, isContainerCommand: false };
  const start = context;
  const plain: string[] = [];
  const rest = [...words];
  // Yarn and pnpm give everything after the script's name to the script, and the others everything after `--`.
  const hasScript = (): boolean => plain.some((word) => !/^(run|run-script|exec)$/.test(word));
  while (rest.length > 0 && !(/^(yarn|pnpm)$/.test(program) && hasScript()) && rest[0] !== "--") {
    const word = rest.shift() as string;
    const [flag = "", attached] = word.split(/=(.*)/s);
    if (/^(--prefix|--cwd|--dir|-C)$/.test(flag)) context = changeFolder(attached ?? rest.shift() ?? ".", context);
    else if (
      /^(--workspace|--filter|-F|--scope)$/.test(flag) ||
      `${program} ${flag}` === "npm -w" ||
      `${program} ${flag}` === "yarn workspace"
    ) {
      const folder = findWorkspace(attached ?? rest.shift() ?? "", context.folder);
      if (folder === undefined) return undefined;
      context = changeFolder(relative(context.folder, folder), context);
    } else if (!word.startsWith("-")) plain.push(word);
  }
  if (/^(turbo|lerna)$/.test(program) && context === start) return undefined;
  const [name = "", ...args] = [
    ...plain.slice(/^run(-script)?$/.test(plain[0] ?? "") ? 1 : 0),
    ...rest.slice(rest[0] === "--" ? 1 : 0),
  ];
  if (/^(exec|dlx|x)$/.test(name)) return followCommand(dropFlags(args), context, depth);
  const { scripts = {} } = readPackage(context.folder);
  const find = (script: string): string | undefined => (Object.hasOwn(scripts, script) ? scripts[script] : undefined);
  const line =
    find(name) ?? (name === "start" && isFile(join(context.folder, "server.js")) ? "node server.js" : undefined);
  if (typeof line !== "string")
    return program === "npm" ? undefined : followProgram([name, ...args], context, depth + 1);
  if (/^build/.test(name)) return [];
  return [find(`pre${name}`) ?? "", `${line} ${joinWords(args)}`].flatMap((text) =>
    followShellScript(text, context, [], depth),
  );
}

function followRunner(
  program: string,
  words: readonly string[],
  from: ShellContext,
  depth: number,
): CommandEffect[] | undefined {
  let context = from;
  const loaders = [RUNNER_LOADERS[program] ?? []].flat();
  const preloads: string[] = [];
  const rest = [...words];
  if (program !== "node" && /^(start|watch)$/.test(rest[0] ?? "")) rest.shift();
  while (rest[0]?.startsWith("-") === true) {
    const [flag = "", attached] = (rest.shift() as string).split(/=(.*)/s);
    const takesValue =
      PRELOADS.test(flag) || WITH_VALUE.test(flag) || (program === "nodemon" && /^(--watch|-w|--exec|-x)$/.test(flag));
    const value = attached ?? (takesValue ? (rest.shift() ?? "") : "");
    if (/^(--exec|-x)$/.test(flag)) return followShellScript([value, ...rest].join(" "), context, [], depth);
    if (program === "node" && /^(-e|--eval|-p|--print)$/.test(flag)) return undefined;
    if (flag.startsWith("--env-file")) context = withEnvFiles(context, [value]);
    else if (PRELOADS.test(flag) && value === "dotenv/config") context = withEnvFiles(context, [".env"]);
    else if (PRELOADS.test(flag)) {
      if (flag.endsWith("loader") || COMPILERS.test(value))
        loaders.push(`${flag === "-r" ? "--require" : flag}=${value}`);
      else preloads.push(`${flag} ${/\s/.test(value) ? JSON.stringify(value) : value}`);
    }
  }
  if (program === "nodemon" && rest.length === 0) {
    const config = /--config[ =](\S+)/.exec(words.join(" "))?.[1];
    const effects = followShellScript(findNodemonCommand(context.folder, config) ?? "", context, [], depth);
    if (effects.some(({ type }) => type === "node")) return effects;
  }
  const [given = program === "nodemon" ? "." : undefined, ...others] = rest;
  if (given === undefined) return undefined;
  const bin = /node_modules\/\.bin\/(.*)/.exec(given)?.[1];
  if (bin !== undefined)
    return followCommand([bin, ...others], context, depth).map((action) =>
      action.type === "node" ? { ...action, loaders: [...loaders, ...(action.loaders ?? [])] } : action,
    );
  // A configuration of pm2 names its program.
  const isConfig = program.startsWith("pm2") && /\.(json|ya?ml)$|\.config\.c?js$/.test(given);
  const name = isConfig
    ? /\bscript["']?\s*:\s*["'`]?([^\s"'`,]+)/.exec(readText(locate(given, context)) ?? "")?.[1]
    : given;
  if (name === undefined) return undefined;
  const args = program.startsWith("pm2")
    ? others.slice(others.includes("--") ? others.indexOf("--") + 1 : others.length)
    : others.filter((word) => program !== "nodemon" || !/^(-L|--legacy-watch)$/.test(word));
  if (preloads.length > 0) {
    const outer = context.env?.["NODE_OPTIONS"] ?? context.variables?.["NODE_OPTIONS"] ?? [];
    context = { ...context, env: { ...context.env, NODE_OPTIONS: [outer, preloads].flat().join(" ") } };
  }
  return [{ ...createStart(findFile(locate(name, context)), args, context), loaders }];
}

/** The first of {@link Start.loaders} that does something which the simulator may not do, as it is written on a command line. */
export function findCustomLoader(loaders: readonly string[] = []): string | undefined {
  return loaders.find((loader) => !COMPILERS.test(loader.replace(/^.*?=/, "")))?.replace("=", " ");
}

/** A file keeps its path, which may lead through a link. A folder that is not built yet means the `main` of its package. */
function findFile(path: string): string {
  if (isFile(path)) return path;
  const { main } = isFolder(path) ? readPackage(path) : {};
  return (
    (/\.[cm]?[jt]s$/.test(path) ? undefined : findEntryFile(path)) ?? (main === undefined ? path : join(path, main))
  );
}

function createStart(file: string, args: readonly string[], { folder, env = {}, envFiles = [] }: ShellContext): Start {
  return { type: "node", file, cwd: folder, args, env, envFiles };
}

export function dropFlags(words: readonly string[]): readonly string[] {
  const first = words.findIndex((word) => !word.startsWith("-"));
  return first < 0 ? [] : words.slice(first);
}
