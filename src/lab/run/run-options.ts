import type { ProgramError } from "../../sim/process/node-world.ts";
import type { RunResult } from "../../trace/result.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Trace } from "../../trace/trace.ts";
import type { AssembleOptions } from "./assemble.ts";

export interface RunOptions extends Omit<AssembleOptions, "listeners"> {
  /** Receive records beside the run's own rules. A function is called again for each start of the run. */
  readonly listeners?: readonly TraceListener[] | (() => readonly TraceListener[]);
  /** Ends the run early, with a partial result. Its reason is the exit code, 130 or 143. */
  readonly signal?: AbortSignal;
  /** Ends the run as not decided shortly before the heap is full. */
  readonly guardsMemory?: boolean;
  /** Called at the end with everything that programs threw, or rejected without a handler. */
  readonly onErrors?: (errors: readonly ProgramError[]) => void;
  /** @internal Leaves an `overlap` or `interrupt` unjudged, which saves the runs that it is compared with. */
  readonly skipsReferences?: boolean;
  /** The earlier name of `timeoutFactor`. */
  readonly patience?: number;
  /** The earlier name of `batchEvents`. */
  readonly sliceEvents?: number;
  /** The earlier name of `betweenBatches`. */
  readonly betweenSlices?: () => Promise<void>;
  /** The earlier name of `onNonDeterministicCall`. */
  readonly onEscape?: NonNullable<AssembleOptions["onNonDeterministicCall"]>;
}

export interface FinishedRun {
  readonly result: RunResult;
  /** Present with `keepTrace`, unless there were more records than `keptMax`. */
  readonly trace?: Trace;
}
