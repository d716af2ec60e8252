import { disturbanceLog, type DisturbanceLog } from "../../../lab/checkers/views/disturbance-log.ts";
import { textOf } from "../../../lab/checkers/views/fields.ts";
import { defineView } from "../../../lab/checkers/views/views.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import type { Micros, TraceRecord } from "../../../trace/record.ts";
import type { DisturbanceSpan } from "../../../results/verdict.ts";

type Split = Omit<DisturbanceSpan, "until"> & { until?: Micros };

/** Adds to the disturbances of the run what a lock's server has lost: its last writes, or those that an old primary took. */
class ServerLosses implements TraceListener {
  readonly triggers = ["point:lock.grant", "point:lock.forget", "point:redis.primaries", "state:process"];
  readonly #log: DisturbanceLog;
  /** The last time with two primaries, by server. */
  readonly #splits = new Map<string, Split>();
  /** The servers that have granted each key. */
  readonly #servers = new Map<string, Set<string>>();

  constructor(log: DisturbanceLog) {
    this.#log = log;
  }

  /** A time with two primaries of this key's server that has lasted until `since` or longer. The old one records no grant, so its holders are taken at their word. */
  findSplit(key: string, since: Micros): DisturbanceSpan | undefined {
    for (const [server, split] of this.#splits)
      if ((split.until ?? Infinity) >= since && this.#servers.get(key)?.has(server) !== false) return split;
    return undefined;
  }

  on(record: TraceRecord): void {
    const { node, time } = record;
    if (record.kind === "state" && record.value === "down") this.#endSplit(node, time);
    if (record.kind !== "point") return;
    if (record.name === "lock.grant")
      this.#servers.getOrInsertComputed(textOf(record.fields["key"]), () => new Set<string>()).add(node);
    else if (record.name === "lock.forget")
      this.#log.add({
        kind: "lost-writes",
        nodes: [node],
        from: time,
        until: time,
        what: `${node} lost its last writes`,
      });
    else if (record.fields["count"] === 1) this.#endSplit(node, time);
    else {
      const split: Split = {
        kind: "two-primaries",
        nodes: [node],
        from: time,
        what: `an old primary of ${node} served clients`,
      };
      this.#splits.set(node, split);
      this.#log.add(split);
    }
  }

  #endSplit(server: string, time: Micros): void {
    const split = this.#splits.get(server);
    if (split !== undefined) split.until ??= time;
  }
}

export const SERVER_LOSSES = defineView((views) => new ServerLosses(views.of(disturbanceLog)));
