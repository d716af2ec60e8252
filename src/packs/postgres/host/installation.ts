// Finds an installed PostgreSQL. Nothing is downloaded, and a running server is never used.
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { closeSync, existsSync, openSync, readdirSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { listBuilds, LOCKSTEP } from "../../host/native-build.ts";
import { createSetupError, type Product } from "../../host/setup-error.ts";
import { findServerUser, type ServerUser } from "../../host/server-user.ts";
import { describeFailure, listSearchFolders } from "../../host/search.ts";

export const POSTGRES: Product = { program: "postgres", title: "PostgreSQL" };

/** Version 14 has a statistics collector, which needs a real UDP socket. */
const MAJOR_MIN = 15;
const INSTALL = `Install PostgreSQL ${MAJOR_MIN} or later: apt install postgresql; or without root: micromamba create -p ~/pg -c conda-forge postgresql, and set FAULTLINE_POSTGRES=~/pg/bin`;
const DOCKERFILE = fileURLToPath(new URL("../../../../Dockerfile", import.meta.url));

/** The descriptor at which a process receives the library. Its user may have no access to the library's folder. */
export const LIBRARY_FD = 5;
export const PRELOAD = { LD_PRELOAD: `/proc/self/fd/${LIBRARY_FD}` };

export interface Installation {
  /** The folder of `postgres` and `initdb`. */
  readonly bin: string;
  /** Such as `15.18`. */
  readonly version: string;
  /** An open descriptor of the library. */
  readonly library: number;
  readonly user: ServerUser;
}

const installations = new Map<string, Installation>();

/**
 * @param bin  The folder that the scenario names.
 * @throws {ScenarioError} with the command that installs what is missing.
 */
export function findInstallation(bin?: string): Installation {
  const named = bin ?? process.env["FAULTLINE_POSTGRES"] ?? "";
  let found = installations.get(named);
  if (found === undefined) installations.set(named, (found = inspect(findBinaries(named))));
  return found;
}

/** Runs a program of PostgreSQL to its end, with fixed clocks and random bytes. */
export function runTool(
  { bin, library, user }: Omit<Installation, "version">,
  [tool, ...args]: readonly [string, ...string[]],
  env: Readonly<Record<string, string>> = {},
): SpawnSyncReturns<string> {
  return spawnSync(join(bin, tool), args, {
    ...user,
    cwd: "/",
    env: { ...PRELOAD, TZ: "UTC", ...env },
    stdio: ["ignore", "pipe", "pipe", "ignore", "ignore", library],
    encoding: "utf8",
  });
}

function findBinaries(named: string): string {
  if (process.platform !== "linux")
    throw createSetupError(
      POSTGRES,
      `PostgreSQL runs in the simulator only on Linux. Use Docker, in the folder of your project:\n  docker build -t faultline "${dirname(DOCKERFILE)}"\n  docker run --rm -v "\${PWD}:/project" faultline run SCENARIO`,
    );
  for (const folder of listSearchFolders(named, listFolders())) {
    if (!existsSync(join(folder, "postgres"))) continue;
    const real = dirname(realpathSync(join(folder, "postgres")));
    if (existsSync(join(real, "initdb"))) return real;
  }
  const where = named === "" ? "" : ` in ${named}`;
  throw createSetupError(POSTGRES, `The programs postgres and initdb were not found${where}. ${INSTALL}`);
}

function* listFolders(): Generator<string> {
  // It also comes with the client alone.
  const { status, stdout } = spawnSync("pg_config", ["--bindir"], { encoding: "utf8" });
  if (status === 0) yield stdout.trim();
  // Debian, Red Hat and Alpine; the newest version first.
  for (const [parent, prefix, below] of [
    ["/usr/lib/postgresql", "", "bin"],
    ["/usr", "pgsql-", "bin"],
    ["/usr/libexec", "postgresql", ""],
  ] as const) {
    const names = existsSync(parent) ? readdirSync(parent).filter((name) => name.startsWith(prefix)) : [];
    const major = (name: string): number => Number(name.slice(prefix.length)) || 0;
    yield* names.sort((a, b) => major(b) - major(a)).map((name) => join(parent, name, below));
  }
}

/** Asks the server for its version, and so learns whether it loads the library. Without it, the server must never start. */
function inspect(bin: string): Installation {
  const user = findServerUser();
  let complaint = "";
  for (const path of listBuilds(LOCKSTEP, POSTGRES)) {
    const library = openSync(path, "r");
    const probe = runTool({ bin, library, user }, ["postgres", "--version"], { FAULTLINE_PROBE: "1" });
    const version = probe.status === 0 ? /\(PostgreSQL\) (\S+)/.exec(probe.stdout)?.[1] : undefined;
    const isTooOld = version !== undefined && parseInt(version, 10) < MAJOR_MIN;
    if (version !== undefined && !isTooOld && probe.stderr.includes("lockstep\n"))
      return { bin, version, library, user };
    closeSync(library);
    if (isTooOld) throw createSetupError(POSTGRES, `${bin} has PostgreSQL ${version}, which is too old. ${INSTALL}`);
    if (probe.error !== undefined) {
      const who = user === undefined ? "" : " as the user nobody, who needs access to its folders";
      throw createSetupError(POSTGRES, `${bin}/postgres cannot be run${who}: ${probe.error.message}`);
    }
    complaint = describeFailure(probe);
  }
  throw createSetupError(
    POSTGRES,
    `${bin}/postgres does not load a preloaded library, as with a static or hardened build. ${INSTALL}\n  ${complaint}`.trimEnd(),
  );
}
