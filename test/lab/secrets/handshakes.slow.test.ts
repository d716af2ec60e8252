import { expect, it } from "vitest";
import { listProtocolSecrets } from "../../../src/packs/http/websocket/protocols.ts";
import { EXPORT_FORMATS } from "../../../src/report/exports/formats.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { project } from "../stack/project.ts";

const { load } = project({
  "server.cjs": String.raw`require("node:http").createServer().listen(80).on("upgrade", (_, socket) =>
      socket.resume().write("HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n"));
    require("node:net").createServer((socket) => socket.resume()).listen(61613);`,
  "client.cjs": String.raw`const { connect } = require("node:net");
    const login = (code) => "CONNECT\nlogin:ann\npasscode:" + code + "\nheart-beat:0,0\n\n\0";
    const frame = (text) => Buffer.concat([Buffer.from([0x81, 0x80 | text.length, 0, 0, 0, 0]), Buffer.from(text)]);
    const socket = connect(80, "server").once("data", () => {
      socket.write(frame(login("planted two planted")));
      socket.write(frame(JSON.stringify([login("planted-three")])));
    });
    socket.write("GET / HTTP/1.1\r\nHost: server\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Protocol: v12.stomp, bearer, planted-one\r\n\r\n");
    connect(61613, "server").write(login("planted-four"));`,
});

it("masks a token among the subprotocols, and the passcode of STOMP", async () => {
  const loaded = await load(
    "nodes: [{ name: server, run: ./server.cjs }, { name: app, run: ./client.cjs }]\nduration: 1s",
  );
  const { result, trace } = await runScenario(loaded, { seed: "1", keepTrace: true });
  const { pieces } = EXPORT_FORMATS.find(({ extension }) => extension === "ndjson")!;
  const text = [...pieces(result, trace!, { from: 0, to: Infinity })].join("");
  expect(text.match(/.{20}planted.{20}/g)).toBeNull();
  expect(text).toContain("v12.stomp, bearer, ");
  expect(text).toContain("heart-beat:0,0");
});

it.each([
  ["graphql-transport-ws, v4.channel.k8s.io, mqttv3.1, ocpp2.0.1", []],
  ["access_token, letmein", ["letmein"]],
  ["chat, api-key.letmein", ["letmein"]],
  ["chat, 9f1c2b7a-55d0-4e1f", ["9f1c2b7a-55d0-4e1f"]],
])("finds the secrets of %s", (header, secrets) => {
  expect(listProtocolSecrets(header)).toEqual(secrets);
});
