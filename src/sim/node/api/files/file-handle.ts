import { EventEmitter } from "node:events";
import type { ReadStream, WriteStream } from "node:fs";
import { createRequire } from "node:module";
import { createInterface, type Interface } from "node:readline";
import { parseOptions } from "./arguments.ts";
import type { Moved } from "./descriptor-operations.ts";
import { checkAborted } from "./errors.ts";
import type { FileCalls } from "./file-calls.ts";

const fs = createRequire(import.meta.url)("node:fs") as typeof import("node:fs");

/** Methods of a handle that are operations on its descriptor, with the same arguments. */
const ON_DESCRIPTOR = {
  readFile: "readFile",
  stat: "fstat",
  truncate: "ftruncate",
  sync: "fsync",
  datasync: "fdatasync",
  utimes: "futimes",
  chmod: "fchmod",
  chown: "fchown",
};

/** Result of `fs.promises.open`. */
export class FileHandle extends EventEmitter {
  readonly #calls: FileCalls;
  #fd: number;
  /** Calls that `close` waits for. */
  readonly #pending = new Set<Promise<unknown>>();
  #closing: Promise<void> | undefined;

  constructor(fd: number, calls: FileCalls) {
    super();
    this.#fd = fd;
    this.#calls = calls;
  }

  static {
    for (const [name, operation] of Object.entries(ON_DESCRIPTOR))
      Reflect.set(this.prototype, name, function (this: FileHandle, ...args: readonly unknown[]) {
        return this.#run(operation, args);
      });
  }

  /** −1 once it is closed. */
  get fd(): number {
    return this.#fd;
  }

  close(): Promise<void> {
    if (this.#closing !== undefined) return this.#closing;
    const fd = this.#fd;
    const close = async (): Promise<void> => {
      this.#fd = -1;
      await this.#calls.promise("close", fd);
    };
    this.#closing = this.#pending.size === 0 ? close() : Promise.allSettled([...this.#pending]).then(close);
    this.emit("close");
    return this.#closing;
  }

  async read(...where: readonly unknown[]): Promise<object> {
    const [bytesRead, buffer] = (await this.#run("read", where[0] === null ? [] : where)) as Moved;
    return { __proto__: null, bytesRead, buffer };
  }
  async readv(buffers: unknown, position?: unknown): Promise<object> {
    const [bytesRead] = (await this.#run("readv", [buffers, position])) as Moved;
    return { __proto__: null, bytesRead, buffers };
  }
  async write(...what: readonly unknown[]): Promise<object> {
    const [bytesWritten, buffer] = (await this.#run("write", what)) as Moved;
    return { __proto__: null, bytesWritten, buffer };
  }
  async writev(buffers: unknown, position?: unknown): Promise<object> {
    const [bytesWritten] = (await this.#run("writev", [buffers, position])) as Moved;
    return { __proto__: null, bytesWritten, buffers };
  }

  /** Also takes the chunks of an iterable or a stream. */
  async writeFile(data: unknown, how?: unknown): Promise<void> {
    const { encoding, signal, flush } = parseOptions(how);
    const options = { encoding, signal, flush: flush === true };
    if (!isChunked(data)) return (await this.#run("writeFileHandle", [data, options])) as undefined;
    for await (const chunk of data) {
      const bytes = ArrayBuffer.isView(chunk) ? chunk : Buffer.from(chunk as string, encoding as BufferEncoding);
      await this.#run("writeFileHandle", [bytes, options]);
    }
    checkAborted(signal);
  }
  appendFile(data: unknown, how?: unknown): Promise<void> {
    return this.writeFile(data, how);
  }

  createReadStream(options: object = {}): ReadStream {
    return fs.createReadStream("", { ...options, fd: this as never });
  }
  createWriteStream(options: object = {}): WriteStream {
    return fs.createWriteStream("", { ...options, fd: this as never });
  }
  readLines(options: object = {}): Interface {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Infinity });
  }
  readableWebStream(): ReadableStream<Uint8Array> {
    return new ReadableStream({
      pull: async (controller) => {
        const [count, buffer] = (await this.#run("read", [])) as readonly [number, Buffer];
        if (count === 0) controller.close();
        else controller.enqueue(new Uint8Array(buffer.subarray(0, count)));
      },
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** The `fs` option of a stream that uses this handle. */
  static toStreamCalls(handle: FileHandle): object {
    const withCallback =
      (name: string) =>
      (_fd: number, ...args: readonly unknown[]): void => {
        const done = args.at(-1) as (error: unknown, ...values: readonly unknown[]) => void;
        // Programs may replace the handle's methods.
        const method = Reflect.get(handle, name === "fsync" ? "sync" : name) as (
          ...of: unknown[]
        ) => Promise<object | undefined>;
        method
          .apply(handle, args.slice(0, -1))
          .then((given) => done(null, ...(Object.values(given ?? {}) as unknown[])), done);
      };
    return Object.fromEntries(["read", "write", "writev", "fsync", "close"].map((name) => [name, withCallback(name)]));
  }

  async #run(name: string, args: readonly unknown[]): Promise<unknown> {
    if (this.#fd < 0) throw Object.assign(new Error("file closed"), { code: "EBADF", syscall: name });
    const result = this.#calls.promise(name, this.#fd, ...args);
    this.#pending.add(result);
    try {
      return await result;
    } finally {
      this.#pending.delete(result);
    }
  }
}

function isChunked(data: unknown): data is AsyncIterable<unknown> {
  if (typeof data !== "object" || data === null || ArrayBuffer.isView(data)) return false;
  return Symbol.iterator in data || Symbol.asyncIterator in data;
}

/** `fs.promises.writeFile` and `appendFile`. */
export async function writeWhole(
  calls: FileCalls,
  name: string,
  [target, data, how]: readonly unknown[],
): Promise<void> {
  if (target instanceof FileHandle) return target.writeFile(data, how);
  const { flag, mode, signal, encoding, flush } = parseOptions(how);
  if (!isChunked(data)) return (await calls.promise(`${name}Promise`, target, data, how)) as undefined;
  checkAborted(signal);
  const fd = await calls.promise("open", target, flag || (name === "writeFile" ? "w" : "a"), mode);
  const handle = new FileHandle(fd as number, calls);
  try {
    await handle.writeFile(data, { encoding, signal });
    if (flush === true) await calls.promise("fsync", fd);
  } finally {
    await handle.close();
  }
}
