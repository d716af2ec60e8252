// Finds an installed server, and its version. Nothing is downloaded, and a running server is never used.
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { closeSync, existsSync, openSync, realpathSync, statSync } from "node:fs";
import { basename, delimiter, dirname, join, relative, resolve } from "node:path";
import { findServerUser, type ServerUser } from "./server-user.ts";
import { createSetupError, type Product } from "./setup-error.ts";

/** Debian keeps servers here, and leaves it out of an ordinary user's PATH. */
const USUAL_FOLDERS = ["/usr/sbin", "/usr/local/sbin", "/usr/libexec"];

/** The descriptor at which a server receives its base folder. Its paths are thereby the same wherever it is installed. */
export const BASE_FD = 6;

export interface Software extends Product {
  /** Names of its executable file, the likeliest first. */
  readonly commands: readonly string[];
  /** Further programs that must be in the folder of that file. */
  readonly tools?: readonly string[];
  /** The environment variable that names the folder of that file. */
  readonly variable: string;
  /** Continues "Install MongoDB 7 or later: ". */
  readonly install: string;
  /** Such as `7` or `10.6`. */
  readonly versionMin: string;
  /** Reads the output of `--version`. @returns `undefined` for another product with the same command. */
  parseVersion(output: string): string | undefined;
  /** The folders in which to look after those of PATH. Default: the usual ones of servers. */
  listFolders?(): Iterable<string>;
  /** Returns the reason if the server cannot run on this platform. By default it needs Linux for x86-64. */
  refusePlatform?(): string | undefined;
}

export interface Installation {
  readonly software: Software;
  /** The real folder above that of the executable. */
  readonly base: string;
  /** The executable below `base`, and its name for itself. They differ if the command is a link. */
  readonly file: string;
  readonly command: string;
  /** Such as `8.0.23`. */
  readonly version: string;
  /** Differs between two builds of one version. */
  readonly bytes: number;
  readonly user: ServerUser;
  /** The variables without which it cannot be loaded. */
  readonly env: LoaderVariables;
}

type LoaderVariables = Readonly<Record<string, string>>;

type Inspection = { readonly installation: Installation } | { readonly obstacle: string };

const installations = new Map<string, Installation>();

/**
 * @param bin  The folder that the scenario names.
 * @throws {ScenarioError} with the command that installs what is missing.
 */
export function findInstallation(software: Software, bin?: string): Installation {
  const named = bin ?? process.env[software.variable] ?? "";
  const key = `${software.program} ${named}`;
  let found = installations.get(key);
  if (found === undefined) installations.set(key, (found = search(software, named)));
  return found;
}

/** The path of a file of the installation, for a process that has its base folder. */
export function locateInBase(file: string): string {
  return `/proc/self/fd/${BASE_FD}/${file}`;
}

export function describeFailure({ error, stderr }: SpawnSyncReturns<string>): string {
  return error?.message ?? stderr.trim().slice(-600);
}

function search(software: Software, named: string): Installation {
  const { title, commands, versionMin, install } = software;
  const refusal = software.refusePlatform === undefined ? refuseOtherThanX64(software) : software.refusePlatform();
  if (refusal !== undefined) throw createSetupError(software, refusal);
  let obstacle: string | undefined;
  for (const folder of listSearchFolders(software, named))
    for (const path of commands.map((command) => join(folder, command))) {
      if (!existsSync(path) || !statSync(path).isFile()) continue;
      const inspection = inspect(software, path);
      if ("installation" in inspection) return inspection.installation;
      obstacle ??= inspection.obstacle;
    }
  obstacle ??= `The program ${commands.join(" or ")} was not found${named === "" ? "" : ` in ${named}`}.`;
  throw createSetupError(
    software,
    `${obstacle} Install ${title} ${versionMin} or later: ${install}\n  If it is not on the PATH, name its folder in ${software.variable} or in config.bin.`,
  );
}

function refuseOtherThanX64({ title }: Software): string | undefined {
  if (process.platform === "linux" && process.arch === "x64") return undefined;
  return `${title} runs in the simulator only on Linux for x86-64, and this machine has ${process.platform} for ${process.arch}. Use such a machine, for example in CI.`;
}

/** @param named  The folder from the scenario or from a variable, or the empty string. It is then the only one. */
export function* listSearchFolders(software: Pick<Software, "listFolders">, named: string): Generator<string> {
  if (named !== "") {
    yield* ["", "bin", "sbin"].map((below) => resolve(named, below));
    return;
  }
  yield* (process.env["PATH"] ?? "").split(delimiter).filter((folder) => folder !== "");
  yield* software.listFolders?.() ?? USUAL_FOLDERS;
}

function inspect(software: Software, path: string): Inspection {
  const { title, tools = [], versionMin } = software;
  const real = realpathSync(path);
  const missing = tools.find((tool) => !existsSync(join(dirname(real), tool)));
  if (missing !== undefined) return { obstacle: `The program ${missing} was not found beside ${path}.` };
  const base = dirname(dirname(real));
  const file = relative(base, real);
  const user = findServerUser();
  const { probe, env } = askVersion({ base, file, user }, basename(path));
  if (probe.status !== 0) {
    const who = user === undefined ? "" : " as the user nobody";
    return { obstacle: `${path} cannot be run${who}: ${describeFailure(probe)}.` };
  }
  const version = software.parseVersion(probe.stdout);
  if (version === undefined) {
    const name = probe.stdout.split("\n")[0]?.replace(/^\/proc\S*\s*/, "");
    return { obstacle: `${path} is not ${title}, but: ${name}.` };
  }
  if (isOlder(version, versionMin)) return { obstacle: `${path} is ${title} ${version}, which is too old.` };
  const command = join(dirname(file), basename(path));
  return { installation: { software, base, file, command, version, bytes: statSync(real).size, user, env } };
}

/** The loader seeks a build's own libraries by their real path, which the server's user may be unable to enter, as in /root. */
function askVersion(
  { base, file, user }: Pick<Installation, "base" | "file" | "user">,
  argv0: string,
): { readonly probe: SpawnSyncReturns<string>; readonly env: LoaderVariables } {
  const folder = openSync(base, "r");
  const ask = (env: LoaderVariables): ReturnType<typeof askVersion> => ({
    env,
    probe: spawnSync(locateInBase(file), ["--version"], {
      ...user,
      argv0,
      cwd: "/",
      env,
      stdio: ["ignore", "pipe", "pipe", "ignore", "ignore", "ignore", folder],
      encoding: "utf8",
    }),
  });
  const plain = ask({});
  const answer = plain.probe.status === 0 || user === undefined ? plain : ask({ LD_LIBRARY_PATH: locateInBase("lib") });
  closeSync(folder);
  return answer;
}

function isOlder(version: string, other: string): boolean {
  const own = version.split(".").map((part) => parseInt(part, 10));
  const differences = other.split(".").map((part, i) => (own[i] ?? 0) - Number(part));
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}
