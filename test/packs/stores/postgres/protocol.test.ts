import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { judgeResult } from "../../../../src/packs/stores/queries/final-sql.ts";
import { PostgresCallReader } from "../../../../src/packs/stores/postgres/protocol/call-reader.ts";
import { postgresDecoder } from "../../../../src/packs/stores/postgres/protocol/decoder.ts";
import { encodeMessage as message, SSL_REQUEST } from "../../../../src/packs/stores/postgres/protocol/messages.ts";
import { splitScript } from "../../../../src/packs/stores/postgres/protocol/split-script.ts";
import { normalizeSql } from "../../../../src/packs/stores/sql/text.ts";
import { createCallMatcher } from "../../../../src/trace/calls/pattern.ts";

const STARTUP = message("", "\0\u0003\0\0user\0shop\0\0");
const SYNC = message("S", "");
const execute = (sql: string) =>
  message("P", `\0${sql}\0\0\0`) + message("B", "\0\0\0\0\0\0\0\0") + message("E", "\0\0\0\0\0");
const done = (tag: string) => message("1", "") + message("2", "") + message("C", `${tag}\0`);
const error = (code: string, severity = "ERROR") => message("E", `S${severity}\0V${severity}\0C${code}\0Mno\0\0`);
const ready = (status = "I") => message("Z", status);

/** Feeds requests and answers in turn, in pieces of a size. @returns `operation → outcome text` for each answer. */
function converse(turns: readonly string[], size = Infinity): string[] {
  const reader = new PostgresCallReader();
  const cut = (text: string): string[] =>
    text.length <= size ? [text] : [text.slice(0, size), ...cut(text.slice(size))];
  return [SSL_REQUEST, "S", STARTUP, ready(), ...turns]
    .flatMap((bytes, i) =>
      cut(bytes).flatMap((piece) => (i % 2 === 0 ? (reader.readRequests(piece), []) : reader.readAnswers(piece))),
    )
    .map(({ request, outcome, text }) => `${request.operation} → ${outcome} ${text}`)
    .slice(1);
}

describe("the reader of calls", () => {
  const A = execute("insert a");
  const B = execute("insert b");
  const C = execute("insert c");
  it.each<[string, string[], string[]]>([
    [
      "an error undoes and skips the rest of its batch",
      [A + B + C + SYNC, done("INSERT 0 1") + error("23505") + ready()],
      ["INSERT a → rejected rolled back", "INSERT b → rejected 23505 no", "INSERT c → rejected skipped"],
    ],
    [
      "an implicit commit fails after the statement",
      [A + SYNC, done("INSERT 0 1") + error("40001") + ready()],
      ["INSERT a → rejected 40001 no"],
    ],
    [
      "batches of a pipeline are independent",
      [A + SYNC + B + SYNC, error("23505") + ready() + done("INSERT 0 0") + ready()],
      ["INSERT a → rejected 23505 no", "INSERT b → rejected INSERT 0 0"],
    ],
    [
      "a fatal error answers all",
      [A + SYNC + B + SYNC, error("57P01", "FATAL")],
      ["INSERT a → failed 57P01 no", "INSERT b → failed 57P01 no"],
    ],
    ["a forgotten rollback is a failure", [A + SYNC, error("25P02") + ready("E")], ["INSERT a → failed 25P02 no"]],
    [
      "notices and notifications answer nothing",
      [
        message("Q", "a; b\0"),
        message("N", "\0") +
          message("A", "\0\0\0\0c\0\0") +
          message("C", "SET\0") +
          message("C", "UPDATE 2\0") +
          ready(),
      ],
      ["A; B → ok SET; UPDATE 2"],
    ],
    [
      "COPY ignores its first Sync",
      [
        execute("copy t") + SYNC,
        message("G", "\0\0\0"),
        message("c", "") + SYNC + A + SYNC,
        message("C", "COPY 1\0") + ready() + done("INSERT 0 1") + ready(),
      ],
      ["COPY t → ok COPY 1", "INSERT a → ok INSERT 0 1"],
    ],
  ])("%s, in pieces of any size", (_, turns, expected) => {
    for (const size of [Infinity, 1, 7]) expect(converse(turns, size)).toEqual(expected);
  });

  it("cuts a pipeline before the Parse of a statement", () => {
    const reader = new PostgresCallReader();
    reader.readRequests(STARTUP);
    expect(reader.readRequests(A + SYNC + B + SYNC).map(({ offset }) => offset)).toEqual([0, (A + SYNC).length]);
  });

  it("survives any bytes, and leaves other protocols alone", async () => {
    const body = fc.uint8Array({ maxLength: 30 }).map((bytes) => String.fromCharCode(...bytes));
    const messages = fc
      .array(fc.tuple(fc.constantFrom(..."QPBDECSHTZGA1s".split("")), body))
      .map((all) => all.map(([type, text]) => message(type, text)).join(""));
    await fc.assert(
      fc.property(fc.array(messages), (turns) => {
        converse(turns);
        for (const bytes of turns) postgresDecoder.describe(bytes);
      }),
    );
    for (const text of ["POST / HTTP/1.1\r\n", "*1\r\n$4\r\nPING\r\n", "\0\0\0\u0005hello"])
      expect([postgresDecoder.describe(text), postgresDecoder.readCalls?.(text, 5432)]).toEqual([undefined, undefined]);
  });
});

describe("the text of a statement", () => {
  it.each([
    ['update "public"."accounts"\n  set "balance" = $1; ', "UPDATE accounts SET balance = $1"],
    ["/* a /* nested */ tag */ select 'it''s; -- x' -- end", "SELECT 'it''s; -- x'"],
    [
      "insert into t (locked) values (E'\\'', $a$;$a$) on conflict do nothing",
      "INSERT INTO t (locked) VALUES (E'\\'', $a$;$a$) ON CONFLICT DO NOTHING",
    ],
    ['begin;select "a b" from t2 for update skip locked', 'BEGIN; SELECT "a b" FROM t2 FOR UPDATE SKIP LOCKED'],
  ])("%j is one line that its kind matches", (sql, operation) => {
    expect(normalizeSql(sql)).toBe(operation);
    const matches = createCallMatcher({ from: "*", to: "db", operation: normalizeSql(sql, true) }, (node) => [node]);
    expect(matches("api", "db", `${operation} [1]`)).toBe(true);
  });

  it("has one kind for all literals", () => {
    expect(normalizeSql("SELECT a1 FROM t WHERE b = 'x' AND c > 1.5 AND d = $1", true)).toBe(
      "SELECT a1 FROM t WHERE b = * AND c > * AND d = $1",
    );
  });

  it("ends where psql ends it", () => {
    const routine = "CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; END;";
    const rule = "CREATE RULE r AS ON INSERT TO t DO (NOTIFY a; NOTIFY b);";
    expect([...splitScript(`-- it's\nBEGIN;;\n${routine}\n${rule}\n\\connect "my db"\nSELECT $$;$$`)]).toEqual([
      { kind: "sql", text: "BEGIN;", line: 2 },
      { kind: "sql", text: routine, line: 3 },
      { kind: "sql", text: rule, line: 4 },
      { kind: "connect", text: "my db", line: 5 },
      { kind: "sql", text: "SELECT $$;$$", line: 6 },
    ]);
  });
});

describe("equals", () => {
  const TYPES = { n: "number", d: "number", s: "text", b: "boolean", j: "json" } as const;
  it.each<[string, (string | null)[][], unknown, boolean]>([
    ["n", [["0"]], 0, true],
    ["n", [["9007199254740993"]], 9007199254740992, false],
    ["n", [["9007199254740993"]], "9007199254740993", true],
    ["d", [["1.50"]], 1.5, true],
    ["s", [["1"]], 1, false],
    ["n", [[null]], 0, false],
    ["n", [[null]], null, true],
    ["b", [["f"]], false, true],
    ["j", [['{"a": 1, "b": [2]}']], { b: [2], a: 1 }, true],
    ["n", [], 0, false],
    ["n", [], [], true],
    ["n", [["1"]], [], false],
    ["n", [["1"], ["1"]], 1, false],
    ["n", [["1"], ["2"]], [1, 2], true],
    ["ns", [["1", "a"]], { s: "a", n: 1 }, true],
    ["ns", [["1", "a"]], { other: 1 }, false],
    ["ns", [["1", "a"]], 1, false],
    [
      "ns",
      [
        ["1", "a"],
        ["2", "b"],
      ],
      [[1, "a"], { n: 2 }],
      true,
    ],
  ])("columns %s with the rows %j and %j: %s", (names, rows, equals, holds) => {
    const columns = names.split("").map((name) => ({ name, kind: TYPES[name as keyof typeof TYPES] }));
    expect(judgeResult({ columns, rows }, equals as never).holds).toBe(holds);
  });
});
