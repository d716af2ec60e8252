import { identifyClock } from "./hlc-view.ts";
import { intOf, textOf } from "../../../lab/checkers/views/fields.ts";
import type { Chapter, Narrator } from "../../../lab/pack/pack.ts";
import type { Line, StoryLog } from "../../../lab/pack/story-log.ts";
import type { PointRecord, TraceRecord } from "../../../trace/record.ts";
import { formatSeconds } from "../../../text/units.ts";
import { measureLeadMs } from "./metrics.ts";

/** The name of the clock on a page. */
export const HLC_NAME = "Hybrid logical clock";

/** Wall clocks that are closer to a stamp than this differ as all clocks do. */
const BEHIND_MS_MIN = 100;

/** Reports when a hybrid clock gives out a stamp that its wall clock alone would have put out of order, and when it refuses a stamp or a jump. */
export class HlcStory implements Narrator {
  readonly triggers = ["point:hlc", "point:hlc.reject", "point:hlc.jump"];
  readonly #log: StoryLog;
  readonly #lastStamps = new Map<string, string>();
  readonly #lines: Line[] = [];
  /** By receiver and sender. */
  readonly #rejections = new Map<string, { readonly line: Line; readonly text: string; readonly count: number }>();
  /** Nodes that have a line. */
  readonly #told = new Set<string>();
  /** Number of faults at the last line: each gets one at most. */
  #toldAt = 0;
  #isOrdered = true;

  constructor(log: StoryLog) {
    this.#log = log;
  }

  on(record: TraceRecord): void {
    if (record.kind !== "point") return;
    if (record.name === "hlc") this.#onStamp(record);
    else if (record.name === "hlc.reject") this.#onRejection(record);
    else if (record.fields["isRefused"] === true) {
      const text = `${record.node}'s HLC ignores a forward jump of its wall clock by ${formatSeconds(intOf(record.fields["byMs"]) * 1_000)}.`;
      this.#log.addFew(`${record.node} hlc jump`, record, text, { weight: 2, component: HLC_NAME });
    }
  }

  #onRejection(record: PointRecord): void {
    const { node, fields } = record;
    const sender = textOf(fields["remote"]).replace(/^\w+-/, "");
    const key = `${node} ${sender}`;
    const known = this.#rejections.get(key);
    const ahead = formatSeconds(intOf(fields["aheadMs"]) * 1_000);
    const text = known?.text ?? `${node}'s HLC rejects a stamp of ${sender}, which is ${ahead} ahead of its own clock.`;
    const line = known?.line ?? this.#log.addFew("hlc rejects", record, text, { weight: 2, component: HLC_NAME });
    if (line === undefined) return;
    const count = (known?.count ?? 0) + 1;
    this.#rejections.set(key, { line, text, count });
    if (count > 1) line.text = `${text} It rejects ${count - 1} more until ${formatSeconds(record.time)}.`;
  }

  #onStamp(record: PointRecord): void {
    const { node, fields } = record;
    const clock = identifyClock(record);
    const stamp = textOf(fields["stamp"]);
    if (stamp <= (this.#lastStamps.get(clock) ?? "") || stamp <= textOf(fields["remote"])) this.#isOrdered = false;
    this.#lastStamps.set(clock, stamp);
    const behindMs = measureLeadMs(fields);
    const faults = this.#log.faults.length;
    if (behindMs < BEHIND_MS_MIN || faults === this.#toldAt || this.#told.has(node)) return;
    this.#toldAt = faults;
    this.#told.add(node);
    const text = `${node}'s HLC keeps its order, with stamps ${formatSeconds(behindMs * 1_000)} ahead of its wall clock.`;
    const line = this.#log.addFew("hlc", record, text, { weight: 3, component: HLC_NAME });
    if (line !== undefined) this.#lines.push(line);
  }

  finish(): Chapter {
    if (!this.#isOrdered) for (const line of this.#lines) this.#log.takeBack(line);
    return {};
  }
}
