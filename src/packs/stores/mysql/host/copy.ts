// Copies a real database of MySQL or MariaDB into scripts for `init`. Omits: accounts, events, and the history of versioned tables.
import { createTextPart, type StoreCopier, type StorePart, type Wire } from "../../../../hosts/store-copy.ts";
import { DEFAULT_PORT } from "../config.ts";
import { quoteName, quoteText } from "../protocol/dialect.ts";
import { COMMAND, encodeInteger, encodePacket, PacketParser } from "../protocol/packets.ts";
import { SimpleSession } from "../protocol/simple-session.ts";
import { parseCopy } from "./copy-rows.ts";
import { decodeUtf8, encodeUtf8 } from "../../../../data/utf8.ts";

type Row = (string | null)[];
type Query = (sql: string) => Promise<Row[]>;

const ER_BAD_DB_ERROR = 1049;
const BINARY_TYPE = /binary|blob|^bit$|geom|point|linestring|polygon|vector/;
const ROWS_PER_INSERT = 500;
const SETTINGS = "SET NAMES utf8mb4, time_zone = '+00:00', sql_mode = 'NO_AUTO_VALUE_ON_ZERO'";
/** MySQL 8 keeps the sizes of tables for a day, unless a session asks for new ones. */
const BEGIN = `${SETTINGS}, lock_wait_timeout = 2 /*!80003 , information_schema_stats_expiry = 0 */; START TRANSACTION READ ONLY; SELECT VERSION()`;
/**
 * InnoDB notes the second of each table's last commit. That is a stamp once the second is over, since another commit could still
 * fall into it. A sequence of MariaDB is a table with one row, and comes before the tables whose defaults use it.
 */
const TABLES = `SELECT table_name, data_length,
  IF(engine = 'InnoDB' AND table_type <> 'SEQUENCE' AND (update_time IS NULL OR update_time < NOW(3) - INTERVAL 1.1 SECOND),
    CONCAT_WS(':', create_time, update_time, auto_increment, table_rows = 0, index_length), NULL), table_type
  FROM information_schema.tables WHERE table_schema = DATABASE() AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED', 'SEQUENCE')
  ORDER BY table_type <> 'SEQUENCE', 1`;
const EVENTS = "SELECT event_name FROM information_schema.events WHERE event_schema = DATABASE()";
const COLUMNS = `SELECT table_name, column_name, data_type, column_key FROM information_schema.columns
  WHERE table_schema = DATABASE() AND extra NOT REGEXP '(VIRTUAL|STORED) GENERATED' ORDER BY ordinal_position`;
const PROGRAMS = `SELECT routine_type, routine_name FROM information_schema.routines WHERE routine_schema = DATABASE() ORDER BY 2`;
const VIEWS = `SELECT 'VIEW', table_name FROM information_schema.views WHERE table_schema = DATABASE() ORDER BY 2`;
const TRIGGERS = `SELECT 'TRIGGER', trigger_name FROM information_schema.triggers WHERE trigger_schema = DATABASE() ORDER BY action_order, 2`;

export const mysqlCopier: StoreCopier = {
  extension: "sql",
  port: DEFAULT_PORT,
  parse: parseCopy,
  async list(wire, { user = "root", password, database }) {
    const session = new SimpleSession({ user, password, database });
    const query: Query = (sql) => exchange(wire, session, sql);
    if (wire.needsTls) await startTls(wire, session);
    let version: string;
    try {
      version = (await query(BEGIN))[0]?.[0] ?? "";
    } catch (error) {
      if (session.result.error?.errno === ER_BAD_DB_ERROR) return undefined;
      throw error;
    }
    wire.farewell = encodePacket(0, encodeInteger(COMMAND.quit, 1));
    const head = `USE ${encodeUtf8(quoteName(database))};\n${SETTINGS}, foreign_key_checks = 0;\n`;
    const columns = await query(COLUMNS);
    const listed = await query(TABLES);
    const tables = listed.map((row) => {
      const own = columns.filter(([table]) => table === row[0]);
      return createTablePart(row, own, { query, head });
    });
    const { objects, hidden } = await readObjects(query);
    const omitted = [
      ...hidden,
      ...(await query(EVENTS)).map(([name]) => `event ${name ?? ""}`),
      ...listed.flatMap(([name, , , type]) => (type === "SYSTEM VERSIONED" ? `history of ${name ?? ""}` : [])),
    ];
    return {
      omitted: omitted.map(decodeUtf8),
      program: version.includes("MariaDB") ? "mariadb" : "mysql",
      parts: [
        ...tables,
        createTextPart(objects === "" ? "" : `${head}SET sql_mode = DEFAULT;\nDELIMITER ;;\n${objects}DELIMITER ;\n`),
      ],
    };
  },
  configure(logins) {
    const [{ user = "root", password = "", database }] = logins;
    // The account of the tests may have had privileges on further databases.
    const statements = logins.flatMap((login) => {
      const account = `${quoteText(login.user ?? user)}@'%'`;
      const options = `IDENTIFIED BY ${quoteText(login.password ?? "")}`;
      const creation = [
        `CREATE DATABASE IF NOT EXISTS ${quoteName(login.database)};`,
        `CREATE USER IF NOT EXISTS ${account} ${options};`,
      ];
      return [...(login === logins[0] ? [] : creation), `GRANT ALL ON *.* TO ${account};`];
    });
    return { user, password, database, init: [...new Set(statements)] };
  },
};

async function startTls(wire: Wire, session: SimpleSession): Promise<void> {
  const parser = new PacketParser();
  let greeting = parser.next();
  for (; greeting === undefined; greeting = parser.next()) parser.push(await wire.receive());
  wire.send(session.requestTls());
  await wire.startTls();
  session.write(encodePacket(greeting.sequence, greeting.payload));
}

/** @param sql  Bytes. */
async function exchange(wire: Wire, session: SimpleSession, sql: string): Promise<Row[]> {
  session.query(Buffer.from(sql, "latin1"));
  while (!session.isIdle) {
    wire.send(session.read(Infinity));
    session.write(await wire.receive());
  }
  const { rows, error } = session.result;
  if (error !== undefined) throw new Error(error.message);
  return rows;
}

function createTablePart(
  [table, bytes, stamp]: Row,
  columns: readonly Row[],
  { query, head }: { readonly query: Query; readonly head: string },
): StorePart {
  const name = quoteName(table ?? "");
  const names = columns.map(([, column]) => quoteName(column ?? "")).join(", ");
  const isBinary = columns.map(([, , type]) => BINARY_TYPE.test(type ?? ""));
  const keys = columns.flatMap(([, , , key], i) => (key === "PRI" ? i : []));
  const formatValue = (value: string | null, i: number): string => {
    if (value === null) return "NULL";
    return isBinary[i] === true ? `X'${Buffer.from(value, "latin1").toString("hex")}'` : quoteText(value);
  };
  return {
    table: decodeUtf8(table ?? ""),
    bytes: Number(bytes),
    readStamp: () => Promise.resolve(stamp?.concat(names)),
    async read() {
      // The definition has the next value of AUTO_INCREMENT.
      const lines = [`${(await query(`SHOW CREATE TABLE ${name}`))[0]?.[1] ?? ""};\n`];
      const rows = await query(`SELECT ${names} FROM ${name}`);
      for (let at = 0; at < rows.length; at += ROWS_PER_INSERT) {
        const tuples = rows.slice(at, at + ROWS_PER_INSERT).map((row) => `(${row.map(formatValue).join(", ")})`);
        lines.push(`INSERT INTO ${name} (${names}) VALUES\n${tuples.join(",\n")};\n`);
      }
      return { text: head + lines.join(""), ids: keys.length === 1 ? rows.map((row) => row[keys[0] ?? 0] ?? "") : [] };
    },
  };
}

/** The definitions of routines, views and triggers, without the accounts that defined them, and the names of those that this account may not read. */
async function readObjects(query: Query): Promise<{ readonly objects: string; readonly hidden: readonly string[] }> {
  const hidden: string[] = [];
  const definitions: { readonly type: string; readonly name: string; readonly sql: string }[] = [];
  for (const listing of [PROGRAMS, VIEWS, TRIGGERS])
    for (const [type, name] of await query(listing)) {
      const [row = []] = await query(`SHOW CREATE ${type ?? ""} ${quoteName(name ?? "")}`).catch(() => []);
      const sql = row[type === "VIEW" ? 1 : 2]?.replace(/ DEFINER=`[^`]*`(@`[^`]*`)?/, "");
      if (sql === undefined) hidden.push(`${type?.toLowerCase() ?? ""} ${name ?? ""}`);
      else definitions.push({ type: type ?? "", name: quoteName(name ?? ""), sql });
    }
  // A view must follow the views that it selects from.
  const ordered = new Set<(typeof definitions)[number]>();
  const visited = new Set<unknown>();
  const visit = (definition: (typeof definitions)[number]): void => {
    if (visited.has(definition)) return;
    visited.add(definition);
    definitions.filter(({ type, name }) => type === "VIEW" && definition.sql.includes(name)).forEach(visit);
    ordered.add(definition);
  };
  definitions.forEach(visit);
  return { objects: [...ordered].map(({ sql }) => `${sql}\n;;\n`).join(""), hidden };
}
