import { STATUS_CODES, type IncomingMessage, type Server } from "node:http";
import { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { TLSSocket } from "node:tls";
import type { ProxyAnswer } from "../components/proxy/proxy-answer.ts";
import { endToEndHeaders, pairsOf, type HeaderList } from "./http-message.ts";
import { hasBody, type HttpResponse } from "./http-upstream.ts";

/** The protocol that a request asks for and a proxy can let through: WebSocket and its like; `undefined` for what stays HTTP. */
export function tunnelOf(incoming: IncomingMessage): string | undefined {
  const { upgrade = "" } = incoming.headers;
  // HTTP/2 would be spoken to this proxy, and a body would have to be separated from what comes after it.
  const isHttp = /(^|,)\s*(h2c|http|tls)\b/i.test(upgrade);
  return incoming.method === "GET" && !isHttp && !hasBody(incoming) ? upgrade : undefined;
}

const OF_UPGRADE: readonly string[] = ["upgrade", "http2-settings"];

/** The other names in the header `Connection`. */
function withoutUpgrade(connection: string): string {
  const names = connection.split(",").map((name) => name.trim());
  return names.filter((name) => !OF_UPGRADE.includes(name.toLowerCase())).join(", ");
}

/**
 * Lets a server read a request again without its upgrade to another protocol, which the server may ignore (RFC 9110
 * §7.8). For versions of Node without `shouldUpgradeCallback`.
 *
 * @param head  Data after the request's headers.
 */
export function stayHttp(server: Server, incoming: IncomingMessage, socket: Duplex, head: Buffer): void {
  const { method = "GET", url = "/", httpVersion, rawHeaders } = incoming;
  const kept = pairsOf(rawHeaders)
    .filter(([name]) => !OF_UPGRADE.includes(name.toLowerCase()))
    .map(([name, value]): [string, string] => [
      name,
      name.toLowerCase() === "connection" ? withoutUpgrade(value) : value,
    ]);
  socket.unshift(Buffer.concat([headOf(`${method} ${url} HTTP/${httpVersion}`, kept), head]));
  server.emit("connection", socket);
}

/** Writes the answer to a request for another protocol, and joins the two connections when the application agreed to it. */
export function answerUpgrade(client: Duplex, answer: ProxyAnswer<HttpResponse>): void {
  if (answer.kind === "own") {
    const { status, headers, body } = answer;
    const length = String(Buffer.byteLength(body));
    client.write(
      statusHead(status, "", [...Object.entries(headers), ["content-length", length], ["connection", "close"]]),
    );
    client.end(body);
    return;
  }
  const { message, tunnel } = answer.response;
  const headers = endToEndHeaders(message);
  if (answer.setCookie !== "") headers.push(["Set-Cookie", answer.setCookie]);
  const { statusCode = 502, statusMessage = "" } = message;
  if (tunnel === undefined) {
    client.write(statusHead(statusCode, statusMessage, [...headers, ["Connection", "close"]]));
    // It ends with the connection; one that breaks off breaks off here too.
    message.once("close", () => message.complete || client.destroy());
    message.pipe(client);
    return;
  }
  const changed: HeaderList = [
    ["Connection", "Upgrade"],
    ["Upgrade", message.headers.upgrade ?? ""],
  ];
  client.write(statusHead(statusCode, statusMessage, [...changed, ...headers]));
  passOn(client, tunnel);
  passOn(tunnel, client);
}

/** Passes on what comes, no faster than it is taken, and its end; a connection that breaks breaks the other one. */
function passOn(from: Duplex, to: Duplex): void {
  from.on("error", () => breakOff(to));
  from.once("close", () => {
    if (!from.readableEnded) breakOff(to);
  });
  from.pipe(to);
}

/** Ends a connection abruptly, so that the other side does not take it for an orderly end. */
function breakOff(socket: Duplex): void {
  if (socket instanceof Socket && !(socket instanceof TLSSocket)) socket.resetAndDestroy();
  else socket.destroy();
}

function statusHead(status: number, message: string, headers: HeaderList): Buffer {
  return headOf(`HTTP/1.1 ${String(status)} ${message || (STATUS_CODES[status] ?? "")}`, headers);
}

/** The beginning of a message as it goes over the wire; Node reads headers byte by byte, as Latin-1. */
function headOf(firstLine: string, headers: HeaderList): Buffer {
  const lines = [firstLine, ...headers.map(([name, value]) => `${name}: ${value}`)];
  return Buffer.from(`${lines.join("\r\n")}\r\n\r\n`, "latin1");
}
