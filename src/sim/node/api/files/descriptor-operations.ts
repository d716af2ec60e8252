import type { Operations } from "./operations.ts";
import { toBytes } from "./operations.ts";
import type { Steps } from "./steps.ts";

/** Buffer range and file position of a read or write. */
interface BufferRange {
  readonly buffer: NodeJS.ArrayBufferView;
  readonly offset: number;
  readonly length: number;
  readonly position: number | null;
}

interface PlaceOptions {
  readonly buffer?: NodeJS.ArrayBufferView;
  readonly offset?: number;
  readonly length?: number;
  readonly position?: number | bigint | null;
}

/** Results of `read` and `write` for their callbacks: number of bytes, and the buffer. */
export type Moved = readonly [count: number, of: unknown];

const READ_BYTES = 16_384;

/** `(buffer, offset, length, position)`, `(buffer, options)` or `(options)`. */
function parseRange([first, second, third, fourth]: readonly unknown[]): BufferRange {
  const isBuffer = ArrayBuffer.isView(first);
  const named = (isBuffer ? second : first) as PlaceOptions | number | null | undefined;
  const options: PlaceOptions =
    typeof named === "object" && named !== null
      ? named
      : { offset: (second as number | null) ?? 0, length: third as number, position: fourth as number | null };
  const buffer = isBuffer ? (first as NodeJS.ArrayBufferView) : (options.buffer ?? Buffer.alloc(READ_BYTES));
  const { offset = 0, length = buffer.byteLength - offset, position = null } = options;
  // −1 means the same as none.
  return { buffer, offset, length, position: position === null || Number(position) < 0 ? null : Number(position) };
}

function viewOf(buffer: NodeJS.ArrayBufferView, offset: number, length: number): Buffer {
  return Buffer.from(buffer.buffer, buffer.byteOffset + offset, length);
}

function positionOf(given: unknown): number | null {
  return typeof given === "number" ? given : null;
}

/** The operations of `node:fs` on open files, by their names there and without their callbacks. */
export class DescriptorOperations {
  readonly #files: Operations;

  constructor(files: Operations) {
    this.#files = files;
  }

  open(path: unknown, flags?: unknown): Steps<number> {
    return this.#files.open.open(this.#files.path(path), flags ?? "r");
  }
  close(fd: unknown): void {
    if ((fd as number) > 2) this.#files.open.close(fd as number);
  }

  *read(fd: unknown, ...where: readonly unknown[]): Steps<Moved> {
    const { buffer, offset, length, position } = parseRange(where);
    const bytes = yield* this.#files.open.read(fd as number, length, position);
    bytes.copy(viewOf(buffer, offset, bytes.length));
    return [bytes.length, buffer];
  }
  *readv(fd: unknown, buffers: unknown, position?: unknown): Steps<Moved> {
    let count = 0;
    for (const buffer of buffers as readonly NodeJS.ArrayBufferView[]) {
      const at = typeof position === "number" ? position + count : null;
      const [read] = yield* this.read(fd, buffer, 0, buffer.byteLength, at);
      count += read;
      if (read < buffer.byteLength) break;
    }
    return [count, buffers];
  }

  *write(fd: unknown, data: unknown, ...where: readonly unknown[]): Steps<Moved> {
    if (ArrayBuffer.isView(data)) {
      const { buffer, offset, length, position } = parseRange([data, ...where]);
      return [yield* this.#write(fd as number, viewOf(buffer, offset, length), position), data];
    }
    const [position, encoding] = where;
    return [yield* this.#write(fd as number, toBytes(data, encoding as BufferEncoding), positionOf(position)), data];
  }
  *writev(fd: unknown, buffers: unknown, position?: unknown): Steps<Moved> {
    const bytes = Buffer.concat((buffers as readonly NodeJS.ArrayBufferView[]).map((buffer) => toBytes(buffer)));
    return [yield* this.#write(fd as number, bytes, positionOf(position)), buffers];
  }
  *#write(fd: number, bytes: Buffer, position: number | null): Steps<number> {
    const count = yield* this.#files.open.write(fd, bytes, position);
    const path = fd > 2 ? this.#files.open.get(fd, "write").path : undefined;
    if (path !== undefined) this.#files.touch(path);
    return count;
  }

  *ftruncate(fd: unknown, length?: unknown): Steps<void> {
    const { path } = this.#files.open.get(fd as number, "ftruncate");
    if (path !== undefined) yield* this.#files.truncate(path, length ?? 0);
  }
  fsync(fd: unknown): Steps<void> {
    return this.#files.open.sync(fd as number);
  }
  futimes(fd: unknown, accessed: unknown, modified: unknown): void {
    const { path } = this.#files.open.get(fd as number, "futime");
    if (path !== undefined) this.#files.utimes(path, accessed, modified);
  }
}
