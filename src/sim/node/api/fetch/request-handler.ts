import type { Duplex } from "node:stream";
import { findHeader, type ResponseHead } from "./response-parser.ts";

export interface Steering {
  abort(reason: Error): void;
  resume(): void;
  pause(): void;
}

export interface RequestHandler {
  onStart(steering: Steering): void;
  onHead(head: ResponseHead): void;
  onData(chunk: Buffer): void;
  onEnd(): void;
  onError(error: Error): void;
  /** The connection was upgraded to another protocol. */
  onUpgrade(head: ResponseHead, socket: Duplex): void;
}

type Method = (this: object, ...args: readonly unknown[]) => unknown;
type Methods = Readonly<Record<string, Method | undefined>>;

/** @param handler  Of Node's `fetch`, which has the methods of undici 6 (`onConnect`, …) or of later ones (`onRequestStart`, …). */
export function adaptHandler(handler: object): RequestHandler {
  const methods = handler as Methods;
  const call = (name: string, ...args: readonly unknown[]): unknown => methods[name]?.apply(handler, args as unknown[]);
  return methods["onRequestStart"] === undefined ? byCallbacks(call) : byController(call);
}

type Call = (name: string, ...args: readonly unknown[]) => unknown;

function byCallbacks(call: Call): RequestHandler {
  let steering: Steering;
  return {
    onStart(given) {
      steering = given;
      call("onConnect", (reason: Error) => {
        given.abort(reason);
      });
    },
    onHead(head) {
      const resume = (): void => {
        steering.resume();
      };
      const goesOn = call("onHeaders", head.status, toBytes(head.rawHeaders), resume, head.reason);
      if (goesOn === false) steering.pause();
    },
    onData(chunk) {
      if (call("onData", chunk) === false) steering.pause();
    },
    onEnd: () => call("onComplete", []),
    onError: (error) => call("onError", error),
    onUpgrade: (head, socket) => call("onUpgrade", head.status, toBytes(head.rawHeaders), socket),
  };
}

function byController(call: Call): RequestHandler {
  let controller: Controller;
  return {
    onStart(steering) {
      controller = new Controller(steering);
      call("onRequestStart", controller, {});
    },
    onHead(head) {
      controller.rawHeaders = toBytes(head.rawHeaders);
      call("onResponseStart", controller, head.status, toHeaders(head), head.reason);
    },
    onData: (chunk) => call("onResponseData", controller, chunk),
    onEnd: () => call("onResponseEnd", controller, {}),
    onError: (error) => call("onResponseError", controller, error),
    onUpgrade(head, socket) {
      controller.rawHeaders = toBytes(head.rawHeaders);
      call("onRequestUpgrade", controller, head.status, toHeaders(head), socket);
    },
  };
}

/** Controller that undici 7 and later pass to their handlers. */
class Controller {
  paused = false;
  aborted = false;
  reason: Error | null = null;
  rawHeaders: readonly Buffer[] = [];
  readonly #steering: Steering;

  constructor(steering: Steering) {
    this.#steering = steering;
  }

  pause(): void {
    this.paused = true;
    this.#steering.pause();
  }
  resume(): void {
    this.paused = false;
    this.#steering.resume();
  }
  abort(reason: Error): void {
    if (this.aborted) return;
    this.aborted = true;
    this.reason = reason;
    this.#steering.abort(reason);
  }
}

function toBytes(texts: readonly string[]): Buffer[] {
  const all = Buffer.from(texts.join(""), "latin1");
  let end = 0;
  return texts.map((text) => all.subarray(end, (end += text.length)));
}

/** The headers by their lower-case names. */
function toHeaders({ rawHeaders }: ResponseHead): Record<string, string | string[] | undefined> {
  const names = rawHeaders.filter((_, i) => i % 2 === 0).map((name) => name.toLowerCase());
  const listCookies = (): string[] =>
    names.flatMap((name, i) => (name === "set-cookie" && rawHeaders[2 * i + 1]) || []);
  return Object.fromEntries(
    names.map((name) => [name, name === "set-cookie" ? listCookies() : findHeader(rawHeaders, name)]),
  );
}
