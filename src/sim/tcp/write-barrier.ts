import type { MachineEnv, MachineService } from "../../ports/machine.ts";
import type { Connection } from "./connection.ts";

/** Sees each write of a process before its machine does. @returns the index from which the barrier is to withhold the data, if any. */
export type WriteTap = (barrier: WriteBarrier, connection: Connection, data: string) => number | undefined;

/** The TCP of a machine, whether it is simulated or carries real frames. */
interface WithBarrier {
  readonly env: MachineEnv;
  barrier: WriteBarrier | undefined;
}

export function hasBarrier(service: MachineService): service is MachineService & WithBarrier {
  return "barrier" in service;
}

/**
 * Stops a process between two socket writes, so that a fault can start exactly there. Program code cannot be interrupted, so
 * the barrier withholds all later socket operations of the process. A pause delays them, and the end of the process discards them.
 */
export class WriteBarrier {
  readonly env: MachineEnv;
  readonly #tap: WriteTap;
  #withheld: (() => void)[] | undefined;

  constructor(env: MachineEnv, tap: WriteTap) {
    this.env = env;
    this.#tap = tap;
  }

  write(connection: Connection, data: string, append: (data: string) => void): void {
    const cut = this.#tap(this, connection, data);
    if (cut !== undefined && cut > 0) this.run(() => append(data.slice(0, cut)));
    if (cut !== undefined) this.#withheld ??= [];
    this.run(() => append(data.slice(cut ?? 0)));
  }

  /** Performs a socket operation, in its turn. */
  run(operation: () => void): void {
    if (this.#withheld === undefined) operation();
    else this.#withheld.push(operation);
  }

  /** Performs the withheld operations in the next event of the process. */
  release(): void {
    this.env.wake(() => {
      const withheld = this.#withheld ?? [];
      this.#withheld = undefined;
      for (const operation of withheld) operation();
    });
  }

  discard(): void {
    this.#withheld = undefined;
  }
}
