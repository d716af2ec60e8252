// What the tools of other languages leave in a project, and the commands that make it.
import { closeSync, existsSync, openSync, readdirSync, readSync } from "node:fs";
import { basename, join, posix } from "node:path";
import { isInside } from "../../../data/folders.ts";
import { shellWord } from "../../../results/replay-line.ts";
import { isPlainWord } from "../../../text/shell-words.ts";
import { listCopiedPaths } from "../commands/shell-context.ts";
import type { BuildCommand } from "../compose/build-commands.ts";
import { maskArguments } from "../compose/variables.ts";
import { formatPath, isFile, isFolder, listAncestors, readCode } from "../files.ts";
import { globFiles } from "../../../runner/files/glob-files.ts";

/** The usual places of a compiled program. */
const OUTPUT_FOLDERS = [".", "bin", "build", "dist", "out", "target/release", "target/debug"];
/** Builds by their manifests, apart from that of Go. A Makefile often only calls one of the others. */
const BUILDS = {
  "Cargo.toml": "cargo build --release",
  "pom.xml": "mvn package -DskipTests",
  gradlew: "./gradlew assemble",
  Makefile: "make",
};

/** The commands of a Dockerfile that compile a program, apart from those of Go. */
const COMPILATION =
  /^(cargo build|(mvn|\.\/mvnw) .*\b(package|install|verify)|(gradle|\.\/gradlew) .*\b(build|assemble|\w+[Jj]ar|installDist)|make(?!.* install\b))( |$)/;
/** The variables of a stage that change what a compiler writes. */
const OF_COMPILER = /^(CGO_\w+|GO(FLAGS|EXPERIMENT|AMD64|OS|ARCH|111MODULE|WORK|FIPS140)|RUSTFLAGS|SQLX_OFFLINE)$/;
const PIP = /^(?:\S*\/)?(?:python[\d.]* -m |uv )?pip[\d.]* (?:install|wheel) /;
/** Options of pip that only choose a place in the image. Those of the second kind have a value. */
const PIP_PLACE = /^--(no-cache(-dir)?|user|system|break-system-packages|no-warn-script-location)$/;
const PIP_PLACE_WITH_VALUE = /^(--(prefix|target|root|wheel-dir|python|cache-dir|root-user-action)|-[tw])(=|$)/;
const REQUIREMENTS = ["requirements.txt", "requirements/production.txt", "requirements/prod.txt"];

const MANIFESTS = [
  ...REQUIREMENTS,
  "requirements/base.txt",
  "pyproject.toml",
  "go.mod",
  "Gemfile",
  "Cargo.toml",
  "pom.xml",
  "build.gradle",
];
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
  /** Those of its Dockerfile. */
  readonly buildCommands?: readonly BuildCommand[];
}

/** The nearest virtual environment of Python, in the folder or above it. */
export function findVirtualEnvironment({ folder, project }: CodeFolder): string | undefined {
  return listAncestors(folder)
    .filter((above) => above === folder || isInside(above, project))
    .flatMap((above) => (isFolder(above) ? readdirSync(above).sort() : []).map((name) => join(above, name)))
    .find((path) => isFile(join(path, "pyvenv.cfg")));
}

/** The commands that install the packages of Python: those of the Dockerfile, and the usual one if they name no file. Empty if none is known. */
export function listPythonInstall(code: CodeFolder, environment = join(code.folder, ".venv")): string[] {
  const has = (name: string): boolean => isFile(join(code.folder, name));
  const path = formatPath(code.folder, environment);
  if (has("uv.lock") && path === ".venv") return [inFolder("uv sync", code)];
  const own = (code.buildCommands ?? []).flatMap((command) => readPipCommand(command, code) ?? []);
  const list = REQUIREMENTS.find(has);
  const ofProject = has("pyproject.toml") || has("setup.py") ? [["."]] : [];
  const usual = list === undefined ? ofProject : [["-r", list]];
  const installs = [...own.map(({ args }) => args), ...(own.some(({ namesFile }) => namesFile) ? [] : usual)];
  if (installs.length === 0) return [];
  const commands = installs.map((args) => formatWords([`${path}/bin/pip`, "install", ...args]));
  return [`python3 -m venv ${shellWord(path)}`, ...new Set(commands)].map((command) => inFolder(command, code));
}

/** True if {@link listPythonInstall} stands for this command of a Dockerfile. */
export function isPythonInstall(command: BuildCommand, code: CodeFolder): boolean {
  return (
    /^(python[\d.]* -m venv|virtualenv|uv (sync|venv))\b/.test(command.words.join(" ")) ||
    readPipCommand(command, code) !== undefined
  );
}

/** The arguments of `pip install` with the paths of this machine. `undefined` for another command, and for a file that only the image has. */
function readPipCommand(command: BuildCommand, code: CodeFolder): { args: string[]; namesFile: boolean } | undefined {
  const { words } = command;
  const [head] = PIP.exec(words.join(" ")) ?? [];
  if (head === undefined) return undefined;
  const given = words.slice(head.split(" ").length - 1);
  const isPlace = (word: string, i: number): boolean => {
    const before = given[i - 1] ?? "";
    return (
      PIP_PLACE.test(word) ||
      PIP_PLACE_WITH_VALUE.test(word) ||
      (PIP_PLACE_WITH_VALUE.test(before) && !before.includes("="))
    );
  };
  // A wheel without its dependencies gets them when it is installed.
  const kept = given.filter((word, i) => !isPlace(word, i) && !(head.includes(" wheel ") && word === "--no-deps"));
  const args: string[] = [];
  let namesFile = false;
  for (const [i, word] of kept.entries()) {
    const [, flag = "", path = "", extras = ""] =
      /^(--(?:requirement|constraint|editable)=|-[rc](?=.))?(.*?)(\[.*\])?$/s.exec(word) ?? [];
    const isPath = flag !== "" || /^[./]/.test(path) || /^(-[rc]|--requirement|--constraint)$/.test(kept[i - 1] ?? "");
    const source = isPath ? locateInProject(path, command, code) : undefined;
    if (isPath && source === undefined) return undefined;
    namesFile ||= isPath;
    args.push(source === undefined ? word : flag + formatLocalPath(code.folder, source) + extras);
  }
  return { args, namesFile };
}

/** The file or folder of this machine behind a path of a build. A mount of the build, or a pattern, may have put it in the working directory. */
function locateInProject(path: string, { workdir, copies }: BuildCommand, { folder }: CodeFolder): string | undefined {
  const absolute = posix.resolve(workdir, path);
  const below = posix.relative(workdir, absolute);
  return [...listCopiedPaths(absolute, copies), ...(below.startsWith("..") ? [] : [join(folder, below)])].find((one) =>
    existsSync(one),
  );
}

/** Go and pip take the bare name of a folder for that of a package. */
function formatLocalPath(from: string, path: string): string {
  const relative = formatPath(from, path);
  return isFolder(path) && !relative.startsWith(".") ? `./${relative}` : relative;
}

/** A line for a shell, in which a `$(…)` of the Dockerfile still runs. */
function formatWords(words: readonly string[]): string {
  const quote = (word: string): string =>
    /\$\(|`/.test(word) ? `"${word.replace(/["\\]/g, "\\$&")}"` : shellWord(word);
  return maskArguments(words).map(quote).join(" ");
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
  /** That of the Dockerfile, or else the usual one. */
  readonly command: BuildCommand;
  /** The names that its program may have. */
  readonly names: readonly string[];
}

/** The options of `go build` whose value may be the next word. */
export const GO_OPTION_WITH_VALUE =
  /^--?(o|C|p|tags|(ld|gc|asm|gccgo)flags|buildmode|compiler|installsuffix|mod|modfile|overlay|pgo|pkgdir|toolexec|cover(mode|pkg))$/;

/** The parts of `go build`, `go install` or `go run`. */
function splitGoCommand({ words }: BuildCommand): { output: string; options: string[]; packages: string[] } {
  const args = words.slice(2).flatMap((word) => (word.startsWith("-o=") ? ["-o", word.slice("-o=".length)] : word));
  const isOption = (word: string, i: number): boolean =>
    word.startsWith("-") || GO_OPTION_WITH_VALUE.test(args[i - 1] ?? "");
  return {
    output: args.find((_, i) => args[i - 1] === "-o") ?? "",
    options: args.filter((word, i) => isOption(word, i) && word !== "-o" && args[i - 1] !== "-o"),
    packages: args.filter((word, i) => !isOption(word, i)),
  };
}

/** The command that writes a program of this name wins. */
export function findGoBuild(code: CodeFolder, name: string): GoBuild | undefined {
  const { folder, buildCommands = [] } = code;
  const builds = buildCommands.flatMap((command): GoBuild[] => {
    const { output, packages } = splitGoCommand(command);
    const [source = "."] = packages;
    // A package with a version is a tool from elsewhere.
    if (!/^go (build|install|run)\b/.test(command.words.join(" ")) || source.includes("@")) return [];
    // Without -o, the program has the name of its folder or its file.
    const ofSource = basename(join(findBuildFolder(command, code), source), ".go");
    return [{ command, names: [posix.basename(output), ofSource].filter((own) => own !== "") }];
  });
  const own =
    builds.find(({ names }) => names[0] === name) ?? builds.find(({ names }) => names.includes(name)) ?? builds.at(-1);
  if (own !== undefined || !isFile(join(folder, "go.mod"))) return own;
  const words = ["go", "build", "./..."];
  return { command: { words, workdir: "/", env: {}, copies: [], line: 0 }, names: [basename(folder)] };
}

/** The last command of the Dockerfile that compiles a program in another language than Go. */
export function findOtherBuild({ buildCommands = [] }: CodeFolder): BuildCommand | undefined {
  return buildCommands.findLast(({ words }) => COMPILATION.test(words.join(" ")));
}

/** The command that compiles the code of a folder: that of the Dockerfile, in its own folder. @param file  The program's path; only Go is told of it. */
export function findCompilation(code: CodeFolder, file: string, go?: GoBuild): string | undefined {
  const command = go?.command ?? findOtherBuild(code);
  if (command === undefined) {
    const usual = Object.entries(BUILDS).find(([manifest]) => isFile(join(code.folder, manifest)))?.[1];
    return usual && inFolder(usual, code);
  }
  const folder = findBuildFolder(command, code);
  const variables = Object.entries(command.env).filter(([key]) => OF_COMPILER.test(key));
  const assignments = variables.map(([key, value]) => `${key}=${isPlainWord(value) ? value : shellWord(value)}`);
  const words = go === undefined ? command.words : toGoBuild(command, { ...code, folder }, file);
  return inFolder([...assignments, formatWords(words)].join(" "), { ...code, folder });
}

function findBuildFolder(command: BuildCommand, code: CodeFolder): string {
  return listCopiedPaths(command.workdir, command.copies).find(isFolder) ?? code.folder;
}

/** The same command with another `-o`. That takes one program, so a pattern for all packages becomes the likeliest one. */
function toGoBuild(command: BuildCommand, code: CodeFolder, file: string): string[] {
  const { options, packages } = splitGoCommand(command);
  const usual = `./cmd/${basename(file)}`;
  const sources = packages.flatMap((source) => {
    if (source.endsWith("...")) return isFolder(join(code.folder, usual)) ? usual : ".";
    if (source.includes("*")) return globFiles(source, code.folder).filter((name) => !name.endsWith("_test.go"));
    const own = source.startsWith("/") ? locateInProject(source, command, code) : undefined;
    return own === undefined ? source : formatLocalPath(code.folder, own);
  });
  return ["go", "build", ...options, "-o", formatPath(code.folder, file), ...sources];
}

function inFolder(command: string, { folder, project }: CodeFolder): string {
  return folder === project ? command : `(cd ${shellWord(formatPath(project, folder))} && ${command})`;
}

/** The stores for which the manifests of a folder list a driver, each by the name of its driver for Node.js. */
export function listStoreClients(folder: string): string[] {
  const text = MANIFESTS.map((name) => readCode(join(folder, name))).join("\n");
  return Object.entries(DRIVERS).flatMap(([client, pattern]) => (pattern.test(text) ? client : []));
}
