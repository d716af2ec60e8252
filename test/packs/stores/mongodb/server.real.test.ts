import { describe, expect, it } from "vitest";
import { hasServer } from "../../../hosts/threaded/installed.ts";
import { fixture, runWithDatabase } from "./database.ts";

const COUNT = "t.countDocuments()";
const BEGIN = "session.startTransaction()";
const increment = (id: number, options = "{}"): string =>
  `t.updateOne({ _id: ${id} }, { $inc: { n: 1 } }, ${options}).then(() => {})`;

describe.runIf(hasServer("mongodb"))("MongoDB alone", () => {
  it("accepts the usual connection strings", async () => {
    const urls = [
      "db",
      "DB:27017/?replicaSet=rs0",
      "db/?directConnection=true",
      "db/?tls=true",
      "db/?compressors=zlib",
    ];
    const count = (url: string): string =>
      `client.constructor.connect("mongodb://${url}").then((own) => own.db("test").collection("t").countDocuments().finally(() => own.close()))`;
    const { lines, calls } = await runWithDatabase({ steps: urls.map(count) });
    expect(lines).toEqual(urls.map(() => "2"));
    expect(
      calls.filter(({ request }) => request.isHandshake !== true).map(({ answered }) => answered?.outcome),
    ).toEqual(urls.map(() => "ok"));
  });

  it("is ended by SIGTERM before it has a handler, and starts again", async () => {
    const faults = [
      { kind: "kill", node: "db", at: "1s", for: "1s" },
      { kind: "stop", node: "db", at: "2.0001s", for: "1s" },
    ];
    const finals = [{ mongosh: "db.t.countDocuments()", equals: 2, wait: "20s" }];
    const { result } = await runWithDatabase({ scenario: { faults, finally: finals } });
    expect(result.outcome).toBe("holds");
  });

  it("has the users, the port and the data of its settings", async () => {
    const config = {
      user: "root",
      password: 1234,
      database: "shop",
      port: 27_018,
      replicaSet: "own",
      init: fixture("initdb"),
    };
    const finals = [
      { mongosh: "db.t.findOne({ _id: 1 })", equals: { big: { $number: "9007199254740993" } }, wait: "1ms" },
    ];
    const run = (login: string, query = "") =>
      runWithDatabase({
        config: { ...config, settings: { transactionLifetimeLimitSeconds: 7 } },
        url: `mongodb://${login}db:27018/shop?replicaSet=own${query}`,
        steps: [
          "t.find({}, { projection: { big: 0 } }).toArray()",
          "db.admin().command({ getParameter: 1, transactionLifetimeLimitSeconds: 1 }).then((all) => all.transactionLifetimeLimitSeconds)",
        ],
        scenario: { finally: finals },
      });
    const data = '[{"_id":1,"mail":"a","at":"2020-01-02T03:04:05.000Z"},{"_id":"65f1c0ffee0123456789abcd","mail":"b"}]';
    const root = await run("root:1234@", "&authSource=admin");
    expect([root.lines, root.result.outcome]).toEqual([[data, "7"], "holds"]);
    expect((await run("app:p%C3%A4ss@")).lines).toEqual([data, "error Unauthorized"]);
    const wrong = await run("root:1234@");
    expect(wrong.lines[0]).toBe("error AuthenticationFailed");
    expect(wrong.result.notes).toEqual([expect.stringContaining("authSource=admin")]);
  });

  it("names the line of a script that the server rejects", async () => {
    const init = "db.t.insertOne({ _id: 1 });\ndb.t.insertOne({ _id: 1 });";
    await expect(runWithDatabase({ config: { init } })).rejects.toThrow(/config\.init:2:1 MONGODB_INIT: E11000/);
  });

  it("names a parameter that it does not have", async () => {
    await expect(runWithDatabase({ config: { settings: { noSuchThing: 1 } } })).rejects.toThrow(/noSuchThing/);
  });

  it("links a transaction with its commit, and with the write that waits for it", async () => {
    const { calls, story } = await runWithDatabase({
      steps: [
        BEGIN,
        increment(1, "{ session }"),
        "t.findOne({ _id: 2 }, { session }).then(() => {})",
        increment(2),
        `void ${increment(1)}`,
        100,
        "session.commitTransaction()",
        300,
      ],
    });
    const [inside, read, free, waiter, commit] = calls.filter(({ request }) => request.isHandshake !== true);
    expect(commit!.port).not.toBe(inside!.port);
    expect(commit!.commits).toEqual([inside, read]);
    expect([free!.waited, waiter!.waited?.holder]).toEqual([undefined, read]);
    expect(story).toContain(
      "c1 waits in db for a document that a transaction of c1 holds: update t { _id: ? } { $inc: { n: ? } }",
    );
  });

  it.each(["kill", "stop", "crash"])(
    "keeps acknowledged writes over a %s, and drops an open transaction",
    async (kind) => {
      const { lines, roles } = await runWithDatabase({
        steps: [increment(1), BEGIN, increment(2, "{ session }"), 1_000, "t.find().sort({ _id: 1 }).toArray()"],
        scenario: { faults: [{ kind, node: "db", at: "500ms", for: "100ms" }] },
      });
      expect(lines).toEqual(['[{"_id":1,"n":2},{"_id":2,"n":1}]']);
      expect([roles[0], roles.at(-1)]).toEqual(["db primary", "db primary"]);
    },
  );

  it("loses a write that is not in its journal to a power loss", async () => {
    const run = async (writeConcern: string): Promise<string[]> => {
      const faults = [{ kind: "crash", node: "db", at: { answered: "db insert t" }, for: "100ms" }];
      const steps = [`t.insertOne({}, { writeConcern: ${writeConcern} }).then(() => {})`, 500, COUNT];
      return (await runWithDatabase({ steps, scenario: { faults } })).lines;
    };
    expect([await run("{ w: 1 }"), await run("{ w: 1, j: true }")]).toEqual([["2"], ["3"]]);
  });

  it("elects itself again after a step-down, and lets upserts overlap under stalls", async () => {
    const upserts =
      "Promise.all([1, 2, 3, 4].map(() => t.updateOne({ key: KEY }, { $inc: { n: 1 } }, { upsert: true }))).then(() => {})";
    const steps = [200, ...Array.from({ length: 20 }, (_, i) => upserts.replace("KEY", `${i}`)), COUNT];
    const faults = [
      { kind: "mongodb-step-down", at: "100ms", freeze: "1s" },
      { kind: "mongodb-stalls", at: "0s", share: "10%" },
    ];
    const { lines, roles } = await runWithDatabase({ steps, scenario: { faults } });
    expect(roles).toEqual(["db primary", "db secondary", "db primary"]);
    expect(Number(lines[0])).toBeGreaterThan(22);
  });

  it("judges the entries of finally", async () => {
    const entries = [
      { mongosh: "db.t.find({}, { n: 1 }).sort({ _id: -1 })", equals: [{ _id: 2 }, { _id: 1, n: 2 }], name: "all" },
      { mongosh: "[[2, 1], [1, 2]]", sameAs: "all" },
      { mongosh: "db.t.countDocuments()", equals: 3 },
      { mongosh: "db.t.findOne().n === 1" },
      { mongosh: "try { db.t.insertOne({ _id: 1 }) } catch ({ code }) { code }", equals: 11_000 },
      { mongosh: "db.t.mapReduce()" },
    ];
    const scenario = { finally: entries.map((entry) => ({ ...entry, wait: "1ms" })) };
    const { records } = await runWithDatabase({ steps: [increment(1)], scenario });
    const results = records.flatMap((one) =>
      one.kind === "point" && one.name === "finally.result" ? [one.fields] : [],
    );
    expect(results).toMatchObject([
      { holds: true, rows: "[[2,1],[1,2]]" },
      { holds: true, rows: "[[2,1],[1,2]]" },
      { holds: false, message: "it returned 2; expected 3" },
      { holds: false, message: "it returned false" },
      { holds: true },
      { holds: false, message: expect.stringContaining("db.t.mapReduce() is not supported") },
    ]);
  });
});
