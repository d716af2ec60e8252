// The rows above the nodes: the faults, and who may write.
import { writeGaps, writeOverlaps } from "../../lab/pack/write-spans.ts";
import { formatSeconds } from "../../text/units.ts";
import { listWords } from "../../text/words.ts";
import type { FaultWindow, WriteRow } from "../model/model.ts";
import { findLaneMarks } from "../model/reachability.ts";
import type { Interval } from "../../trace/annotations.ts";
import { drawBandLabel, drawRowName } from "./draw-bands.ts";
import { ROW_PITCH, TRACK_HEIGHT } from "./layout.ts";
import type { Scene } from "./scene.ts";
import type { Surface } from "./surface.ts";
import { spanAt } from "./view.ts";

/** The bar of a fault without a length, px. */
const MOMENT_WIDTH = 4;

const FAULT_NAMES: Readonly<Record<string, string>> = { skew: "Clock skew", drift: "Clock drift" };

/** `Partition`, `Clock skew`, `Power loss`. */
export function nameFault({ kind }: FaultWindow): string {
  const name = Object.hasOwn(FAULT_NAMES, kind) ? (FAULT_NAMES[kind] as string) : kind.replaceAll("-", " ");
  return name.charAt(0).toUpperCase() + name.slice(1);
}

/** The periods in which a fault acts: one for each cut of a flap. */
export function listFaultPeriods(fault: FaultWindow): readonly Interval[] {
  return fault.cuts ?? [fault];
}

export function drawFaults(surface: Surface, scene: Scene): void {
  const { model, layout, view, selected } = scene;
  if (model.faults.length === 0) return;
  drawRowName(surface, scene, "Faults", layout.faultsTop + TRACK_HEIGHT / 2);
  const bars = model.faults.flatMap((fault) => {
    const periods = listFaultPeriods(fault);
    return periods.flatMap((period, place) => {
      const span = spanAt(view, period);
      if (span === undefined) return [];
      const right = Math.max(span.right, span.left + (periods.length > 1 ? 1 : MOMENT_WIDTH));
      const box = { left: span.left, right, top: layout.faultsTop + fault.row * ROW_PITCH, height: TRACK_HEIGHT };
      const name = nameFault(fault) + (periods.length > 1 ? ` ${place + 1}/${periods.length}` : "");
      return [{ fault, box, name }];
    });
  });
  for (const { fault, box } of bars) {
    const isSelected = selected >= 0 && fault.record === selected;
    const edge = isSelected || surface.theme.scheme === "forced" ? "ink" : undefined;
    if (fault.role === "context") surface.fill(box, { ink: "fault-t", edge: edge ?? "fault-l" });
    else surface.fill(box, { ink: "fault", edge, line: { width: 1.5 } });
  }
  const labelled = new Set<FaultWindow>();
  for (const { fault, box, name } of bars) {
    const words = fault.target === "" ? name : `${name}, ${fault.target}`;
    const look =
      fault.role === "context" ? ({ ink: "fault-x" } as const) : ({ ink: "on-fault", isStrong: true } as const);
    if (drawBandLabel(surface, box, words, look) !== undefined) labelled.add(fault);
  }
  // A bar that is too short has its label beside it.
  for (const { box } of bars) surface.reserve(box);
  for (const fault of model.faults) {
    const own = bars.filter((bar) => bar.fault === fault);
    const first = own[0]?.box;
    const last = own.at(-1)?.box;
    if (first === undefined || last === undefined || labelled.has(fault)) continue;
    const options = { ink: "fault-x", weight: 600, floor: view.left, limit: view.right } as const;
    const y = first.top + TRACK_HEIGHT / 2;
    [`${nameFault(fault)} · ${fault.target}`, nameFault(fault)]
      .slice(fault.target === "" ? 1 : 0)
      .some(
        (text) =>
          surface.label(last.right + 6, y, text, options) ||
          surface.label(first.left - 6, y, text, { ...options, align: "right" }),
      );
  }
}

/** Tints the lanes that are cut off, and underlines those whose links are slow or lossy. */
export function drawTints(surface: Surface, { model, view, boxes }: Scene): void {
  const { cutOff, degraded } = findLaneMarks(model);
  for (const { members, top, bottom } of boxes) {
    const [node = -1] = members;
    for (const period of cutOff[node] ?? []) {
      const span = spanAt(view, period, node);
      if (span !== undefined) surface.fill({ ...span, top, height: bottom - top }, { ink: "fault-t", radius: 0 });
    }
    for (const period of members.flatMap((member) => degraded[member] ?? [])) {
      const span = spanAt(view, period, node);
      if (span !== undefined) surface.fill({ ...span, top: bottom - 3, height: 2 }, { ink: "fault", radius: 0 });
    }
  }
}

/** One row for each cluster whose program records who may write, with the length of each gap and overlap. */
export function drawWriters(surface: Surface, scene: Scene): void {
  scene.model.writeRows.forEach((row, index) =>
    drawWriteRow(surface, scene, row, scene.layout.writersTop + index * ROW_PITCH),
  );
}

function drawWriteRow(surface: Surface, scene: Scene, { label, spans }: WriteRow, top: number): void {
  const { model, view } = scene;
  const middle = top + TRACK_HEIGHT / 2;
  drawRowName(surface, scene, label === "may write" ? "May write" : label, middle);
  const name = (writers: readonly number[]): string => listWords(writers.map((writer) => model.names[writer] ?? ""));
  for (const period of spans) {
    const span = period.writers.length === 1 ? spanAt(view, period) : undefined;
    if (span === undefined) continue;
    const box = { ...span, top, height: TRACK_HEIGHT };
    surface.fill(box, { ink: "lead-t" });
    drawBandLabel(surface, box, name(period.writers), { ink: "lead-x", isStrong: true });
  }
  for (const overlap of writeOverlaps(spans)) {
    const span = spanAt(view, overlap);
    if (span === undefined) continue;
    const box = { left: span.left, right: Math.max(span.right, span.left + 3), top, height: TRACK_HEIGHT };
    surface.fill(box, { ink: "bad" });
    const words = `${name(overlap.writers)}, both for ${formatSeconds(overlap.to - overlap.from)}`;
    drawBandLabel(surface, box, overlap.writers.length > 2 ? words.replace("both", "all") : words, {
      ink: "bg",
      isStrong: true,
    });
  }
  for (const gap of writeGaps(spans)) {
    const span = spanAt(view, gap);
    const length = formatSeconds(gap.to - gap.from);
    if (span !== undefined) surface.dimension(span, middle, [`nobody for ${length}`, length]);
  }
}
