// The entry `mongosh` of `finally`: a script that runs against the primary, from a client of its own.
import type { FinalConfig } from "../../../lab/pack/pack.ts";
import { onRealMachine } from "../../../sim/real-processes.ts";
import { assert } from "../../../ports/errors.ts";
import type { NodeEnv, NodeId } from "../../../ports/node.ts";
import { SocketReader } from "../../../ports/socket-reader.ts";
import { truncate } from "../../../trace/decoder.ts";
import { formatExactJson, readDigits, toCanonicalText } from "../../../data/exact-json.ts";
import { isRecord, type Plain } from "../../../data/plain.ts";
import { DEFAULT_PORT, type MongodbConfig } from "./config.ts";
import { logIn } from "./host/log-in.ts";
import type { Document } from "./protocol/bson.ts";
import { encodeCommand, parseReply } from "./protocol/messages.ts";
import { toPlain } from "./protocol/values.ts";
import type { Exchange } from "./server/exchange.ts";
import { runScript, type ScriptResult } from "./shell/run-script.ts";

/** The time for which drivers look for a primary. A script that still waits by then, as for a transaction, has failed too. */
const TIMEOUT_MS = 30_000;
/** Time for a member's first answer, and between two members. */
const HELLO_MS = 1_000;
const PAUSE_MS = 100;
/** A script runs again from its start for each reply, so its cost grows with the square of this number. */
const COMMANDS_MAX = 200;

export interface FinalMongoshConfig extends FinalConfig {
  readonly fields: { readonly mongosh: string; readonly database?: string; readonly equals?: Plain };
  readonly server: NonNullable<FinalConfig["server"]> & { readonly config: MongodbConfig };
  readonly members: readonly NodeId[];
}

export function runFinalScript(env: NodeEnv, config: FinalMongoshConfig): void {
  const { machine, timers, observer } = env;
  const { members, server } = config;
  const { port = DEFAULT_PORT } = server.config;
  let hangUp = (): void => undefined;
  let attempts = 0;
  let reason = "";
  const finish = (result: ScriptResult): void => {
    hangUp();
    deadline.cancel();
    next.cancel();
    observer.point("finally.result", judgeResult(result, config));
  };
  const deadline = timers.create("mongosh", () =>
    finish({ error: `${reason} within ${TIMEOUT_MS / 1_000} s`, line: undefined }),
  );
  const next = timers.create("next member", () => {
    hangUp();
    reason = "no member was the primary";
    next.arm(HELLO_MS);
    const id = members[attempts++ % members.length] as NodeId;
    const socket = machine?.connect?.(id, port);
    assert(typeof socket === "object", "a client's machine has a free port");
    hangUp = () => socket.close();
    let isRunning = false;
    const exchange = converse(config, env.clock.wall(), () => {
      isRunning = true;
      reason = "an open transaction may hold a lock, since no answer came";
      next.cancel();
    });
    // A script may have written, so it is not repeated.
    const onEnd = (): void =>
      isRunning ? finish({ error: `${id} closed the connection`, line: undefined }) : next.arm(PAUSE_MS);
    let received = "";
    const proceed = (reply: Document = {}): void => {
      received = "";
      const step = exchange.next(reply);
      if (step.done !== true) socket.write(encodeCommand(step.value));
      else if (step.value === undefined) onEnd();
      else finish(step.value);
    };
    const onData = (bytes: string): void => {
      const reply = parseReply((received += bytes));
      if (reply !== undefined) proceed(reply);
    };
    new SocketReader(socket, { onConnect: proceed, onData, onEnd });
  });
  deadline.arm(TIMEOUT_MS);
  next.arm(0);
}

/** @returns `undefined` if the member is not the primary. */
function* converse(
  { fields, server: { config } }: FinalMongoshConfig,
  nowMs: number,
  onBegin: () => void,
): Exchange<ScriptResult | undefined> {
  if ((yield { hello: 1, $db: "admin" })["isWritablePrimary"] !== true || !(yield* logIn(config))) return undefined;
  onBegin();
  // A script cannot wait. It is stopped at the first command without a reply, and repeats the earlier ones from this list.
  const replies: Document[] = [];
  while (replies.length <= COMMANDS_MAX) {
    const commands: Document[] = [];
    const send = (command: Document): Document => {
      const reply = replies[commands.push(command) - 1];
      if (reply === undefined) throw new Error("The reply has not come yet.");
      return reply;
    };
    const result = onRealMachine(() =>
      runScript(fields.mongosh, { config, database: fields.database, send, nowMs, number: 0 }),
    );
    const unsent = commands[replies.length];
    if (unsent === undefined) return result;
    replies.push(yield unsent);
  }
  return {
    error: `the script sent more than ${COMMANDS_MAX} commands; use aggregate, or an entry with run`,
    line: undefined,
  };
}

/** Without `equals`, a script passes unless it throws or returns false. */
export function judgeResult(
  result: ScriptResult,
  { fields: { equals }, wantsRows }: Pick<FinalMongoshConfig, "fields" | "wantsRows">,
): Readonly<Record<string, string | boolean>> {
  if (result.error !== undefined) return { holds: false, message: `it failed: ${result.error}` };
  const value = toPlain(result.value);
  const holds = equals === undefined ? value !== false : isMatch(value, equals);
  const got = `it returned ${truncate(formatExactJson(value), 300)}`;
  const rows = (isList(value) ? value : [value]).map((row) =>
    isList(row) ? row : isDocument(row) ? Object.values(row) : [row],
  );
  return {
    holds,
    message: holds || equals === undefined ? got : `${got}; expected ${formatExactJson(equals)}`,
    ...(wantsRows === true && { rows: JSON.stringify(rows) }),
  };
}

/** A document may have more fields than the expected one. */
function isMatch(value: Plain, wanted: Plain): boolean {
  if (isList(value) && isList(wanted))
    return value.length === wanted.length && value.every((item, i) => isMatch(item, wanted[i] ?? null));
  const named = isDocument(value) && isDocument(wanted) ? Object.entries(wanted) : [];
  const isEqual = (one: Plain | undefined, other: Plain): boolean =>
    toCanonicalText(one ?? null) === toCanonicalText(other);
  return named.length === 0
    ? isEqual(value, wanted)
    : named.every(([key, part]) => isEqual((value as Record<string, Plain>)[key], part));
}

function isList(value: Plain): value is readonly Plain[] {
  return Array.isArray(value);
}

function isDocument(value: Plain): value is Readonly<Record<string, Plain>> {
  return isRecord(value) && readDigits(value) === undefined;
}
