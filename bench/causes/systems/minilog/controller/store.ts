import { mkdir, readFile, rename, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { fatal, Mutex, syncDirectory } from "../common/util.ts";

/** A JSON document, replaced atomically. Readers see a change only once it is durable. */
export class Store<T> {
  readonly #path: string;
  readonly #lock = new Mutex();
  #value: T;

  constructor(path: string, initial: T) {
    this.#path = path;
    this.#value = initial;
  }

  get value(): T {
    return this.#value;
  }

  async load(): Promise<this> {
    await mkdir(dirname(this.#path), { recursive: true });
    try {
      this.#value = JSON.parse(await readFile(this.#path, "utf8"));
    } catch (err) {
      if ((err as NodeJS.ErrnoException).code !== "ENOENT") throw err;
    }
    return this;
  }

  update<R>(change: (draft: T) => R): Promise<R> {
    return this.#lock.run(async () => {
      const draft = structuredClone(this.#value);
      const result = change(draft);
      if (JSON.stringify(draft) !== JSON.stringify(this.#value)) await this.#save(draft).catch(fatal);
      this.#value = draft;
      return result;
    });
  }

  async #save(value: T): Promise<void> {
    await writeFile(`${this.#path}.tmp`, JSON.stringify(value), { flush: true });
    await rename(`${this.#path}.tmp`, this.#path);
    await syncDirectory(dirname(this.#path));
  }
}
