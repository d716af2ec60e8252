// Drizzle, Prisma, Knex, Kysely and Sequelize, each with its adapter from examples/sql-adapters.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect } from "vitest";
import type { SqlClient, SqlFencingGuard } from "../../src/components/lock/index.ts";
import { linkPackages, run } from "../e2e/npm.ts";
import { javascriptOf } from "./javascript.ts";

export const ADAPTERS = "examples/sql-adapters";
export const LIBRARY_NAMES = ["Drizzle", "Prisma", "Knex", "Kysely", "Sequelize"] as const;

export interface Library {
  /** The library's own object. */
  readonly db: unknown;
  readonly pool: SqlClient;
  /** @param work  Receives the adapter of the transaction, and the library's own object for it. */
  transact(work: (client: SqlClient, transaction: unknown) => Promise<unknown>): Promise<unknown>;
  close(): Promise<void>;
}

/** Each gets a pool of one connection, with the limits that the manual names. */
export type Libraries = Record<(typeof LIBRARY_NAMES)[number], (url: string, timeoutMs: number) => Library> & {
  createSequelize(options: object): { close(): Promise<void> };
  fromSequelize(db: unknown): SqlClient;
  pay(db: unknown, guard: SqlFencingGuard, fencing: bigint): Promise<void>;
};

const SCHEMA = `generator client {
  provider = "prisma-client-js"
  output   = "./prisma-client"
}
datasource db {
  provider = "postgresql"
}
`;

/** Installs the libraries and the adapters in a folder, and generates a client of Prisma there. */
export async function loadLibraries(project: string): Promise<Libraries> {
  expect(linkPackages(project, "sql-libraries")).toMatchObject({ code: 0 });
  writeFileSync(join(project, "schema.prisma"), SCHEMA + readFileSync(join(ADAPTERS, "tables.prisma"), "utf8"));
  // Prisma would download its engine for migrations, which `generate` does not run, and look for updates.
  const offline = { PRISMA_SCHEMA_ENGINE_BINARY: process.execPath, CHECKPOINT_DISABLE: "1" };
  const generate = [process.execPath, "node_modules/prisma/build/index.js", "generate", "--no-hints"];
  expect(run(project, generate, offline)).toMatchObject({ code: 0 });
  for (const file of readdirSync(ADAPTERS).filter((name) => name.endsWith(".ts")))
    writeFileSync(
      join(project, file.replace(/ts$/, "js")),
      javascriptOf(file, readFileSync(join(ADAPTERS, file), "utf8")),
    );
  writeFileSync(join(project, "package.json"), '{ "type": "module" }');
  const program = join(project, "libraries.mjs");
  writeFileSync(program, readFileSync(new URL("sql-libraries-program.mjs", import.meta.url)));
  return (await import(pathToFileURL(program).href)) as Libraries;
}
