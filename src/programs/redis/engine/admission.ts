// Checks before a command runs, in the order of `processCommand` and `scriptCall` in redis-server.

import type { Denial } from "../access/users.ts";
import { type Client, type Command, hasFlag, type Host } from "../commands/command.ts";
import { ReplyError } from "../data/reply-error.ts";

const OOM = "OOM command not allowed when used memory > 'maxmemory'.";
const LOADING = "LOADING Redis is loading the dataset in memory";
const READONLY = "READONLY You can't write against a read only replica.";

/** Commands that end a transaction. */
const ENDS_QUEUE: ReadonlySet<string> = new Set(["exec", "discard", "quit", "reset"]);
/** Commands that a subscribed RESP2 client may still send. */
const WHILE_LISTENING = /^(?:[ps]?(?:un)?subscribe|ping|quit|reset)$/;
/** Commands without the flag `write` that a pause of writes postpones. */
const MAY_REPLICATE: ReadonlySet<string> = new Set(["eval", "evalsha", "publish", "spublish"]);

const DENIED_IN_SCRIPT: Readonly<Record<Denial, string>> = {
  command: "can't run this command or subcommand",
  key: "can't access at least one of the keys mentioned in the command arguments",
  channel: "can't publish to the channel mentioned in the command",
};

/** `EXEC` counts as all its commands. */
function involves(client: Client, command: Command, test: (command: Command) => boolean): boolean {
  return command.name === "exec" ? client.queue?.some((queued) => test(queued.command)) === true : test(command);
}

const isWrite = (command: Command): boolean => hasFlag(command, "write");
const needsMemory = (command: Command): boolean => hasFlag(command, "denyoom");
const needsData = (command: Command): boolean => !command.flags.split(" ").includes("loading");
const mayReplicate = (command: Command): boolean => isWrite(command) || MAY_REPLICATE.has(command.name);

/** Checks a command of a client, and evicts keys before it. @throws {ReplyError} */
export function admit(host: Host, client: Client, command: Command, words: readonly string[]): void {
  if (!client.isAuthenticated && !host.users.isOpen && !hasFlag(command, "no_auth"))
    throw host.reject(client, "NOAUTH Authentication required.");
  if (client.isQueueing && hasFlag(command, "no_multi"))
    throw new ReplyError("ERR Command not allowed inside a transaction");
  const denial = host.users.findDenial(client, command, words);
  if (denial !== undefined) {
    const what =
      denial === "command" ? `run the '${command.name}' command` : `access one of the ${denial}s used as arguments`;
    throw host.reject(client, `NOPERM this user has no permissions to ${what}`);
  }
  host.memory.evict(host.pause.mode === undefined && host.role.findPrimary(client) === undefined);
  const isQueued = client.isQueueing && !ENDS_QUEUE.has(command.name);
  if (host.memory.isFull && (isQueued || involves(client, command, needsMemory))) throw host.reject(client, OOM);
  const diskError = findDiskError(host);
  if (diskError !== undefined && (command.name === "ping" || involves(client, command, isWrite)))
    throw host.reject(client, diskError);
  if (host.role.findPrimary(client) !== undefined && involves(client, command, isWrite))
    throw host.reject(client, READONLY);
  if (client.isListening && client.version === 2 && !WHILE_LISTENING.test(command.name))
    throw new ReplyError(
      `ERR Can't execute '${command.name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
    );
  if (host.isLoading && involves(client, command, needsData)) throw host.reject(client, LOADING);
}

/** True if the command must wait for the end of `CLIENT PAUSE`. */
export function isPaused({ pause }: Host, client: Client, command: Command): boolean {
  return pause.mode === "all" || (pause.mode === "write" && involves(client, command, mayReplicate));
}

/**
 * Checks a command of a script. After its first write a script may write on, so that it stays atomic.
 *
 * @throws {ReplyError}
 */
export function admitInScript(
  { host, client, hasWritten }: { host: Host; client: Client; hasWritten: boolean },
  command: Command,
  words: readonly string[],
): void {
  const denial = host.users.findDenial(client, command, words);
  if (denial !== undefined) throw new ReplyError(`ERR The user executing the script ${DENIED_IN_SCRIPT[denial]}`);
  if (hasWritten || !isWrite(command)) return;
  const problem =
    host.role.findPrimary(client) !== undefined
      ? READONLY
      : (findDiskError(host) ?? (host.memory.isFull && needsMemory(command) ? OOM : undefined));
  if (problem !== undefined) throw host.reject(client, problem);
}

/** Checks a queued command again, because the user's rules may have changed. @throws {ReplyError} */
export function admitQueued(host: Host, client: Client, command: Command, words: readonly string[]): void {
  const denial = host.users.findDenial(client, command, words);
  if (denial === undefined) return;
  const what = {
    command: "execute the command or subcommand",
    key: "touch the specified keys",
    channel: "access one of the channels used as arguments",
  }[denial];
  throw host.reject(
    client,
    `NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. This command is no longer allowed for the following reason: no permission to ${what}`,
  );
}

function findDiskError({ snapshots, appendLog }: Host): string | undefined {
  return snapshots.refusal ?? appendLog.refusal;
}
