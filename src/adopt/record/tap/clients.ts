// Records the requests that a process sends with `fetch` or `node:http`. They show the outside APIs that the service calls, and
// they are all there is of a service that runs outside of the command.
import http, { type ClientRequest, type IncomingMessage } from "node:http";
import { dirname, relative } from "node:path";
import { brotliDecompressSync, unzipSync } from "node:zlib";
import { BODY_MAX } from "../events.ts";
import { beforeCall, Body, log, now, toHeaders } from "./log.ts";

/** The text of an answer's bytes; empty if they cannot be read. */
export function decodeAnswer(bytes: Buffer | undefined, encoding: unknown): string {
  const options = { maxOutputLength: BODY_MAX };
  try {
    if (bytes === undefined || encoding === undefined || encoding === "identity") return bytes?.toString() ?? "";
    return (encoding === "br" ? brotliDecompressSync : unzipSync)(bytes, options).toString();
  } catch {
    return "";
  }
}

/** The innermost line of the stack that is neither in a package nor in this one. */
function findCaller(): string | undefined {
  const [own = "", ...frames] = String(new Error().stack).match(/(?<=[ (]|file:\/\/)\/[^():]+:\d+/g) ?? [];
  const frame = frames.find((one) => !one.includes("node_modules") && dirname(one) !== dirname(own));
  return frame && relative(".", frame);
}

export function tapHttpClient(): void {
  const bodies = new WeakMap<ClientRequest, Body>();
  const note = (request: ClientRequest, chunk: unknown, encoding: unknown): void => {
    if (!bodies.has(request)) {
      const body = new Body();
      bodies.set(request, body);
      // The socket of Docker is no service.
      if (Reflect.get(request, "socketPath") === undefined) watchRequest(request, body);
    }
    if (!request.writableEnded) bodies.get(request)?.add(chunk, encoding);
  };
  for (const name of ["write", "end"]) beforeCall(http.ClientRequest.prototype, name, note);
}

function watchRequest(request: ClientRequest, body: Body): void {
  const start = now();
  const place = findCaller();
  // A listener would keep Node.js from discarding a response that the caller ignores.
  beforeCall(request, "emit", (_, name, given) => {
    if (name !== "response") return;
    const response = given as IncomingMessage;
    const answer = new Body();
    let isLogged = false;
    const finish = (): void => {
      if (isLogged) return;
      isLogged = true;
      const { method, protocol, host, path } = request;
      const port = response.socket.remotePort ?? "";
      log({
        type: "sent",
        start,
        end: now(),
        place,
        method,
        url: `${protocol}//${host.includes(":") ? `[${host}]` : host}:${port}${path}`,
        headers: toHeaders(request.getHeaders()),
        body: body.bytes?.toString("latin1"),
        status: response.statusCode ?? 0,
        answerHeaders: toHeaders(response.headers),
        cookies: response.headers["set-cookie"] ?? [],
        answer: decodeAnswer(answer.bytes, response.headers["content-encoding"]),
      });
    };
    beforeCall(response, "push", (_self, chunk) => (chunk === null ? finish() : answer.add(chunk)));
    // A client destroys the response of a redirect without reading it.
    beforeCall(response, "destroy", () => (response.statusCode ?? 0) >= 300 && finish());
  });
}

export function tapFetch(): void {
  const { fetch: original, Request: RealRequest } = globalThis;
  // The flag --no-experimental-fetch removes it.
  if (typeof original !== "function") return;
  globalThis.fetch = async function fetch(input, init) {
    const start = now();
    const place = findCaller();
    const request = new RealRequest(input, init);
    const body = readBody(request.clone());
    // The dispatcher and the signal stay with the caller's own options.
    const response = await original(request, {
      ...init,
      body: undefined,
      headers: undefined,
    } as unknown as RequestInit);
    // A stream of events never ends.
    if (response.headers.get("content-type")?.includes("event-stream") === true) return response;
    const [sent, answer] = await Promise.all([body, readBody(response.clone())]);
    log({
      type: "sent",
      start,
      end: now(),
      place,
      method: request.method,
      url: request.url,
      headers: toHeaders(Object.fromEntries(request.headers)),
      body: sent?.toString("latin1"),
      status: response.status,
      answerHeaders: toHeaders(Object.fromEntries(response.headers)),
      cookies: response.headers.getSetCookie(),
      answer: answer?.toString() ?? "",
    });
    return response;
  };
}

/** Time after which a body that is still arriving counts as a stream, which its test must be able to read. */
const STREAM_MS = 1_000;
const { setTimeout: realSetTimeout, clearTimeout: realClearTimeout } = globalThis;

export async function readBody({ body: stream }: Request | Response): Promise<Buffer | undefined> {
  const body = new Body();
  const reader = stream?.getReader();
  if (reader === undefined) return body.bytes;
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<undefined>((resolve) => (timer = realSetTimeout(resolve, STREAM_MS, undefined)));
  try {
    for (
      let part = await Promise.race([reader.read(), late]);
      part !== undefined;
      part = await Promise.race([reader.read(), late])
    ) {
      if (part.done) return body.bytes;
      body.add(part.value);
    }
    reader.cancel().catch(() => undefined);
  } catch {
    // The caller receives the same error from its own copy.
  } finally {
    realClearTimeout(timer);
  }
  return undefined;
}
