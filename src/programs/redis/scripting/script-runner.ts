import { sha1 } from "../digests.ts";
import { LuaMachine, type LuaScript, RAISE } from "../../lua/lua-machine.ts";
import type { LuaStack } from "../../lua/lua-stack.ts";
import { hasArity, isGroup } from "../commands/command-table.ts";
import { hasFlag, type Call } from "../commands/command.ts";
import { ReplyError } from "../data/reply-error.ts";
import { admitInScript } from "../engine/admission.ts";
import { ErrorReply, type Reply } from "../resp/reply.ts";
import { pushReply, readReply, readWord } from "./lua-values.ts";
import { PRELUDE, SCRIPT_NAME } from "./prelude.ts";

/** Compiled scripts of this process: they are the same for all servers. */
const COMPILED_MAX = 128;

export interface ScriptCall {
  readonly text: string;
  readonly keys: readonly string[];
  readonly args: readonly string[];
  /** True if it must not change anything. */
  readonly isReadOnly: boolean;
}

interface Compiled {
  readonly script: LuaScript;
  readonly digest: string;
}

interface Running {
  readonly call: Call;
  readonly isReadOnly: boolean;
  version: 2 | 3;
  hasWritten: boolean;
}

/** Runs scripts for all servers of this process: one at a time, as each server does. */
class ScriptRunner {
  readonly #compiled = new Map<string, Compiled>();
  readonly #machine = new LuaMachine(PRELUDE, {
    command: (stack) => this.#command(stack, true),
    try_command: (stack) => this.#command(stack, false),
    sha1hex: (stack) => {
      if (stack.height !== 1) return raise(stack, "ERR wrong number of arguments");
      stack.pushText(sha1(stack.text(1)));
      return 1;
    },
    log: (stack) => (stack.height < 2 ? raise(stack, "ERR redis.log() requires two arguments or more.") : 0),
    random: (stack) => {
      stack.pushNumber((this.#running?.call.host.random.uint32() ?? 0) / 4_294_967_296);
      return 1;
    },
    set_version: (stack) => this.#setVersion(stack),
  });
  #running: Running | undefined;

  /** @throws {ReplyError} for invalid Lua. */
  compile(text: string): Compiled {
    const known = this.#compiled.get(text);
    if (known !== undefined) return known;
    // Blanks a shebang line, so that line numbers stay correct.
    const script = this.#machine.compile(text.replace(/^#!lua[^\n]*/, ""), SCRIPT_NAME);
    if (typeof script === "string") throw new ReplyError(`ERR Error compiling script (new function): ${script}`);
    const compiled = { script, digest: sha1(text) };
    this.#compiled.set(text, compiled);
    if (this.#compiled.size > COMPILED_MAX) this.#compiled.delete(this.#compiled.keys().next().value ?? "");
    return compiled;
  }

  /** @throws {ReplyError} */
  run(call: Call, { text, keys, args, isReadOnly }: ScriptCall): Reply {
    const { script, digest } = this.compile(text);
    this.#running = { call, isReadOnly, version: 2, hasWritten: false };
    try {
      return this.#machine.run(script, (stack) => {
        keys.forEach((key, i) => {
          stack.pushText(key);
          stack.setElement(i + 1, KEYS);
        });
        args.forEach((arg, i) => {
          stack.pushText(arg);
          stack.setElement(i + 1, ARGV);
        });
        if (stack.call(HANDLER, 1)) return readReply(stack, stack.height);
        throw new ReplyError(problemOf(stack, digest));
      });
    } finally {
      this.#running = undefined;
    }
  }

  #command(stack: LuaStack, isRaised: boolean): number {
    try {
      const reply = this.#execute(stack);
      pushReply(stack, reply, this.#running?.version ?? 2);
      return 1;
    } catch (error) {
      if (!(error instanceof ReplyError)) throw error;
      pushReply(stack, new ErrorReply(error.message), 2);
      return isRaised ? RAISE : 1;
    }
  }

  #execute(stack: LuaStack): Reply {
    const running = this.#running as Running;
    const { call, isReadOnly, hasWritten } = running;
    const words: string[] = [];
    for (let at = 1; at <= stack.height; at++) {
      const word = readWord(stack, at);
      if (word === undefined) throw new ReplyError("ERR Lua redis lib command arguments must be strings or integers");
      words.push(word);
    }
    if (words.length === 0) throw new ReplyError("ERR Please specify at least one argument for this redis lib call");
    const command = call.host.commands.lookUp(words);
    if (command === undefined) throw new ReplyError("ERR Unknown Redis command called from script");
    if (isGroup(command) || !hasArity(command, words))
      throw new ReplyError("ERR Wrong number of args calling Redis command from script");
    if (hasFlag(command, "noscript")) throw new ReplyError("ERR This Redis command is not allowed from script");
    if (isReadOnly && hasFlag(command, "write"))
      throw new ReplyError("ERR Write commands are not allowed from read-only scripts.");
    admitInScript({ host: call.host, client: call.client, hasWritten }, command, words);
    running.hasWritten ||= hasFlag(command, "write");
    return call.host.runInside(call.client, command, words);
  }

  #setVersion(stack: LuaStack): number {
    const version = stack.number(1);
    if (this.#running !== undefined && (version === 2 || version === 3)) {
      this.#running.version = version;
      return 0;
    }
    return raise(stack, "ERR RESP version must be 2 or 3.");
  }
}

// Part of the prelude that stays on the stack, below the script.
const HANDLER = 1;
const KEYS = 2;
const ARGV = 3;

function raise(stack: LuaStack, text: string): number {
  pushReply(stack, new ErrorReply(text), 2);
  return RAISE;
}

function problemOf(stack: LuaStack, digest: string): string {
  const at = stack.height;
  if (stack.typeOf(at) !== "table") return `ERR ${stack.text(at)}`;
  stack.pushField(at, "err");
  const text = stack.typeOf(-1) === "string" ? stack.text(-1) : "ERR unknown error";
  stack.pushField(at, "line");
  return `${text} script: ${digest}, on @${SCRIPT_NAME}:${stack.text(-1)}.`;
}

/** The runner that all servers of this process share. */
export const scriptRunner = new ScriptRunner();
