import type { TraceListener } from "../../../trace/listeners.ts";
import type { Micros, TraceRecord } from "../../../trace/record.ts";
import { defineView } from "./views.ts";

/** The times in which machines were suspended. Their timers stood still, so a limit that a node measures itself may end that much later. */
class Suspensions implements TraceListener {
  readonly triggers = ["state:process"];
  readonly #byNode = new Map<string, { readonly from: Micros; to?: Micros }[]>();

  on(record: TraceRecord): void {
    if (record.kind !== "state" || record.origin !== "world") return;
    const { node, time, fields } = record;
    const last = this.#byNode.get(node)?.at(-1);
    if (last !== undefined) last.to ??= time;
    if (fields["reason"] === "suspend") this.#byNode.getOrInsertComputed(node, () => []).push({ from: time });
  }

  /** How long the node has been suspended since a time. A suspension counts once it has ended. */
  measure(node: string, since: Micros): Micros {
    const all = this.#byNode.get(node);
    return all?.reduce((sum, { from, to = from }) => sum + Math.max(0, to - Math.max(from, since)), 0) ?? 0;
  }
}

export const SUSPENSIONS = defineView(() => new Suspensions());
