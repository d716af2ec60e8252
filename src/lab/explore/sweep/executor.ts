import type { RunRange } from "./plan.ts";
import { runBatch, type RunEvent, type SweepSource } from "./run-batch.ts";
import type { BatchResult } from "./statistics.ts";

/** Runs units of a sweep: in this process, in others, or on a fleet. */
export interface Executor {
  /** Units it runs at once. */
  readonly width: number;
  /** @returns what was done of the unit: all, unless {@link Executor.stop} was called. */
  run(unit: RunRange, onRun: (run: RunEvent) => void): Promise<BatchResult>;
  /** Called when a part is in the journal; other copies can be deleted. */
  forget?(part: RunRange): void;
  /** Lets running units end before their next run. */
  stop(): void;
  close(): Promise<void>;
}

/** A worker ended twice in the same unit, or could not begin. */
export class WorkerLostError extends Error {
  override name = "WorkerLostError";
  readonly code: string = "WORKER_LOST";
  /** It said why before its first run: the scenarios are not here, or are others. */
  readonly isRefusal: boolean;

  constructor(message: string, options: { readonly isRefusal?: boolean } = {}) {
    super(message);
    this.isRefusal = options.isRefusal ?? false;
  }
}

/** Runs units one after another in this very process. */
export function inProcess(source: SweepSource): Executor {
  const controller = new AbortController();
  return {
    width: 1,
    run: (unit, onRun) => runBatch(source, unit, { signal: controller.signal, onRun }),
    stop() {
      controller.abort(130);
    },
    close: () => Promise.resolve(),
  };
}
