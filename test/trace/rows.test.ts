import { describe, expect, it } from "vitest";
import { replayTrace, type TraceListener } from "../../src/trace/listeners.ts";
import { rowReader, type RowLayout } from "../../src/trace/rows.ts";
import { TraceWriter } from "../../src/trace/trace-writer.ts";

const PING: RowLayout<{ seq: unknown }> = { triggers: ["sent:ping"], rowOf: (fields) => ({ seq: fields["seq"] }) };
const ping = (seq: number) => ({ type: "ping", seq });

function reader(seen: unknown[], layout = PING): TraceListener {
  return {
    triggers: ["sent"],
    rowMembers: { number: (node) => ["a", "b", "c"].indexOf(node) },
    rowReaders: [rowReader(layout, (head, { seq }) => void seen.push([head.id, head.member, head.peerMember, seq]))],
    on: ({ id }) => void seen.push(`record ${String(id)}`),
  };
}

describe("rows", () => {
  it("replace the records of their layout and leave out other nodes, in a run and in its replay", () => {
    const seen: unknown[] = [];
    const writer = new TraceWriter({ keep: true, listeners: [reader(seen)] });
    writer.sent("c", "a", ping(7));
    writer.sent("client", "a", ping(8));
    writer.sent("b", "client", ping(9));
    writer.sent("a", "b", { type: "other" });
    expect(seen).toEqual([[0, 2, 0, 7], [2, 1, -1, 9], "record 3"]);
    const replayed: unknown[] = [];
    if (writer.trace !== undefined) replayTrace(writer.trace, [reader(replayed)]);
    expect(replayed).toEqual(seen);
  });

  it("join the copies of a message only for one sender at one moment", () => {
    const seen: number[][] = [];
    const writer = new TraceWriter({ keep: false, listeners: [reader(seen, { ...PING, joinsCopies: true })] });
    const message = ping(1);
    writer.sent("a", "b", message);
    writer.sent("a", "c", message);
    writer.sent("b", "c", message);
    writer.time = 1;
    writer.sent("b", "c", message);
    writer.sent("b", "c", ping(2));
    expect(seen.map(([id]) => id)).toEqual([0, 2, 3, 4]);
  });

  it("keep the order of listeners beside one that takes records", () => {
    const seen: unknown[] = [];
    const listeners = [reader(seen), { ...reader(seen), rowReaders: [] }, reader(seen)];
    new TraceWriter({ keep: false, listeners }).sent("a", "b", ping(5));
    expect(seen).toEqual([[0, 0, 1, 5], "record 0", [0, 0, 1, 5]]);
  });

  it("have one layout for a record", () => {
    const writer = new TraceWriter({ keep: false, listeners: [reader([]), reader([], { ...PING })] });
    expect(() => writer.sent("a", "b", ping(1))).toThrow("The readers of sent:ping need one layout");
  });
});
