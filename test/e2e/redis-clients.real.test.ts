import { cpSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, beforeEach, describe, expect, it } from "vitest";
import { hostedProgram } from "../../src/sim/node/loader/start-process.ts";
import type { NodeEnv } from "../../src/ports/node.ts";
import { redisServer } from "../../src/programs/redis/server.ts";
import { hostedWorld } from "../sim/node/api/hosts.ts";
import { emptyProject, isUnreachable, linkPackages, type Ended } from "./npm.ts";
import { testFolder } from "./run-cli.ts";

const INSTALL_MS = 600_000;

const folder = testFolder();
let project = "";
let installed: Ended;

beforeAll(() => {
  project = emptyProject(join(folder.path, "clients"));
  installed = linkPackages(project, "redis-clients");
  cpSync("test/e2e/redis-clients", project, { recursive: true });
}, INSTALL_MS);

beforeEach((context) => {
  context.skip(isUnreachable(installed), installed.text);
  expect(installed.code, installed.text).toBe(0);
});

interface Seen {
  /** `node text` of every line. */
  readonly printed: readonly string[];
  readonly digest: string;
}

/** Runs a file of the project on nodes beside the simulated Redis, for 5 s. */
async function runFile(
  file: string,
  nodes: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<Seen> {
  const program = hostedProgram({ file: join(project, file), name: "client", env });
  const client = (node: NodeEnv): unknown => program.start(node, {});
  const world = hostedWorld({
    redis1: (node) => redisServer.start(node, {}),
    ...Object.fromEntries(nodes.map((node) => [node, client])),
  });
  await world.run(5_000);
  for (const { error } of world.cluster.errors) throw error;
  const lines = world.records("point").filter(({ name }) => name === "stdout" || name === "stderr");
  return { digest: world.digest, printed: lines.map(({ node, fields }) => `${node} ${String(fields["text"])}`) };
}

describe("unmodified clients of Redis on simulated nodes", () => {
  it.each(["ioredis5", "ioredis"])("%s finds every command as it expects it", async (name) => {
    const env = { PACKAGE: name };
    const seen = await runFile("ioredis.js", ["n1"], env);
    expect(seen.printed).toEqual([
      'n1 set "OK"',
      'n1 get ["ä",null]',
      'n1 hash {"x":"1","y":"2"}',
      "n1 pipeline [[null,1],[null,2]]",
      'n1 transaction [[null,3],[null,"3"]]',
      'n1 script ["k","v"]',
      'n1 message ["news","hello"]',
      'n1 popped ["jobs","one"]',
      "n1 expired 0",
    ]);
    expect(await runFile("ioredis.js", ["n1"], env)).toEqual(seen);
  });

  it("both clients connect with rediss://", async () => {
    expect((await runFile("tls.js", ["n1"])).printed).toEqual(["n1 OK true", "n1 secret"]);
  });

  it("node-redis speaks both versions of the protocol", async () => {
    const { printed } = await runFile("node-redis.js", ["n1"]);
    const once = [
      'n1 set "OK"',
      'n1 hash {"x":"1","y":"2"}',
      'n1 sorted [{"value":"m","score":1.5}]',
      'n1 transaction [2,"2"]',
      "n1 script 42",
    ];
    expect(printed).toEqual([...once, ...once]);
  });

  it("bullmq does jobs at once, later, again and in their order", async () => {
    const { printed } = await runFile("bullmq.js", ["n1"]);
    expect(printed).toEqual(['n1 results [2,4,6,8] {"completed":4,"failed":0}']);
  });

  it("redlock lets one node in at a time", async () => {
    const { printed } = await runFile("redlock.js", ["n1", "n2", "n3"]);
    expect(printed).toHaveLength(18);
    for (let i = 0; i < printed.length; i += 2) expect(printed[i + 1]).toBe(printed[i]?.replace("holds", "lets go"));
  });
});
