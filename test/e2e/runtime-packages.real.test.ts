import { cpSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, beforeEach, expect, it } from "vitest";
import { HostedWorld } from "../sim/node/loader/hosted-world.ts";
import { emptyProject, isUnreachable, linkPackages, type Ended } from "./npm.ts";
import { testFolder } from "./run-cli.ts";

const INSTALL_MS = 600_000;

const folder = testFolder();
let project = "";
let installed: Ended;

beforeAll(() => {
  project = emptyProject(join(folder.path, "runtime"));
  installed = linkPackages(project, "runtime-packages");
  cpSync("test/e2e/runtime-packages", project, { recursive: true });
}, INSTALL_MS);

beforeEach((context) => {
  context.skip(isUnreachable(installed), installed.text);
  expect(installed.code, installed.text).toBe(0);
});

async function runFile(file: string, nodes: readonly string[]) {
  const world = await new HostedWorld(join(project, file), { nodes, program: { env: { ID: "{id}" } } }).run(5_000);
  for (const { error } of world.cluster.errors) throw error;
  const ends = world.records("state").filter(({ key, value }) => key === "process" && value === "down");
  const printed = world.printed.map((line) => line.replace(/^\S+ \S+ /, ""));
  return { digest: world.digest, printed, codes: ends.map(({ fields }) => fields["code"]) };
}

it.each([
  ["pino.mjs", ["n1"], ["INFO: first", "in the file: first", "FATAL: last"]],
  ["grpc.mjs", ["n1", "n2"], ["unary 42", "stream [ 1, 2, 3 ]", "deadline DEADLINE_EXCEEDED"]],
  ["passwords.mjs", ["n1"], ["bcrypt true false true", "bcryptjs true true", "known true false true false"]],
  ["argon2.mjs", ["n1"], ["known true true", "new true false true false true", "Memory cost is too small"]],
  ["pool.mjs", ["n1"], ["[ 1, 4, 9 ]"]],
  ["nest.mjs", ["n1"], ["200 true"]],
  ["under-pressure.mjs", ["n1"], ["200"]],
  ["bluebird.cjs", ["n1"], ["[ 2, 4 ]"]],
])("%s runs to its end with its packages as they are published", async (file, nodes, printed) => {
  const seen = await runFile(file, nodes);
  expect(seen).toMatchObject({ printed, codes: [3] });
  expect(await runFile(file, nodes)).toEqual(seen);
});
