// What the tools of other languages leave in a project, and the commands that make it.
import { closeSync, openSync, readdirSync, readSync } from "node:fs";
import { basename, join, posix } from "node:path";
import { isInside } from "../../../data/folders.ts";
import { shellWord } from "../../../results/replay-line.ts";
import { formatPath, isFile, isFolder, listAncestors, readCode } from "../files.ts";

/** The usual places of a compiled program. */
const OUTPUT_FOLDERS = [".", "bin", "build", "dist", "out", "target/release", "target/debug"];
/** Builds by their manifests, apart from that of Go. A Makefile often only calls one of the others. */
const BUILDS = {
  "Cargo.toml": "cargo build --release",
  "pom.xml": "mvn package -DskipTests",
  gradlew: "./gradlew assemble",
  Makefile: "make",
};

const MANIFESTS = ["requirements.txt", "pyproject.toml", "go.mod", "Gemfile", "Cargo.toml", "pom.xml", "build.gradle"];
const DRIVERS = {
  pg: /psycopg|asyncpg|jackc\/pgx|lib\/pq|postgres|gem ["']pg["']/i,
  mysql: /mysql|mariadb/i,
  mongodb: /mongo/i,
  redis: /redis|jedis|redigo/i,
};

/** A folder with the code of a service. */
export interface CodeFolder {
  readonly folder: string;
  readonly project: string;
}

/** The nearest virtual environment of Python, in the folder or above it. */
export function findVirtualEnvironment({ folder, project }: CodeFolder): string | undefined {
  return listAncestors(folder)
    .filter((above) => above === folder || isInside(above, project))
    .flatMap((above) => (isFolder(above) ? readdirSync(above).sort() : []).map((name) => join(above, name)))
    .find((path) => isFile(join(path, "pyvenv.cfg")));
}

/** The commands that install the packages of Python; empty if the folder lists none. */
export function listPythonInstall(code: CodeFolder, environment = join(code.folder, ".venv")): string[] {
  const has = (name: string): boolean => isFile(join(code.folder, name));
  const path = formatPath(code.folder, environment);
  if (has("uv.lock") && path === ".venv") return [inFolder("uv sync", code)];
  if (!has("requirements.txt") && !has("pyproject.toml") && !has("setup.py")) return [];
  const packages = has("requirements.txt") ? "-r requirements.txt" : ".";
  const commands = [`python3 -m venv ${shellWord(path)}`, `${shellWord(`${path}/bin/pip`)} install ${packages}`];
  return commands.map((command) => inFolder(command, code));
}

/** A compiled program for Linux with one of these names. */
export function findBinary(folder: string, names: readonly string[]): string | undefined {
  return names
    .flatMap((name) => [...OUTPUT_FOLDERS, `cmd/${name}`].map((below) => join(folder, below, name)))
    .find(isLinuxProgram);
}

export function isLinuxProgram(path: string): boolean {
  if (!isFile(path)) return false;
  const head = Buffer.alloc(4);
  const file = openSync(path, "r");
  readSync(file, head);
  closeSync(file);
  return head.toString("latin1") === "\x7fELF";
}

export interface GoBuild {
  /** As `go build` takes it, such as `./cmd/server`. */
  readonly source: string;
  /** The names that its program may have. */
  readonly names: readonly string[];
}

/** @param commands  Those of the Dockerfile. The one that writes a program of this name wins. */
export function findGoBuild(
  folder: string,
  { name, commands }: { readonly name: string; readonly commands: readonly (readonly string[])[] },
): GoBuild | undefined {
  if (!isFile(join(folder, "go.mod"))) return undefined;
  const builds = commands.flatMap((words) => {
    const start = words.findIndex((word, i) => word === "go" && /^(build|install|run)$/.test(words[i + 1] ?? ""));
    if (start < 0) return [];
    const args = words.slice(start + 2);
    const output = posix.basename(args.find((_, i) => args[i - 1] === "-o") ?? "");
    const source = args.find((word, i) => /^\.($|\/)|^[\w/]+\.go$/.test(word) && args[i - 1] !== "-o") ?? ".";
    return { output, source: source === "./..." ? "." : source };
  });
  const usual = isFolder(join(folder, "cmd", name)) ? `./cmd/${name}` : ".";
  const { output = "", source = usual } = builds.find((build) => build.output === name) ?? builds[0] ?? {};
  // Without -o, the program has the name of its folder or its file.
  return { source, names: [output, basename(join(folder, source), ".go")].filter((own) => own !== "") };
}

/** The command that compiles the code of a folder. @param file  The program's path; only Go is told of it. */
export function findCompilation(code: CodeFolder, file: string, go?: GoBuild): string | undefined {
  const output = shellWord(formatPath(code.folder, file));
  const command = go
    ? `go build -o ${output} ${shellWord(go.source)}`
    : Object.entries(BUILDS).find(([manifest]) => isFile(join(code.folder, manifest)))?.[1];
  return command && inFolder(command, code);
}

function inFolder(command: string, { folder, project }: CodeFolder): string {
  return folder === project ? command : `(cd ${shellWord(formatPath(project, folder))} && ${command})`;
}

/** The stores for which the manifests of a folder list a driver, each by the name of its driver for Node.js. */
export function listStoreClients(folder: string): string[] {
  const text = MANIFESTS.map((name) => readCode(join(folder, name))).join("\n");
  return Object.entries(DRIVERS).flatMap(([client, pattern]) => (pattern.test(text) ? client : []));
}
