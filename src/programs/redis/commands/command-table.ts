import { ReplyError } from "../data/reply-error.ts";
import type { Command, CommandGroup, CommandLookup } from "./command.ts";

/** All commands by name. */
export class CommandTable implements CommandLookup {
  readonly #commands = new Map<string, Command | CommandGroup>();
  readonly #onUnknown: (name: string) => void;

  /** @param onUnknown  Called for each unknown command. */
  constructor(commands: readonly (Command | CommandGroup)[], onUnknown: (name: string) => void) {
    this.#onUnknown = onUnknown;
    for (const command of commands)
      for (const one of isGroup(command) ? [command, ...command.subcommands] : [command])
        this.#commands.set(one.name, one);
  }

  get all(): Iterable<Command | CommandGroup> {
    return this.#commands.values();
  }

  lookUp(words: readonly string[]): Command | CommandGroup | undefined {
    const name = (words[0] ?? "").toLowerCase();
    const command = this.#commands.get(name);
    if (command === undefined) this.#onUnknown(name);
    if (command === undefined || !isGroup(command) || words.length === 1) return command;
    const whole = `${name}|${(words[1] ?? "").toLowerCase()}`;
    const subcommand = this.#commands.get(whole);
    if (subcommand === undefined) this.#onUnknown(whole);
    return subcommand;
  }

  /** The command that a client calls. @throws {ReplyError} */
  find(words: readonly string[]): Command {
    const command = this.lookUp(words);
    if (command === undefined) throw new ReplyError(this.#unknown(words));
    if (!isGroup(command) && hasArity(command, words)) return command;
    throw new ReplyError(`ERR wrong number of arguments for '${command.name}' command`);
  }

  #unknown([name = "", ...args]: readonly string[]): string {
    if (this.#commands.has(name.toLowerCase()))
      return `ERR unknown subcommand '${(args[0] ?? "").slice(0, 128)}'. Try ${name.toUpperCase()} HELP.`;
    let shown = "";
    for (const arg of args) {
      if (shown.length >= 128) break;
      shown += `'${arg.slice(0, 128 - shown.length)}' `;
    }
    return `ERR unknown command '${name.slice(0, 128)}', with args beginning with: ${shown}`;
  }
}

export function isGroup(command: Command | CommandGroup): command is CommandGroup {
  return "subcommands" in command;
}

export function hasArity({ arity }: Command, words: readonly string[]): boolean {
  return arity < 0 ? words.length >= -arity : words.length === arity;
}
