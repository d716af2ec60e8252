import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** What npm says when there is no way to the registry and its cache does not have everything. */
const UNREACHABLE = /ENOTFOUND|ECONNREFUSED|ECONNRESET|ETIMEDOUT|EAI_AGAIN|ENOTCACHED|ENETUNREACH/;

export interface Ended {
  readonly code: number | null;
  readonly text: string;
}

/** Runs a command in a project, as its user does: without what this run of tests has put into the environment. */
export function run(
  folder: string,
  [command = "", ...args]: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Ended {
  const own = Object.entries(process.env).filter(
    ([name]) => !/^(npm_(?!config_(cache|registry))|NODE_(?!EXTRA_CA_CERTS)|VITEST|FORCE_COLOR)/i.test(name),
  );
  const child = spawnSync(command, args, {
    cwd: folder,
    encoding: "utf8",
    env: { ...Object.fromEntries(own), NO_COLOR: "1", ...env },
  });
  return { code: child.status, text: `${child.stdout}${child.stderr}` };
}

/** `npm install`, from npm's cache where it has what is asked for. */
export function install(folder: string, ...args: string[]): Ended {
  return run(folder, ["npm", "install", ...args, "--no-audit", "--no-fund", "--prefer-offline"]);
}

/** Age at which a fixture is installed again, so that ranges of versions stay current. */
const FIXTURE_MS = 24 * 60 * 60 * 1_000;

/**
 * Gives a project packages that its tests only read. Each list is installed once, and later runs link to it.
 * Fixtures lie outside this repository, because a missing package must not be found in our `node_modules`.
 */
export function linkPackages(project: string, packages: readonly string[]): Ended {
  const key = createHash("sha256")
    .update([process.version, ...packages].join())
    .digest("hex")
    .slice(0, 12);
  const fixture = join(tmpdir(), `faultline-fixture-${key}`);
  if (existsSync(fixture) && Date.now() - statSync(fixture).mtimeMs > FIXTURE_MS) rmSync(fixture, { recursive: true });
  if (!existsSync(fixture)) {
    const draft = mkdtempSync(`${fixture}-`);
    const installed = install(draft, "--prefix", draft, "--ignore-scripts", ...packages);
    if (installed.code === 0 && !existsSync(fixture)) renameSync(draft, fixture);
    rmSync(draft, { recursive: true, force: true });
    if (installed.code !== 0) return installed;
  }
  symlinkSync(join(fixture, "node_modules"), join(project, "node_modules"), "junction");
  return { code: 0, text: "" };
}

/** Whether npm failed for want of a way to the registry. */
export function isUnreachable({ code, text }: Ended): boolean {
  return code !== 0 && UNREACHABLE.test(text);
}

/** An empty folder after `npm init -y`. */
export function emptyProject(folder: string): string {
  mkdirSync(folder);
  run(folder, ["npm", "init", "-y"]);
  return folder;
}

/** Packs what dist has now. @returns the path of the tarball. */
export function pack(folder: string): string {
  const packed = run(process.cwd(), ["npm", "pack", "--ignore-scripts", "--pack-destination", folder]);
  const tarball = readdirSync(folder).find((name) => name.endsWith(".tgz"));
  if (packed.code !== 0 || tarball === undefined) throw new Error(packed.text);
  return join(folder, tarball);
}
