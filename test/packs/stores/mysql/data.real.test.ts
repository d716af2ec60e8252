// The data of a server: its init scripts, and its store for `serializable`.
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { runReliably } from "../../../../src/lab/run/run-reliably.ts";
import { followScript } from "../../../../src/races/scripted-client.ts";
import { List } from "../../../../src/search/strategies/pairs/list.ts";
import type { Testbed } from "../../../../src/races/testbed.ts";
import { listChanges } from "../../../../src/races/stores.ts";
import { faultline, testFolder } from "../../../e2e/run-cli.ts";
import { project } from "../../../lab/stack/project.ts";
import { findServer } from "../../../hosts/threaded/installed.ts";
import { CONFIG, fixture, HAS_MARIADB, PROGRAMS, runWithDatabase } from "./database.ts";

const folder = testFolder();

describe.runIf(HAS_MARIADB)("init", () => {
  const DUMP = `/*M!999999\\- enable the sandbox mode */
-- MariaDB dump 10.19
/*!40101 SET NAMES utf8mb4 */;
/*!40103 SET TIME_ZONE='+00:00' */;
CREATE TABLE \`files\` (\`name\` text, \`data\` blob);
LOCK TABLES \`files\` WRITE;
INSERT INTO \`files\` VALUES ('\xc3\xa9;\\'',_binary '\xff\\0;');
UNLOCK TABLES;
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=\`root\`@\`localhost\`*/ /*!50003 TRIGGER named BEFORE INSERT ON files FOR EACH ROW BEGIN
  SET NEW.name = CONCAT(NEW.name, ';'); SET NEW.data = 'A';
END */;;
DELIMITER ;
`;

  it("runs a folder with a dump, a packed file and a file of Windows, and then text", async () => {
    const path = (name: string): string => join(folder.path, name);
    writeFileSync(path("1-dump.sql"), DUMP, "latin1");
    writeFileSync(path("2.sql.gz"), gzipSync("INSERT INTO files (name) VALUES ('ü') # the end"));
    writeFileSync(path("10.sql"), "\ufeffuse test\r\nINSERT INTO files (name) VALUES ('ö');\r\n", "utf16le");
    const init = [folder.path, "INSERT INTO files (name) VALUES ('ä')"];
    const { lines } = await runWithDatabase({ config: { init }, steps: ["a: SELECT name, HEX(data) FROM files"] });
    expect(lines).toEqual(["a: é;',FF003B ü;,41 ö;,41 ä;,41"]);
  });

  it.each([
    [
      "DO 1;\n\n-- A table.\nCREATE TABLE u (\n  id int,\n  nonsense\n);",
      /bad\.sql:7\b[^]*Syntax error near '\)' \(error 1064\)/,
    ],
    ["DO 1;\nCREATE DATABASE test;", /bad\.sql:2\b[^]*error 1007.*Write IF NOT EXISTS/],
    ["source more.sql", /bad\.sql:1\b[^]*List more\.sql in init/],
  ])("names the line of the error in %j", async (sql, message) => {
    const init = join(folder.path, folder.write("bad.sql", sql));
    await expect(runWithDatabase({ config: { init } })).rejects.toThrow(message);
  });
});

describe.each(PROGRAMS)("the store of %s", (program) => {
  const { load } = project({ "idle.mjs": 'import { createServer } from "node:http"; createServer().listen(80);' });
  const SCHEMA = [
    `CREATE DATABASE other; CREATE TABLE other.log (n int, at timestamp(3) DEFAULT NOW(3) ON UPDATE NOW(3));
    CREATE TABLE Line (id int AUTO_INCREMENT PRIMARY KEY, t text, size int AS (LENGTH(t)) STORED, doc json, f float, b blob, bits bit(9), e enum('2', '1'));
    CREATE TABLE part (line int, k binary(2), n tinyint AUTO_INCREMENT UNIQUE, PRIMARY KEY (line, k), FOREIGN KEY (line) REFERENCES Line (id) ON DELETE CASCADE)`,
    "CREATE TRIGGER counted AFTER INSERT ON Line FOR EACH ROW INSERT INTO other.log (n) VALUES (1)",
    String.raw`INSERT INTO Line (t, doc, f, b, bits, e) VALUES ('it''s "ü😀" \\', JSON_OBJECT('a', 1.5), 1.2345678, X'00ff', 257, '1'), (NULL, 'null', NULL, '', 0, NULL);
    INSERT INTO part (line, k) VALUES (1, X'00ff'), (2, X'00ff')`,
  ];
  // The insert shows the counters, and that the trigger is back.
  const CONTENT = `INSERT INTO Line () VALUES (); INSERT INTO part (line, k) VALUES (2, 'ab');
    SELECT CONCAT_WS('|', id, t, size, doc, f + 0e0, HEX(b), bits + 0, e) AS x FROM Line UNION ALL SELECT CONCAT_WS('|', line, HEX(k), n) FROM part
    UNION ALL SELECT CONCAT(COUNT(*), MIN(at)) FROM other.log`;

  it("shows each change, and brings back every row, counter and trigger", async () => {
    const loaded = await load(`
      nodes: [${JSON.stringify({ name: "db", program, config: CONFIG })}, { name: api, run: ./idle.mjs, after: db }]
      workload: [{ kind: http, target: "http://api", database: "mysql://root@db/test", steps: [{ request: GET / }] }]`);
    const seen: Record<string, unknown> = {};
    function* run(testbed: Testbed) {
      const send = (sql: string) => testbed.advance({ sql }, 1);
      for (const sql of SCHEMA) yield* send(sql);
      const before = yield* testbed.takeCheckpoint();
      seen["before"] = (yield* send(CONTENT)).body;
      yield* testbed.rollBack(before);
      yield* testbed.stores.markIds();
      yield* send("DELETE FROM Line WHERE id = 1; UPDATE Line SET e = '2'; INSERT INTO Line (t) VALUES ('y')");
      const { dumps } = yield* testbed.takeCheckpoint();
      seen["changes"] = listChanges(before.dumps, dumps)
        .map(({ type, location, column = "" }) => `${type} ${location} ${column}`.trim())
        .sort();
      seen["ids"] = [...dumps.values()].flatMap(({ issuedIds = [] }) => issuedIds);
      yield* testbed.rollBack(before);
      seen["after"] = (yield* send(CONTENT)).body;
      yield* send("ALTER TABLE t ADD late int");
      seen["failed"] = yield* testbed.stores.restore(before.dumps);
    }
    const { result } = await runReliably((await List.load(loaded)).testbedScenario, {
      seed: "1",
      extensions: [followScript({ endsRun: true, run })],
    });
    expect(result.error).toBeUndefined();
    expect(JSON.stringify(seen["before"])).toContain("1.2345677614212036|00FF|257|1");
    expect(seen).toEqual({
      before: seen["after"],
      after: seen["before"],
      changes: ["gone Line", "gone part", "new Line", "new log", "set Line e"],
      ids: [expect.stringMatching(/^700\d0003$/)],
      failed: "db",
    });
  });
});

it.runIf(HAS_MARIADB)("explore finds a lost update with serializable alone, and shows its lines", () => {
  const args = ["explore", fixture("lost-update.yaml"), "--runs", "1", "--workers", "1"];
  const { stdout, code } = faultline(folder.path, args, { FAULTLINE_MARIADB: dirname(findServer("mariadb")!) });
  expect(stdout).toContain("Lost update in POST /transfers: accounts id=1 balance is 970 instead of 940");
  expect(stdout).toMatch(/both read balance 1000 in accounts at bank\.mjs:14\.[^]*wrote 970 over it at bank\.mjs:17\./);
  expect(code).toBe(1);
});
