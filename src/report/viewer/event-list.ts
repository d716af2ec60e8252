// The rows of the list of events: those of the whole run in order of time, or the matches of a filter.
import { firstAfter } from "../model/state-at.ts";
import type { ReportModel } from "../model/model.ts";
import type { RowList } from "./message-index.ts";
import { EVENT_GROUPS, type EventGroup, type RunEvent, type RunEvents } from "./run-events.ts";

/** Merges messages with the other events. It stores only the places of the latter, which are far fewer. */
export class EventList {
  readonly length: number;
  readonly #messages: RowList | undefined;
  readonly #keys: Int32Array;
  readonly #times: Float64Array;
  readonly #indexes: Int32Array;

  /**
   * @param messages  `undefined` to list none.
   * @param places  The other events, as rising indexes in {@link RunEvents.entries}.
   */
  constructor(
    { model, events }: { readonly model: ReportModel; readonly events: RunEvents },
    messages: RowList | undefined,
    places: readonly number[],
  ) {
    const { entries } = events;
    const { sent, record } = model.messages;
    const rows = messages?.rows ?? new Int32Array();
    this.#messages = messages;
    this.#keys = new Int32Array(places.length);
    this.#times = new Float64Array(places.length);
    this.#indexes = new Int32Array(places.length);
    places.forEach((place, earlier) => {
      const { time = 0, record: own = 0 } = entries[place] ?? {};
      let before = messages?.firstAfter(time - 1) ?? 0;
      for (; before < rows.length; before++) {
        const row = rows[before] as number;
        if (sent[row] !== time || (record[row] as number) > own) break;
      }
      this.#keys[earlier] = ~place;
      this.#times[earlier] = time;
      this.#indexes[earlier] = earlier + before;
    });
    this.length = rows.length + places.length;
  }

  keyAt(index: number): number {
    const others = firstAfter(this.#indexes, index);
    const key = this.#indexes[others - 1] === index ? this.#keys[others - 1] : this.#messages?.rows[index - others];
    return key as number;
  }

  /** −1 for an event that is not listed. */
  indexOf({ key, time }: RunEvent): number {
    for (let index = this.indexAfter(time - 1), end = this.indexAfter(time); index < end; index++)
      if (this.keyAt(index) === key) return index;
    return -1;
  }

  /** Index of the first event after a moment. */
  indexAfter(time: number): number {
    return (this.#messages?.firstAfter(time) ?? 0) + firstAfter(this.#times, time);
  }
}

/** The times of the events that are no messages, by group. */
export function listGroupTimes({ entries }: RunEvents): Map<EventGroup, number[]> {
  const times = new Map(EVENT_GROUPS.map((group): [EventGroup, number[]] => [group, []]));
  for (const { kind, time } of entries) if (kind !== "violation" && kind !== "code") times.get(kind)?.push(time);
  return times;
}
