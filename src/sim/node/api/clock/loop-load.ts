// What `node:perf_hooks` measures of the event loop. Code takes time only while it waits, for example in a `*Sync` call.
//
// Omits: a pause of the process, which a real monitor would report as one long delay.

import { createHistogram, type ELDHistogram, type EventLoopUtilization } from "node:perf_hooks";
import type { NodeProcess } from "../node-process.ts";
import type { Shim, Shims } from "../shim.ts";

interface MonitorOptions {
  /** Time between two samples, ms. */
  readonly resolution?: number;
}

/** Learns that an event which ends now has blocked the loop for so many ms. */
type OnBlocked = (blockedMs: number) => void;

const NS_A_MS = 1e6;

export function loopLoad(process: NodeProcess): Shims {
  const { time, scheduler } = process;
  const monitors = new Set<OnBlocked>();
  const lastDeltaMs = new WeakMap<object, number>();
  let activeMs = 0;
  process.afterEvent.push(() => {
    const blockedMs = scheduler.aheadUs() / 1_000;
    if (blockedMs === 0) return;
    activeMs += blockedMs;
    for (const onBlocked of monitors) onBlocked(blockedMs);
  });
  const measure = (): EventLoopUtilization => {
    const active = activeMs + scheduler.aheadUs() / 1_000;
    return toUtilization(time.peek() - active, active);
  };
  const utilization: Shim = (args) => {
    const [first, second] = args as readonly (EventLoopUtilization | undefined)[];
    if (first === undefined) return measure();
    const [later, earlier] = second === undefined ? [measure(), first] : [first, second];
    return toUtilization(later.idle - earlier.idle, later.active - earlier.active);
  };
  return {
    "performance.eventLoopUtilization": utilization,
    "node:perf_hooks.eventLoopUtilization": utilization,
    "node:perf_hooks.monitorEventLoopDelay": ([options]) => createMonitor(process, monitors, options ?? {}),
    "node:perf_hooks.Histogram.recordDelta": (_args, _original, self) => {
      const histogram = self as ReturnType<typeof createHistogram>;
      const lastMs = lastDeltaMs.get(histogram);
      const nowMs = time.now();
      lastDeltaMs.set(histogram, nowMs);
      if (lastMs !== undefined) histogram.record(Math.max(1, Math.round((nowMs - lastMs) * NS_A_MS)));
    },
  };
}

function toUtilization(idle: number, active: number): EventLoopUtilization {
  return { idle, active, utilization: active === 0 ? 0 : active / (idle + active) };
}

/** A timer for each sample would fill the trace, so the samples of the idle loop are added when the histogram is read. */
function createMonitor(
  { time, scheduler }: NodeProcess,
  monitors: Set<OnBlocked>,
  { resolution = 10 }: MonitorOptions,
): ELDHistogram {
  const histogram = createHistogram();
  let sampledMs = 0;
  const catchUp = (): void => {
    if (!monitors.has(onBlocked)) return;
    const eventStartMs = time.peek() - scheduler.aheadUs() / 1_000;
    for (; sampledMs + resolution <= eventStartMs; sampledMs += resolution) histogram.record(resolution * NS_A_MS);
  };
  const onBlocked: OnBlocked = () => {
    catchUp();
    const delayMs = time.peek() - sampledMs;
    if (delayMs < resolution) return;
    histogram.record(Math.round(delayMs * NS_A_MS));
    sampledMs += delayMs;
  };
  const disable = (): boolean => monitors.delete(onBlocked);
  const enable = (): boolean => {
    if (monitors.has(onBlocked)) return false;
    sampledMs = time.peek();
    monitors.add(onBlocked);
    return true;
  };
  return new Proxy(
    Object.assign(histogram as unknown as ELDHistogram, { enable, disable, [Symbol.dispose]: disable }),
    {
      get(target, key): unknown {
        catchUp();
        const member: unknown = Reflect.get(target, key);
        return typeof member === "function" && key !== "constructor" ? member.bind(target) : member;
      },
    },
  );
}
