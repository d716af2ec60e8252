import { Dir, type Dirent } from "node:fs";
import { parseFunction, withCode } from "../argument-errors.ts";
import type { ThreadPool } from "../thread-pool.ts";

type Callback = (error: unknown, value?: unknown) => unknown;

/** `fs.Dir`: the names that a directory had when it was opened, one after the other. */
export class Directory implements AsyncIterable<Dirent> {
  readonly #path: unknown;
  readonly #pool: ThreadPool;
  /** Last first; `undefined` once it is closed. */
  #entries: Dirent[] | undefined;

  static {
    Object.setPrototypeOf(this.prototype, Dir.prototype);
  }

  constructor(path: unknown, entries: readonly Dirent[], pool: ThreadPool) {
    this.#path = path;
    this.#pool = pool;
    this.#entries = entries.toReversed();
  }

  get path(): unknown {
    return this.#path;
  }

  readSync(): Dirent | null {
    if (this.#entries === undefined) throw withCode(new Error("Directory handle was closed"), "ERR_DIR_CLOSED");
    return this.#entries.pop() ?? null;
  }
  closeSync(): void {
    this.readSync();
    this.#entries = undefined;
  }
  read(callback?: unknown): Promise<unknown> | undefined {
    return this.#later(() => this.readSync(), callback);
  }
  close(callback?: unknown): Promise<unknown> | undefined {
    return this.#later(() => this.closeSync(), callback);
  }

  async *entries(): AsyncGenerator<Dirent> {
    try {
      for (let entry = await this.read(); entry !== null; entry = await this.read()) yield entry as Dirent;
    } finally {
      await this.close();
    }
  }
  [Symbol.asyncIterator](): AsyncIterator<Dirent> {
    return this.entries();
  }
  [Symbol.dispose](): void {
    this.#entries = undefined;
  }
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#entries !== undefined) await this.close();
  }

  #later(work: () => unknown, callback: unknown): Promise<unknown> | undefined {
    if (callback === undefined)
      return new Promise((resolve, reject: (error: Error) => void) => {
        const settle: Callback = (error, value) => (error === null ? resolve(value) : reject(error as Error));
        void this.#later(work, settle);
      });
    const done = parseFunction("callback", callback);
    let outcome: Parameters<Callback>;
    try {
      outcome = [null, work()];
    } catch (error) {
      outcome = [error];
    }
    this.#pool.run("fs.readdir", 0, () => void done(...outcome));
    return undefined;
  }
}
