import { open } from "node:fs/promises";

export class Mutex {
  #tail: Promise<unknown> = Promise.resolve();
  run<T>(task: () => Promise<T>): Promise<T> {
    const result = this.#tail.then(task);
    this.#tail = result.catch(() => {});
    return result;
  }
}

export async function syncDirectory(path: string): Promise<void> {
  await using directory = await open(path, "r");
  await directory.sync();
}

/** A failed write leaves memory and disk in an unknown relation: stop, and recover from disk. */
export function fatal(err: unknown): never {
  console.error("storage failure, exiting", err);
  process.exit(1);
}
