import type { RunRange } from "./plan.ts";
import { runBatch, type RunEvent, type SweepSource } from "./run-batch.ts";
import type { BatchResult } from "./statistics.ts";

/** Runs the batches of a sweep: in this process, in workers, or on a fleet. */
export interface Executor {
  /** Number of concurrent batches. */
  readonly width: number;
  /** Limit on the runs of a batch, below the usual one. */
  readonly batchMax?: number | undefined;
  /** @returns the result of the batch; partial only after {@link Executor.stop}. */
  run(unit: RunRange, onRun: (run: RunEvent) => void): Promise<BatchResult>;
  /** Called when a batch result is in the journal; other copies can be deleted. */
  forget?(part: RunRange): void;
  /** Ends running batches before their next run. */
  stop(): void;
  close(): Promise<void>;
}

/** A worker exited twice in the same batch, or could not start. */
export class WorkerLostError extends Error {
  override name = "WorkerLostError";
  readonly code: string = "WORKER_LOST";
  /** True if it failed before its first run, because its scenarios are missing or differ. */
  readonly isRefusal: boolean;

  constructor(message: string, options: { readonly isRefusal?: boolean } = {}) {
    super(message);
    this.isRefusal = options.isRefusal ?? false;
  }
}

/** Runs batches one after another in this process. */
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
