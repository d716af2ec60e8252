import { basename, delimiter, dirname, join } from "node:path";
import { formatPath, isFile, readCode, readText } from "../files.ts";
import { readComposeEnv } from "../../../lab/scenario/compose/env-syntax.ts";
import { globFiles } from "../../../runner/files/glob-files.ts";

/** Names that Compose looks for, in its order. */
const NAMES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
const OVERRIDES = ["compose", "docker-compose"].flatMap((name) => [`${name}.override.yml`, `${name}.override.yaml`]);
/** A line that names the image of a store, and not in a comment. */
const STORE_IMAGE = /^[^#\n]*\bimage:\s*\S*(postgres|postgis|pgvector|timescale|redis|valkey)/m;
const OTHER_DATABASE = /^[^#\n]*\bimage:\s*\S*(mongo|mysql|mariadb|percona)/m;
/** Such a file has the stores that a file for production expects elsewhere. */
const FOR_DEVELOPMENT = /[.-](dev|development|local)\./;

export interface FoundCompose {
  /** The file, and then its overrides. */
  readonly paths: readonly string[];
  /** The reason for the choice, if Compose itself would make another one. */
  readonly note?: string;
}

/** A Compose file with the override that belongs to it. */
export function withOverride(path: string): string[] {
  const own = path.replace(/\.(ya?ml)$/, ".override.$1");
  const usual = NAMES.includes(basename(path)) ? OVERRIDES.map((name) => join(dirname(path), name)) : [];
  // A file for development without images of its own only makes sense as an override.
  const fragments = ["dev", "development", "local"]
    .map((name) => path.replace(/\.(ya?ml)$/, `.${name}.$1`))
    .filter((other) => !/^[^#\n]*\b(image|extends):/m.test(readText(other) ?? ""));
  return [path, ...[...usual, own, ...fragments].filter((other) => other !== path && isFile(other)).slice(0, 1)];
}

/**
 * Finds the Compose file of a project. It is the one that Compose would take, unless only a variant has a database,
 * or has PostgreSQL. Without one, it is the nearest file with a store.
 */
export function findCompose(folder: string): FoundCompose | undefined {
  // The `.env` of a project without Compose need not have its syntax.
  const dotEnv = join(folder, ".env");
  const settings = readCode(dotEnv).includes("COMPOSE_FILE") ? readComposeEnv(dotEnv) : {};
  const { COMPOSE_FILE: listed, COMPOSE_PATH_SEPARATOR: separator = delimiter } = settings;
  if (listed) return { paths: listed.split(separator).map((path) => join(folder, path)) };
  const usual = NAMES.map((name) => join(folder, name)).find(isFile);
  const text = usual === undefined ? "" : withOverride(usual).map(readText).join("\n");
  if (usual !== undefined && STORE_IMAGE.test(text) && !OTHER_DATABASE.test(text))
    return { paths: withOverride(usual) };
  const others = listOthers(folder, usual === undefined ? 2 : 0);
  const findVariant = (pattern: RegExp): string | undefined => others.find((path) => pattern.test(basename(path)));
  const other =
    usual === undefined
      ? others[0]
      : (findVariant(/postgres|pgsql|\bpg\b/i) ??
        (OTHER_DATABASE.test(text) ? undefined : (findVariant(/mysql|maria|mongo/i) ?? findVariant(FOR_DEVELOPMENT))));
  if (other === undefined) return usual === undefined ? undefined : { paths: withOverride(usual) };
  const reason =
    usual === undefined
      ? "it is the nearest Compose file with a store"
      : `${basename(usual)} ${OTHER_DATABASE.test(text) ? "does not use PostgreSQL" : "has no database"}`;
  return {
    paths: withOverride(other),
    note: `${formatPath(folder, other)} is read, because ${reason}; --from names another file.`,
  };
}

/** Compose files with a store. Those for tests and for production come last, and PostgreSQL wins a tie. */
function listOthers(folder: string, depth: number): string[] {
  const patterns = ["", "*/", "*/*/"].slice(0, depth + 1).map((below) => `${below}{docker-,}compose*.{yml,yaml}`);
  const rank = (path: string): number =>
    path.split("/").length +
    (/test|\bci\b|e2e|prod|integration/i.test(path) ? 3 : 0) +
    (STORE_IMAGE.test(readText(path) ?? "") ? 0 : 0.5);
  return globFiles(patterns, folder)
    .filter((path) => !/\.override\.[^/]*$/.test(path))
    .sort((a, b) => rank(a) - rank(b) || a.length - b.length || (a < b ? -1 : 1))
    .map((path) => join(folder, path))
    .filter((path) => [STORE_IMAGE, OTHER_DATABASE].some((pattern) => pattern.test(readText(path) ?? "")));
}
