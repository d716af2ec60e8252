import type { TraceListener } from "../../trace/listeners.ts";
import { getOrAdd } from "../../trace/maps.ts";
import type { TraceRecord } from "../../trace/record.ts";

/** The locks and open fences that each node has at this moment, by the events of its components. */
export class Permits implements TraceListener {
  readonly triggers = ["state:lock>*", "state:fence", "state:fence>*", "state:process"];
  /** By node and state: the lifetime in ms, or 0 if the state does not show one. */
  readonly #held = new Map<string, Map<string, number>>();

  on(record: TraceRecord): void {
    if (record.kind !== "state") return;
    const { node, key, value, fields } = record;
    const held = getOrAdd(this.#held, node, () => new Map<string, number>());
    if (key === "process" && value === "down") held.clear();
    else if (value === "held" || (value === "open" && Number(fields["epoch"]) > 0))
      held.set(key, Number(fields["ttlMs"] ?? 0));
    else held.delete(key);
  }

  /** @returns the longest lifetime among the node's permits, ms; `undefined` if it has none. */
  findLifetimeMs(node: string): number | undefined {
    const held = this.#held.get(node);
    return held === undefined || held.size === 0 ? undefined : Math.max(...held.values());
  }
}
