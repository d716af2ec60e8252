// A stock PostgreSQL as a node. `host` has what touches the real machine, `server` runs it under the kernel, and `protocol` reads its
// wire format.
//
// Models: everything that PostgreSQL does, by running it: locks, isolation levels, deadlocks, timeouts and crash recovery.
// Omits: the time that a statement computes, replicas, and faults of the real files.
//
// An example. The server starts with a table, loses power, and must still have its row:
//
//   nodes:
//     - { name: db, program: postgres, config: { init: "CREATE TABLE t (n int); INSERT INTO t VALUES (1);" } }
//   faults: [{ kind: crash, node: db, at: 2s, for: 1s }]
//   finally: [{ sql: SELECT count(*) FROM t, equals: 1 }]
//
// A *backend* is the real process that serves one connection. Only one process has a *turn* at a time, and it runs until it would
// wait. The seed therefore decides the order of everything. A *call* is a statement with its answer, and `store` lets `races` dump the
// tables and roll them back.
import type { Pack } from "../../../lab/pack/pack.ts";
import type { ProgramDefinition } from "../../../lab/pack/program.ts";
import { defineFailoverIncident } from "../sql/demote.ts";
import { isInitPath } from "../sql/init-path.ts";
import { postgresConfig, type PostgresConfig } from "./config.ts";
import { postgresDemote, postgresSlow, postgresTerminate } from "./faults.ts";
import { describeIgnored } from "./ignored-settings.ts";
import { createAdvisoryLocks } from "./leases.ts";
import { postgresDecoder } from "./protocol/decoder.ts";
import { isCommitDurable } from "./settings.ts";
import type { ServerProcess } from "./server/server-process.ts";
import { refuseFileFaults } from "../../../hosts/node-disk.ts";
import { nameSqlState } from "./error-names.ts";

/** Advice by SQLSTATE, for connection strings that do not fit the node's settings. */
const LOGIN_ADVICE: Readonly<Record<string, string>> = {
  "28000": "config.user",
  "28P01": "config.user and config.password",
  "3D000": "config.database",
};

const server: ProgramDefinition = {
  name: "postgres",
  isServer: true,
  config: postgresConfig,
  isRaw: true,
  isReadyOnListen: true,
  states: { postgres: ["starting", "serving", "stopping"] },
  atEnd: ({ settings }) => (isCommitDurable(settings as PostgresConfig["settings"]) ? "recovers" : "forgets"),
  paths: { keys: ["init", "bin"], isPath: isInitPath },
  isRealProcess: true,
  refuses: refuseFileFaults("PostgreSQL"),
  describeGroup: (nodes) =>
    nodes.length > 1
      ? `The nodes ${nodes.join(", ")} are separate servers, because program: postgres does not replicate. For a standby, run PostgreSQL with the key command, as docs/reference/commands.md shows.`
      : undefined,
  openStore: (running) => (running as Pick<ServerProcess, "openStore">).openStore(),
  findSoftware: async (config) => (await import("./server/program.ts")).describeServer(config),
  load: async (context) => (await import("./server/program.ts")).createPostgres(context),
};

export const postgres: Pack = {
  name: "postgres",
  programs: [server],
  faults: [postgresTerminate, postgresSlow, postgresDemote],
  callErrors: { postgres: { kind: "postgres-terminate" } },
  incidents: [
    defineFailoverIncident(
      "postgres",
      "Close a connection after the SQLSTATE 25006, and do not return it to its pool.",
    ),
  ],
  decoders: [postgresDecoder],
  leases: [createAdvisoryLocks],
  clientLibraries: [
    {
      name: "pg",
      programs: ["postgres"],
      settings: {
        readOnly: "In pg: `client.release(error)`.",
        idle: "In pg: `keepAlive: true, keepAliveInitialDelayMillis: 30000`.",
      },
    },
    { name: "postgres", programs: ["postgres"], settings: { idle: "In Postgres.js: `idle_timeout: 120`." } },
  ],
  drivers: async () => (await import("./drivers.ts")).POSTGRES_DRIVERS,
  notes: {
    "postgres.ignored": ({ node, fields }) => describeIgnored(node, String(fields["setting"])),
    "postgres.error": ({ node, fields: { to, severity, sqlstate, message } }) => {
      const keys = severity === "FATAL" ? LOGIN_ADVICE[String(sqlstate)] : undefined;
      return (
        keys &&
        `${node} refused a connection of ${String(to)}: ${String(message)}. Compare its connection string with ${keys} of ${node}.`
      );
    },
  },
  story: async ({ log, nodes }) => {
    const servers = nodes.filter(({ program, software }) => program === server.name && software !== undefined);
    return servers.length > 0
      ? new (await import("../sql/story.ts")).SqlStory(log, servers, {
          prefix: "postgres",
          code: "sqlstate",
          nameCode: nameSqlState,
        })
      : { triggers: [], on: () => undefined };
  },
};
