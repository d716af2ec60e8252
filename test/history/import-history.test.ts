import { describe, expect, it } from "vitest";
import { checkLinearizable } from "../../src/history/linearizability/check.ts";
import { readEdnItems } from "../../src/history/files/edn.ts";
import { importHistory, type HistoryFormat } from "../../src/history/files/import/import-history.ts";
import { kv } from "../../src/history/linearizability/kv-model.ts";
import { mutex } from "../../src/history/linearizability/lock-models.ts";
import { multiRegister } from "../../src/history/linearizability/multi-register-model.ts";
import type { Operation } from "../../src/history/linearizability/operation.ts";
import { casRegister, type RegisterOp } from "../../src/history/linearizability/register-model.ts";

/** Reads a format that is a variable. */
const importAny = importHistory as (format: HistoryFormat, text: string) => Operation<RegisterOp>[];

describe("a log of Jepsen's etcd test", () => {
  const log = (...events: string[]): string =>
    events.map((event) => `INFO  jepsen.util - ${event.replaceAll(" ", "\t")}\n`).join("");

  it("is read with what failed, what timed out and what never ended", () => {
    const text = log(
      "0 :invoke :read nil",
      ":nemesis :info :start nil",
      "0 :ok :read nil",
      "1 :invoke :write 3",
      "2 :invoke :cas [3 4]",
      "2 :fail :cas [3 4]",
      "1 :info :write :timed-out",
      "3 :invoke :read nil",
      "3 :fail :read :timed-out",
      "4 :invoke :cas [3 1]",
      "0 :invoke :read nil",
      "0 :ok :read 1",
      "5 :invoke :read nil",
    );
    expect(importHistory("jepsen-etcd", text)).toEqual([
      { client: "0", op: { f: "read", value: null }, call: 0, return: 1 },
      { client: "1", op: { f: "write", value: 3 }, call: 2 },
      { client: "2", op: { f: "cas", from: 3, to: 4, isOk: false }, call: 3, return: 4 },
      { client: "4", op: { f: "cas", from: 3, to: 1 }, call: 7 },
      { client: "0", op: { f: "read", value: 1 }, call: 8, return: 9 },
    ]);
    expect(checkLinearizable(importHistory("jepsen-etcd", text), casRegister()).verdict).toBe("ok");
  });

  it("takes a read of nil for a read of nothing, and a failed cas for one that found another value", () => {
    const nothing = log("0 :invoke :write 1", "0 :ok :write 1", "0 :invoke :read nil", "0 :ok :read nil");
    expect(checkLinearizable(importHistory("jepsen-etcd", nothing), casRegister()).verdict).toBe("violation");
    const failed = log("0 :invoke :write 1", "0 :ok :write 1", "0 :invoke :cas [1 2]", "0 :fail :cas [1 2]");
    expect(checkLinearizable(importHistory("jepsen-etcd", failed), casRegister()).verdict).toBe("violation");
  });

  it("is refused where a call ends that was not begun, with the line", () => {
    expect(() => importHistory("jepsen-etcd", log("0 :invoke :read nil", "1 :ok :read 3"))).toThrow(
      "HISTORY_FORMAT: line 2: process 1 has a result without a call.",
    );
    expect(() => importHistory("jepsen-etcd", log("0 :invoke :cas 3"))).toThrow(
      "line 1: invalid :cas value 3; expected two values, such as [1 2]",
    );
  });
});

describe("a log of Jepsen", () => {
  const events = [
    "0 :invoke :write 1",
    "0 :ok :write 1",
    "1 :invoke :cas [1 2]",
    "1 :fail :cas [1 2] :not-found",
    "1 :invoke :read nil",
    '1 :ok :read "1"',
  ].map((event) => event.replaceAll(/ (?=:|nil|"|\d|\[)/g, "\t"));

  it.each([
    ["of today", "2026-05-01 10:00:00,123{GMT}\tINFO\t[jepsen worker 0] jepsen.print: "],
    ["of 2023", "2023-05-01 10:00:00,123{GMT}\tINFO\t[jepsen worker 0] jepsen.util: "],
    ["of 2017", "INFO [2017-03-30 15:28:17,423] jepsen worker 2 - jepsen.util "],
    ["of 2014", "INFO  jepsen.util - "],
    ["without its prefix, as history.txt has it", ""],
  ])("%s is read", (_, prefix) => {
    const other = "2026-05-01 10:00:09,000{GMT}\tINFO\t[jepsen test runner] jepsen.core: Run complete, writing";
    const text = [other, ...events.map((event) => prefix + event), `${prefix}:nemesis\t:info\t:start\tnil`].join("\n");
    // A compare-and-set that failed with an error did not happen; what it found is not known.
    expect(importHistory("jepsen-etcd", text)).toEqual([
      { client: "0", op: { f: "write", value: 1 }, call: 0, return: 1 },
      { client: "1", op: { f: "read", value: "1" }, call: 4, return: 5 },
    ]);
  });

  it("of another test is refused by its function", () => {
    expect(() => importHistory("jepsen-etcd", "0\t:invoke\t:enqueue\t3")).toThrow(
      "line 1: invalid function :enqueue; expected :read, :write or :cas",
    );
  });
});

describe("a test with jepsen.independent", () => {
  const events = [
    [0, "invoke", "write", "[:x 1]"],
    [0, "ok", "write", "[:x 1]"],
    [0, "invoke", "write", "[:y 5]"],
    [0, "ok", "write", "[:y 5]"],
    [1, "invoke", "cas", "[:x [1 2]]"],
    [1, "ok", "cas", "[:x [1 2]]"],
    [2, "invoke", "read", "[:x nil]"],
    [2, "ok", "read", "[:x 2]"],
  ] as const;
  const edn = (all: readonly (readonly [number, string, string, string])[]): string =>
    all.map(([p, type, f, value]) => `{:process ${String(p)}, :type :${type}, :f :${f}, :value ${value}}`).join("\n");
  const log = (all: typeof events): string =>
    all.map(([p, type, f, value]) => `${String(p)}\t:${type}\t:${f}\t${value}`).join("\n");

  it.each([
    ["knossos", edn(events)],
    ["jepsen-etcd", log(events)],
  ] as const)("is judged key by key (%s)", (format, text) => {
    const judge = (history: string) => checkLinearizable(importAny(format, history), casRegister());
    expect(judge(text)).toMatchObject({ verdict: "ok", partitions: 2, operations: 4 });
    expect(judge(text.replace("[:x 2]", "[:x 1]"))).toMatchObject({
      verdict: "violation",
      counterexample: { partition: ":x", states: ["2"] },
    });
    expect(importAny(format, text)[0]?.op).toMatchObject({
      value: "[:x 1]",
      independent: { key: ":x", op: { f: "write", value: 1 } },
    });
  });

  it("of locks or transactions is, too", () => {
    const held = [0, 1].flatMap((key) =>
      ["invoke", "ok"].map((type) => [key, type, "acquire", `[${String(key)} nil]`] as const),
    );
    expect(checkLinearizable(importHistory("knossos", edn(held), "mutex"), mutex()).verdict).toBe("ok");
    const txn = [0, 1].flatMap((key) =>
      ["invoke", "ok"].map((type) => [key, type, "txn", `[${String(key)} [[:w :a ${String(key)}]]]`] as const),
    );
    expect(checkLinearizable(importHistory("knossos", edn(txn)), multiRegister())).toMatchObject({ partitions: 2 });
  });

  it("is not taken for one whose values are pairs", () => {
    const pairs = edn([
      [0, "invoke", "write", "[1 2]"],
      [0, "ok", "write", "[1 2]"],
      [1, "invoke", "read", "nil"],
      [1, "ok", "read", "[1 2]"],
    ]);
    expect(importHistory("knossos", pairs).map(({ op }) => op)).toEqual([
      { f: "write", value: "[1 2]" },
      { f: "read", value: "[1 2]" },
    ]);
  });

  it("is refused where a call has no key, with its line", () => {
    const text = `${edn(events)}\n{:process 3, :type :invoke, :f :write, :value 4}`;
    expect(() => importHistory("knossos", text)).toThrow(
      "line 9: :write 4 has no key, but :read [:x nil] on line 7 has one; expected [key value] in all calls or in none",
    );
  });
});

describe("the text of a history", () => {
  const text = "0\t:invoke\t:write\t1\n\n0\t:ok\t:write\t1\n";
  const expected = importHistory("jepsen-etcd", text);

  it("may have a byte-order mark, line ends of any system, and be bytes", () => {
    const utf16 = Buffer.from(`\uFEFF${text}`, "utf16le");
    const all = [`\uFEFF${text}`, text.replaceAll("\n", "\r\n"), text.replaceAll("\n", "\r"), Buffer.from(text), utf16];
    for (const one of [...all, Buffer.from(utf16).swap16()])
      expect(importHistory("jepsen-etcd", one)).toEqual(expected);
  });

  it.each(["jepsen-etcd", "porcupine-kv", "knossos"] as const)("with nothing in it is no history (%s)", (format) => {
    for (const nothing of ["", "\n\n", "\uFEFF"])
      expect(() => importAny(format, nothing)).toThrow("HISTORY_FORMAT: line 1: the text is empty; expected ");
    expect(() => importAny(format, "\n\n[]")).toThrow(/^HISTORY_FORMAT: line 3: /);
    expect(() => importAny(format, '\n{"process":0,"type":"call","f":"write","value":1}')).toThrow("line 2: ");
  });

  it("of another format is refused with its first line, and the right format where it is known", () => {
    const map = "{:process 0, :type :invoke, :f :write, :value 1}";
    expect(() => importHistory("jepsen-etcd", `\n${map}`)).toThrow(/^HISTORY_FORMAT: line 2: .*EDN is "knossos"/);
    expect(() => importHistory("knossos", text)).toThrow(
      /^HISTORY_FORMAT: line 1: .*a log, use the format "jepsen-etcd"/,
    );
    expect(() => importHistory("porcupine-kv", text)).toThrow(/line 1: .*expected maps such as/);
    expect(() => importHistory("etcd" as "knossos", text)).toThrow(
      'invalid format "etcd"; expected "jepsen-etcd", "porcupine-kv" or "knossos"',
    );
  });

  it("that was decoded wrongly is refused", () => {
    const utf16 = Buffer.from(text, "utf16le");
    expect(() => importHistory("jepsen-etcd", utf16.toString("utf8"))).toThrow("the text is not UTF-8");
    expect(() => importHistory("jepsen-etcd", Buffer.from([0x1f, 0x8b, 8]))).toThrow("the bytes are not UTF-8");
    expect(() => importHistory("jepsen-etcd", 3 as unknown as string)).toThrow(
      "invalid history of type number; expected text or bytes",
    );
  });
});

describe("a log of porcupine's key-value store", () => {
  const lines = [
    '{:process 0, :type :invoke, :f :append, :key "1", :value "x 0 0 y"}',
    '{:process 1, :type :invoke, :f :get, :key "1", :value nil}',
    '{:process 1, :type :ok, :f :get, :key "1", :value ""}',
    '{:process 0, :type :ok, :f :append, :key "1", :value "x 0 0 y"}',
    '{:process 2, :type :invoke, :f :put, :key "2", :value "p"}',
    '{:process 1, :type :invoke, :f :get, :key "1", :value nil}',
    '{:process 1, :type :ok, :f :get, :key "1", :value "x 0 0 y"}',
  ];

  it("is read key by key, with what never ended", () => {
    const history = importHistory("porcupine-kv", lines.join("\n"));
    expect(history.map(({ op, return: end }) => [op, end])).toEqual([
      [{ f: "append", key: "1", value: "x 0 0 y" }, 3],
      [{ f: "get", key: "1", value: "" }, 2],
      [{ f: "put", key: "2", value: "p" }, undefined],
      [{ f: "get", key: "1", value: "x 0 0 y" }, 6],
    ]);
    expect(checkLinearizable(history, kv("")).verdict).toBe("ok");
  });

  it("shows a value that was lost", () => {
    const lost = lines.join("\n").replace(/"x 0 0 y"}$/, '""}');
    expect(checkLinearizable(importHistory("porcupine-kv", lost), kv(""))).toMatchObject({
      verdict: "violation",
      counterexample: { partition: "1", operation: 3, states: ['"x 0 0 y"'] },
    });
  });
});

describe("a history of knossos", () => {
  it("may be a vector, a list or one map after the other, with comments", () => {
    const events =
      "{:process 1, :type :invoke, :f :write, :value 2} ; two\n {:type :ok :process 1 :f :write :value 2 :time 3}";
    const expected = [{ client: "1", op: { f: "write", value: 2 }, call: 0, return: 1 }];
    for (const text of [events, `[${events}]`, `; a list\n(${events})`])
      expect(importHistory("knossos", text)).toEqual(expected);
  });

  it("of a register has lost calls, reads of nobody knows what, and calls that did not happen", () => {
    const text = `[{:process 0 :type :invoke :f :cas :value [0 1]} {:process 0 :type :ok :f :cas :value [0 1]}
      {:process 1 :type :invoke :f :write :value 5} {:process 1 :type :fail :f :write :value 5 :error [:unavailable nil]}
      {:process 2 :type :invoke :f :cas :value [9 8]} {:process 2 :type :fail :f :cas :value [9 8]}
      {:process 3 :type :invoke :f :read :value nil} {:process 3 :type :ok :f :read :value nil}
      {:process :nemesis :type :info :f :start :value nil}
      {:process 4 :type :invoke :f :write :value 7} {:process 4 :type :info :f :write :value 7}
      {:process 5 :type :invoke :f :read :value nil}]`;
    const history = importHistory("knossos", text, "register");
    expect(history).toEqual([
      { client: "0", op: { f: "cas", from: 0, to: 1, isOk: true }, call: 0, return: 1 },
      { client: "3", op: { f: "read" }, call: 6, return: 7 },
      { client: "4", op: { f: "write", value: 7 }, call: 8 },
    ]);
    expect(checkLinearizable(history, casRegister(0)).verdict).toBe("ok");
    expect(checkLinearizable(history, casRegister(3)).verdict).toBe("violation");
  });

  it("of a mutex shows a lock that two hold", () => {
    const text = `{:process 0 :type :invoke :f :acquire :value nil} {:process 0 :type :ok :f :acquire :value nil}
      {:process 1 :type :invoke :f :acquire :value nil} {:process 2 :type :invoke :f :release}
      {:process 2 :type :fail :f :release :error :not-held} {:process 1 :type :ok :f :acquire :value nil}`;
    expect(checkLinearizable(importHistory("knossos", text, "mutex"), mutex())).toMatchObject({
      verdict: "violation",
      counterexample: { operation: 1, states: ["held"] },
    });
  });

  it("of several registers has transactions", () => {
    const text = `[{:type :invoke, :f :txn, :value [[:read :x nil] [:write :y 2]], :process 3, :time 1}
      {:type :invoke :f :txn :value [[:write :x 1]] :process 4}
      {:type :ok, :f :txn, :value [[:read :x 0] [:write :y 2]], :process 3, :time 2}
      {:type :invoke :f :txn :value [[:read :x nil] [:read :y nil]] :process 5}
      {:type :ok :f :txn :value [[:read :x 1] [:read :y 2]] :process 5}]`;
    const history = importHistory("knossos", text, "multi-register");
    expect(history.map(({ op }) => op.accesses)).toEqual([
      [
        { f: "read", key: "x", value: 0 },
        { f: "write", key: "y", value: 2 },
      ],
      [{ f: "write", key: "x", value: 1 }],
      [
        { f: "read", key: "x", value: 1 },
        { f: "read", key: "y", value: 2 },
      ],
    ]);
    expect(checkLinearizable(history, multiRegister({ x: 0, y: 0 })).verdict).toBe("ok");
    expect(checkLinearizable(history, multiRegister({ x: 1, y: 0 })).verdict).toBe("violation");
  });

  it("of another type than was said is refused", () => {
    expect(() => importHistory("knossos", "{:process 0 :type :invoke :f :read :value nil}", "mutex")).toThrow(
      "expected one of a mutex",
    );
  });
});

describe("EDN", () => {
  const readEdn = (text: string) => [...readEdnItems(text)].map(({ value }) => value);

  it("is read with all that a history may hold", () => {
    const [value, ...rest] = readEdn(
      '{:a [1, -2.5 "t\\n\\u0041"] #_ (gone) :b #{true nil} "c" #inst "2020" :d \\a :e sym} 7N',
    );
    expect(value).toEqual(
      new Map<string, unknown>([
        [":a", [1, -2.5, "t\nA"]],
        [":b", [true, null]],
        ['"c"', "2020"],
        [":d", { other: "\\a" }],
        [":e", { other: "sym" }],
      ]),
    );
    expect(rest).toEqual([7]);
  });

  it.each([
    ["[1 2", "line 1: unexpected end of text within a value"],
    ["\n {:a}", "line 2: a map has a key without a value"],
    ["1 ]", 'line 1: unexpected "]"'],
    ['"no end', "line 1: a string without closing quote"],
    ["[".repeat(300), "more than 200 nested values"],
  ])("that is broken is refused: %s", (text, message) => {
    expect(() => readEdn(text)).toThrow(message);
  });
});
