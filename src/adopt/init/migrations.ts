// Finds the migrations and seeds of a project whose start command does not run them.
import { readdirSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { followCommand, type CommandEffect } from "./commands/follow.ts";
import type { ShellContext } from "./commands/shell-context.ts";
import { findDrizzleMigrations, findPrismaMigrations, findPrismaSeed } from "./commands/tools.ts";
import { isFolder, listDependencies, readCode, readPackage } from "./files.ts";
import { findRole } from "./processes.ts";
import { globFiles } from "../../runner/files/glob-files.ts";

const MIGRATE =
  /^((db|database|knex|typeorm|sequelize|prisma|drizzle)[:_-])?migrat(e|ions?)([:_-](run|latest|up|deploy|apply|prod))?$/;
const SEED = /^((db|database|knex|typeorm|sequelize|prisma|drizzle)[:_-])?seeds?([:_-](run|all))?$/;
/** Tools that only print their help without a verb. Their manuals suggest a bare script, and `npm run migrate up`. */
const NEEDS_VERB = /node_modules[\\/](node-pg-migrate|db-migrate|migrate-mongo)[\\/]/;
/** How a file runs the migrations itself, with Knex, TypeORM, Umzug or Kysely. */
const MIGRATING_CALL = /\bmigrate\s*\.latest\(|\.runMigrations\(|\bumzug\s*\.up\(|\.migrateToLatest\(/;
const SQL_FOLDERS = "{,db/,sql/,database/,src/,src/db/}";

export function isMigration(action: CommandEffect): boolean {
  if (action.type !== "node") return action.type === "sql";
  return findRole(action) !== undefined || MIGRATING_CALL.test(readCode(action.file));
}

export interface MigrationSearch {
  /** The file of the service. */
  readonly main: string;
  /** True if the database has init scripts of its own. */
  readonly hasSchema: boolean;
  /** False for a database without SQL. */
  readonly hasTables: boolean;
}

/** The actions that a developer would run once before the first start. */
export function findMigrations(
  context: ShellContext,
  { main, hasSchema, hasTables }: MigrationSearch,
): CommandEffect[] {
  const { folder } = context;
  // A script with the name of its tool is a way to call that tool, and no migration.
  const scripts = Object.entries(readPackage(folder).scripts ?? {}).flatMap(([name, line]) =>
    line?.startsWith(`${name} -`) === true || line === name ? [] : name,
  );
  const packages = listDependencies(folder);
  const run = (...words: string[]): CommandEffect[] => followCommand(words, context);
  const runScript = (pattern: RegExp): CommandEffect[][] =>
    scripts.filter((name) => pattern.test(name)).map((name) => run("npm", "run", name));
  const has = (pattern: RegExp): boolean => isFolder(folder) && readdirSync(folder).some((name) => pattern.test(name));
  const hasKnex = packages.includes("knex") && has(/^knexfile\./);
  const hasSequelize = packages.includes("sequelize-cli") && has(/^(\.sequelizerc|migrations)$/);
  const toSql = (path: string | undefined): CommandEffect[] =>
    path === undefined || !hasTables ? [] : [{ type: "sql", path }];
  // SQL must not be applied twice, while a tool notes what it has applied.
  const code = readCode(main);
  const sql = /migrat|\.sql\b/i.test(code)
    ? []
    : [
        toSql(findPrismaMigrations(folder)),
        toSql(packages.includes("drizzle-orm") ? findDrizzleMigrations(folder) : undefined),
        toSql(
          hasSchema ? undefined : (findSql(folder, "{*schema,init}.sql") ?? [join(folder, "migrations")].find(hasSql)),
        ),
      ];
  const migrations = chooseFirst([
    ...runScript(MIGRATE).map((actions) => actions.map(addVerb)),
    hasKnex ? run("knex", "migrate:latest") : [],
    hasSequelize ? run("sequelize", "db:migrate") : [],
    packages.includes("migrate-mongo") && has(/^migrate-mongo-config\./) ? run("migrate-mongo", "up") : [],
    ...sql,
  ]);
  const seeds = chooseFirst([
    ...runScript(SEED),
    findPrismaSeed(folder) === undefined ? [] : run("prisma", "db", "seed"),
    hasKnex && has(/^seeds$/) ? run("knex", "seed:run") : [],
    hasSequelize && has(/^seeders$/) ? run("sequelize", "db:seed:all") : [],
    toSql(hasSchema ? undefined : findSql(folder, "*seed{,s}.sql")),
  ]);
  // Seeds need their tables, which a service that migrates itself creates too late.
  if (hasTables && migrations.length === 0) return seeds.some(createsTables) ? seeds : [];
  return [...migrations, ...seeds.map((seed) => (seed.type === "node" ? { ...seed, isOptional: true } : seed))];
}

function addVerb(action: CommandEffect): CommandEffect {
  if (action.type !== "node" || !NEEDS_VERB.test(action.file)) return action;
  return action.args.some((arg) => /^(up|down|redo|sync)\b/.test(arg))
    ? action
    : { ...action, args: ["up", ...action.args] };
}

function findSql(folder: string, pattern: string): string | undefined {
  return globFiles(SQL_FOLDERS + pattern, folder)
    .map((path) => resolve(folder, path))
    .sort((a, b) => a.length - b.length)[0];
}

function hasSql(path: string): boolean {
  return isFolder(path) && readdirSync(path).some((name) => name.endsWith(".sql"));
}

/** Small projects keep their schema in the script that seeds it, or in a file beside that. */
function createsTables(action: CommandEffect): boolean {
  const folder = action.type === "node" ? dirname(action.file) : "";
  return (
    isFolder(folder) &&
    readdirSync(folder).some((name) => /seed/i.test(name) && /CREATE TABLE/i.test(readCode(join(folder, name))))
  );
}

/** The first way that can be simulated whole, or else the first one at all. */
function chooseFirst(ways: readonly CommandEffect[][]): CommandEffect[] {
  const found = ways.filter((actions) => actions.length > 0);
  return found.find((actions) => actions.every(({ type }) => type !== "skipped")) ?? found[0] ?? [];
}
