// Marks the work of request handlers, and records the requests of Fastify's `inject`, which use no socket.
import { subscribe } from "node:diagnostics_channel";
import http, { type IncomingMessage, type ServerResponse } from "node:http";
import https from "node:https";
import { decodeAnswer, isInHandler } from "./clients.ts";
import { beforeCall, Body, handling, log, now, toHeaders, type Handling } from "./log.ts";

type Emit = (this: unknown, name: string, ...args: unknown[]) => boolean;

interface Fastify {
  addHook(
    name: string,
    hook: (request: { raw: IncomingMessage }, reply: { raw: ServerResponse }, done: () => void) => void,
  ): void;
}

export function tapServers(): void {
  for (const { prototype } of [http.Server, https.Server]) {
    const { emit } = prototype as unknown as { emit: Emit };
    const tapped: Emit = function (name, ...args) {
      const work = (): boolean => emit.call(this, name, ...args);
      const [request, response] = args as [IncomingMessage | undefined, ServerResponse | undefined];
      // A test may emit the event itself, with mocks.
      const isReal = name === "request" && typeof request?.emit === "function" && typeof response?.end === "function";
      return isReal ? handle(request, response, work) : work();
    };
    Object.defineProperty(prototype, "emit", { value: tapped, configurable: true, writable: true });
  }
  subscribe("fastify.initialization", (message) => {
    (message as { fastify: Fastify }).fastify.addHook("onRequest", ({ raw: request }, { raw: response }, done) => {
      if (!("_lightMyRequest" in request) || isInHandler()) return done();
      watchInjection(request, response);
      handle(request, response, done);
    });
  });
}

function handle<Result>(request: IncomingMessage, response: ServerResponse, work: () => Result): Result {
  const own: Handling = { changes: {}, isAnswered: false };
  const { method = "", url: path = "" } = request;
  const start = now();
  // The events of a body come from its socket, which is older than the request.
  const emit = request.emit.bind(request) as Emit;
  Object.defineProperty(request, "emit", {
    value: (name: string, ...args: unknown[]) => handling.run(own, () => emit.call(request, name, ...args)),
    configurable: true,
    writable: true,
  });
  beforeCall(response, "end", () => {
    if (!own.isAnswered) log({ type: "served", start, end: now(), method, path, changes: own.changes });
    own.isAnswered = true;
  });
  return handling.run(own, work);
}

function watchInjection(request: IncomingMessage & { _lightMyRequest: unknown }, response: ServerResponse): void {
  const start = now();
  const { method = "", url = "" } = request;
  const headers = toHeaders(request.headers);
  const body = new Body();
  const answer = new Body();
  let head: Record<string, unknown> = {};
  let isEnded = false;
  const { payload } = request._lightMyRequest as { readonly payload?: unknown };
  const isStream = typeof payload === "object" && payload !== null && !ArrayBuffer.isView(payload);
  if (isStream) beforeCall(request, "push", (_, chunk) => body.add(chunk));
  else body.add(payload);
  beforeCall(
    response,
    "writeHead",
    (_, _status, ...rest) => (head = { ...head, ...(rest.find((part) => typeof part === "object") as object) }),
  );
  beforeCall(response, "write", (_, chunk, encoding) => isEnded || answer.add(chunk, encoding));
  beforeCall(response, "end", (_, chunk, encoding) => {
    if (isEnded) return;
    isEnded = true;
    answer.add(chunk, encoding);
    const all = { ...response.getHeaders(), ...head };
    log({
      type: "exchange",
      start,
      end: now(),
      method,
      url: `http://localhost${url}`,
      headers,
      body: body.bytes?.toString("latin1"),
      status: response.statusCode,
      answerHeaders: toHeaders(all),
      cookies: [all["set-cookie"] ?? []].flat().map(String),
      answer: decodeAnswer(answer.bytes, all["content-encoding"]),
    });
  });
}
