// The setting `init`: scripts of mongosh, and lists of commands in Extended JSON.
import { createInitError, type InitFormat, type InitScript } from "../../../../hosts/init-scripts.ts";
import { DEFAULT_DATABASE, isInitPath, MONGODB, type MongodbConfig } from "../config.ts";
import { isDocument, loadBson } from "../protocol/bson.ts";
import { findError } from "../protocol/replies.ts";
import type { Run } from "../shell/cursor.ts";
import { runScript } from "../shell/run-script.ts";

const COMMAND_NOT_FOUND = 59;
const EXAMPLE = '[{ "insert": "users", "documents": [{ "name": "Ada" }] }]';

export const INIT_FORMAT: InitFormat = {
  program: MONGODB.program,
  extensions: ["js", "json"],
  unsupported: /\.(sh|bson|archive)(\.gz)?$/i,
  language: "commands",
  isPath: isInitPath,
};

/** @throws {ScenarioError} at the first error of a script or of the server. */
export function runInit(scripts: readonly InitScript[], config: MongodbConfig, send: Run): void {
  for (const [i, script] of scripts.entries()) {
    const { file, text } = script;
    const isJson = file === "config.init" ? /^[\s[]*\{\s*"/.test(text) : /\.json(\.gz)?$/i.test(file);
    if (isJson) {
      runCommands(script, config, send);
      continue;
    }
    const nowMs = Number(send({ hello: 1, $db: "admin" })["localTime"]);
    const result = runScript(text, { config, send, nowMs, number: i + 1 });
    if (result.error !== undefined) throw createInitError({ ...MONGODB, line: result.line }, file, result.error);
  }
}

function runCommands({ file, text }: InitScript, { database = DEFAULT_DATABASE }: MongodbConfig, send: Run): void {
  const fail = (message: string): never => {
    throw createInitError(MONGODB, file, message);
  };
  let commands: unknown[] = [];
  try {
    commands = [loadBson().EJSON.parse(text, { relaxed: false }) as unknown].flat();
  } catch (error) {
    fail(`Invalid Extended JSON: ${(error as Error).message}`);
  }
  for (const [i, command] of commands.entries()) {
    const noCommand = `Entry ${i + 1} is not a command. Expected a list such as ${EXAMPLE}.`;
    if (!isDocument(command)) return fail(noCommand);
    const { $db = database, ...rest } = command;
    const error = findError(send({ ...rest, $db }));
    if (error === undefined) continue;
    fail(error.code === COMMAND_NOT_FOUND ? noCommand : `Command ${i + 1} failed: ${error.message} (${error.name})`);
  }
}
