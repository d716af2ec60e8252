import { intOf, textOf } from "../../../lab/checkers/views/fields.ts";
import type { Narrator } from "../../../lab/pack/pack.ts";
import type { StoryLog } from "../../../lab/pack/story-log.ts";
import type { StateRecord, TraceRecord } from "../../../trace/record.ts";
import { PROTECTED } from "./breaker-view.ts";

/** The name of the breaker on a page. */
export const BREAKER = "Circuit breaker";

/** Reports when a breaker opens, and when it closes again. Failed probes between are left out. */
export class BreakerStory implements Narrator {
  readonly triggers = ["point:breaker.config", "state:breaker", "state:breaker>*", "state:buffer"];
  readonly #log: StoryLog;
  /** By node and name: the number of failures in a row that open it; −1 if it counts otherwise. */
  readonly #thresholds = new Map<string, number>();
  readonly #open = new Set<string>();
  #hasReceipts = false;

  constructor(log: StoryLog) {
    this.#log = log;
  }

  on(record: TraceRecord): void {
    if (record.kind === "point") {
      const { node, fields } = record;
      const key = `${node} ${textOf(fields["name"])}`;
      this.#thresholds.set(key, fields["mode"] === "consecutive" ? intOf(fields["failureThreshold"]) : -1);
      this.#open.delete(key);
    } else if (record.kind === "state" && record.key === "buffer") this.#hasReceipts = true;
    else if (record.kind === "state") this.#onChange(record);
  }

  #onChange(record: StateRecord): void {
    const { node, value, fields } = record;
    const name = record.key.slice("breaker>".length);
    // The story of the receipts tells of their breaker.
    if (this.#hasReceipts && [...PROTECTED.values()].includes(name)) return;
    const key = `${node} ${name}`;
    const subject = `${node}'s circuit breaker${name === "" ? "" : ` for ${name}`}`;
    if (value === "closed" && this.#open.delete(key)) {
      this.#log.addFew(`${key} closes`, record, `${subject} closes again.`, { weight: 3, component: BREAKER });
    } else if (value === "open" && !this.#open.has(key)) {
      this.#open.add(key);
      const why = fields["isManual"] === true ? " by hand" : describeFailures(this.#thresholds.get(key) ?? -1);
      this.#log.addFew(`${key} opens`, record, `${subject} opens${why}.`, { weight: 2, component: BREAKER });
    }
  }
}

function describeFailures(count: number): string {
  if (count < 1) return "";
  return count === 1 ? " after a failed call" : ` after ${count} failed calls in a row`;
}
