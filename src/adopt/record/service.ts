// The service of a recording: the file that starts it, and the variables that the tests gave it.
import { join, resolve } from "node:path";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import type { StoreLogin } from "../../hosts/store-copy.ts";
import { findEntryFile } from "../../sim/node/loader/entry-file.ts";
import { typeScriptFile } from "../../sim/node/loader/typescript.ts";
import { readLayer } from "../init/environment.ts";
import { formatPath, isFile } from "../init/files.ts";
import { findPreparation } from "../init/preparation.ts";
import { findMain } from "../init/processes.ts";
import { findProjectStart, listens } from "../init/project.ts";
import { findFinishedEntry } from "./entry-draft.ts";
import { FOLDER_VARIABLE, isLoopback, isTestFile, type ProcessState, type ServerOrigin } from "./events.ts";

export type Variables = Readonly<Record<string, string>>;

export interface Entry {
  /** Absolute. */
  readonly file: string;
  readonly args: readonly string[];
  /** The variables of its start script, which lie beneath those of the tests. */
  readonly variables: Variables;
  /** True if it is the source of the start script's file, which no build has written. */
  readonly isUnbuilt?: boolean;
}

/** Each file that does not start the service costs two runs. */
const ENTRIES_MAX = 3;
/** Variables that belong to the shell, to the package manager, or to the recording. */
const FOREIGN = new RegExp(
  `^(npm_(?!package_(name|version)$)|pnpm_|yarn_|${FOLDER_VARIABLE}|(NODE_OPTIONS|NODE_TEST_CONTEXT|NODE_CHANNEL_\\w+|NODE_V8_COVERAGE|PATH|PWD|OLDPWD|SHLVL|INIT_CWD|NODE|COLOR|EDITOR|_)$)`,
  "i",
);
/** Variables that libraries read, although the project's code does not name them. */
const READ_BY_LIBRARIES =
  /^(NODE_ENV|NODE_CONFIG\w*|TZ|PG(HOST|PORT|USER|PASSWORD|DATABASE|OPTIONS)|(DATABASE|DB|MYSQL|MONGO|MONGODB|REDIS|POSTGRES|TYPEORM)_\w+)$/;
const SCHEMES: Readonly<Record<StoreLogin["kind"], RegExp>> = {
  postgres: /^postgres(ql)?:\/\//,
  mysql: /^(mysql|mariadb):\/\//,
  mongodb: /^mongodb(\+srv)?:\/\//,
  redis: /^rediss?:\/\//,
};

/**
 * The files that may start the service, the most likely first. That of `--entry`, or a draft that the user has finished, is the only
 * one. Otherwise they are that of the start script, that of the serving process, and the modules from which the tests have their server.
 *
 * @throws {ScenarioError} if the only candidate does not exist.
 */
export function listEntries(
  named: string | undefined,
  { argv: [script = "", ...args], cwd }: ProcessState,
  origins: readonly ServerOrigin[] = [],
): Entry[] {
  const start = findMain(findProjectStart({ folder: cwd }).actions);
  const files = start?.envFiles.filter(isFile).map((path) => readLayer(path).exact) ?? [];
  const inline = Object.entries(start?.env ?? {}).filter((variable) => !enablesFeature(variable));
  const variables = Object.assign({}, ...files, Object.fromEntries(inline)) as Variables;
  const given = named ?? findFinishedEntry();
  if (given !== undefined) return [{ file: checkEntry(given), args: [], variables }];

  const entries: Entry[] = [];
  if (start !== undefined) {
    const built = findEntryFile(start.file);
    const file = built ?? findSource(start.file, start.cwd);
    if (file !== undefined) entries.push({ file, args: start.args, variables, ...(!built && { isUnbuilt: true }) });
  }
  const isOfService = (file: string): boolean => !isTestFile(formatPath(cwd, file)) && isFile(file);
  if (isOfService(script) && listens(script)) entries.push({ file: script, args, variables });
  const modules = origins.flatMap(({ exporter, stack }) =>
    [exporter ?? [], stack.map(({ file }) => file).reverse()].flat(),
  );
  entries.push(...modules.filter(isOfService).map((file) => ({ file, args: [], variables })));
  if (entries.length === 0 && start !== undefined) checkEntry(start.file);
  return entries.filter(({ file }, i) => entries.findIndex((other) => other.file === file) === i).slice(0, ENTRIES_MAX);
}

/** Tests run the sources, so a project is often not built. @returns the TypeScript file from which a build makes this one. */
function findSource(built: string, folder: string): string | undefined {
  const below = /^(?:dist|build|out|lib)\/(.*)/.exec(formatPath(folder, built))?.[1];
  if (below === undefined) return undefined;
  return typeScriptFile(join(folder, "src", below)) ?? typeScriptFile(join(folder, below));
}

/** A switch of the start script, such as `MAIL_PREVIEW=true`, would run code that the tests did not. */
function enablesFeature([name, value]: readonly [string, string]): boolean {
  return value === "true" && !/DISABLE|SKIP|(^|_)NO_/.test(name);
}

/** @returns its absolute path. @throws {ScenarioError} if it does not exist. */
export function checkEntry(path: string): string {
  const file = findEntryFile(path);
  if (file !== undefined) return file;
  const { build } = findPreparation(".");
  throw new ScenarioError({
    code: "RECORD",
    file: formatPath(".", resolve(path)),
    message: "The file of the service does not exist.",
    expected: `${build === undefined ? "a built project" : `the files of ${build}`}, or --entry with another file; --replay spares you the tests`,
  });
}

export interface VariableSources {
  readonly process: ProcessState;
  readonly entry: Entry;
  readonly logins: readonly StoreLogin[];
  /** The code of the project. */
  readonly code: string;
  /** True if the service derives the name of its database from that in an address, as by adding `-test`. */
  readonly keepsDatabaseNames?: boolean;
}

/** The variables of the tests, without those of the shell that the service does not read. Each address leads to a recorded store. */
export function chooseVariables(sources: VariableSources): Variables {
  const { process: recorded, entry, logins, code } = sources;
  const isRead = (name: string): boolean =>
    READ_BY_LIBRARIES.test(name) || new RegExp(`[.'"\`{,]\\s*${name}\\b`).test(code);
  const own = Object.entries(recorded.variables).filter((pair): pair is [string, string] => {
    const [name, value] = pair;
    const isInherited = process.env[name] === value;
    return value !== undefined && /^\w+$/.test(name) && !FOREIGN.test(name) && (!isInherited || isRead(name));
  });
  // Tests often connect by themselves, and leave the addresses in `.env` to the entry.
  const dotEnv = join(recorded.cwd, ".env");
  const addresses = Object.entries(isFile(dotEnv) ? readLayer(dotEnv).exact : {}).filter(([, value]) =>
    logins.some(({ kind }) => SCHEMES[kind].test(value)),
  );
  const all = [...addresses, ...Object.entries(entry.variables), ...own];
  return Object.fromEntries(
    all.map(([name, value]) => [name, name === "PORT" && value === "0" ? "3000" : redirect(value, sources)]),
  );
}

/** A simulated node reaches each store at `localhost`. */
function redirect(value: string, { logins, keepsDatabaseNames = false }: VariableSources): string {
  const isElsewhere = ({ host, path }: StoreLogin): boolean =>
    (host === value && !isLoopback(host)) || path?.startsWith(`${value}/.s.`) === true;
  if (logins.some(isElsewhere)) return "localhost";
  const sameKind = logins.filter(({ kind }) => SCHEMES[kind].test(value));
  const url = URL.canParse(value) ? new URL(value) : undefined;
  const fits = ({ kind, port, database }: StoreLogin): boolean =>
    isLoopback(url?.hostname ?? "") &&
    ["", `${port}`].includes(url?.port ?? "") &&
    (kind === "redis" || keepsDatabaseNames || ["", "/", `/${database}`].includes(url?.pathname ?? ""));
  const login = sameKind.at(-1);
  if (login === undefined || sameKind.some(fits)) return value;
  const { kind, user = "", password, port, database, authSource } = login;
  const account =
    user === "" && password === undefined ? "" : `${[user, password ?? ""].map(encodeURIComponent).join(":")}@`;
  return `${kind}://${account}localhost:${port}/${encodeURIComponent(database)}${authSource === undefined ? "" : `?authSource=${authSource}`}`;
}

/** In the format of `node --env-file`, which has no escapes. A value with all three kinds of quotes cannot be written. */
export function formatVariables(variables: Variables): string {
  const lines = Object.entries(variables).flatMap(([name, value]) => {
    const quote = ["'", "`", '"'].find((mark) => !value.includes(mark));
    return quote === undefined ? [] : `${name}=${quote}${value}${quote}\n`;
  });
  return lines.sort().join("");
}
