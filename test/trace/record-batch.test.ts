import { describe, expect, it } from "vitest";
import { BATCH_RECORDS } from "../../src/trace/record-batch.ts";
import type { TraceListener } from "../../src/trace/listeners.ts";
import { RECORD_KINDS, type TraceRecord } from "../../src/trace/record.ts";
import { TraceWriter } from "../../src/trace/trace-writer.ts";

const into = (seen: TraceRecord[]): TraceListener => ({
  triggers: RECORD_KINDS,
  on: (record) => void seen.push(record),
});

describe("a batched listener", () => {
  it("sees what another sees at once, over several batches and past 2^32 µs", () => {
    const now: TraceRecord[] = [];
    const later: TraceRecord[] = [];
    const writer = new TraceWriter({ keep: false, listeners: [into(now)], batched: [into(later)] });
    while (writer.count < 2.5 * BATCH_RECORDS) {
      const message = { type: "m", n: writer.count };
      writer.time += 10_000_001;
      const sent = (writer.cause = writer.sent("a", "b", message));
      writer.delivered("b", "a", sent, message);
      writer.dropped("b", "a", sent, message, "loss", "lossy");
      writer.duplicated("b", "a", sent, message, "twice");
      writer.state(1, "a", "key", String(sent), { sent });
      writer.point(0, "a", "point");
      writer.complete("c", writer.invoke("c", "write", "k", 1), "ok", [sent]);
      writer.fault("touch", "lossy");
      writer.timer("a", "tick");
    }
    expect(later).toHaveLength(2 * BATCH_RECORDS);
    writer.flush();
    writer.timer("a", "after a flush");
    writer.flush();
    expect(later).toEqual(now);
  });

  it("sees no more of a batch once it is done", () => {
    const seen: number[] = [];
    const listener = {
      triggers: ["timer"],
      isDone: false,
      on({ id }: TraceRecord) {
        listener.isDone = seen.push(id) === 2;
        writer.reroute();
      },
    };
    const writer = new TraceWriter({ keep: false, batched: [listener] });
    for (let i = 0; i < 5; i++) writer.timer("a", "tick");
    writer.flush();
    expect(seen).toEqual([0, 1]);
  });

  it("throws its first error at the flush, and not into the code that fills the batch", () => {
    const on = ({ id }: TraceRecord) => {
      throw new Error(`record ${String(id)}.`);
    };
    const writer = new TraceWriter({ keep: false, batched: [{ triggers: ["timer"], on }] });
    for (let i = 0; i <= BATCH_RECORDS; i++) writer.timer("a", "tick");
    expect(() => writer.flush()).toThrow("record 0.");
  });
});
