import { availableParallelism } from "node:os";
import { extname } from "node:path";
import { Worker } from "node:worker_threads";
import type { OverviewModel } from "./svg-overview.ts";

/** Script of the thread: compiled if this module is. */
const SCRIPT = new URL(`overview-worker${extname(import.meta.url)}`, import.meta.url);

/** Draws overviews on another processor. It never keeps the process alive, except while a picture is awaited. */
export class OverviewThread {
  readonly #worker: Worker;
  /** Callers, in the order of their requests. */
  readonly #waiting: ((picture: string | undefined) => void)[] = [];
  #hasEnded = false;

  constructor(script = SCRIPT) {
    this.#worker = new Worker(script, { stdout: true, stderr: true });
    this.#worker.on("message", (picture: string) => {
      this.#waiting.shift()?.(picture);
      if (this.#waiting.length === 0) this.#worker.unref();
    });
    // An exit follows. The caller then draws by itself, and reports the error if it occurs again.
    this.#worker.on("error", () => undefined);
    this.#worker.on("exit", () => {
      this.#hasEnded = true;
      for (const resolve of this.#waiting.splice(0)) resolve(undefined);
    });
    this.#worker.unref();
  }

  /** @returns `undefined` if the thread failed, for example without d3-node. */
  draw(model: OverviewModel): Promise<string | undefined> {
    if (this.#hasEnded) return Promise.resolve(undefined);
    this.#worker.postMessage(drawnPartOf(model));
    this.#worker.ref();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }
}

/** A whole model also has every message, which the thread would copy. */
function drawnPartOf(model: OverviewModel): OverviewModel {
  const { endTime, window, names, nodes, faults, partitions, writeRows, findings } = model;
  const { acknowledgedPerSecond, droppedPerSecond, latency, lull } = model;
  return {
    endTime,
    window,
    names,
    nodes,
    faults,
    partitions,
    writeRows,
    findings,
    acknowledgedPerSecond,
    droppedPerSecond,
    latency,
    lull,
  };
}

/** The thread of this process, if {@link prepareOverviews} started one. */
export const prepared: { thread: OverviewThread | undefined } = { thread: undefined };

/**
 * Starts to load d3-node on another processor. That takes as long as loading and running a small scenario, so a
 * command that will write a report calls this first.
 */
export function prepareOverviews(): void {
  if (availableParallelism() < 2) return;
  try {
    prepared.thread ??= new OverviewThread();
  } catch {
    // Node's permission model can forbid threads, and the system can run out of them.
  }
}
