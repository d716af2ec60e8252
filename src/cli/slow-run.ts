// Says where the processor time of a slow run went. It differs from run to run, so it is no part of a result.
import { readCpuByNode } from "../sim/real-processes.ts";
import type { TraceListener } from "../trace/listeners.ts";
import type { Micros, TraceRecord } from "../trace/record.ts";
import type { RunResult } from "../results/result.ts";
import { formatCount, listWords, shortSeconds } from "../text/words.ts";

/** A search makes 100 runs, which then take half an hour of one processor. */
const SLOW_MS = 20_000;
const NODES_SHOWN = 5;

export interface CpuTimes {
  /** Of this process: the simulator, and the programs in Node.js. */
  readonly ownMs: number;
  readonly byNodeMs: ReadonlyMap<string, number>;
}

/** Begins to measure. @returns a function that gives the times since then. */
export function startCpuMeter(): () => CpuTimes {
  const ownBefore = process.cpuUsage();
  const before = readCpuByNode();
  return () => {
    const { user, system } = process.cpuUsage(ownBefore);
    const used = [...readCpuByNode()].map(([node, ms]) => [node, ms - (before.get(node) ?? 0)] as const);
    return { ownMs: (user + system) / 1_000, byNodeMs: new Map(used.filter(([, ms]) => ms > 0)) };
  };
}

/** Reads the meter when the first client starts. */
export class StartUpMeter implements TraceListener {
  readonly triggers = ["state:process"];
  times: CpuTimes | undefined;
  readonly #clientIds: readonly string[];
  readonly #read: () => CpuTimes;

  constructor(clientIds: readonly string[], read: () => CpuTimes) {
    this.#clientIds = clientIds;
    this.#read = read;
  }

  on({ node }: TraceRecord): void {
    if (this.#clientIds.includes(node)) this.times ??= this.#read();
  }
}

/** @returns `undefined` for a run that was not slow. */
export function describeSlowRun(
  { ownMs, byNodeMs }: CpuTimes,
  { endTime, counts }: Pick<RunResult, "endTime" | "counts">,
  { startUp, longestTime = 0 }: { readonly startUp?: CpuTimes | undefined; readonly longestTime?: Micros } = {},
): string | undefined {
  const realMs = [...byNodeMs.values()].reduce((sum, ms) => sum + ms, 0);
  if (ownMs + realMs < SLOW_MS) return undefined;
  const busiest = [...byNodeMs].sort(([, a], [, b]) => b - a).slice(0, NODES_SHOWN);
  const parts = [
    ...busiest.map(([node, ms]) => `${formatMs(ms)} in the program of ${node}`),
    `${formatMs(ownMs)} in Node.js, for ${formatCount(counts.events)} events and ${formatCount(counts.operations)} operations`,
  ];
  const startUpMs = [...(startUp?.byNodeMs.values() ?? [])].reduce((sum, ms) => sum + ms, startUp?.ownMs ?? 0);
  const share = startUpMs / (ownMs + realMs);
  const ofStartUp = `The start-up took ${Math.round(100 * share)} % of that, so a shorter run would save little. Try fewer replicas, or snapshot: true if migrations take that time.`;
  const advice =
    realMs > ownMs
      ? "Look for a loop that never sleeps or a costly start in that program, or shorten the run."
      : "A lower rate, a shorter run or fewer timers in the programs would help.";
  const longer =
    longestTime > endTime ? `, and for a longer run of ${shortSeconds(longestTime)} that its verdict needed` : "";
  return `This run used ${formatMs(ownMs + realMs)} of CPU time for ${shortSeconds(endTime)} of simulated time${longer}: ${listWords(parts)}. ${share > 0.5 ? ofStartUp : advice}`;
}

function formatMs(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}
