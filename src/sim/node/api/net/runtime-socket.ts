import { type Server, Socket } from "node:net";
import { assert } from "../../../../system/ports/errors.ts";

/**
 * Internals of the runtime's `net.Socket`. It uses a handle for the operating system, and does everything else in
 * JavaScript. With our handle it is a simulated socket with the behaviour of the running version.
 */
export interface RuntimeSocket extends Socket {
  _handle: object | null;
  _pendingData: unknown;
  _pendingEncoding: string;
  _writeGeneric(isMany: boolean, data: unknown, encoding: string, done: WriteDone): void;
  _unrefTimer(): void;
  _onTimeout(): void;
  _reset(): void;
}

export type WriteDone = (error?: Error | null) => void;

export interface RuntimeServer extends Server {
  _handle: object | null;
  /** Makes the handle, unless there is one, and listens. */
  _listen2: (...args: readonly unknown[]) => void;
}

/** The runtime keeps parts of its objects under symbols that it does not export. */
export function symbolOf(owner: object, name: string): symbol {
  const symbol = Object.getOwnPropertySymbols(owner).find(({ description }) => description === name);
  assert(symbol !== undefined, "the runtime's sockets have the parts that they had until Node 26", { name });
  return symbol;
}

const INITIALIZE = symbolOf(Socket.prototype, "kReinitializeHandle");
const TIMEOUT = symbolOf(new Socket(), "timeout");

/** Gives a socket another handle, as the runtime does for a second connection. */
export function initialize(socket: RuntimeSocket, handle: object): void {
  (Reflect.get(socket, INITIALIZE) as (this: RuntimeSocket, handle: object) => void).call(socket, handle);
}

/** The socket of a handle, from the moment on at which the runtime sets the handle's `onread`. */
export function ownerOf(handle: object): RuntimeSocket {
  const owner = Object.getOwnPropertySymbols(handle)
    .map((symbol) => Reflect.get(handle, symbol) as unknown)
    .find((value) => value instanceof Socket);
  assert(owner !== undefined, "the runtime tells a handle its socket first");
  return owner as RuntimeSocket;
}

/** The timer of `socket.setTimeout`: the runtime refreshes it whenever something happens, and clears it at the end. */
export function timeoutOf(socket: RuntimeSocket): unknown {
  return Reflect.get(socket, TIMEOUT);
}
export function setTimeoutOf(socket: RuntimeSocket, timeout: object): void {
  Reflect.set(socket, TIMEOUT, timeout);
}

/**
 * Hands a program what was written into the memory that it gave with `onread`.
 *
 * @returns whether it wants more, and where that goes.
 */
export function handInto(
  socket: RuntimeSocket,
  buffer: Uint8Array,
  count: number,
): { wantsMore: boolean; next: Uint8Array } {
  const part = (name: string): unknown => Reflect.get(socket, symbolOf(socket, name));
  const onread = part("kBufferCb") as (count: number, buffer: Uint8Array) => unknown;
  const wantsMore = Reflect.apply(onread, socket, [count, buffer]) !== false;
  const nextBuffer = part("kBufferGen") as (() => unknown) | null;
  const next = nextBuffer?.();
  if (!(next instanceof Uint8Array)) return { wantsMore, next: buffer };
  Reflect.set(socket, symbolOf(socket, "kBuffer"), next);
  return { wantsMore, next };
}

/** The part of a simulated socket's handle that writes. */
interface Sink {
  write(data: string, done: WriteDone): void;
}

/** A write of the runtime's stream, and many at once. */
interface Chunk {
  readonly chunk: Buffer | string;
  readonly encoding: BufferEncoding | "buffer";
}

const runtime = Socket.prototype as RuntimeSocket;

/** Bytes as latin1 text, one character a byte. */
function bytesOf(chunk: Buffer | string, encoding: BufferEncoding | "buffer"): string {
  if (typeof chunk !== "string") return chunk.toString("latin1");
  const text = encoding === "buffer" ? "utf8" : encoding;
  // Most text is ASCII, whose bytes are its characters.
  if (text === "utf8" && Buffer.byteLength(chunk) === chunk.length) return chunk;
  return Buffer.from(chunk, text).toString("latin1");
}

function writeGeneric(this: RuntimeSocket, isMany: boolean, data: unknown, encoding: string, done: WriteDone): void {
  const handle = this._handle as Sink | null;
  // The runtime keeps a write until the connection stands, and refuses it without one.
  if (this.connecting || handle === null) {
    runtime._writeGeneric.call(this, isMany, data, encoding, done);
    return;
  }
  this._pendingData = null;
  this._pendingEncoding = "";
  this._unrefTimer();
  const text = isMany
    ? (data as readonly Chunk[]).map((each) => bytesOf(each.chunk, each.encoding)).join("")
    : bytesOf(data as Buffer | string, encoding as BufferEncoding);
  handle.write(text, done);
}

/** The runtime resets only connections whose handle is of its own kind. */
function resetAndDestroy(this: RuntimeSocket): RuntimeSocket {
  if (this._handle === null) return runtime.resetAndDestroy.call(this);
  if (this.connecting)
    this.once("connect", () => {
      this._reset();
    });
  else this._reset();
  return this;
}

/** Members of a simulated socket that replace the runtime's, beside its handle. */
export const WRITES: PropertyDescriptorMap = {
  _writeGeneric: { value: writeGeneric, writable: true, configurable: true },
  resetAndDestroy: { value: resetAndDestroy, writable: true, configurable: true },
};
