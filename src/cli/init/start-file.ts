import { existsSync, readFileSync } from "node:fs";
import { basename, isAbsolute, join, posix, resolve } from "node:path";
import { decodeText } from "../../lab/scenario/decode-text.ts";
import { findEntryFile } from "../../sim/node/loader/entry-file.ts";
import { splitCommands } from "./shell-words.ts";

/** The Node.js file that a command ends up running. */
export interface Start {
  /** Absolute; it may not exist yet, if a build writes it. */
  readonly file: string;
  readonly cwd: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly envFiles: readonly string[];
  /** Commands and flags that would have run before the file. */
  readonly skipped: readonly string[];
}

/** Where a command runs. */
export interface Place {
  readonly folder: string;
  /** The same folder in a container. */
  readonly workdir?: string | undefined;
}

/** Programs that run the rest of their line. */
const WRAPPERS = /^(exec|env|cross-env|npx|dumb-init|tini|dotenv|docker-entrypoint\.sh)$/;
const RUNNERS =
  /^(node|nodejs|nodemon|tsx|ts-node|ts-node-dev|ts-node-esm|babel-node|pm2|pm2-runtime|pm2-docker|forever)$/;
const PRELOADS = /^(-r|--require|--import|--loader|--experimental-loader)$/;
/** Other flags of those programs whose value is the next word. */
const WITH_VALUE =
  /^(--env-file(-if-exists)?|--watch-path|--ignore|--ext|-e|-P|--project|--tsconfig|-i|--instances|--name|--delay)$/;
/** Preloads that only compile TypeScript or map stacks, which the simulator does itself. */
const COMPILERS = /^(ts-node|tsx|source-map-support)(\/|$)/;
/** Commands that only prepare a container. */
const SETUP = /^((npm|pnpm|yarn) (i|ci|install)\b|yarn$|sleep |echo |set |.*wait-for)/;
const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)$/s;
const DEPTH_MAX = 8;

/** Follows shells, wrappers and the scripts of package.json to a Node.js file. Of several commands the last one counts. */
export function findStart(words: readonly string[], place: Place, depth = 0): Start | undefined {
  const [first = "", ...rest] = words;
  const program = basename(first);
  if (words.length === 0 || depth > DEPTH_MAX + words.length) return undefined;
  const next = (others: readonly string[]): Start | undefined => findStart(others, place, depth + 1);
  const [, key, value = ""] = ASSIGNMENT.exec(first) ?? [];
  if (key !== undefined) {
    const start = next(rest);
    return start && { ...start, env: mergeVariables({ [key]: value }, start.env) };
  }
  if (WRAPPERS.test(program) || program.includes("wait-for"))
    return next(
      rest.includes("--") && !/^(exec|env|cross-env|npx)$/.test(program)
        ? rest.slice(rest.indexOf("--") + 1)
        : dropFlags(rest),
    );
  if (/^(ba|a|da)?sh$/.test(program)) {
    const flag = rest.findIndex((word) => /^-\w*c$/.test(word));
    return flag < 0 ? next(dropFlags(rest)) : findInLine(rest[flag + 1] ?? "", place, depth + 1);
  }
  if (program.endsWith(".sh")) return findInScript(locate(first, place), rest, place, depth + 1);
  if (/^(npm|yarn|pnpm)$/.test(program)) return findInPackage(dropFlags(rest), place, depth + 1);
  if (RUNNERS.test(program)) return parseRunner(program, rest, place, depth);
  return /\.[cm]?[jt]s$/.test(first) ? parseRunner("node", words, place, depth) : undefined;
}

/** The inner variables win, but flags of the command line add to an outer `NODE_OPTIONS`. */
export function mergeVariables(outer: Start["env"], inner: Start["env"]): Record<string, string> {
  const options = [outer["NODE_OPTIONS"], inner["NODE_OPTIONS"]].filter((text) => text !== undefined);
  return { ...outer, ...inner, ...(options.length > 1 && { NODE_OPTIONS: options.join(" ") }) };
}

/** The same for a line of a shell. */
export function findInLine(line: string, from: Place, depth = 0): Start | undefined {
  const commands = splitCommands(line);
  const last = commands.pop() ?? [];
  const skipped: string[] = [];
  let place = from;
  for (const words of commands) {
    if (words[0] === "cd") place = { folder: locate(words[1] ?? ".", place) };
    else if (!SETUP.test(words.join(" ")))
      skipped.push(
        words
          .slice(0, 4)
          .filter((word) => !word.includes("="))
          .join(" "),
      );
  }
  const start = findStart(last, place, depth);
  return start && { ...start, skipped: [...skipped.filter((one) => one !== ""), ...start.skipped] };
}

function findInScript(path: string, args: readonly string[], place: Place, depth: number): Start | undefined {
  if (!existsSync(path)) return findStart(args, place, depth);
  const text = decodeText(readFileSync(path), path, "CONFIG").replaceAll("\r\n", "\n");
  const start = /\$@|\$\{@/.test(text)
    ? findStart(args, place, depth)
    : findInLine(text.trim().split("\n").at(-1) ?? "", place, depth);
  return start && { ...start, skipped: [`the rest of ${basename(path)}`, ...start.skipped] };
}

function findInPackage(words: readonly string[], place: Place, depth: number): Start | undefined {
  const [name = "", ...args] = /^run(-script)?$/.test(words[0] ?? "") ? dropFlags(words.slice(1)) : words;
  const { scripts = {} } = readPackage(place.folder);
  const line =
    scripts[name] ?? (name === "start" && existsSync(join(place.folder, "server.js")) ? "node server.js" : undefined);
  const start = typeof line === "string" ? findInLine(line, place, depth) : undefined;
  const before = scripts[`pre${name}`] === undefined ? [] : [`npm run pre${name}`];
  return (
    start && {
      ...start,
      args: [...start.args, ...args.filter((arg) => arg !== "--")],
      skipped: [...before, ...start.skipped],
    }
  );
}

function parseRunner(program: string, words: readonly string[], place: Place, depth: number): Start | undefined {
  const envFiles: string[] = [];
  const skipped: string[] = [];
  const preloads: string[] = [];
  const rest = [...words];
  if (program !== "node" && /^(start|watch)$/.test(rest[0] ?? "")) rest.shift();
  while (rest[0]?.startsWith("-") === true) {
    const [flag = "", attached] = (rest.shift() as string).split(/=(.*)/s);
    const takesValue =
      PRELOADS.test(flag) || WITH_VALUE.test(flag) || (program === "nodemon" && /^(--watch|-w|--exec|-x)$/.test(flag));
    const value = attached ?? (takesValue ? (rest.shift() ?? "") : "");
    if (/^(--exec|-x)$/.test(flag)) return findInLine([value, ...rest].join(" "), place, depth + 1);
    if (program === "node" && /^(-e|--eval|-p|--print)$/.test(flag)) return undefined;
    if (flag === "--env-file" || (flag === "--env-file-if-exists" && existsSync(locate(value, place))))
      envFiles.push(locate(value, place));
    else if (PRELOADS.test(flag) && value === "dotenv/config")
      envFiles.push(...[locate(".env", place)].filter(existsSync));
    else if (PRELOADS.test(flag) && !COMPILERS.test(value))
      (flag.endsWith("loader") ? skipped : preloads).push(
        `${flag} ${/\s/.test(value) ? JSON.stringify(value) : value}`,
      );
  }
  const [name = program === "nodemon" ? "." : undefined, ...others] = rest;
  // A configuration of pm2 is no program.
  if (name === undefined || /\.(json|ya?ml)$|ecosystem\.config/.test(name)) return undefined;
  const args = program.startsWith("pm2")
    ? others.includes("--")
      ? others.slice(others.indexOf("--") + 1)
      : []
    : others;
  const path = locate(name, place);
  // A file keeps its path, which may lead through a link.
  const file = /\.[cm]?[jt]s$/.test(path) ? path : (findEntryFile(path) ?? path);
  const env = preloads.length === 0 ? {} : { NODE_OPTIONS: preloads.join(" ") };
  return { file, cwd: place.folder, args, env, envFiles, skipped };
}

function dropFlags(words: readonly string[]): readonly string[] {
  const first = words.findIndex((word) => !word.startsWith("-"));
  return first < 0 ? [] : words.slice(first);
}

/** The path on this machine for one that a command names. */
function locate(path: string, { folder, workdir }: Place): string {
  return workdir !== undefined && posix.isAbsolute(path)
    ? join(folder, posix.relative(workdir, path))
    : isAbsolute(path)
      ? path
      : resolve(folder, path);
}

interface PackageFile {
  readonly main?: string;
  readonly scripts?: Readonly<Record<string, string | undefined>>;
  readonly dependencies?: Readonly<Record<string, string>>;
}

/** The package.json of a folder; empty if there is none that can be read. */
export function readPackage(folder: string): PackageFile {
  const path = join(folder, "package.json");
  try {
    return { ...(JSON.parse(decodeText(readFileSync(path), path, "CONFIG")) as PackageFile) };
  } catch {
    return {};
  }
}
