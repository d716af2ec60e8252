import type { EventEmitter } from "node:events";
import type { NodeProcess } from "../node-process.ts";

/** Native code holds each open session and stream, and so the program. The end of the process cuts that link. */
export class NativeOwners {
  static readonly #known = new WeakMap<NodeProcess, NativeOwners>();
  readonly #open = new Set<EventEmitter>();

  private constructor(process: NodeProcess) {
    process.onEnd.push(() => {
      for (const owner of this.#open) disown(owner);
    });
  }

  static of(process: NodeProcess): NativeOwners {
    const owners = NativeOwners.#known.get(process) ?? new NativeOwners(process);
    NativeOwners.#known.set(process, owners);
    return owners;
  }

  add(owner: EventEmitter): void {
    this.#open.add(owner.once("close", () => this.#open.delete(owner)));
  }
}

/** Destroying it would run listeners of a process that has ended. */
function disown(owner: object): void {
  const key = Object.getOwnPropertySymbols(owner).find(({ description }) => description === "kHandle");
  const handle = Object(key && Reflect.get(owner, key)) as object;
  for (const member of Reflect.ownKeys(handle)) {
    const value: unknown = Reflect.get(handle, member);
    if (value === owner || typeof value === "function") Reflect.set(handle, member, undefined);
  }
}
