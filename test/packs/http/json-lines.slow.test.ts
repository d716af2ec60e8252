import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { buildPageContent } from "../../../src/report/model/page-content.ts";
import { formatPrinted } from "../../../src/output/console/failure-lines.ts";
import { summarizeLine } from "../../../src/trace/log-lines.ts";
import { attempt } from "../../runner/script/helpers.ts";
import { runStack } from "./stack.ts";

const SENDERS = {
  line: `const net = require("node:net");
if (process.env.ID === "n2") net.createServer((socket) => socket.on("error", () => {}).resume()).listen(7000);
let socket;
setTimeout(() => (socket = net.connect(7000, "n2").on("error", () => {})), 100);
const send = (text) => socket.write(text + "\\n");`,
  datagram: `const socket = require("node:dgram").createSocket("udp4").bind(7000);
const send = (text) => socket.send(text, 7000, "n2");`,
};

it.each([
  ["line", 'write install *"shard":2*'],
  ["datagram", 'install *"shard":2*'],
  ["datagram", 'message install *"shard":2*'],
] as const)("names a %s of JSON, which the pattern %s matches", async (kind, pattern) => {
  const program = `${SENDERS[kind]}
let shard = 0;
if (process.env.ID === "n1") setInterval(() => send(JSON.stringify({ type: "install", shard: shard++ })), 200);`;
  const { result, trace } = await runStack(
    `nodes: [{ name: n2, run: a.js, env: { ID: n2 } }, { name: n1, run: a.js, env: { ID: n1 } }]
faults: [{ kind: kill, at: { before: 'n1 -> n2 ${pattern}' } }]\nduration: 2s`,
    { "a.js": program },
  );
  expect(Math.round(result.faults[0]!.startedAt / 200_000)).toBeGreaterThanOrEqual(3);
  const { messageTypes } = buildPageContent(result, trace, { isBare: false }).model;
  expect(messageTypes.map(({ one }) => one)).toContain("install");
});

it.each(["line", "datagram"] as const)("gives a script each %s of JSON as a message", async (kind) => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-lines-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const run = join(folder, "a.js");
  const sending = 'if (process.env.ID === "n1") setTimeout(() => send(\'{"type":"install","shard":2}\'), 200);';
  writeFileSync(run, `${SENDERS[kind]}\n${sending}`);
  const { error } = await attempt({ nodes: [{ name: "n", count: 2, run, env: { ID: "{id}" } }] }, async (sim) => {
    await sim.waitForMessage("n1 -> n2 install");
    expect(sim.messages()).toMatchObject([{ from: "n1", to: "n2", name: "install", body: { shard: 2 } }]);
  });
  expect(error).toBeUndefined();
});

it("keeps the fields of a printed line of JSON, without those of its logger", () => {
  expect(summarizeLine('{"level":30,"time":1,"msg":"role","shard":2,"to":["s1"]}')).toBe('role shard=2 to=["s1"]');
});

it("shortens a printed line of JSON in a failure, however short it is", () => {
  const lines = [{ node: "api", time: 0, text: '{"level":30,"msg":"ready"}' }];
  expect(formatPrinted({ lines }).join()).toMatch(/api {2}ready$/);
});
