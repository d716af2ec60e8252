import type { Kernel } from "../kernel/kernel.ts";
import type { NodeClock } from "./node-clock.ts";

/** Records the current error and rate of a node's clock, as its state `clock`. */
export function recordClock({ now, trace }: Kernel, node: string, clock: NodeClock): void {
  const smearPpm = clock.smearPpm(now);
  const fields = {
    offsetUs: clock.errorUs(now),
    ppm: clock.ppm,
    frozen: clock.isFrozen,
    ...(smearPpm === 0 ? {} : { smearPpm }),
  };
  trace.state(1, node, "clock", formatOffset(fields.offsetUs), fields);
}

/** `+250 ms`, `−1.5 ms`, `0 ms`: a clock's offset as it is read in the timeline. */
function formatOffset(offsetUs: number): string {
  const sign = offsetUs > 0 ? "+" : offsetUs < 0 ? "−" : "";
  return `${sign}${Math.abs(offsetUs) / 1_000} ms`;
}
