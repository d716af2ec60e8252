// Log-ins, calls and faults. MySQL takes seconds to boot, so its tests all have one config.
import { hash } from "node:crypto";
import { describe, expect, it } from "vitest";
import { loadScenarios } from "../../../../src/cli/scenario-files.ts";
import { decodeRecord } from "../../../../src/trace/decoder.ts";
import { createCatalog } from "../../../../src/catalog/catalog.ts";
import { allRight, BURST, explain, grade } from "../../../service/tasks/explain.ts";
import { runStack, server } from "../../http/stack.ts";
import {
  CONFIG,
  createScenario,
  fixture,
  HAS_MARIADB,
  HAS_MYSQL,
  PROGRAMS,
  runInput,
  runWithDatabase,
} from "./database.ts";

const APP = "mysql://app:p%C3%A4'ss@db/test";
const TLS = { ssl: { rejectUnauthorized: false } };
const UUID_PARTS = /^(.{8})(.{4})(.{4})(.{4})(.{12}).*/;
const WHO = "a: SELECT CURRENT_USER()";

describe.each(PROGRAMS)("%s", (program) => {
  it.each<[string, object, string]>([
    [APP, {}, "a: app@%"],
    [APP, { ...TLS, compress: true }, "a: app@%"],
    ["mysql://report:r1@db/test", {}, "a: report@%"],
    ["mysql://app:wrong@db/test", TLS, "a: refused 1045"],
    ["mysql://root@db/other", {}, "a: refused 1049"],
  ])("answers a log-in to %s with %o", async (url, options, line) => {
    const { lines, calls, result } = await runWithDatabase({ program, url, options, steps: [WHO] });
    expect(lines).toEqual([line]);
    const isRefused = line.includes("refused");
    expect(calls.map(({ answered }) => answered?.outcome)).toEqual(isRefused ? ["failed"] : ["ok", "ok"]);
    expect(JSON.stringify(result.notes ?? []).includes("Compare its connection string with config.")).toBe(isRefused);
  });

  it("names the holder of each kind of lock", async () => {
    const steps = [
      "a: BEGIN",
      "a: UPDATE t SET v = 2 WHERE id = 1",
      "b: BEGIN",
      "b: SELECT * FROM t WHERE id > 2 FOR UPDATE",
      "b: DO GET_LOCK('job', 0)",
      "c: UPDATE t SET v = ? WHERE id = 1 <- [3]",
      "d: INSERT INTO t VALUES (9, 9)",
      "e: DO GET_LOCK('job', 9)",
      "f: DO SLEEP(0.3)",
      "b: COMMIT",
      "g: ALTER TABLE t ADD w int",
    ];
    const { calls, story } = await runWithDatabase({ program, steps });
    expect(
      calls.flatMap(({ request, waited }) =>
        waited ? [[request.kind, waited.lock, waited.holder?.request.kind]] : [],
      ),
    ).toEqual([
      ["UPDATE t SET v = ? WHERE id = *", "row", "UPDATE t SET v = * WHERE id = *"],
      ["INSERT INTO t VALUES (*, *)", "gap", "DO GET_LOCK(*, *)"],
      ["DO GET_LOCK(*, *)", "named", "DO GET_LOCK(*, *)"],
      ["ALTER TABLE t ADD w int", "metadata", "UPDATE t SET v = * WHERE id = *"],
    ]);
    expect(story.join("\n")).toContain(
      "app waits in db for a row lock that another of its connections holds: UPDATE t SET v = ?",
    );
  });

  it("gives each statement the fate that the table shows", async () => {
    let id = 10;
    const insert = (session = "a"): string => `${session}: INSERT INTO t VALUES (${id++}, 0)`;
    const steps = [
      insert(),
      "a: BEGIN",
      insert(),
      "a: INSERT INTO t VALUES (1, 0)",
      "a: SAVEPOINT `Sp`",
      insert(),
      "a: ROLLBACK TO SAVEPOINT sp",
      insert(),
      "a: COMMIT AND CHAIN",
      insert(),
      "a: ROLLBACK",
      // Implicit commits, one of them by a statement that fails.
      "a: BEGIN",
      insert(),
      "a: BEGIN",
      insert(),
      "a: CREATE TABLE t (id int)",
      "a: ROLLBACK",
      "a: BEGIN",
      insert(),
      "a: CREATE TEMPORARY TABLE u (id int)",
      "a: CREATE nonsense",
      "a: ROLLBACK",
      "a: SET autocommit = 0",
      insert(),
      "a: ROLLBACK",
      insert(),
      "a: COMMIT",
      insert(),
      "a: SET @@autocommit = ON",
      "a: BEGIN",
      insert(),
      "a: !reset",
      `a: BEGIN; ${insert().slice(3)}; COMMIT; SELECT nonsense; ${insert().slice(3)}`,
      // After a deadlock, its victim is outside any transaction.
      "a: BEGIN",
      "b: BEGIN",
      insert("b"),
      insert(),
      insert(),
      insert(),
      "a: UPDATE t SET v = 2 WHERE id = 1",
      "b: UPDATE t SET v = 2 WHERE id = 2",
      "a: UPDATE t SET v = 3 WHERE id = 2",
      "b: UPDATE t SET v = 3 WHERE id = 1",
      insert("b"),
      "b: ROLLBACK",
      "a: COMMIT",
      "a: SELECT id FROM t WHERE id >= 10",
    ];
    const { statements, lines } = await runWithDatabase({ program, steps });
    const committed = statements
      .flatMap(({ request }) => request.parts ?? [request])
      .flatMap(({ operation, fate }) => (fate?.type === "committed" && /^INSERT.*\((\d+)/.exec(operation)?.[1]) || []);
    expect(`a: ${committed.join(" ")}`).toBe(lines.at(-1));
    expect(committed).toHaveLength(12);
    const conflicts = statements.flatMap(({ answered }) => answered?.conflict ?? []);
    expect(conflicts).toEqual(["duplicate", "deadlock"]);
    const afterDeadlock = statements.findLast(({ request }) => request.operation.startsWith("INSERT"))!;
    expect([afterDeadlock.request.isTentative, statements.at(-2)!.commits?.length]).toEqual([false, 6]);
  });

  it("shows a prepared statement with the values of a query", async () => {
    const table =
      "CREATE TABLE k (a bigint, b double, c varchar(9), d datetime(3), e varbinary(4), f int, g decimal(5, 2), h time, i date)";
    const values = [
      -7,
      0.5,
      "ü'",
      { date: "2030-01-02T03:04:05.678Z" },
      { hex: "00ff" },
      null,
      "1.50",
      "-30:00:01",
      "2030-01-02",
    ];
    const steps = [
      `a: ${table}`,
      `a: INSERT INTO k VALUES (${values.map(() => "?").join(", ")}) <- ${JSON.stringify(values)}`,
    ];
    const { statements, trace } = await runWithDatabase({
      program,
      steps: [...steps, "a: SELECT * FROM k <- []", "a: SELECT * FROM k"],
    });
    const row = ["-7", "0.5", "ü'", "2030-01-02 03:04:05.678000", "\\x00ff", null, "1.50", "-30:00:01", "2030-01-02"];
    expect(statements[1]!.request.details!["parameters"]).toEqual(row);
    expect(statements[2]!.answered!.details).toMatchObject({
      tag: "SELECT 1",
      rows: [row],
      columns: Array.from("abcdefghi"),
    });
    expect(statements[3]!.answered!.details!["rows"]).toEqual([row.with(3, "2030-01-02 03:04:05.678")]);
    const segments = [...trace].filter((record) => record.kind === "sent" && record.type === "tcp.data");
    expect(segments.map((record) => decodeRecord(createCatalog().decoders, trace, record)?.kind).join(" ")).toMatch(
      /^greeting CONNECT connected CREATE OK PREPARE prepared EXECUTE OK PREPARE prepared EXECUTE rows SELECT rows/,
    );
  });

  it("ends the connection of a call with its terminate fault", async () => {
    const faults = [{ kind: `${program}-terminate`, at: { before: "db COMMIT" } }];
    const steps = ["a: BEGIN", "b: DO 0", "a: DELETE FROM t", "a: COMMIT", "b: SELECT COUNT(*) FROM t FOR UPDATE"];
    const { lines } = await runWithDatabase({ program, steps, scenario: { faults } });
    expect(lines).toEqual([expect.stringMatching(/^a: (lost|1927)$/), "b: 2"]);
  });

  it("serves the sql step and the sql entry", async () => {
    const { lines, findings } = await runStack(
      `nodes:
  - ${JSON.stringify({ name: "db", program, config: CONFIG })}
  - { name: api, run: ./api.cjs, after: db }
workload: [{ kind: http, target: "http://api:3000", clients: 1, rounds: 1, database: "${APP}", steps: [
  { request: GET /, keep: { name: cookies.csrf } },
  { sql: "UPDATE t SET v = 7; SELECT v, '{name}' AS name FROM t", keep: { row: "json[0]" } },
  { request: POST /, json: "{row}" }] }]
finally:
  - { sql: "SELECT id, v FROM t ORDER BY id", equals: [{ id: 1, v: 7 }, [2, 7]], wait: 0s }
  - { sql: "SELECT JSON_OBJECT('é', 1)", equals: { é: 1 }, wait: 0s }
  - { sql: "SELECT AVG(v) FROM t", equals: 8, wait: 0s }`,
      { "api.cjs": server(`console.log(body); s.setHeader("set-cookie", "csrf=it%27s%5C; Path=/").end();`) },
    );
    expect(lines.at(-1)).toBe(JSON.stringify({ v: 7, name: "it's\\" }));
    expect(findings).toBe("finally: The final check SELECT AVG(v) FROM t failed: it returned 7.0000; expected 8");
  });
});

it.runIf(HAS_MYSQL)("MySQL names a setting that it does not know", async () => {
  const run = runWithDatabase({ program: "mysql", config: { settings: { max_conections: 5 } } });
  await expect(run).rejects.toThrow(/unknown variable 'max_conections=5'/);
});

describe.runIf(HAS_MYSQL)("caching_sha2_password", () => {
  const steps = [
    "a: CREATE USER late IDENTIFIED BY 'a password of more than twenty bytes'",
    "a: GRANT ALL ON test.* TO late",
  ];
  const late = { ...createScenario({ steps: [WHO] }).nodes[1], name: "late" };

  it.each([TLS, { allowPublicKeyRetrieval: true }])(
    "checks a password that it has not cached, with %o",
    async (options) => {
      const [db, app] = createScenario({ program: "mysql", steps }).nodes;
      const url = "mysql://late:a%20password%20of%20more%20than%20twenty%20bytes@db/test";
      const { env } = createScenario({ steps: [500, WHO], url, options }).nodes[1] as { env: object };
      const input = { name: "late", nodes: [db, app, { ...late, env }], duration: "2s" } as never;
      const first = await runInput(input);
      const second = await runInput(input);
      expect(first.lines).toEqual(["a: late@%"]);
      expect(second.result.digest).toBe(first.result.digest);
    },
  );

  it("follows a change of the user under TLS", async () => {
    const more = ["a: ALTER USER late IDENTIFIED BY 'x'", "a: !user late x", WHO];
    const { lines, calls } = await runWithDatabase({ program: "mysql", options: TLS, steps: [...steps, ...more] });
    expect(lines).toEqual(["a: late@%"]);
    expect(calls.at(-2)!.request.operation).toBe("CONNECT late@test");
    expect(calls[1]!.request.findSecrets!()).toContainEqual({ value: "a password of more than twenty bytes" });
  });

  it("knows the passwords again after a restart", async () => {
    const scenario = { faults: [{ kind: "kill", node: "db", at: "100ms", for: "100ms" }] };
    expect((await runWithDatabase({ program: "mysql", url: APP, steps: [5_000, WHO], scenario })).lines).toEqual([
      "a: app@%",
    ]);
  });
});

describe.runIf(HAS_MARIADB)("a node", () => {
  it("has its own port, database, root password and settings, and a group has separate servers", async () => {
    const config = {
      rootPassword: 123,
      database: "my-shop",
      port: 3307,
      settings: { "transaction-isolation": "READ-COMMITTED", log_bin: true },
    };
    const steps = ["a: DELETE FROM t", "a: SELECT @@tx_isolation, @@log_bin, @@port"];
    const { nodes, ...input } = createScenario({
      steps,
      url: "mysql://root:123@db1:3307/my-shop",
      config,
      scenario: { finally: [] },
    });
    const finals = [0, 2].map((equals, i) => ({
      sql: "SELECT COUNT(*) FROM t",
      node: `db${i + 1}`,
      equals,
      wait: "1s",
    }));
    const { lines, result } = await runInput({
      ...input,
      nodes: [{ ...nodes[0], count: 2 }, nodes[1]],
      finally: finals,
    } as never);
    expect([lines, result.outcome]).toEqual([["a: READ-COMMITTED,1,3307"], "holds"]);
  });

  it("refuses a setting that the server does not know", async () => {
    await expect(runWithDatabase({ config: { settings: { max_conections: 5 } } })).rejects.toThrow(
      /unknown variable 'max_conections=5'/,
    );
  });

  it("shows the request and line of each statement behind a pool", async () => {
    const api = { name: "api", run: fixture("lines.cjs"), env: { FRAMEWORK: "express" }, after: "db" };
    const run = await explain({ nodes: [{ name: "db", program: "mariadb", config: CONFIG }, api, BURST] });
    expect(grade(run)).toEqual(allRight("pool prepared client shared outer inner"));
  });
});

it.runIf(HAS_MYSQL)("gives each node of MySQL a UUID of its own", async () => {
  const nodes = [{ name: "db", count: 2, program: "mysql" }];
  const checks = ["db1", "db2"].map((node) => ({
    sql: "SELECT @@server_uuid",
    node,
    equals: hash("sha256", node).replace(UUID_PARTS, "$1-$2-$3-$4-$5"),
  }));
  const { result } = await runInput({ name: "uuids", nodes, finally: checks });
  expect(result.outcome).toBe("holds");
});

it.runIf(HAS_MYSQL)(
  "lets a replica connect although it asks for TLS, and catch up after a restart of its source and its own power loss",
  async () => {
    const [loaded] = await loadScenarios(["test/soak/servers/mysql-replicas.yaml"]);
    const faults = [
      { kind: "partition", shape: "isolate", node: "replica", at: "500ms", for: "3s" },
      { kind: "kill", node: "db", at: "3s", for: "100ms" },
      { kind: "crash", node: "replica", at: "400ms", for: "50ms" },
    ] as const;
    const { result } = await runInput({ ...loaded!.input, faults: [...faults] });
    expect(result.outcome).toBe("holds");
  },
);
