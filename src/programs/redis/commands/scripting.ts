import { ReplyError } from "../data/reply-error.ts";
import { parseInteger } from "../resp/numbers.ts";
import { isList, OK, type Reply } from "../resp/reply.ts";
import { scriptRunner } from "../scripting/script-runner.ts";
import { type Call, command, type Command, type CommandGroup, NO_KEYS } from "./command.ts";
import { Options } from "./options.ts";

const FLAGS = "noscript stale skip_monitor no_mandatory_keys movablekeys";

export const SCRIPTING_COMMANDS: readonly (Command | CommandGroup)[] = [
  command(`eval -3 ${FLAGS}`, NO_KEYS, (call, [text, ...words]) => run(call, text, words)),
  command(`evalsha -3 ${FLAGS}`, NO_KEYS, (call, [digest, ...words]) => run(call, textOf(call, digest), words)),
  command(`eval_ro -3 readonly ${FLAGS}`, NO_KEYS, (call, [text, ...words]) => run(call, text, words, true)),
  command(`evalsha_ro -3 readonly ${FLAGS}`, NO_KEYS, (call, [digest, ...words]) =>
    run(call, textOf(call, digest), words, true),
  ),
  {
    name: "script",
    arity: -2,
    flags: "",
    subcommands: [
      command("script|load 3 noscript stale", NO_KEYS, ({ host }, [text]) => {
        const { digest } = scriptRunner.compile(text);
        host.scripts.add(digest, text);
        return digest;
      }),
      command("script|exists -3 noscript", NO_KEYS, ({ host }, digests) =>
        digests.map((digest) => (host.scripts.get(digest) === undefined ? 0 : 1)),
      ),
      command("script|flush -2 noscript", NO_KEYS, ({ host }, words) => {
        const options = new Options(words);
        options.oneOf("ASYNC", "SYNC");
        if (!options.isEmpty) throw new ReplyError("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
        host.scripts.clear();
        return OK;
      }),
      command("script|kill 2 noscript allow_busy", NO_KEYS, () => {
        throw new ReplyError("NOTBUSY No scripts in execution right now.");
      }),
    ],
  },
];

function textOf({ host }: Call, digest: string): string {
  const text = host.scripts.get(digest);
  if (text === undefined) throw new ReplyError("NOSCRIPT No matching script. Please use EVAL.");
  return text;
}

function run(call: Call, text: string, [count = "", ...rest]: readonly string[], isReadOnly = false): Reply {
  const length = parseInteger(count);
  if (length > rest.length) throw new ReplyError("ERR Number of keys can't be greater than number of args");
  if (length < 0) throw new ReplyError("ERR Number of keys can't be negative");
  const keys = rest.slice(0, length);
  const args = rest.slice(length);
  call.host.scripts.add(scriptRunner.compile(text).digest, text);
  call.host.ledger.actor(call.client.by, args);
  const reply = scriptRunner.run(call, { text, keys, args, isReadOnly });
  noteGrant(call, { keys, args }, reply);
  return reply;
}

interface GivenScript {
  readonly keys: readonly string[];
  readonly args: readonly string[];
}

/**
 * Records a grant of the package's own lock from the script's reply, because the caller acts on that. This exposes a
 * script that grants a lock twice, regardless of its writes. The scripts differ between releases, so they are known by
 * their shape: the keys are the lock and its fence, and the arguments begin with the token, and have the TTL as their
 * first number.
 */
function noteGrant({ host, db, client }: Call, { keys, args }: GivenScript, reply: Reply): void {
  const [, word, fencing] = isList(reply) ? reply : [];
  if (word !== "granted" || typeof fencing !== "string") return;
  const [key, fence] = keys;
  const [token, ...rest] = args;
  const ttl = rest.find((value) => /^\d{1,8}$/.test(value));
  if (key === undefined || fence?.includes("fence:") !== true || token === undefined || ttl === undefined) return;
  host.ledger.granted(db, key, { token, fencing, ttlMs: Number(ttl), by: client.by });
}
