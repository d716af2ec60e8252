import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { createCatalog } from "../../../../src/catalog/catalog.ts";
import { mysqlConfig } from "../../../../src/packs/stores/mysql/config.ts";
import { MysqlCallReader } from "../../../../src/packs/stores/mysql/protocol/call-reader.ts";
import { mysqlDecoder } from "../../../../src/packs/stores/mysql/protocol/decoder.ts";
import {
  encodeInteger as int,
  encodePacket as packet,
  PacketParser,
  PAYLOAD_MAX,
} from "../../../../src/packs/stores/mysql/protocol/packets.ts";
import { splitScript } from "../../../../src/packs/stores/mysql/protocol/split-script.ts";
import { Statement } from "../../../../src/packs/stores/mysql/protocol/statement.ts";
import { isCommitDurable } from "../../../../src/packs/stores/mysql/settings.ts";
import { encodeMessage } from "../../../../src/packs/stores/postgres/protocol/messages.ts";
import { encodeHello } from "../../../../src/ports/tls-hello.ts";
import { Conversation } from "../../../../src/trace/calls/conversation.ts";
import { decodeMessage } from "../../../../src/trace/decoder.ts";

const HEAD = `${int(0x8208, 4)}${int(0, 4)}-${"\0".repeat(23)}`;
const LOGIN = `${HEAD}app\0\x02xyshop\0`;
const counted = (text: string): string => int(text.length, 1) + text;
const query = (sql: string): string => packet(0, `\x03${sql}`);
const ok = (count: number, status = 2): string => `\0${int(count, 1)}\0${int(status, 2)}\0\0`;
const error = (errno: number): string => `\xff${int(errno, 2)}#HY000It failed`;
const field = (name: string, type: number): string =>
  `${["def", "", "", "", name, ""].map(counted).join("")}\x0c${"\0".repeat(6)}${int(type, 1)}${"\0".repeat(5)}`;
const EOF = "\xfe\0\0\x02\0";
const answer = (...payloads: string[]): string => payloads.map((payload, i) => packet(i + 1, payload)).join("");

/** Requests, their answers, and the calls in them. */
const EXCHANGES: readonly (readonly [string, string, ...string[]])[] = [
  [
    query("select `v` from `shop`.`t`"),
    answer("\x01", field("v", 3), EOF, counted("7"), "\xfb", EOF),
    "SELECT v FROM t → SELECT 2: (7), (NULL)",
  ],
  [packet(0, "\x03\x01\x01\0\x01\x01\0\x01a\x07DO 1"), answer(ok(0)), "DO 1 → DO"],
  [
    query("DELETE FROM t; DO nonsense; DO 1"),
    answer(ok(3, 10), error(1054)),
    "DELETE FROM t; DO nonsense; DO 1 → 1054 It failed",
  ],
  [
    query("CALL p(); DELETE FROM t"),
    answer("\x01", field("v", 3), EOF, "\xfe\0\0\x0a\0", ok(0, 10), ok(1)),
    "CALL p(); DELETE FROM t → CALL; DELETE 1",
  ],
  [
    query("LOAD DATA") + packet(2, "\x03data") + packet(3, ""),
    answer("\xfbfile", "\xff\xff\xff\x01", ok(4)),
    "LOAD DATA → LOAD 4",
  ],
  [
    packet(0, "\x16SELECT ?, '?', ?") +
      packet(0, `\x18${int(-1, 4)}\x01\0long`) +
      packet(0, `\x17${int(-1, 4)}\0${int(1, 4)}\0\x01\x02\0\xfd\0\xfe\xff`) +
      packet(0, `\x19${int(9, 4)}`),
    answer(`\0${int(9, 4)}\x01\0\x02\0\0\0\0`, field("?", 253), field("?", 253), EOF, field("n", 2), EOF) +
      answer("\x01\0", EOF, "\0\0\xfe\xff", EOF),
    "PREPARE SELECT ?, '?', ? → ok",
    "SELECT ?, '?', ? [-2, long] → SELECT 1: (-2)",
  ],
  [packet(0, "\x0e") + packet(0, "\x09"), answer(ok(0)) + answer("Uptime: 1"), "PING → ok"],
];

function cut(bytes: string, sizes: readonly number[]): string[] {
  const pieces = [];
  for (let at = 0, i = 0; at < bytes.length; i++) pieces.push(bytes.slice(at, (at += sizes[i % sizes.length]!)));
  return pieces;
}

describe("the reader of calls", () => {
  const sizes = fc.array(fc.integer({ min: 1, max: 90 }), { minLength: 1 });

  it("finds the same calls in pieces of any size, in a pipeline, and behind TLS", async () => {
    const exchanges = fc.array(fc.constantFrom(...EXCHANGES));
    await fc.assert(
      fc.property(exchanges, sizes, fc.boolean(), (all, lengths, isSecure) => {
        const reader = new MysqlCallReader();
        const login = isSecure
          ? packet(1, HEAD) + encodeHello({ from: "client" }) + packet(2, LOGIN)
          : packet(1, LOGIN);
        const requests = cut(login + all.map(([bytes]) => bytes).join(""), lengths).flatMap((piece) =>
          reader.readRequests(piece),
        );
        const answers = cut(answer("\x01\x03", ok(0)) + all.map(([, bytes]) => bytes).join(""), lengths).flatMap(
          (piece) => reader.readAnswers(piece),
        );
        expect(answers.map(({ request }) => request)).toEqual(requests);
        expect(answers.map(({ request, text }) => `${request.operation} → ${text}`)).toEqual([
          "CONNECT app@shop → ok",
          ...all.flatMap(([, , ...calls]) => calls),
        ]);
      }),
    );
  });

  it("never throws for damaged bytes", async () => {
    const damage = (side: 0 | 1) =>
      fc
        .tuple(fc.array(fc.constantFrom(...EXCHANGES), { minLength: 1 }), fc.array(fc.tuple(fc.nat(), fc.nat(255))))
        .map(([all, changes]) => {
          const bytes = Array.from(all.map((exchange) => exchange[side]).join(""));
          for (const [at, byte] of changes) bytes[at % bytes.length] = int(byte, 1);
          return bytes.join("");
        });
    await fc.assert(
      fc.property(damage(0), damage(1), sizes, (requests, answers, lengths) => {
        const reader = new MysqlCallReader();
        const calls = cut(packet(1, LOGIN) + requests, lengths).flatMap((piece) => reader.readRequests(piece));
        const answered = cut(answer(ok(0)) + answers, lengths).flatMap((piece) => reader.readAnswers(piece));
        for (const call of calls)
          JSON.stringify([call.summary, call.accesses, call.footprint, call.control, call.findSecrets?.()]);
        for (const piece of cut(requests + answers, lengths)) mysqlDecoder.describe(piece);
        expect(answered.length).toBeLessThanOrEqual(calls.length);
      }),
      { numRuns: 500 },
    );
  });

  it("joins the packets of a statement of 16 MB", () => {
    const parser = new PacketParser();
    for (const piece of cut(packet(0, "x".repeat(PAYLOAD_MAX)) + packet(0, "y"), [1 << 20])) parser.push(piece);
    expect([parser.next()?.payload.length, parser.next()?.payload]).toEqual([PAYLOAD_MAX, "y"]);
  });

  it.each([
    [1062, "", { outcome: "rejected", conflict: "duplicate" }],
    [1213, "", { outcome: "rejected", conflict: "deadlock" }],
    [1205, "", { outcome: "failed", isTimeout: true }],
    [1205, " NOWAIT", { outcome: "rejected", isConflict: true }],
    [1053, "", { outcome: "failed", isUnavailable: true }],
  ])("classifies the error %i of a locking read%s", (errno, clause, expected) => {
    const reader = new MysqlCallReader();
    reader.readRequests(packet(1, LOGIN) + query(`SELECT v FROM t FOR UPDATE${clause}`));
    expect(reader.readAnswers(answer(ok(0)) + answer(error(errno)))[1]).toMatchObject(expected);
  });

  it("gets its connections and segments from no other decoder, whatever their length", () => {
    const { decoders } = createCatalog();
    const describeKind = (data: string) => decodeMessage(decoders, "tcp.data", { data })?.kind;
    for (let length = 0; length < 600; length++) {
      const fill = "x".repeat(length);
      const conversation = new Conversation(decoders, 3306);
      conversation.readRequests(packet(1, LOGIN + fill));
      const segments = [
        query(`DO 1 ${fill}`),
        packet(0, `\x16DO ${fill}`),
        packet(0, `\x17${int(1, 4)}\0${int(1, 4)}${fill}`),
        answer(error(1062) + fill),
        packet(1, LOGIN + fill),
      ];
      expect([length, conversation.decoder?.protocol, ...segments.map(describeKind)]).toEqual([
        length,
        "mysql",
        "DO",
        "PREPARE",
        "EXECUTE",
        "1062",
        "CONNECT",
      ]);
    }
  });
});

it("takes no segment of PostgreSQL for its own", () => {
  const types = Array.from("QPBEDTCZ12");
  for (const type of types)
    for (let first = 0; first < 40; first++)
      for (let second = 0; second < 100; second++) {
        const data = encodeMessage(type, `${"x".repeat(first)}\0`) + encodeMessage("D", "y".repeat(second));
        if (mysqlDecoder.describe(data) !== undefined) expect.fail(JSON.stringify(data));
      }
});

describe("a statement", () => {
  const read = (sql: string, ...values: string[]): Statement => new Statement(sql, { values, database: "shop" });

  it.each([
    [
      String.raw`select "a\"'", 'b\n''\%' # ?` + "\n-- ?\nfrom `my ``t` /* ? */ where 1--1",
      String.raw`SELECT 'a"''', 'b ''\%' FROM "my ${"`"}t" WHERE 1- -1`,
    ],
    ["SELECT `shop`.`t`.`id`, `shop`.`id` FROM `shop`.`t` JOIN `shop`", "SELECT t.id, shop.id FROM t JOIN shop"],
    ["/*!40101 SET NAMES utf8mb4 */", "SET NAMES utf8mb4"],
  ])("%j has the operation %j", (sql, operation) => {
    expect(read(sql).operation).toBe(operation);
  });

  it.each<[string, object]>([
    ["insert ignore into `t` (`id`, `v`) values (?, 'a')", { mode: "insert", where: { id: ["7"], v: ["a"] } }],
    ["INSERT INTO t SET `id` = ?, `v` = 'a, b'", { mode: "insert", where: { id: ["7"], v: ["a, b"] } }],
    [
      "INSERT INTO t (id, v) VALUES (?, 2) ON DUPLICATE KEY UPDATE v = VALUES(v)",
      { mode: "update", where: { id: ["7"] }, sets: { v: "2" } },
    ],
    [
      "INSERT INTO t (id, v) VALUES (?, 2) AS n on duplicate key update v = t.v + n.v",
      { where: { id: ["7"] }, sets: { v: null } },
    ],
    ["REPLACE INTO t (id, v) VALUES (?, 2)", { mode: "update", where: { id: ["7"] }, sets: { v: "2" } }],
    ["UPDATE t SET done = true WHERE id = X'00FF' LIMIT 1", { where: { id: ["\\x00ff"] }, sets: { done: "1" } }],
    [
      "UPDATE t a JOIN u ON u.id = a.u SET a.v = 1 WHERE a.id = ?",
      { mode: "update", where: { id: ["7"] }, sets: { v: "1" } },
    ],
    ["SELECT v FROM t WHERE id = ? lock in share mode", { mode: "read", isLocking: true }],
  ])("%s uses the table t as %j", (sql, access) => {
    const statement = read(sql, "7");
    const isRead = sql.startsWith("SELECT");
    expect(statement.accesses[0]).toMatchObject({ name: "t", ...access });
    expect([statement.isRead, statement.footprint.writes, statement.subject?.name]).toEqual([
      isRead,
      isRead ? [] : ["t"],
      "t",
    ]);
  });

  it.each([
    "INSERT IGNORE INTO `users` (`name`, `password`) VALUES ('a', ?)",
    'INSERT INTO users SET `password` = "s\\\'3"',
    "SELECT 1 FROM users WHERE `password` = 's\\'3'",
  ])("%s has a password", (sql) => {
    expect(read(sql, "s'3").findSecrets()).toContainEqual({ name: "password", value: "s'3" });
  });

  it("has no parts within the body of a routine", () => {
    expect(read("CREATE DEFINER = CURRENT_USER() PROCEDURE p() BEGIN DO 1; COMMIT; END").parts).toBeUndefined();
    expect(read("CREATE TABLE event (id int); COMMIT").parts).toHaveLength(2);
  });
});

it("cuts a script as the client mysql does", () => {
  const script =
    'DO \';\'; # ;\n--;\nDO "\\";" /* ; */, `;`;;\ndelimiter $$\nDO 1; DO 2$$ DO 3\\G\nDELIMITER ;\nuse a\nUSE b; DO 4';
  expect([...splitScript(script)].map(({ line, text }) => `${line} ${text}`)).toEqual([
    "1 DO ';'",
    '3 DO "\\";" /* ; */, `;`',
    "5 DO 1; DO 2",
    "5 DO 3",
    "7 USE a",
    "8 USE b",
    "8 DO 4",
  ]);
});

describe("settings", () => {
  it.each([
    [{ "ssl-ca": "ca.pem" }, /TLS is simulated/],
    [{ "loose-Innodb-Use-Native-Aio": 1 }, /not deterministic/],
    [{ datadir: "/var" }, /provides the server's files/],
    [{ port: 1 }, /config\.port/],
  ])("%o is refused", (settings, reason) => {
    expect(mysqlConfig.safeParse({ settings }).error?.issues[0]?.message).toMatch(reason);
  });

  it("may repeat a fixed value, and decide whether commits are durable", () => {
    expect(mysqlConfig.safeParse({ settings: { "skip-name-resolve": true, innodb_use_native_aio: 0 } }).success).toBe(
      true,
    );
    expect([0, 1, "2"].map((value) => isCommitDurable({ "innodb-flush-log-at-trx-commit": value }))).toEqual([
      false,
      true,
      false,
    ]);
  });
});
