// Which calls a received message leads to, by the causes of records. It reads nearly every record, so only a suspicion pays for it.
import type { TraceListener } from "../../trace/listeners.ts";
import type { RecordId, TraceRecord } from "../../trace/record.ts";
import { PROMPT } from "../calls/handlers-view.ts";
import type { Reading } from "../../lab/checkers/other-runs.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { successLog, type WorkKind } from "./success-log.ts";

class Followers implements TraceListener {
  readonly triggers = ["sent", "delivered", "timer"];
  /** By the id of a kind of message: the ids of the work of its receivers that it has led to. */
  readonly byMessage = new Map<string, Set<string>>();
  readonly #origins = new Map<RecordId, WorkKind>();

  constructor(views: Views) {
    views.of(successLog).onSuccess = (kind, { record }) => {
      const origin = this.#origins.get(record);
      if (kind.operation === "messages from") this.#origins.set(record, kind);
      else if (origin?.cluster === kind.cluster)
        this.byMessage.getOrInsertComputed(origin.id, () => new Set()).add(kind.id);
    };
  }

  on(record: TraceRecord): void {
    const origin = this.#origins.get(record.cause);
    if (origin === undefined || this.#origins.has(record.id)) return;
    // A loop that the first message has started goes on by its own timer, and then owes nothing to later messages.
    const hasWaited =
      record.kind === "timer" && record.time - origin.successes.last >= Math.min(PROMPT, origin.successes.gapMax / 2);
    if (!hasWaited) this.#origins.set(record.id, origin);
  }
}

export const FOLLOWERS: Reading<Followers, ReadonlyMap<string, ReadonlySet<string>>> = {
  view: defineView((views) => new Followers(views)),
  read: ({ byMessage }) => byMessage,
};
