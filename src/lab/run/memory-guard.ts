import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { outsideNodes } from "../../sim/node/patches/sandbox.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { TraceRecord } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import { formatSeconds } from "../../text/units.ts";

/** Share of the old generation that a run may fill. The rest is for its result. */
const SHARE_MAX = 0.8;
/** Events between two checks while the heap grows slowly. */
const INTERVAL_MAX = 64;
const MB = 1_024 * 1_024;

/** Ends a run whose programs fill the heap, before V8 aborts the process and loses the result. */
export class MemoryGuard implements TraceListener {
  readonly triggers = ["timer", "delivered"];
  /** Set once the limit is reached. */
  error: RunResult["error"];
  /** Stops the run. */
  onFull: (() => void) | undefined;
  readonly #run: string;
  readonly #capacity = findCapacity();
  #used = 0;
  #interval = 1;
  #countdown = 1;

  constructor(scenario: string, seed: string) {
    this.#run = `Scenario "${scenario}" with seed ${seed}`;
  }

  on({ time }: TraceRecord): void {
    if (--this.#countdown > 0 || this.error !== undefined) return;
    if (!outsideNodes(() => this.#isFull())) return;
    const limitMb = Math.round(this.#capacity / MB);
    const message =
      `${this.#run} ran out of memory at ${formatSeconds(time)}: all its nodes share a heap of ${limitMb} MB. ` +
      `Look for a leak, or raise the limit with NODE_OPTIONS=--max-old-space-size=${2 * limitMb}.`;
    this.error = { code: "OUT_OF_MEMORY", message, node: "", facts: { limitMb, timeUs: time } };
    this.onFull?.();
  }

  #isFull(): boolean {
    const limit = SHARE_MAX * this.#capacity;
    let used = getHeapStatistics().used_heap_size;
    const growth = Math.max(1, (used - this.#used) / this.#interval);
    if (used > limit) {
      collectGarbage();
      used = getHeapStatistics().used_heap_size;
      // A heap that stays close to the limit would be collected at every check.
      if (used > 0.9 * limit) return true;
    }
    this.#used = used;
    this.#interval = Math.max(1, Math.min(2 * this.#interval, INTERVAL_MAX, Math.floor((limit - used) / growth / 4)));
    this.#countdown = this.#interval;
    return false;
  }
}

/** Size of V8's old generation. Its own limit includes the young one, which matters if a flag makes the heap small. */
function findCapacity(): number {
  const flags = [process.env["NODE_OPTIONS"] ?? "", ...process.execArgv].join(" ");
  const given = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1];
  return Math.min(getHeapStatistics().heap_size_limit, given === undefined ? Infinity : Number(given) * MB);
}

/** Memory outside the heap from which a collection is worth its time. */
const BUFFER_BYTES_MAX = 320 * MB;

/** Frees the buffers of earlier runs now, and those of ended processes at each start. */
export function watchBuffers(): TraceListener {
  let bytesMax = BUFFER_BYTES_MAX;
  const collectIfLarge = (): void => {
    if (getHeapStatistics().external_memory < bytesMax) return;
    collectBuffers();
    // Buffers that stay alive raise the limit, so that collections stay rare.
    bytesMax = Math.max(BUFFER_BYTES_MAX, 1.25 * getHeapStatistics().external_memory);
  };
  collectIfLarge();
  return {
    triggers: ["state:process"],
    on: (record) => (record.kind === "state" && record.value === "up" ? outsideNodes(collectIfLarge) : undefined),
  };
}

/** Buffers hardly fill the heap, so V8 would keep them for many runs. */
export function collectBuffers(): void {
  // The first collection may only finish one that began during the run, and that found its buffers alive.
  for (let i = 0; i < 2 && getHeapStatistics().external_memory >= BUFFER_BYTES_MAX; i++) {
    collectGarbage();
    // V8 frees buffers on another thread, and the next collection waits for that.
    collectGarbage({ type: "minor" });
  }
}

type Collect = (options?: { readonly type: "minor" }) => void;
let collect = Reflect.get(globalThis, "gc") as Collect | undefined;

function collectGarbage(...options: Parameters<Collect>): void {
  if (collect === undefined) {
    setFlagsFromString("--expose-gc");
    collect = runInNewContext("gc") as Collect;
    // V8 rejects compiled code that was saved under other flags.
    setFlagsFromString("--no-expose-gc");
  }
  collect(...options);
}
