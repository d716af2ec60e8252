import { describe, expect, it } from "vitest";
import { checkHistory } from "../../src/history/check-history.ts";
import type { ClientOperation, Datum } from "../../src/history/client-operation.ts";
import { readHistory } from "../../src/history/files/read-history.ts";
import { FAILED, finalAt, inTurn, summarize, UNKNOWN, type Sketch } from "./operations.ts";

type More = Partial<ClientOperation>;
const send = (offset: number, value: Datum, more: More = {}): Sketch => ["send", [offset, value], more];
/** The records are written as `offset:value`, with spaces between them. */
const poll = (from: number, records: string, more: More = {}): Sketch => [
  "poll",
  { from, records: records === "" ? [] : records.split(" ").map((one) => one.split(":").map(Number)) },
  more,
];
const N1 = finalAt("n1");
const N2 = finalAt("n2");
const ONE = { process: "c" };

describe("the model log", () => {
  it.for<readonly [about: string, expected: string, ...history: Sketch[]]>([
    ["offsets with gaps", "holds", send(3, 1), send(9, 2), poll(0, "3:1"), poll(4, "9:2")],
    ["a poll that lags", "holds", send(0, 1), poll(0, ""), poll(0, "0:1")],
    [
      "one offset in two topics",
      "holds",
      send(0, 1, { key: "a" }),
      send(0, 2),
      poll(0, "0:1", { key: "a" }),
      poll(0, "0:2"),
    ],
    [
      "sends with unknown outcomes",
      "holds",
      send(0, 1),
      ["send", 2, UNKNOWN],
      ["send", 3, UNKNOWN],
      poll(0, "0:1 1:3"),
    ],
    ["a node that lags in the end", "holds", send(0, 1), poll(0, "0:1", N1), poll(1, "", N1), poll(0, "", N2)],
    ["a record that no poll reached", "inconclusive", send(0, 1), send(1, 2), poll(0, "0:1"), poll(1, "")],
    ["final polls that stop early", "inconclusive", send(0, 1), send(1, 2), poll(0, "0:1", N1)],
    ["a record that no poll has", "lost-write", send(0, 1), send(1, 2), poll(0, "1:2")],
    ["a log that ends too early", "lost-write", send(0, 1), send(1, 2), poll(0, "0:1", N1), poll(1, "", N1)],
    ["a record that was polled once", "lost-write", send(0, 1), poll(0, "0:1"), poll(0, "", N1)],
    ["an offset that is used again", "lost-write, offset-conflict", send(0, 1), send(0, 2), poll(0, "0:2")],
    ["polls that differ", "offset-conflict", send(0, 1), ["send", 2, UNKNOWN], poll(0, "0:1"), poll(0, "0:2")],
    ["a record at two offsets", "duplicate", send(0, 1), poll(0, "0:1 1:1")],
    ["a value that was sent twice", "holds", send(0, 1), send(1, 1), poll(0, "0:1 1:1")],
    ["an invented record", "unexpected-value", send(0, 1), poll(0, "0:1 1:5")],
    ["a refused record", "failed-write-visible", send(0, 1), ["send", 2, FAILED], poll(0, "0:1 1:2")],
    ["a poll out of order", "reordered", send(0, 1), send(1, 2), poll(0, "1:2 0:1")],
    ["a poll that goes back", "reordered", send(0, 1), send(1, 2), poll(1, "0:1 1:2")],
    ["sends of one client out of order", "reordered", send(1, 1, ONE), send(0, 2, ONE), poll(0, "0:2 1:1")],
    ["sends of two clients out of order", "holds", send(1, 1), send(0, 2), poll(0, "0:2 1:1")],
    ["a poll that starts too late", "poll-skip", send(0, 1), send(1, 2), poll(0, "1:2"), poll(0, "0:1")],
    ["a poll with a hole", "poll-skip", send(0, 1), send(1, 2), send(2, 3), poll(0, "0:1 2:3"), poll(1, "1:2")],
    [
      "the next offset as committed",
      "holds",
      send(0, 1),
      send(1, 2),
      poll(0, "0:1 1:2"),
      ["commit", 0],
      ["committed", 1],
    ],
    ["a later one", "poll-skip", send(0, 1), send(1, 2), poll(0, "0:1 1:2"), ["commit", 0], ["committed", 2]],
  ])("judges %s: %s", ([, expected, ...sketches]) => {
    expect(summarize(checkHistory(inTurn(...sketches)))).toBe(expected);
  });

  it("cites the poll that skipped, with the records around the hole", () => {
    const sends = Array.from({ length: 9 }, (_, i) => send(i, i + 10, { key: "k" }));
    const polls = [
      poll(0, "0:10 1:11 2:12 3:13 5:15 6:16 7:17 8:18", { key: "k", node: "n2" }),
      poll(4, "4:14", { key: "k" }),
    ];
    expect(checkHistory(inTurn(...sends, ...polls)).anomalies[0]).toMatchObject({
      headline: "n2 returned the offset 5 of topic k, and skipped the record 14 at offset 4",
      operations: [
        { f: "send", value: 14, note: "acknowledged at offset 4" },
        { f: "poll", value: ["…", [2, 12], [3, 13], [5, 15], [6, 16], [7, 17], "…"] },
      ],
    });
  });
});

describe("a history of Jepsen's Kafka workload", () => {
  const call = (f: string, request: string, result = request, { process = 0, type = "ok" } = {}): string =>
    `{:type :invoke, :f :${f}, :value ${request}, :process ${process}}\n{:type :${type}, :f :${f}, :value ${result}, :process ${process}}`;
  const polls = (records: string, process = 0): string =>
    call("poll", "[[:poll]]", `[[:poll {"9" [${records}]}]]`, { process });
  const SENDS = [0, 1, 2].map((i) => call("send", `[[:send "9" ${i + 1}]]`, `[[:send "9" [${i} ${i + 1}]]]`));
  const ALL = polls("[0 1] [1 2] [2 3]", 1);
  const ASSIGN = call("assign", '["9" "10"]');

  it.for<readonly [about: string, expected: string, ...events: string[]]>([
    [
      "polls that continue",
      "holds",
      ASSIGN,
      ...SENDS,
      polls("[0 1]"),
      call("poll", "[[:poll]]", "[[:poll {}]]"),
      polls("[1 2] [2 3]"),
    ],
    ["a crash of a client", "holds", call("crash", "nil", "nil", { process: 2, type: "info" }), ...SENDS, ALL],
    ["a skip between two polls", "poll-skip", ...SENDS, polls("[0 1]"), polls("[2 3]"), ALL],
    ["the same after an assign", "holds", ...SENDS, polls("[0 1]"), ASSIGN, polls("[2 3]"), ALL],
    ["a poll that goes back", "reordered", ...SENDS, polls("[0 1] [1 2]"), polls("[1 2] [2 3]")],
    [
      "the same for a subscriber",
      "holds",
      call("subscribe", "[9]"),
      ...SENDS,
      polls("[0 1] [1 2]"),
      polls("[1 2] [2 3]"),
    ],
    ["a lost record", "lost-write", ...SENDS, polls("[0 1]"), polls("[2 3]")],
    [
      "an aborted transaction",
      "failed-write-visible",
      call("txn", "[[:send 9 7] [:poll]]", undefined, { type: "fail" }),
      call("txn", "[[:poll] [:send 9 8]]", "[[:poll {9 [[0 7]]}] [:send 9 [1 8]]]"),
    ],
  ])("has %s: %s", ([, expected, ...events]) => {
    const result = checkHistory(readHistory(events.join("\n")).operations);
    expect(result.model).toBe("log");
    expect(summarize(result)).toBe(expected);
  });

  it("is refused if its records are no pairs", () => {
    expect(() => checkHistory(readHistory(polls("1 2")).operations)).toThrow(
      "expected records such as [[2, 5], [3, 7]]",
    );
  });
});

it("names the topic of several lost records, since other topics may have lost more", () => {
  const key = { key: "2" };
  const history = inTurn(send(0, 1, key), send(1, 2, key), send(2, 3, key), poll(0, "2:3", key));
  expect(checkHistory(history).anomalies[0]?.headline).toMatch(/^2 acknowledged writes.* in topic 2$/);
});
