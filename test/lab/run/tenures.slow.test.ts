// `exclusive` and `monotonic` each catch a planted bug in storms, and pass its fix.
import { mkdirSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { runScenario } from "../../../src/index.ts";
import type { RunResult } from "../../../src/results/result.ts";
import { listViolations } from "../../../src/results/violations.ts";
import { testFolder } from "../../e2e/run-cli.ts";

const STORMS = 100;

/** It grants fencing tokens, and refuses a write whose token is below one that it has seen. */
const STORE = `import { createSocket } from "node:dgram";
import fs from "node:fs";
import { exclusive, monotonic } from "faultline/components/assertions";
const { BUG } = process.env;
const read = (file) => (fs.existsSync(file) ? Number(fs.readFileSync(file, "utf8")) : 0);
function save(file, number) {
  const descriptor = fs.openSync("next", "w");
  fs.writeSync(descriptor, String(number));
  if (BUG !== "no-sync") fs.fsyncSync(descriptor);
  fs.closeSync(descriptor);
  fs.renameSync("next", file);
  if (BUG !== "no-sync") fs.fsyncSync(fs.openSync(".", "r"));
  return number;
}
let granted = read("granted");
let highest = BUG === "forgets" ? 0 : read("highest");
const socket = createSocket("udp4").on("message", (message, { port, address }) => {
  const token = Number(message);
  if (token === 0) {
    monotonic("the last token", (granted = save("granted", granted + 1)));
    socket.send(String(granted), port, address);
  } else if (token >= highest) {
    if (token > highest) highest = save("highest", token);
    exclusive("the ledger", token);
  }
});
socket.bind(7000);`;

const WRITER = `import { createSocket } from "node:dgram";
let token;
const socket = createSocket("udp4").on("message", (message) => (token = String(message))).on("error", () => {});
const send = (text) => socket.send(text, 7000, "store", () => {});
setTimeout(() => { send("0"); setInterval(() => send("0"), 6000); }, 100 + Math.random() * 3000);
setInterval(() => token && send(token), 700 + Math.random() * 300);`;

const folder = testFolder();
beforeAll(() => {
  mkdirSync(join(folder.path, "node_modules"));
  symlinkSync(resolve("."), join(folder.path, "node_modules/faultline"), "junction");
  folder.write("store.mjs", STORE);
  folder.write("writer.mjs", WRITER);
});

async function* runStorms(bug: string) {
  const store = `{ name: store, run: ./store.mjs, restart: always, env: { BUG: ${bug} } }`;
  const text = `nodes: [${store}, { name: w, count: 2, run: ./writer.mjs }]\nduration: 30s\nplan: {}\n`;
  const [loaded] = await loadFile(join(folder.path, folder.write(`${bug}.yaml`, text)));
  for (let seed = 1; seed <= STORMS; seed++) yield (await runScenario(loaded!, { seed })).result;
}

it.each([
  ["forgets", "assertions-hold: the ledger"],
  ["no-sync", "assertions-hold: the last token"],
])("catches a store with the bug %s", async (bug, identity) => {
  for await (const result of runStorms(bug))
    if (listViolations(result).some((own) => own.identity === identity)) return;
  expect.unreachable(`No storm shows ${identity}.`);
});

it("passes the fixed store in every storm", { timeout: 240_000 }, async () => {
  const results: RunResult[] = [];
  for await (const result of runStorms("none")) results.push(result);
  expect(results.flatMap((result) => listViolations(result).map(({ violation }) => violation.message))).toEqual([]);
  const hasHeld = (kind: string) =>
    results.filter(({ properties }) => properties?.some((own) => own.kind === kind && own.reached > 0)).length;
  expect(Math.min(hasHeld("exclusive"), hasHeld("monotonic"))).toBeGreaterThan(0.9 * STORMS);
  expect(results.filter(({ faults }) => faults.some(({ touched }) => touched > 0)).length).toBeGreaterThan(
    0.9 * STORMS,
  );
});
