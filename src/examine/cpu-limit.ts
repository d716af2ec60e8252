// Limits the CPU time of the further runs that explain a failure. Its verdict is known by then, so they can only add detail.
import { readCpuMs, watchSimulations } from "../lab/run/simulations.ts";

export const EXPLANATION_CPU_MS = 45_000;
/** A run that is aborted takes the reason for its exit code, and this one is that of Ctrl-C. */
const INTERRUPTED = 130;

export interface CpuLimit {
  readonly limitMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** @param work  Its signal aborts with the given one, and between two batches of events once the limit is reached. */
export async function withCpuLimit<Value>(
  { limitMs, signal }: CpuLimit,
  work: (signal: AbortSignal) => Promise<Value>,
): Promise<{ readonly value: Value; readonly isReached: boolean }> {
  const limit = new AbortController();
  const endMs = readCpuMs() + limitMs;
  const unwatch = watchSimulations({
    onProgress() {
      if (readCpuMs() >= endMs) limit.abort(INTERRUPTED);
    },
  });
  try {
    const value = await work(signal === undefined ? limit.signal : AbortSignal.any([signal, limit.signal]));
    return { value, isReached: limit.signal.aborted };
  } finally {
    unwatch();
  }
}
