// The command lines and installers of the two servers.
// oxlint-disable-next-line no-restricted-imports -- A hash is the same on every machine.
import { hash } from "node:crypto";
import {
  BASE_FOLDER,
  DATA_FOLDER,
  type Bench,
  type Installer,
  type ServerKind,
  type Software,
} from "../../../../hosts/threaded/server-kind.ts";
import { DEFAULT_PORT, type MysqlConfig } from "../config.ts";
import { readSystemTables } from "../host/system-tables.ts";
import { formatOptions, selectForInstaller, type Settings } from "../settings.ts";
import { MysqlHooks } from "./hooks.ts";
import { CREATE_OPERATOR, initializeServer, readScripts } from "./initialize.ts";
import { fillPasswordCache, listPasswords } from "./password-cache.ts";

const LEAD_MS = 5_000;
const FOLDERS = { db: null, tmp: null };
const PLACES = [
  // It must come first.
  "--no-defaults",
  `--basedir=${BASE_FOLDER}`,
  ...Object.entries({ datadir: "db", tmpdir: "tmp", socket: "socket", "pid-file": "pid" }).map(
    ([name, path]) => `--${name}=${DATA_FOLDER}/${path}`,
  ),
];
/** Settings that a scenario may change. Most of them shrink the memory and the files that each run copies. */
const DEFAULTS: Settings = {
  character_set_server: "utf8mb4",
  secure_file_priv: `${DATA_FOLDER}/tmp`,
  innodb_buffer_pool_size: "32M",
  performance_schema: "OFF",
};
/** Docker's images load all time zones. Drivers and ORMs name only this one. */
const ADD_UTC = [
  "INSERT INTO mysql.time_zone VALUES (1, 'N')",
  "INSERT INTO mysql.time_zone_name VALUES ('UTC', 1), ('Etc/UTC', 1)",
  "INSERT INTO mysql.time_zone_transition_type VALUES (1, 0, 0, 0, 'UTC')",
];
const FIRST_STATEMENTS = [...ADD_UTC, ...CREATE_OPERATOR].map((sql) => `${sql};\n`).join("");

interface Flavour {
  readonly software: Software;
  readonly defaults: Settings;
  readonly cachesPasswords: boolean;
  readonly createInstaller: (args: readonly string[], base: string) => Installer;
}

export const mysqlKind = defineKind({
  software: {
    program: "mysql",
    title: "MySQL",
    commands: ["mysqld"],
    variable: "FAULTLINE_MYSQL",
    install: "conda-forge's mysql-server, or the packages of dev.mysql.com",
    versionMin: "8.0.30",
    parseVersion: (output) => (output.includes("MariaDB") ? undefined : /\bVer (\d+\.\d+\.\d+)/.exec(output)?.[1]),
  },
  defaults: {
    loose_mysqlx: "OFF",
    tls_version: "",
    auto_generate_certs: "OFF",
    sha256_password_auto_generate_rsa_keys: "OFF",
    innodb_redo_log_capacity: "8M",
    innodb_doublewrite: "OFF",
    log_bin: false,
  },
  cachesPasswords: true,
  createInstaller: (args) => ({
    args: [...args, "--initialize-insecure", `--init-file=${DATA_FOLDER}/first.sql`],
    files: { ...FOLDERS, "first.sql": FIRST_STATEMENTS },
  }),
});

export const mariadbKind = defineKind({
  software: {
    program: "mariadb",
    title: "MariaDB",
    commands: ["mariadbd"],
    variable: "FAULTLINE_MARIADB",
    install: "apt install mariadb-server",
    versionMin: "10.6",
    parseVersion: (output) => /\bVer (\d+\.\d+\.\d+)-MariaDB/.exec(output)?.[1],
  },
  defaults: { innodb_log_file_size: "8M", key_buffer_size: "1M", aria_pagecache_buffer_size: "4M", ssl: false },
  cachesPasswords: false,
  createInstaller: (args, base) => ({
    args: [...args, "--bootstrap"],
    files: FOLDERS,
    readInput: () =>
      [
        "CREATE DATABASE IF NOT EXISTS mysql;\nUSE mysql;\nSET @auth_root_socket = NULL;",
        readSystemTables(base),
        // The accounts without a password are for the addresses of the real machine.
        "DELETE FROM mysql.global_priv WHERE host <> 'localhost';\nFLUSH PRIVILEGES;",
        FIRST_STATEMENTS,
      ].join("\n"),
  }),
});

/** All nodes start from one empty database, whose UUID they would share. A replica refuses a source with its own. */
function formatUuidFile(node: string): string {
  const uuid = hash("sha256", node).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, "$1-$2-$3-$4-$5");
  return `[auto]\nserver-uuid=${uuid}\n`;
}

function defineKind({ software, defaults, cachesPasswords, createInstaller }: Flavour): ServerKind<MysqlConfig> {
  const { program } = software;
  const formatArguments = (settings: Settings = {}): string[] => [
    ...PLACES,
    ...formatOptions({ ...DEFAULTS, ...defaults }, settings),
  ];
  return {
    software,
    createSetup({ config, nodes, base, onFile }) {
      const { user, password, rootPassword, database, port = DEFAULT_PORT, settings } = config;
      const scripts = readScripts(program, config.init, onFile);
      const args = [...formatArguments(settings), "--bind-address=127.0.0.1", `--port=${port}`];
      const accounts = cachesPasswords ? listPasswords(config, scripts) : [];
      const awaitReady = (bench: Bench): void => {
        for (const id of nodes) fillPasswordCache(() => bench.connect(id), accounts);
      };
      return {
        key: { user, password, rootPassword, database, scripts },
        port,
        leadMs: LEAD_MS,
        installer: createInstaller(formatArguments(selectForInstaller(settings)), base),
        describeMember: (id) =>
          program === "mysql" ? { args, files: { "db/auto.cnf": formatUuidFile(id) } } : { args },
        initialize(bench) {
          for (const id of nodes)
            initializeServer(() => bench.connect(id), { program, config, scripts, readLog: () => bench.readLog(id) });
          awaitReady(bench);
        },
        awaitReady,
        attach: (node) => new MysqlHooks(node, program, accounts),
      };
    },
  };
}
