// The accounts and the scripts of a new server, in the order of the entry point of Docker's images.
import { isUtf8 } from "node:buffer";
import type { LoadContext } from "../../../../lab/pack/program.ts";
import { decodeText } from "../../../../lab/scenario/decode-text.ts";
import { createInitError, readInitScripts, type InitScript } from "../../../../hosts/init-scripts.ts";
import { isInitPath } from "../../sql/init-path.ts";
import type { Session } from "../../../../hosts/threaded/server-kind.ts";
import { DEFAULT_DATABASE, listAccounts, OPERATOR, type MysqlConfig } from "../config.ts";
import { quoteName, quoteText } from "../protocol/dialect.ts";
import type { ServerError } from "../protocol/packets.ts";
import { splitScript } from "../protocol/split-script.ts";
import { Operator } from "./operator.ts";
import { decodeUtf8, encodeUtf8 } from "../../../../data/utf8.ts";

export const CREATE_OPERATOR = [
  `CREATE USER IF NOT EXISTS ${OPERATOR}@'127.0.0.1'`,
  `GRANT ALL ON *.* TO ${OPERATOR}@'127.0.0.1' WITH GRANT OPTION`,
];
/** The names in the setup have escapes, whatever `sql_mode` the server has. */
const OWN_SETTINGS = "SET NAMES utf8mb4; SET sql_mode = '', autocommit = 1";
/** A dump has binary columns as they are, so it need not be UTF-8. */
const DUMP = /^(\/\*M?!999999.*\n)?-- (MySQL|MariaDB) dump |_binary '|^\/\*!40101 SET /m;
/** A dump of all databases replaces the accounts. */
const SYSTEM_DUMP = /^USE `mysql`;/m;

/** The likely remedy, by the number of an error. */
const ADVICE: Readonly<Record<number, string>> = {
  1007: "The node has created that database already. Write IF NOT EXISTS, or change config.database.",
  1193: "MySQL and MariaDB have different variables. Use the program that the script was written for.",
  1273: "MySQL and MariaDB have different collations. Use the program that the script was written for.",
  1396: "The node creates root and config.user itself. Write IF NOT EXISTS, or remove the user from config.",
  1449: "Name that user in config.user, or create it in an earlier entry of init.",
  1524: "MySQL 8.4 needs the setting mysql_native_password: ON, and MySQL 9 lacks that plugin.",
  3948: "A script cannot load a local file. Write its rows as INSERT statements.",
  4166: "A script cannot load a local file. Write its rows as INSERT statements.",
};

/** @returns scripts whose texts are bytes, one character each. */
export function readScripts(program: string, init: MysqlConfig["init"], onFile: LoadContext["onFile"]): InitScript[] {
  const format = {
    program,
    extensions: ["sql"],
    unsupported: /\.(sh|sql\.(bz2|xz|zst))$/i,
    language: "SQL",
    isPath: isInitPath,
    decode: (content: Buffer, file: string): string => {
      const bytes = content.toString("latin1");
      return !isUtf8(content) && DUMP.test(bytes) ? bytes : encodeUtf8(decodeText(content, file, "DATA"));
    },
  };
  return [init ?? []]
    .flat()
    .flatMap((entry) => readInitScripts(isInitPath(entry) ? entry : encodeUtf8(entry), format, onFile));
}

export interface InitOptions {
  readonly program: string;
  readonly config: MysqlConfig;
  readonly scripts: readonly InitScript[];
  readonly readLog: () => string;
}

/** @throws {ScenarioError} for the first statement that fails. */
export function initializeServer(connect: () => Session, { program, config, scripts, readLog }: InitOptions): void {
  const { database = DEFAULT_DATABASE } = config;
  const operator = new Operator(connect, { setup: OWN_SETTINGS });
  const run = (statements: readonly string[]): void => {
    const { error } = operator.query(statements.join(";"));
    if (error === undefined) return;
    // MySQL listens before it has checked all its options.
    const logged = error.isFatal ? /^[^]*\[ERROR\] (?:\[.*?\] )*(?!\[|Aborting)(.+)/.exec(readLog())?.[1] : undefined;
    throw createInitError(
      { program },
      "config",
      logged === undefined ? describeError(error) : `The server did not start: ${logged}`,
    );
  };
  run([`CREATE DATABASE IF NOT EXISTS ${quoteName(database)}`]);
  const accounts = listAccounts(config).flatMap(({ user, password }) => {
    const account = `${quoteText(user)}@'%'`;
    // In a grant, `_` and `%` are wildcards.
    const own = `${quoteName(database.replace(/[_%]/g, "\\$&"))}.* TO ${account}`;
    return [
      `DROP USER IF EXISTS ${account}`,
      `CREATE USER ${account} IDENTIFIED BY ${quoteText(password)}`,
      `GRANT ALL ON ${user === "root" ? `*.* TO ${account} WITH GRANT OPTION` : own}`,
    ];
  });
  run(accounts);
  for (const script of scripts) {
    runScript(new Operator(connect), script, { program, database });
    if (SYSTEM_DUMP.test(script.text)) run(["FLUSH PRIVILEGES", ...CREATE_OPERATOR, ...accounts]);
  }
  operator.close();
}

function runScript(
  client: Operator,
  { file, text }: InitScript,
  { program, database }: Record<"program" | "database", string>,
): void {
  // An earlier script may have dropped it.
  client.query(`USE ${quoteName(database)}`);
  for (const { kind, text: sql, line } of splitScript(text)) {
    if (kind === "source")
      throw createInitError(
        { program, line },
        file,
        `The command source is not supported. List ${decodeUtf8(sql)} in init.`,
      );
    const { error } = client.query(Buffer.from(sql, "latin1"));
    if (error === undefined) continue;
    // A syntax error names its line within the statement.
    const [ending = "", within = 1] = / at line (\d+)$/.exec(error.message) ?? [];
    const message = describeError({ ...error, message: error.message.slice(0, error.message.length - ending.length) });
    throw createInitError({ program, line: line + Number(within) - 1 }, file, message);
  }
  client.close();
}

function describeError({ errno, message }: ServerError): string {
  const short = message.replace(/^You have an error in your SQL syntax;.* to use near/, "Syntax error near");
  return [`${short.replace(/\s+/g, " ").replace(/\.$/, "")} (error ${errno}).`, ADVICE[errno] ?? []].flat().join(" ");
}
