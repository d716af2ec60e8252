// A stock MySQL or MariaDB as a node. `server` sets it up and watches it, `protocol` reads its wire format, and `store` its tables.
//
// Models: everything that the server does, by running it: locks, isolation levels, deadlocks, timeouts, events and crash recovery.
// Omits: replication, compression, and the X protocol.
//
// An example. The server starts with a table, loses power, and must still have its row:
//
//   nodes:
//     - { name: db, program: mariadb, config: { database: shop, init: "CREATE TABLE t (n int); INSERT INTO t VALUES (1);" } }
//   faults: [{ kind: crash, node: db, at: 2s, for: 1s }]
//   finally: [{ sql: SELECT count(*) FROM t, equals: 1 }]
//
// The pack `threaded` runs the server. A *session* is one connection, and a *call* is a statement with its answer. A *stall* lets
// the statements of several sessions overlap inside the server.
import type { NoteWriter, Pack } from "../../../lab/pack/pack.ts";
import type { ProgramDefinition } from "../../../lab/pack/program.ts";
import { defineFailoverIncident } from "../sql/demote.ts";
import { isInitPath } from "../sql/init-path.ts";
import { defineServer } from "../../../hosts/threaded/define-server.ts";
import { mysqlConfig, type MysqlConfig } from "./config.ts";
import { mariadbDemote, mysqlDemote, mariadbTerminate, mysqlTerminate, mariadbStalls, mysqlStalls } from "./faults.ts";
import { createNamedLocks } from "./leases.ts";
import { mysqlDecoder } from "./protocol/decoder.ts";
import { isCommitDurable } from "./settings.ts";
import { nameErrorNumber } from "./error-names.ts";

const PROGRAMS = ["mysql", "mariadb"] as const;

/** Advice by the number of the error, for connection strings that do not fit the node's settings. */
const LOGIN_ADVICE: Readonly<Record<number, string>> = {
  1044: "config.user and config.database",
  1045: "config.user, config.password and config.rootPassword",
  1049: "config.database",
};

function defineProgram(name: (typeof PROGRAMS)[number]): ProgramDefinition {
  return defineServer(
    {
      name,
      config: mysqlConfig,
      states: {},
      atEnd: ({ settings }) => (isCommitDurable(settings as MysqlConfig["settings"]) ? "recovers" : "forgets"),
      paths: { keys: ["init"], isPath: isInitPath },
      hasStore: true,
    },
    async () => (await import("./server/kinds.ts"))[`${name}Kind`],
  );
}

const describeRefusal: NoteWriter = ({ node, fields: { to, errno, message, isLogin } }) => {
  // A driver that may not fetch the server's key hangs up when the quick check of its password fails.
  if (isLogin === true && errno === 1158)
    return `${String(to)} closed the connection while it logged in to ${node}. If no fault caused that, compare its password with the config of ${node}.`;
  const start = `${node} refused a connection of ${String(to)}: ${String(message).replace(/\.$/, "")}.`;
  if (isLogin !== true) return undefined;
  // The package mysql knows only mysql_native_password.
  if (errno === 1251) return `${start} Use the package mysql2, or give the account the plugin mysql_native_password.`;
  const keys = LOGIN_ADVICE[Number(errno)];
  return keys && `${start} Compare its connection string with ${keys} of ${node}.`;
};

export const mysql: Pack = {
  name: "mysql",
  programs: PROGRAMS.map(defineProgram),
  faults: [mysqlTerminate, mariadbTerminate, mysqlStalls, mariadbStalls, mysqlDemote, mariadbDemote],
  callErrors: { mysql: { kind: "mysql-terminate" }, mariadb: { kind: "mariadb-terminate" } },
  incidents: PROGRAMS.map((program) =>
    defineFailoverIncident(program, "Close a connection after the error 1290, and do not return it to its pool."),
  ),
  decoders: [mysqlDecoder],
  leases: [createNamedLocks],
  clientLibraries: [
    {
      name: "mysql2",
      programs: ["mysql", "mariadb"],
      settings: { readOnly: "In mysql2: `connection.destroy()`.", idle: "In mysql2: `keepAliveInitialDelay: 30000`." },
    },
  ],
  drivers: async () => (await import("./drivers.ts")).MYSQL_DRIVERS,
  notes: { "mysql.error": describeRefusal },
  story: async ({ log, nodes }) => {
    const servers = nodes.filter(
      ({ program, software }) => PROGRAMS.some((name) => name === program) && software !== undefined,
    );
    return servers.length > 0
      ? new (await import("../sql/story.ts")).SqlStory(log, servers, {
          prefix: "mysql",
          code: "errno",
          nameCode: nameErrorNumber,
        })
      : { triggers: [], on: () => undefined };
  },
};
