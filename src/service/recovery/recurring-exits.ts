// Follows a supervised process that fails again although it was started after the faults.
import type { TraceListener } from "../../trace/listeners.ts";
import { isCleanExit, isOwnEnd, isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import { PROOF_MIN } from "../times.ts";
import { defineView } from "../../lab/checkers/views/views.ts";
import { placeAt } from "./circumstances.ts";
import type { Failures, Watch } from "./lasting.ts";

export class ExitLog implements TraceListener {
  readonly triggers = ["state:process"];
  /** By node: its last process that has failed. */
  readonly failed = new Map<string, { readonly startedAt: Micros; readonly endedAt: Micros }>();
  /** The start of each running process. */
  readonly #starts = new Map<string, Micros>();

  on(record: TraceRecord): void {
    if (!isProcessRecord(record)) return;
    const { node, time } = record;
    if (isStart(record)) this.#starts.set(node, time);
    else if (record.value === "down" && !isCleanExit(record)) {
      if (isOwnEnd(record)) this.failed.set(node, { startedAt: this.#starts.get(node) ?? 0, endedAt: time });
      this.#starts.delete(node);
    }
  }

  /** The exits of a node are over once a process has lived for twice as long as the last one, or has done its work. */
  list(nodes: readonly string[], now: Micros): Failures[] {
    return [...this.failed].flatMap(([id, { startedAt, endedAt }]) => {
      const age = now - (this.#starts.get(id) ?? now);
      return nodes.includes(id)
        ? { id, lastAt: endedAt, isOver: age > 2 * Math.max(PROOF_MIN, endedAt - startedAt) }
        : [];
    });
  }
}

export const exitLog = defineView(() => new ExitLog());

export function watchExits(nodes: readonly string[], rule: string): Watch<Failures> {
  return {
    settings: ["exits", nodes],
    rules: [rule],
    views: [exitLog],
    place: placeAt(nodes[0] ?? ""),
    gap: PROOF_MIN,
    list: (run) => run.read(exitLog).list(nodes, run.now),
  };
}
