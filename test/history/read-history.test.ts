import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { checkHistory } from "../../src/history/check-history.ts";
import { checkLinearizable } from "../../src/history/linearizability/check.ts";
import { InvalidOperationError } from "../../src/history/client-operation.ts";
import { readHistory } from "../../src/history/files/read-history.ts";
import { writeEdn } from "../../src/history/files/write-edn.ts";
import { HistoryFormatError } from "../../src/history/files/history-format-error.ts";
import { importHistory } from "../../src/history/files/import/import-history.ts";
import { multiRegister } from "../../src/history/linearizability/multi-register-model.ts";
import { casRegister } from "../../src/history/linearizability/register-model.ts";
import { finalAt, inTurn, summarize, UNKNOWN } from "./operations.ts";

const EVENTS = [
  { process: 0, type: "invoke", f: "write", value: 5 },
  { process: "nemesis", type: "info", f: "start", value: "a } in a text" },
  { process: 0, type: "ok", f: "write", value: 5 },
  { process: 1, type: "invoke", f: "read", value: null },
  { process: 1, type: "ok", f: "read", value: 0 },
];
const LINES = [
  "0 :invoke :write 5",
  ":nemesis :info :start nil",
  "0 :ok :write 5",
  "1 :invoke :read nil",
  "1 :ok :read 0",
];
const MAPS = LINES.map((line) => line.replace(/(\S+) (\S+) (\S+) (\S+)/, "{:process $1, :type $2, :f $3, :value $4}"));

const TEXTS = {
  "EDN maps": MAPS.join("\n"),
  "an EDN vector of records behind a comment": `; {a comment}\n[${MAPS.map((map) => `#jepsen.history.Op${map}`).join("\n")}]`,
  "a JSON array": JSON.stringify(EVENTS, undefined, 2),
  "JSON lines": EVENTS.map((event) => JSON.stringify(event)).join("\n"),
  "history.txt": LINES.join("\n\n").replaceAll(" ", "\t"),
  "a log": LINES.map((line) => `[main] starts\nINFO [2024-01-01] jepsen worker 0 - jepsen.util ${line}`).join("\n"),
};

function judge(text: string | Uint8Array): string {
  const result = checkHistory(readHistory(text).operations);
  return `${result.model}: ${summarize(result)}`;
}

/** A log of one process, from `f request result` for each operation. */
function log(...operations: readonly (readonly [f: string, request: string, result?: string])[]): string {
  return operations
    .map(([f, request, result = request]) => `0 :invoke :${f} ${request}\n0 :ok :${f} ${result}\n`)
    .join("");
}

describe("readHistory", () => {
  it.each(Object.entries(TEXTS))("reads %s, also as Windows saves it", (_, text) => {
    const { operations } = readHistory(text);
    expect(operations).toMatchObject([
      { process: "0", f: "write", value: 5, outcome: "ok", call: 0, return: 1 },
      { process: "1", f: "read", value: 0, outcome: "ok", call: 2, return: 3 },
    ]);
    const saved = Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le");
    expect(readHistory(saved).operations).toEqual(operations);
  });

  it.each([
    ["register: stale-read", log(["write", "[1 3]"], ["write", "[2 4]"], ["read", "[1 nil]", "[1 nil]"])],
    ["register: holds", log(["write", "[1 3]"], ["cas", "[1 [3 4]]"], ["read", "[1 nil]", "[1 4]"])],
    ["set: lost-write", log(["broadcast", "1"], ["broadcast", "2"], ["read", "nil", "#{2}"])],
    ["counter: stale-read", log(["add", "1"], ["add", "1"], ["read", "nil", "1"])],
    [
      "bank: wrong-total",
      log(["read", "nil", "{0 5, 1 5}"], ["transfer", "{:from 0 :to 1 :amount 1}"], ["read", "nil", "{0 4, 1 5}"]),
    ],
    ["queue: lost-write", log(["enqueue", "1"], ["drain", "nil", "[]"])],
    ["lock: token-order", log(["acquire", "nil", "7"], ["release", "nil"], ["acquire", "nil", "6"])],
    ["mutex: not-linearizable", log(["acquire", "nil"], ["acquire", "nil"])],
    ["unique-ids: duplicate", log(["generate", "nil", '"a"'], ["generate", "nil", '"a"'])],
    ["list-append: holds", log(["txn", "[[:append :x 1]]"], ["txn", "[[:r :x nil]]", "[[:r :x [1]]]"])],
    [
      "list-append: G2-item",
      "{:type :ok :value [[:r 1 []] [:append 2 1]]} {:type :ok :value [[:r 2 nil] [:append 1 1]]}",
    ],
    ["rw-register: holds", log(["write", "[[:w 0 1]]"], ["read", "[[:r 0 nil]]", "[[:r 0 1]]"])],
    ["multi-register: holds", log(["txn", "[[:write :x 1]]"], ["txn", "[[:write :x 1] [:read :x 1]]"])],
  ])("finds %s", (expected, text) => {
    expect(judge(text)).toBe(expected);
  });

  it("keeps apart ids that a double cannot hold", () => {
    const generate = (id: string): string =>
      `{"process":0,"type":"invoke","f":"generate"}\n{"process":0,"type":"ok","f":"generate","value":${id}}\n`;
    expect(judge(generate("9007199254740992") + generate("9007199254740993"))).toBe("unique-ids: holds");
    expect(judge(log(["generate", "nil", "9007199254740993"], ["generate", "nil", "9007199254740993N"]))).toBe(
      "unique-ids: duplicate",
    );
  });

  it("passes over the further lines of an error", () => {
    const text = "0 :invoke :write 1\n0 :info :write 1 ERROR: lost\n  Hint: retry\n1 :invoke :read nil\n1 :ok :read 1";
    expect(judge(text)).toBe("register: holds");
  });

  it.each([
    [`${MAPS.join("\n")}\n{:process 0, :type :inv`, "line 6: unexpected end of text"],
    [`${MAPS[0]!}\n{:process 0, :type :done}`, 'line 2: invalid type "done"'],
    [`${TEXTS["JSON lines"]}\n{"process": 0, "type"}`, "line 6: invalid JSON"],
    [JSON.stringify(EVENTS).slice(0, -1), "line 1: unexpected end of text"],
    ["0 :invoke :write 1\nrubbish\n0 :ok :write 1", 'line 2: invalid event "rubbish"'],
    ["INFO jepsen.util - 0 :invoke :read nil\nINFO jepsen.util - 0 :ok", 'line 2: invalid event "0 :ok"'],
    ["O :invoke :write 1", 'line 1: invalid event "O :invoke :write 1"'],
    ["0 :ok :read 1", "line 1: process 0 has a result without a call"],
    ["0 :invoke :read nil\n0 :ok :write 1", 'line 2: process 0 called read, but the result is of "write"'],
    [log(["read", "[1 nil]"], ["write", "3"]), "line 3: this write has no key"],
    ["name: scenario", "line 1: found no client operation"],
    ["", "the text is empty"],
  ])("refuses %j", (text, message) => {
    expect(() => readHistory(text)).toThrow(message);
  });

  it("ends a damaged text in a verdict or in one of its own errors", async () => {
    const texts = [...Object.values(TEXTS), log(["txn", "[[:append 1 1] [:r 1 nil]]", "[[:append 1 1] [:r 1 [1]]]"])];
    const piece = fc.constantFrom("", "[", "]", "{", "}", '"', ":", "#", "\\", "nil", "[1 2]", "\n", "-1");
    await fc.assert(
      fc.property(fc.constantFrom(...texts), fc.nat(), fc.nat(8), piece, (text, place, cut, inserted) => {
        const at = place % text.length;
        try {
          judge(text.slice(0, at) + inserted + text.slice(at + cut));
        } catch (error) {
          if (!(error instanceof HistoryFormatError || error instanceof InvalidOperationError)) throw error;
        }
      }),
      { numRuns: 2_000 },
    );
  });
});

describe("writeEdn", () => {
  it("writes requests without results, and gives a client a new process after an unknown outcome", () => {
    const client = { process: "client1", start: 1, end: 2 };
    const history = inTurn(
      ["txn", [["append", "x", 1]], { ...client, ...UNKNOWN }],
      ["txn", [["r", "x", [1]]], client],
    );
    expect([...writeEdn(history)].slice(2)).toEqual([
      '{:client "client1", :f :txn, :index 2, :process 1, :time 1000, :type :invoke, :value [[:r "x" nil]]}\n',
      '{:client "client1", :f :txn, :index 3, :process 1, :time 2000, :type :ok, :value [[:r "x" [1]]]}\n',
    ]);
  });

  it("keeps keys, nodes and final reads", () => {
    const history = inTurn(
      ["add", 1, { key: "a" }],
      ["add", "\n", { key: "b" }],
      ["read", [1], { key: "a", ...finalAt("n2") }],
    );
    const { operations } = readHistory([...writeEdn(history)].join(""));
    expect(operations).toMatchObject(history.map(({ process: _, call: _call, return: _end, ...kept }) => kept));
  });
});

describe("importHistory", () => {
  it("reads JSON", () => {
    expect(checkLinearizable(importHistory("knossos", TEXTS["a JSON array"], "register"), casRegister(0)).verdict).toBe(
      "violation",
    );
  });

  it("reads appends to lists", () => {
    const check = (list: string): string => {
      const text = `{:process 0 :type :invoke :f :txn :value [[:append :x 1] [:append :x 2]]} {:process 0 :type :ok}
        {:process 0 :type :invoke :f :txn :value [[:r :x nil]]} {:process 0 :type :ok :f :txn :value [[:r :x ${list}] [:r :y []]]}`;
      return checkLinearizable(importHistory("knossos", text, "multi-register"), multiRegister()).verdict;
    };
    expect(check("[1 2]")).toBe("ok");
    expect(check("nil")).toBe("violation");
  });

  it("gives operations that a wrong model refuses by name", () => {
    const history = importHistory("knossos", MAPS.join("\n")) as never;
    expect(() => checkLinearizable(history, multiRegister())).toThrow('"write" is not an operation of multiRegister');
  });
});
