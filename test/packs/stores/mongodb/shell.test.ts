import { Long, ObjectId, serialize } from "bson";
import { describe, expect, it } from "vitest";
import { checkScenario } from "../../../../src/lab/scenario/validate.ts";
import { createCatalog } from "../../../../src/catalog/catalog.ts";
import { isInitPath } from "../../../../src/packs/stores/mongodb/config.ts";
import type { Document } from "../../../../src/packs/stores/mongodb/protocol/bson.ts";
import { toPlain } from "../../../../src/packs/stores/mongodb/protocol/values.ts";
import { runInit } from "../../../../src/packs/stores/mongodb/server/init.ts";
import { runScript } from "../../../../src/packs/stores/mongodb/shell/run-script.ts";

const NOW_MS = Date.UTC(2026, 0, 1);

/** Runs a script against a server that gives these replies, and then accepts everything. */
function run(text: string, ...replies: Document[]) {
  const sent: Document[] = [];
  const send = (command: Document): Document => replies[sent.push(command) - 1] ?? { ok: 1 };
  const result = runScript(text, { config: { database: "shop" }, send, nowMs: NOW_MS, number: 1 });
  return { sent, result: result.error === undefined ? toPlain(result.value) : result };
}

describe("a script of mongosh", () => {
  it.each([
    "db = db.getSiblingDB('app'); db.t.drop()",
    "use app\r\ndb.t.drop()",
    "use('app'); db.getCollection('t').drop()",
    "new Mongo().getDB('app').t.drop()",
    "const own = connect('mongodb://localhost:27017/app?w=1'); own['t'].drop()",
    "(async () => { await 0; await db.getSiblingDB('app').t.drop(); })()",
  ])("selects a database: %j", (text) => {
    expect(run(text)).toMatchObject({ sent: [{ drop: "t", $db: "app" }] });
  });

  it("has a fixed clock, and the same ids and random numbers each time", () => {
    const text =
      "[new Date(), Date.now(), ISODate('2020-01-02 03:04'), ObjectId(), new ObjectId(), UUID(), Math.random()]";
    const values = run(text).result as unknown[];
    expect(values.slice(0, 3)).toEqual(["2026-01-01T00:00:00.000Z", NOW_MS, "2020-01-02T03:04:00.000Z"]);
    expect(new ObjectId(values[3] as string).getTimestamp().getTime()).toBe(NOW_MS);
    expect(values[4]).not.toBe(values[3]);
    expect(run(text).result).toEqual(values);
  });

  it("reads all batches of a cursor", () => {
    const batch = (key: string, id: number, n: number): Document => ({
      cursor: { [key]: [serialize({ n })], id, ns: "shop.a.b" },
      ok: 1,
    });
    const { sent, result } = run(
      "db.a.b.find().map(({ n }) => n).toArray()",
      batch("firstBatch", 7, 1),
      batch("nextBatch", 0, 2),
    );
    expect(result).toEqual([1, 2]);
    expect(serialize(sent[1]!)).toEqual(serialize({ getMore: Long.fromInt(7), collection: "a.b", $db: "shop" }));
  });

  it.each([
    ["db.t.remove({ v: 1 }, true)", { deletes: [{ q: { v: 1 }, limit: 1 }] }],
    ["db.t.remove({}, { justOne: true, hint: 'v' })", { deletes: [{ limit: 1, hint: "v" }] }],
    ["db.t.aggregate([{ $out: 'made' }]); 0", { pipeline: [{ $out: "made" }] }],
    ["db.t.aggregate({ $skip: 1 }, { $limit: 2 })", { pipeline: [{ $skip: 1 }, { $limit: 2 }] }],
    ["db.t.findOne({}, null, { sort: { _id: -1 } })", { sort: { _id: -1 }, limit: 1 }],
    ["db.t.countDocuments({}, { skip: 2 })", { skip: 2 }],
    [
      "db.t.updateMany({}, [], { upsert: true, writeConcern: { w: 1 } })",
      { updates: [{ upsert: true }], writeConcern: { w: 1 } },
    ],
    ["db.createUser({ user: 'ann' }, { w: 1 })", { createUser: "ann", writeConcern: { w: 1 } }],
  ])("honours each argument of %s", (text, command) => {
    expect(run(text).sent).toMatchObject([command]);
  });

  it.each([
    ["\n\ndb.t.bulkWrite([])", 3, "db.t.bulkWrite() is not supported"],
    ["db.shutdownServer()", 1, "db.shutdownServer() is not supported"],
    ["load('other.js')", 1, "load() cannot run"],
    ["\nsh.enableSharding('app')", 2, "sh is not defined"],
    ["\ndb.t.insertOne({", 2, "Unexpected end of input"],
    ["quit(3)", 1, "quit(3)"],
    ["\ndb.t.deleteMany({}, { explain: true })", 2, 'db.t.deleteMany() has the option "explain"'],
    ["db.t.update({}, { $set: { n: 1 } }, true)", 1, "db.t.update() has true in place of its options"],
    ["db.t.updateOne({}, { $set: { n: 1 } }, { multi: true })", 1, 'has the option "multi"'],
    ["db.t.updateOne({}, { n: 1 })", 1, "An update needs operators"],
    ["db.t.createIndex({ n: 1 }, {}, 'majority')", 1, "db.t.createIndex() has argument 3"],
    ["db.t.find().sort('n', -1)", 1, "sort() has argument 2"],
    ["db.runCommand({ ping: 1 }, { readPreference: 'secondary' })", 1, "db.runCommand() has argument 2"],
    ["new Long(1, 2)", 1, "Long() has argument 2"],
  ])("names what it cannot run, with the line: %j", (text, line, error) => {
    expect(run(text).result).toEqual({ line, error: expect.stringContaining(error) });
  });
});

describe("init", () => {
  it.each([
    ["init.js", true],
    ["./my scripts", true],
    ["my data.json", true],
    ["db.t.drop()", false],
    ['[{"ping":1}]', false],
    ["// see seed.js", false],
  ])("takes %j for a path: %s", (text, isPath) => {
    expect(isInitPath(text)).toBe(isPath);
  });

  it.each([
    ["[{", "Invalid Extended JSON"],
    ["[1]", "Entry 1 is not a command"],
    ['[{ "name": "Ada" }]', "Entry 1 is not a command"],
  ])("refuses the JSON %s", (text, message) => {
    const send = (): Document => ({ ok: 0, code: 59, errmsg: "no such command" });
    expect(() => runInit([{ file: "a.json", text }], {}, send)).toThrow(message);
  });
});

describe("a scenario", () => {
  const check = (scenario: object): string[] =>
    checkScenario({ name: "x", duration: "60s", ...scenario }, createCatalog()).problems.map(({ code }) => code);
  const db = { name: "db", program: "mongodb", count: 3 };

  it("may check a whole group at its end, and must choose among two", () => {
    const entry = { mongosh: "db.t.findOne()" };
    expect(check({ nodes: [db], finally: [entry] })).toEqual([]);
    expect(check({ nodes: [db, { ...db, name: "other" }], finally: [{ ...entry, node: "db" }] })).toEqual([]);
    expect(check({ nodes: [db, { ...db, name: "other" }], finally: [entry] })).toEqual(["SCENARIO_UNKNOWN_NODE"]);
  });

  it("is refused for a user without a password, and for a fault that cannot act", () => {
    expect(check({ nodes: [{ ...db, config: { user: "root" } }] })).toHaveLength(1);
    const shared = { kind: "shared-disk", node: "db1", of: "db2", at: "1s" };
    expect(check({ nodes: [db], faults: [shared] })).toContain("SCENARIO_FAULT_REFUSED");
    const faults = [{ kind: "mongodb-step-down", at: "1s" }];
    expect(check({ nodes: [{ program: "redis" }], faults })).toEqual(["SCENARIO_FAULT_REFUSED"]);
  });
});
