import { Long, ObjectId, UUID } from "bson";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  encodeDocument,
  encodeInt32,
  withLength,
  type Document,
} from "../../../../src/packs/stores/mongodb/protocol/bson.ts";
import { MongodbCallReader } from "../../../../src/packs/stores/mongodb/protocol/call-reader.ts";
import { mongodbDecoder } from "../../../../src/packs/stores/mongodb/protocol/decoder.ts";
import { encodeCommand } from "../../../../src/packs/stores/mongodb/protocol/messages.ts";
import type { CallAnswer, CallRequest } from "../../../../src/trace/calls/call.ts";

const frame = (id: number, responseTo: number, code: number, rest: string): string =>
  withLength([id, responseTo, code].map(encodeInt32).join("") + rest);
const message = (body: Document, { id = 1, to = 0, flags = 0 } = {}): string =>
  frame(id, to, 2_013, `${encodeInt32(flags)}\0${encodeDocument(body)}${flags & 1 ? "crc!" : ""}`);
const query = (body: Document): string =>
  frame(9, 0, 2_004, `\0\0\0\0admin.$cmd\0${"\0".repeat(8)}${encodeDocument(body)}`);
const cursor = (...firstBatch: Document[]): Document => ({
  cursor: { firstBatch, id: Long.ZERO, ns: "test.t" },
  ok: 1,
});

const ID = new ObjectId("65f1c0ffee0123456789abcd");
const SESSION = { lsid: { id: new UUID("00000000-0000-4000-8000-000000000001") }, txnNumber: Long.fromInt(3) };
const IN_TRANSACTION = { ...SESSION, autocommit: false };

function call(command: Document, reply: Document = { ok: 1 }): { request: CallRequest; answer: CallAnswer } {
  const reader = new MongodbCallReader();
  const [request] = reader.readRequests(message({ ...command, $db: "test" }));
  return { request: request!, answer: reader.readAnswers(message(reply, { to: 1 }))[0]! };
}

/** Everything that the engine may ask of a call. */
function inspect(request: CallRequest, answer?: CallAnswer): unknown {
  const { operation, kind, accesses = [], subject, footprint, assigns, change, isRead, transaction } = request;
  const rows = answer && accesses.map((access) => mongodbDecoder.readRows!(answer, access));
  const parts = [
    request.field!(""),
    request.field!("_id"),
    request.findSecrets!(answer),
    answer?.text,
    answer?.outcome,
  ];
  return { operation, kind, accesses, subject, footprint, assigns, change, isRead, transaction, rows, parts };
}

describe("a command", () => {
  it.each([
    [{ find: "users", filter: { _id: ID } }, `find users { _id: "${ID.toHexString()}" }`, "find users { _id: ? }"],
    [{ insert: "t", documents: [{ a: 1 }, { a: "é" }] }, 'insert t { a: 1 }, { a: "é" }', "insert t"],
    [
      { update: "t", updates: [{ q: { n: { $in: [1, 2] } }, u: { $inc: { "items.7.n": -1 } } }] },
      "update t { n: { $in: [1, 2] } } { $inc: { items.7.n: -1 } }",
      "update t { n: { $in: ? } } { $inc: { items.*.n: ? } }",
    ],
    [{ findAndModify: "t", query: {}, remove: true }, "findAndModify t {}", "findAndModify t {}"],
    [{ getMore: Long.fromInt(5), collection: "t" }, "getMore t", "getMore t"],
    [{ create: "t", capped: true, ...SESSION }, "create t { capped: true }", "create t"],
    [{ createUser: "ada", pwd: "hunter22", roles: [] }, "createUser ada { roles: [] }", "createUser ada"],
    [{ saslStart: 1, payload: Buffer.from("\0ada\0hunter22") }, "saslStart", "saslStart"],
  ])("is shown with its values, and has a kind without them: %#", (command, operation, kind) => {
    expect(call(command).request).toMatchObject({ operation, kind });
    expect(mongodbDecoder.describe(message(command))).toMatchObject({ text: operation, isReply: false });
  });

  it("names the documents and fields that it reads and changes", () => {
    const accesses = (command: Document): unknown => call(command).request.accesses;
    const u = { $set: { total: 5, address: { city: "Ulm" } }, $inc: { __v: 1 }, $setOnInsert: { at: 1 } };
    expect(accesses({ update: "t", updates: [{ q: { _id: 7, stock: { $gt: 0 } }, u }] })).toEqual([
      {
        name: "t",
        mode: "update",
        where: { _id: ["7"] },
        sets: { total: "5", "address.city": "Ulm", __v: null },
        columns: ["_id", "stock"],
      },
    ]);
    expect(accesses({ find: "t", filter: { $or: [{ a: 1 }, { b: 1 }] } })).toMatchObject([
      { where: {}, isLoose: true },
    ]);
    expect(accesses({ find: "t", filter: { $and: [{ a: { $eq: "x" } }] }, projection: { b: 1 } })).toMatchObject([
      { mode: "read", where: { a: ["x"] }, columns: ["b", "a"] },
    ]);
    const pipeline = [{ $lookup: { from: "users" } }, { $merge: { into: "totals" } }];
    expect(call({ aggregate: "t", pipeline }).request).toMatchObject({
      isRead: false,
      footprint: { reads: ["t", "users", "totals"], writes: ["totals"] },
    });
    const bulk = { bulkWrite: 1, ops: [{ insert: 0, document: { _id: 1 } }], nsInfo: [{ ns: "test.orders" }] };
    expect(accesses(bulk)).toEqual([{ name: "orders", mode: "insert", where: { _id: ["1"] } }]);
  });

  it("is read from a sequence of documents, and before a checksum", () => {
    const reader = new MongodbCallReader();
    const sequence = encodeCommand({ insert: "t" }, { documents: [{ a: 1 }, { a: 2 }].map(encodeDocument) });
    const found = reader.readRequests(sequence + message({ count: "t" }, { flags: 1 }));
    expect(found.map(({ operation, offset }) => [operation, offset])).toEqual([
      ["insert t { a: 1 }, { a: 2 }", 0],
      ["count t {}", sequence.length],
    ]);
  });

  it("belongs to a transaction by its session and number, or else may be repeated", () => {
    const insert = { insert: "t", documents: [{}] };
    const [inside, commit, single] = [
      { ...insert, ...IN_TRANSACTION },
      { commitTransaction: 1, ...IN_TRANSACTION },
      { ...insert, ...SESSION },
    ].map((command) => call(command).request);
    expect(inside).toMatchObject({ isTentative: true, idempotencyKey: undefined });
    expect(commit).toMatchObject({ isTentative: false, control: "commit", transaction: inside!.transaction });
    expect(single).toMatchObject({ isTentative: false, transaction: undefined, idempotencyKey: inside!.transaction });
  });

  it("offers each text with its field, so that passwords can be masked", () => {
    const update = { findAndModify: "users", query: { token: { $in: ["t0"] } }, update: { $set: { password: "new" } } };
    const { request, answer } = call(update, { lastErrorObject: { n: 1 }, value: { password: "old" }, ok: 1 });
    expect(request.findSecrets!(answer)).toEqual([
      { name: "token", value: "t0" },
      { name: "password", value: "new" },
      { name: "password", value: "old" },
    ]);
    expect(call({ createUser: "ada", pwd: "hunter22" }).request.findSecrets!()).toEqual([{ value: "hunter22" }]);
  });
});

describe("an answer", () => {
  const update = { update: "t", updates: [{ q: {}, u: {} }] };
  const failure = (code: number, codeName: string): Document => ({ ok: 0, errmsg: "no", code, codeName });

  it.each([
    [
      { n: 1, nModified: 0, ok: 1 },
      { text: "1 matched, 0 modified", outcome: "ok" },
    ],
    [{ n: 0, nModified: 0, ok: 1 }, { outcome: "rejected" }],
    [
      { n: 0, writeErrors: [{ code: 11_000, errmsg: "E11000" }], ok: 1 },
      { outcome: "rejected", conflict: "duplicate" },
    ],
    [failure(112, "WriteConflict"), { text: "WriteConflict: no", outcome: "rejected", isConflict: true }],
    [failure(50, "MaxTimeMSExpired"), { outcome: "failed", isTimeout: true }],
    [failure(10_107, "NotWritablePrimary"), { outcome: "failed", isUnavailable: true }],
    [
      { n: 1, writeConcernError: failure(189, "x"), ok: 1 },
      { outcome: "failed", request: { fate: { type: "unknown" } } },
    ],
  ])("has the outcome of its reply: %#", (reply, expected) => {
    expect(call(update, reply).answer).toMatchObject(expected);
  });

  it("shows the documents of a read, and the result of a count", () => {
    const rows = ({ request, answer }: ReturnType<typeof call>): unknown =>
      mongodbDecoder.readRows!(answer, request.accesses![0]!);
    const found = call({ find: "t" }, cursor({ _id: 1, at: new Date(0), a: { b: null } }));
    expect(rows(found)).toEqual([{ _id: "1", at: "1970-01-01T00:00:00.000Z", "a.b": null }]);
    expect(call({ find: "t" }, cursor()).answer).toMatchObject({ text: "no document", outcome: "ok" });
    const pipeline = [{ $match: {} }, { $group: { _id: 1, n: { $sum: 1 } } }];
    expect(rows(call({ aggregate: "t", pipeline }, cursor({ _id: 1, n: 4 })))).toEqual([{ count: "4" }]);
    expect(rows(call({ count: "t" }, { n: 0, ok: 1 }))).toEqual([{ count: "0" }]);
  });

  it("ends an earlier write that asked for none", () => {
    const reader = new MongodbCallReader();
    reader.readRequests(message(update, { flags: 2 }) + message({ find: "t" }, { id: 2 }));
    expect(reader.readAnswers(message(cursor(), { to: 2 })).map(({ text }) => text)).toEqual([
      "not acknowledged",
      "no document",
    ]);
  });
});

describe("a connection", () => {
  it("has a handshake, but its heartbeats are no calls", () => {
    const reader = mongodbDecoder.readCalls!(query({ isMaster: 1 }), 1)!;
    expect(reader.readRequests(query({ isMaster: 1 }) + message({ hello: 1 }))).toMatchObject([{ isHandshake: true }]);
    const reply = frame(5, 9, 1, "\0".repeat(20) + encodeDocument({ ok: 1 }));
    expect(reader.readAnswers(reply + message({ ok: 1 }, { to: 1, flags: 2 }))).toMatchObject([{ outcome: "ok" }]);
  });

  it("between members has no calls", () => {
    const bytes = message({ hello: 1, internalClient: {} }) + message({ find: "oplog.rs" });
    expect(new MongodbCallReader().readRequests(bytes)).toEqual([]);
  });

  it("of another protocol is left alone", () => {
    for (const opening of [
      "GET / HTTP/1.1\r\nhost: a\r\n",
      "*1\r\n$4\r\nPING\r\n*1\r\n",
      "\0\0\0\x54\0\x03\0\0user\0ada\0",
    ])
      expect([mongodbDecoder.readCalls!(opening, 27_017), mongodbDecoder.describe(opening)]).toEqual([
        undefined,
        undefined,
      ]);
  });
});

describe("the reader", () => {
  const NAMES = [
    "find",
    "insert",
    "update",
    "delete",
    "aggregate",
    "findAndModify",
    "bulkWrite",
    "getMore",
    "count",
    "x",
  ];
  const KEYS = [
    ..."filter documents updates deletes pipeline ops nsInfo q u query update lsid txnNumber ok n cursor firstBatch".split(
      " ",
    ),
    ..."$set $in $and $match $group $out writeErrors code value lastErrorObject _id __proto__ toString length".split(
      " ",
    ),
  ];
  const { document } = fc.letrec<{ document: Document; value: unknown }>((tie) => ({
    document: fc.dictionary(fc.constantFrom(...KEYS), tie("value"), { maxKeys: 4, noNullPrototype: true }),
    value: fc.oneof(
      { maxDepth: 3 },
      fc.oneof(fc.string(), fc.double(), fc.date(), fc.constantFrom(0, 1, null, ID, Long.MAX_VALUE, /a/)),
      tie("document"),
      fc.array(tie("value"), { maxLength: 3 }),
    ),
  }));
  const exchanges = fc.array(fc.tuple(fc.constantFrom(...NAMES), document, document), { minLength: 1, maxLength: 4 });
  const encode = (all: readonly (readonly [string, Document, Document])[]): [string, string] => [
    all.map(([name, rest], i) => message({ [name]: "t", ...rest }, { id: i + 1 })).join(""),
    all.map(([, , reply], i) => message(reply, { to: i + 1 })).join(""),
  ];
  const read = ([requests, replies]: readonly string[], size: number): unknown[] => {
    const cut = (bytes = ""): string[] => bytes.match(new RegExp(`[^]{1,${size}}`, "g")) ?? [];
    const reader = new MongodbCallReader();
    return [
      ...cut(requests).flatMap((piece) => reader.readRequests(piece).map((request) => inspect(request))),
      ...cut(replies).flatMap((piece) => reader.readAnswers(piece).map((answer) => inspect(answer.request, answer))),
    ];
  };

  it("finds the same calls in pieces of any size", async () => {
    const property = fc.property(exchanges, fc.integer({ min: 1, max: 70 }), (all, size) => {
      const whole = read(encode(all), 1e6);
      expect(whole).toHaveLength(2 * all.length);
      expect(read(encode(all), size)).toEqual(whole);
    });
    await fc.assert(property, { numRuns: 300 });
  });

  it("accepts damaged bytes", async () => {
    const damages = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 4 });
    const property = fc.property(exchanges, damages, (all, changes) => {
      const damaged = encode(all).map((text) => {
        const bytes = Buffer.from(text, "latin1");
        for (const [at, byte] of changes) bytes[at % bytes.length] = byte;
        return bytes.toString("latin1");
      });
      expect(read(damaged, 7)).toEqual(read(damaged, 1e6));
      for (const bytes of damaged) mongodbDecoder.describe(bytes);
    });
    await fc.assert(property, { numRuns: 500 });
  });

  it("describes the start of a message that is longer than its segment", () => {
    const documents = [{ text: "x".repeat(100_000) }];
    expect(mongodbDecoder.describe(message({ insert: "t", documents }).slice(0, 1_400))).toMatchObject({
      kind: "insert",
    });
  });
});
