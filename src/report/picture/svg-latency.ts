import type { Latency, LatencyMark } from "../model/fold-latency.ts";
import type { FaultWindow } from "../model/model.ts";
import { OVERVIEW, type RunFrame } from "../page/axis.ts";
import { formatCount } from "../../text/words.ts";
import { boxPath, num, type SvgPen } from "./svg-pen.ts";

const CHART = 84;
const FAILURES = 44;
const BAR = 22;

interface Place {
  readonly frame: RunFrame;
  readonly top: number;
  readonly x: (time: number) => number;
  readonly faults: readonly FaultWindow[];
}

export function measureLatency(latency: Latency | undefined): number {
  return latency === undefined ? 0 : CHART + 16 + (latency.failed.length > 0 ? FAILURES : 0);
}

/** A dot for each request and a cross for each failure, on the bands of the faults. */
export function drawLatency(pen: SvgPen, latency: Latency, { frame, top, x, faults }: Place): void {
  const end = frame.width - frame.right;
  const { low, high, answered, failed, lettered } = latency;
  const y = (height: number): number => top + 4 + (1 - height) * CHART;
  const bands = faults.map(({ from, to }) => boxPath(x(from), top - 4, x(to) - x(from), measureLatency(latency)));
  if (bands.length > 0) pen.area(bands.join(""), "fault-t");
  // A narrow gutter has no room for the name beside the levels.
  pen.text(0, frame.gutter < OVERVIEW.gutter ? top - 6 : y(0.5) + 4, "latency", "ink", { size: 12, weight: 650 });
  for (let power = low; power <= high; power++) {
    const level = y((power - low) / (high - low));
    pen.rect(frame.gutter, level, end - frame.gutter, 1, "line");
    const label = power < 6 ? `${10 ** power / 1_000} ms` : `${formatCount(10 ** (power - 6))} s`;
    pen.text(frame.gutter - 14, level + 4, label, "ink2", { anchor: "end" });
  }
  const trace = (marks: readonly LatencyMark[], shape: string): string =>
    marks.map(({ time, height }) => `M${Math.round(x(time))} ${Math.round(y(height))}${shape}`).join("");
  if (answered.length > 0) pen.area(trace(answered, "m-2 0a2 2 0 1 0 0-.1"), "wire");
  if (failed.length > 0) pen.path(trace(failed, "m-3-3l6 6m0-6l-6 6"), "bad", 1.4);
  let free = 0;
  for (const { time, height, letter } of lettered) {
    const left = Math.min(end - 15 * letter.length, Math.max(free, x(time) + 6));
    const chip = y(height) + (height > 0.8 ? 6 : -21);
    free = left + 15 * letter.length + 2;
    pen.path(`M${num(x(time))} ${num(y(height))}L${num(left + 3)} ${num(chip + 7)}`, "ink", 1);
    pen.area(trace([{ time, height }], "m-3 0a3 3 0 1 0 0-.1"), "ink");
    pen.rect(left, chip, 15 * letter.length, 15, "ink");
    pen.text(left + 7.5 * letter.length, chip + 11.5, letter, "bg", { weight: 650, anchor: "middle" });
  }
}

/** The failures per period, below the latencies. Their labels cover the lines that are drawn before. */
export function drawFailures(pen: SvgPen, { all, failed, failures }: Latency, { frame, top, x }: Place): void {
  if (failed.length === 0) return;
  const base = top + CHART + 8 + FAILURES;
  const end = frame.width - frame.right;
  const { bucket, counts } = failures;
  const most = Math.max(...counts);
  pen.text(0, base - 3, "failed", "ink", { size: 12, weight: 650 });
  pen.rect(frame.gutter, base, end - frame.gutter, 1, "edge");
  let free = 0;
  for (const [i, count] of counts.entries()) {
    if (count === 0) continue;
    const left = x(i * bucket);
    const right = Math.min(end, x((i + 1) * bucket));
    const height = Math.max(2, (count / most) * BAR);
    pen.rect(left + 0.5, base - height, right - left - 1, height, "ink2");
    const label = `${formatCount(count)} of ${formatCount(all.counts[i] ?? 0)}`;
    const half = label.length * 3;
    const middle = Math.min(end - half, (left + right) / 2);
    if (middle - half < free) continue;
    free = middle + half + 6;
    pen.rect(middle - half, base - BAR - 14, 2 * half, 13, "bg");
    pen.text(middle, base - BAR - 4, label, "ink2", { size: 10.5, anchor: "middle" });
  }
}
