import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { HostedWorld, programFiles } from "../loader/hosted-world.ts";

const FILES = { "main.cjs": readFileSync(new URL("absent-options.cjs", import.meta.url), "utf8") };
const GROUPS = ["sockets", "requests", "fetches", "sessions", "files", "processes", "clocks", "codecs"];
/** Two nodes, so that they would meet in any pool of connections that they share. */
const NODES = ["n1", "n2"];
/** Known differences, for calls that do not work on Node.js 24. A simulated node uses the default, or throws another error. */
const KNOWN_DIFFERENCES = [
  /^fs\.mkdirSync with mode=null/,
  /^fs\.(statSync|promises\.stat) with null/,
  /^fs\.(rmSync|promises\.rm) with (maxRetries|retryDelay)=/,
  /^readSync with (offset|length)=null/,
  /^watchFile with interval=/,
  /^handle\.createReadStream with (start|end)=null/,
  /^handle\.read with buffer=null/,
  /^(PSS with saltLength|publicEncrypt with oaepLabel)=null/,
  // Node.js 20 differs from 24 here, and a simulated node follows 24.
  /^tls\.connect with keepAliveInitialDelay=null/,
  /^Ed25519 keys with null/,
];
const isCompared = (line: string): boolean => !KNOWN_DIFFERENCES.some((known) => known.test(line));

it.each(GROUPS)("treats undefined and null options as node does: %s", async (group) => {
  const options = {
    cwd: programFiles(FILES),
    env: { TZ: "UTC" },
    encoding: "utf8",
    stdio: "pipe",
    timeout: 60_000,
  } as const;
  const real = execFileSync(process.execPath, ["main.cjs", group], options).trimEnd().split("\n");
  expect(real.filter((line) => line.includes("as usual: throws"))).toEqual([]);

  const world = new HostedWorld(join(programFiles(FILES), "main.cjs"), { nodes: NODES, program: { args: [group] } });
  await world.run(60_000);

  expect(world.cluster.errors).toEqual([]);
  for (const id of NODES) {
    const lines = world.records("point").filter(({ name, node }) => name === "stdout" && node === id);
    expect(lines.map(({ fields }) => String(fields["text"])).filter(isCompared)).toEqual(real.filter(isCompared));
  }
});
