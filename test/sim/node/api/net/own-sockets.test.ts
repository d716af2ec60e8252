import dgram from "node:dgram";
import { once } from "node:events";
import http from "node:http";
import https from "node:https";
import net from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { hostedWorld } from "../hosts.ts";

/** The agents that a module gets if it is loaded outside the nodes. */
const AGENTS = { http: http.globalAgent, https: https.globalAgent };
const URL = "http://server/";

const read = async (request: http.ClientRequest): Promise<string> =>
  text((await once(request.end(), "response"))[0] as http.IncomingMessage);
const readFetched = async (options: object): Promise<string> => (await fetch(URL, options)).text();

function server(): void {
  const answer: http.RequestListener = (request, response) => void response.end(request.socket.remoteAddress);
  http.createServer(answer).listen(80);
  https.createServer(answer).listen(443);
}

describe("each node has connections of its own", () => {
  it.each<[string, () => Promise<string>]>([
    ["fetch with an undefined dispatcher", () => readFetched({ dispatcher: undefined })],
    ["new ClientRequest", () => read(new http.ClientRequest(URL))],
    ["an undefined _defaultAgent", () => read(http.request(URL, { _defaultAgent: undefined }))],
    ["the imported agent of http", () => read(http.request(URL, { agent: AGENTS.http }))],
    ["the imported agent of https", () => read(https.request("https://server/", { agent: AGENTS.https }))],
  ])("for %s", async (_name, askForAddress) => {
    const addresses: string[] = [];
    const askAt = (ms: number) => async (): Promise<void> => {
      await sleep(ms);
      addresses.push(await askForAddress());
    };
    await hostedWorld({ server, a: askAt(10), b: askAt(100) }).run(1_000);
    expect(addresses).toHaveLength(2);
    expect(addresses[1]).not.toBe(addresses[0]);
  });
});

describe("a socket in a variable that nodes share", () => {
  function share<Socket>(open: () => Socket, use: (socket: Socket) => unknown) {
    let socket: Socket;
    return {
      owner: (): void => void setTimeout(() => (socket = open()), 10),
      // A program that catches the error cannot save the run.
      user: (): void =>
        void sleep(100)
          .then(() => use(socket))
          .catch(() => undefined),
    };
  }
  const connect = (): net.Socket => net.connect(80, "server").on("error", () => undefined);

  it.each([
    ["write", "TCP", share(connect, (socket) => socket.write("x"))],
    [
      "write",
      "connecting",
      share(
        () => net.connect(80, "10.0.0.9"),
        (socket) => socket.write("x"),
      ),
    ],
    ["end", "TCP", share(connect, (socket) => socket.end())],
    ["destroy", "TCP", share(connect, (socket) => socket.destroy())],
    ["resetAndDestroy", "TCP", share(connect, (socket) => socket.resetAndDestroy())],
    [
      "close",
      "listening",
      share(
        () => net.createServer().listen(1),
        (socket) => socket.close(),
      ),
    ],
    [
      "send",
      "UDP",
      share(
        () => dgram.createSocket("udp4").bind(1),
        (socket) => socket.send("x", 1, "server"),
      ),
    ],
    [
      "close",
      "UDP",
      share(
        () => dgram.createSocket("udp4").bind(1),
        (socket) => socket.close(),
      ),
    ],
  ])("ends the run when another node calls %s on a %s socket", async (call, _kind, { owner, user }) => {
    const run = hostedWorld({ server, a: owner, b: user }).run(1_000);
    await expect(run).rejects.toThrow(`Node "b" called ${call} on a socket of node "a" at`);
  });

  it("ends a later run that writes to it", async () => {
    const { owner, user } = share(connect, (socket) => socket.write("x"));
    await hostedWorld({ server, a: owner }).run(1_000);
    const run = hostedWorld({ server, a: user }).run(1_000);
    await expect(run).rejects.toThrow('Node "a" called write on a socket of node "a" in another run');
  });

  it("may be closed by a later run", async () => {
    let isDestroyed = false;
    const { owner, user } = share(connect, (socket) => (isDestroyed = socket.destroy().destroyed));
    await hostedWorld({ server, a: owner }).run(1_000);
    await hostedWorld({ server, a: user }).run(1_000);
    expect(isDestroyed).toBe(true);
  });
});
