// The command-line tools of packages: where their code is, and what they do where they cannot run in the simulator.
import { dirname, join, resolve } from "node:path";
import { findEntryFile } from "../../../sim/node/loader/entry-file.ts";
import { isFile, isFolder, listAncestors, listDependencies, readPackage, readText } from "../files.ts";

/** Files of migration tools, for a project that is not installed yet. The simulator runs TypeScript itself. */
const FILES: Readonly<Record<string, string>> = {
  knex: "knex/bin/cli.js",
  typeorm: "typeorm/cli.js",
  "typeorm-ts-node-commonjs": "typeorm/cli.js",
  "typeorm-ts-node-esm": "typeorm/cli.js",
  sequelize: "sequelize-cli/lib/sequelize",
  "sequelize-cli": "sequelize-cli/lib/sequelize",
};

/** The file that a command of an installed package runs. */
export function findTool(name: string, folder: string): string | undefined {
  const folders = listAncestors(folder);
  if (Object.hasOwn(FILES, name)) {
    const paths = folders.map((one) => join(one, "node_modules", FILES[name] as string));
    return paths.find(isFile) ?? paths[0];
  }
  // The links in `.bin` are scripts of a shell with pnpm and on Windows, so the packages themselves are asked.
  for (const dependency of folders.flatMap(listDependencies)) {
    const own = folders.map((one) => join(one, "node_modules", dependency)).find(isFolder);
    const { bin } = own === undefined ? {} : readPackage(own);
    // A single file has the name of its package, without the scope.
    const commands = typeof bin === "string" ? { [dependency.split("/").at(-1) ?? ""]: bin } : bin;
    const path = commands?.[name];
    if (own !== undefined && typeof path === "string") return join(own, path);
  }
  return undefined;
}

/** The file that `nest start` builds and runs. Source files outside of its root move it one folder down. */
export function findNestEntry(folder: string): string {
  const text = readText(join(folder, "nest-cli.json")) ?? "";
  const read = (key: string): string | undefined => new RegExp(`"${key}"\\s*:\\s*"([^"]*)"`).exec(text)?.[1];
  const out = /"outDir"\s*:\s*"([^"]*)"/.exec(readText(join(folder, "tsconfig.json")) ?? "")?.[1] ?? "dist";
  const paths = [read("root") ?? "", read("sourceRoot") ?? "src"].map((below) =>
    join(folder, out, below, read("entryFile") ?? "main"),
  );
  return paths.map(findEntryFile).find((file) => file !== undefined) ?? `${paths[0] ?? ""}.js`;
}

/** The command that `nodemon` runs when it gets no file. */
export function findNodemonCommand(folder: string, config = "nodemon.json"): string | undefined {
  const quoted = /"exec"\s*:\s*"((?:[^"\\]|\\.)*)"/.exec(readText(resolve(folder, config)) ?? "")?.[1];
  return quoted?.replace(/\\(.)/g, "$1") ?? readPackage(folder).nodemonConfig?.exec;
}

/** The folder with the SQL of Prisma's migrations. */
export function findPrismaMigrations(folder: string, schema = readPackage(folder).prisma?.schema): string | undefined {
  const configured = /migrations\s*:\s*\{[^}]*\bpath\s*:\s*["'`]([^"'`]+)/.exec(readConfig(folder, "prisma"))?.[1];
  const beside = schema === undefined ? [] : [join(dirname(schema), "migrations"), join(schema, "migrations")];
  return [configured ?? [], beside, "prisma/migrations"]
    .flat()
    .map((path) => resolve(folder, path))
    .find(isFolder);
}

/** The command behind `prisma db seed`. */
export function findPrismaSeed(folder: string): string | undefined {
  return readPackage(folder).prisma?.seed ?? /\bseed\s*:\s*["'`]([^"'`]+)/.exec(readConfig(folder, "prisma"))?.[1];
}

/** The folder with the SQL of Drizzle's migrations. */
export function findDrizzleMigrations(folder: string): string | undefined {
  const out = /\bout["']?\s*:\s*["'`]([^"'`]+)/.exec(readConfig(folder, "drizzle"))?.[1] ?? "drizzle";
  return [resolve(folder, out)].find(isFolder);
}

function readConfig(folder: string, tool: string): string {
  return ["ts", "mts", "js", "mjs", "cjs", "json"]
    .map((type) => readText(join(folder, `${tool}.config.${type}`)) ?? "")
    .join("\n");
}
