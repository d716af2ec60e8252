import { DiskError } from "../../ports/errors.ts";
import type { Timers } from "../../ports/timers.ts";

/** Delay before a write to a full disk is repeated. */
const RETRY_MS = 100;

/**
 * Waits for space on a full disk. A write that does not fit leaves the disk unchanged, so it is repeated without
 * loss.
 */
export class DiskRoom {
  readonly #timers: Timers;
  #waiting = 0;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** True if a write waits for space. */
  get isFull(): boolean {
    return this.#waiting > 0;
  }

  /** Makes a write, again and again while it does not fit. @throws what it throws otherwise. */
  async fit(write: () => Promise<void>): Promise<void> {
    // Nearly every write succeeds at once, without extra promises.
    try {
      await write();
    } catch (error) {
      await this.fitAfter(error, write);
    }
  }

  /** Of a write that failed: makes it again and again while it does not fit. @throws the error, when room is not what it lacks. */
  async fitAfter(error: unknown, write: () => Promise<void>): Promise<void> {
    if (!isFullDisk(error)) throw error;
    await this.#waitFor(write);
  }

  async #waitFor(write: () => Promise<void>): Promise<void> {
    this.#waiting++;
    try {
      do await this.#pause();
      while (!(await fits(write)));
    } finally {
      this.#waiting--;
    }
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => {
      this.#timers.create("disk full", resolve).arm(RETRY_MS);
    });
  }
}

/** Makes a write. @returns false when there is no room for it. @throws what it throws otherwise. */
export async function fits(write: () => Promise<void>): Promise<boolean> {
  try {
    await write();
    return true;
  } catch (error) {
    if (!isFullDisk(error)) throw error;
    return false;
  }
}

function isFullDisk(error: unknown): boolean {
  return error instanceof DiskError && error.code === "DISK_FULL";
}
