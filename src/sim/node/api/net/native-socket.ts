import { type Server, Socket } from "node:net";
import { assert } from "../../../../ports/errors.ts";
import { findOtherRuntime } from "../../../../ports/node-version.ts";

/**
 * Internals of Node's `net.Socket`. It uses a handle for the operating system, and does everything else in
 * JavaScript. With our handle it is a simulated socket with the behaviour of the running version.
 */
export interface NativeSocket extends Socket {
  _handle: object | null;
  _pendingData: unknown;
  _pendingEncoding: string;
  _writeGeneric(isMany: boolean, data: unknown, encoding: string, done: WriteDone): void;
  _unrefTimer(): void;
  _onTimeout(): void;
  _reset(): void;
}

export type WriteDone = (error?: Error | null) => void;

export interface NativeServer extends Server {
  _handle: object | null;
  /** Creates the handle if needed, and listens. */
  _listen2: (...args: readonly unknown[]) => void;
}

/** Finds a private symbol of Node.js by its description. */
export function findSymbol(owner: object, name: string): symbol {
  // Such a runtime starts no node that has sockets, but must load this file.
  if (findOtherRuntime() !== undefined) return Symbol(name);
  const symbol = Object.getOwnPropertySymbols(owner).find(({ description }) => description === name);
  assert(symbol !== undefined, "the runtime's sockets have the parts that they had until Node 26", { name });
  return symbol;
}

const INITIALIZE = findSymbol(Socket.prototype, "kReinitializeHandle");
const TIMEOUT = findSymbol(new Socket(), "timeout");

/** Gives a socket another handle, as Node.js does for a second connection. */
export function initialize(socket: NativeSocket, handle: object): void {
  (Reflect.get(socket, INITIALIZE) as (this: NativeSocket, handle: object) => void).call(socket, handle);
}

/** The socket of a handle; available once Node.js has set `onread`. */
export function findOwner(handle: object): NativeSocket {
  const owner = Object.getOwnPropertySymbols(handle)
    .map((symbol) => Reflect.get(handle, symbol) as unknown)
    .find((value) => value instanceof Socket);
  assert(owner !== undefined, "the runtime tells a handle its socket first");
  return owner as NativeSocket;
}

/** The timer of `socket.setTimeout`. Node.js refreshes it on activity, and clears it on close. */
export function findTimeout(socket: NativeSocket): unknown {
  return Reflect.get(socket, TIMEOUT);
}
export function setTimeoutOf(socket: NativeSocket, timeout: object): void {
  Reflect.set(socket, TIMEOUT, timeout);
}

/**
 * Calls the program's `onread` callback for data in its own buffer.
 *
 * @returns true if it wants more data, and the next buffer.
 */
export function deliverInto(
  socket: NativeSocket,
  buffer: Uint8Array,
  count: number,
): { wantsMore: boolean; next: Uint8Array } {
  const part = (name: string): unknown => Reflect.get(socket, findSymbol(socket, name));
  const onread = part("kBufferCb") as (count: number, buffer: Uint8Array) => unknown;
  const wantsMore = Reflect.apply(onread, socket, [count, buffer]) !== false;
  const nextBuffer = part("kBufferGen") as (() => unknown) | null;
  const next = nextBuffer?.();
  if (!(next instanceof Uint8Array)) return { wantsMore, next: buffer };
  Reflect.set(socket, findSymbol(socket, "kBuffer"), next);
  return { wantsMore, next };
}

/** The part of a simulated socket's handle that writes. */
interface Sink {
  /** Ends the run if the socket does not belong to the running node. */
  checkWriter(): void;
  write(data: string, done: WriteDone): void;
}

/** One chunk of `_write` or `_writev`. */
interface Chunk {
  readonly chunk: Buffer | string;
  readonly encoding: BufferEncoding | "buffer";
}

const runtime = Socket.prototype as NativeSocket;

/** Bytes as latin1 text, one character a byte. */
function toBytes(chunk: Buffer | string, encoding: BufferEncoding | "buffer"): string {
  if (typeof chunk !== "string") return chunk.toString("latin1");
  const text = encoding === "buffer" ? "utf8" : encoding;
  // Most text is ASCII, whose bytes are its characters.
  if (text === "utf8" && Buffer.byteLength(chunk) === chunk.length) return chunk;
  return Buffer.from(chunk, text).toString("latin1");
}

function writeGeneric(this: NativeSocket, isMany: boolean, data: unknown, encoding: string, done: WriteDone): void {
  const handle = this._handle as Sink | null;
  handle?.checkWriter();
  // Node.js buffers a write while connecting, and rejects it without a handle.
  if (this.connecting || handle === null) {
    runtime._writeGeneric.call(this, isMany, data, encoding, done);
    return;
  }
  this._pendingData = null;
  this._pendingEncoding = "";
  this._unrefTimer();
  const text = isMany
    ? (data as readonly Chunk[]).map((each) => toBytes(each.chunk, each.encoding)).join("")
    : toBytes(data as Buffer | string, encoding as BufferEncoding);
  handle.write(text, done);
}

/** Node.js resets only connections with a native TCP handle. */
function resetAndDestroy(this: NativeSocket): NativeSocket {
  if (this._handle === null) return runtime.resetAndDestroy.call(this);
  if (this.connecting)
    this.once("connect", () => {
      this._reset();
    });
  else this._reset();
  return this;
}

/** Members of a simulated socket that replace Node's, beside its handle. */
export const WRITES: PropertyDescriptorMap = {
  _writeGeneric: { value: writeGeneric, writable: true, configurable: true },
  resetAndDestroy: { value: resetAndDestroy, writable: true, configurable: true },
};
