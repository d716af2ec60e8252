import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, beforeEach, expect, it } from "vitest";
import type { ScenarioInput } from "../../../../src/lab/scenario/model.ts";
import { maskRecords } from "../../../../src/catalog/find-secrets.ts";
import { buildPageContent } from "../../../../src/report/model/page-content.ts";
import { isHeartbeatType } from "../../../../src/report/words.ts";
import { runScenario } from "../../../../src/examine/examine.ts";
import { emptyProject, isUnreachable, linkPackages, type Ended } from "../../../e2e/npm.ts";
import { faultline, testFolder } from "../../../e2e/run-cli.ts";

const INSTALL_MS = 600_000;
const folder = testFolder();
let project = "";
let installed: Ended;

beforeAll(() => {
  project = emptyProject(join(folder.path, "messages"));
  installed = linkPackages(project, "message-packages");
  for (const source of [join(import.meta.dirname, "programs"), "examples/mqtt"])
    cpSync(source, project, { recursive: true });
}, INSTALL_MS);

beforeEach((context) => {
  context.skip(isUnreachable(installed), installed.text);
  expect(installed.code, installed.text).toBe(0);
});

async function runPair(file: string, faults: ScenarioInput["faults"] = []) {
  const nodes = [
    { name: "server", run: join(project, file), env: { SERVER: "1" } },
    { name: "client", run: join(project, file), after: "server" },
  ];
  const { result, trace } = await runScenario(
    { name: "pair", nodes, faults, duration: "3s" },
    { keepTrace: true, seed: "1" },
  );
  const lines = [...trace!].flatMap((one) => (one.kind === "point" && one.name === "stdout" ? one.fields["text"] : []));
  return { result, trace: trace!, lines };
}

it.each([
  ["ws.mjs", ["login", "edit", "part of edit", "part of upload", "upload", "close"], ["welcome", "ack", "close"]],
  [
    "socket-io.mjs",
    ["ping", "upgrade", "chat message", "avatar, binary 0x01", "disconnect, close"],
    ["pong", "ack", "news", "close"],
  ],
  ["graphql-ws.mjs", ["connection_init", "subscribe"], ["connection_ack", "next", "complete"]],
])("labels the arrows of %s in both directions", async (file, ofClient, ofServer) => {
  const { result, trace } = await runPair(file);
  const { model, details } = buildPageContent(result, trace, { isBare: false });
  const listLabels = (node: string): string[] => {
    const sent = Array.from(model.messages.type).filter((_, row) => model.names[model.messages.from[row]!] === node);
    const types = [...new Set(sent)].map((type) => model.messageTypes[type]!);
    return types.filter((type) => type.isNamed && !isHeartbeatType(type)).map(({ name }) => name);
  };
  expect(listLabels("client")).toEqual(ofClient);
  expect(listLabels("server")).toEqual(ofServer);
  expect(details?.bodies.lines).toContain("marmalade");
});

it("masks a password in a compressed frame, and hides the raw bytes", async () => {
  const run = await runPair("ws.mjs", [{ kind: "delay", by: "1ms", at: { before: "client -> server write login" } }]);
  const exported = [...maskRecords(run)];
  const login = exported.find((one) => one.kind === "sent" && JSON.stringify(one.message).includes('"login"'));
  expect(login).toMatchObject({ message: { data: expect.stringMatching(/^\*+$/) as string } });
  expect(JSON.stringify(login)).toContain('"password":"•••"');
  expect(JSON.stringify([exported, buildPageContent(run.result, run.trace, { isBare: false })])).not.toContain(
    "hunter2",
  );
});

it.each([
  [{ before: "client -> server write edit" }, ["got login"]],
  [{ before: "client -> server message edit *toast*" }, ["got login", "got edit"]],
  [{ before: "server -> client ack", nth: 2 }, ["got login", "got edit", "got edit"]],
  // A finding of 0.7.0 names a compressed text frame by its first byte.
  [{ before: "client -> server write 0xc1", nth: 2 }, ["got login"]],
])("starts a fault at %j", async (at, expected) => {
  const { lines } = await runPair("ws.mjs", [{ kind: "reset", at }]);
  expect(lines).toEqual(expected);
});

it("keeps the digest of a run whose messages are decoded while it runs, also damaged ones", async () => {
  // A client that writes a frame which does not inflate, and then an invalid one.
  const damage = "setTimeout(() => socket._socket.write(Buffer.from('c1820000000007ffff8000000000', 'hex')), 900);";
  writeFileSync(
    join(project, "damaged.mjs"),
    readFileSync(join(project, "ws.mjs"), "utf8").replace('send({ type: "login"', `${damage}$&`),
  );
  for (const file of ["ws.mjs", "damaged.mjs"]) {
    const plain = await runPair(file);
    const decoded = await runPair(file, [{ kind: "reset", at: { before: "server write never" }, optional: true }]);
    expect(decoded.result.digest).toBe(plain.result.digest);
    expect(JSON.stringify([...maskRecords(plain)]).includes("cannot be decompressed")).toBe(file === "damaged.mjs");
  }
});

it("runs the pack for MQTT of the manual", async () => {
  const twice = await faultline(project, ["run", "twice.yaml"]);
  expect(twice.stdout).toMatch(/sensor sends PUBLISH .*"payload":"reading-2".* again on a new connection/);
  expect(twice.stdout).toContain("PUBACK");
  expect(twice.code).toBe(1);
});
