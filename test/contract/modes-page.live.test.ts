import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Redis } from "ioredis";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { exampleFolder } from "../docs/component-examples.ts";
import { snippetsOf } from "../docs/snippets.ts";
import { reserveAddresses } from "../ports.mjs";
import { LiveProcess, type Line } from "./live-process.ts";
import { RedisServer } from "./redis-server.ts";

const IDS = ["n1", "n2", "n3"];
const hasRedis = spawnSync("redis-server", ["--version"]).status === 0;
const folder = exampleFolder();
const nodes = new Map<string, LiveProcess>();
let redis: RedisServer;

beforeAll(async () => {
  if (hasRedis) redis = await RedisServer.start();
  // Who the nodes are there, with the permissions that the page lists and no others.
  const [, command = "", ...rest] =
    /^ACL .*$/m.exec(readFileSync("docs/database/live.md", "utf8"))?.[0].split(" ") ?? [];
  if (hasRedis) {
    const admin = new Redis(redis.port);
    expect(await admin.call("ACL", command, ...rest)).toBe("OK");
    admin.disconnect();
  }
  // A fake container engine that logs its commands.
  const docker = join(folder, "bin", "docker");
  mkdirSync(join(folder, "bin"));
  writeFileSync(docker, '#!/bin/sh\necho "$@" >> "$0.told"\n');
  chmodSync(docker, 0o755);
});
afterEach(async () => {
  for (const node of nodes.values()) await node.destroy();
  rmSync(join(folder, "data"), { recursive: true, force: true });
});
afterAll(async () => {
  if (hasRedis) await redis.stop();
  rmSync(folder, { recursive: true });
});

const snippets = snippetsOf("docs/database/live.md").filter(({ language }) => language === "js");
const [program, isolating] = snippets.map(({ text }) => text) as [string, string];

/** The page's program with the settings that it shows for a container engine. */
function isolatingProgram(): string {
  const rest = program.replace(/^ {2}(?:config|services): .*\n/gm, "");
  return `import { execFile } from "node:child_process";
import { promisify } from "node:util";
const run = promisify(execFile);
${rest.replace("runLive({\n", `runLive({\n${isolating}`)}`;
}

/** Starts a program of the page, with ports and a Redis that are there. */
async function start(code: string): Promise<void> {
  const file = "live-node.mjs";
  let text = code;
  (await reserveAddresses(IDS.length)).forEach((address, i) => {
    text = text.replace(`127.0.0.1:700${String(i + 1)}`, address);
  });
  writeFileSync(join(folder, file), text);
  const env = {
    PATH: `${join(folder, "bin")}:${process.env["PATH"] ?? ""}`,
    REDIS_URL: `redis://nodes:secret@127.0.0.1:${String(redis.port)}`,
  };
  for (const id of IDS) nodes.set(id, new LiveProcess(join(folder, file), id, { cwd: folder, env }));
}

const node = (id: string): LiveProcess => nodes.get(id) as LiveProcess;
const isPrimary = ({ key, value }: Line): boolean => key === "writable" && value === "yes";

function primary(among: readonly string[]): Promise<string> {
  const claims = among.map(async (id) => {
    await node(id).line(`${id} may write`, isPrimary);
    return id;
  });
  for (const claim of claims) claim.catch(() => undefined);
  return Promise.any(claims);
}

describe.skipIf(!hasRedis)("the page about real machines", () => {
  it("shows nodes of which another takes over, at once from one that ends in order", async () => {
    await start(program);
    const first = await primary(IDS);
    node(first).signal("SIGTERM");
    expect(await node(first).exited).toBe(0);
    const second = await primary(IDS.filter((id) => id !== first));
    await node(second).destroy();
    await primary(IDS.filter((id) => id !== first && id !== second));
    expect(IDS.map((id) => node(id).errors)).toEqual(["", "", ""]);
  });

  it("shows nodes that have a killed leader stopped by its container engine", async () => {
    await start(isolatingProgram());
    const first = await primary(IDS);
    await node(first).destroy();
    const next = await primary(IDS.filter((id) => id !== first));
    const isConfirmed = ({ name, fields }: Line): boolean => name === "isolation" && fields?.["confirmed"] === true;
    // On a paused machine it may miss the third node's messages; the test then tries again.
    await node(next).line("the isolation", isConfirmed, { limitMs: 15_000 });
    expect(readFileSync(join(folder, "bin", "docker.told"), "utf8")).toContain(`stop --time 0 ${first}\n`);
    expect(node(next).errors).toBe("");
  });
});
