// Finds an installed server with threads, and its version.
import { spawnSync } from "node:child_process";
import { closeSync, existsSync, openSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { describeFailure, listSearchFolders } from "../../host/search.ts";
import { findServerUser, type ServerUser } from "../../host/server-user.ts";
import { createSetupError } from "../../host/setup-error.ts";
import type { Software } from "../server-kind.ts";

/** Debian keeps servers here, and leaves it out of an ordinary user's PATH. */
const USUAL_FOLDERS = ["/usr/sbin", "/usr/local/sbin", "/usr/libexec"];

/** The descriptor at which a server receives its base folder. Its paths are thereby the same wherever it is installed. */
export const BASE_FD = 6;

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
}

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

function search(software: Software, named: string): Installation {
  const { title, commands, versionMin, install } = software;
  if (process.platform !== "linux" || process.arch !== "x64")
    throw createSetupError(
      software,
      `${title} runs in the simulator only on Linux for x86-64, and this machine has ${process.platform} for ${process.arch}. Use such a machine, for example in CI.`,
    );
  let obstacle: string | undefined;
  for (const folder of listSearchFolders(named, USUAL_FOLDERS))
    for (const path of commands.map((command) => join(folder, command))) {
      const found = existsSync(path) && statSync(path).isFile() ? inspect(software, path) : undefined;
      if (typeof found === "object") return found;
      obstacle ??= found;
    }
  obstacle ??= `The program ${commands.join(" or ")} was not found${named === "" ? "" : ` in ${named}`}.`;
  throw createSetupError(
    software,
    `${obstacle} Install ${title} ${versionMin} or later: ${install}\n  If it is not on the PATH, name its folder in ${software.variable} or in config.bin.`,
  );
}

/** @returns the reason if the executable is of no use. */
function inspect(software: Software, path: string): Installation | string {
  const real = realpathSync(path);
  const base = dirname(dirname(real));
  const file = relative(base, real);
  const user = findServerUser();
  const folder = openSync(base, "r");
  const probe = spawnSync(locateInBase(file), ["--version"], {
    ...user,
    argv0: basename(path),
    cwd: "/",
    env: {},
    stdio: ["ignore", "pipe", "pipe", "ignore", "ignore", "ignore", folder],
    encoding: "utf8",
  });
  closeSync(folder);
  if (probe.status !== 0)
    return `${path} cannot be run${user === undefined ? "" : " as the user nobody"}: ${describeFailure(probe)}.`;
  const version = software.parseVersion(probe.stdout);
  if (version === undefined)
    return `${path} is not ${software.title}, but: ${probe.stdout.split("\n")[0]?.replace(/^\/proc\S*\s*/, "")}.`;
  if (isOlder(version, software.versionMin)) return `${path} is ${software.title} ${version}, which is too old.`;
  return {
    software,
    base,
    file,
    command: join(dirname(file), basename(path)),
    version,
    bytes: statSync(real).size,
    user,
  };
}

function isOlder(version: string, other: string): boolean {
  const own = version.split(".").map((part) => parseInt(part, 10));
  const differences = other.split(".").map((part, i) => (own[i] ?? 0) - Number(part));
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}
