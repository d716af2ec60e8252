/** A command as `COMMAND INFO` shows it. */
export interface CommandFacts {
  /** Lower case; a subcommand includes its group: `client|id`. */
  readonly name: string;
  /** Number of arguments including the name; negative for a minimum. */
  readonly arity: number;
  /** Flags of `COMMAND`, separated by spaces. */
  readonly flags: string;
  /** Indexes of the first and last key among the arguments, and the step; −1 is the last argument. Default none. */
  readonly keys?: readonly [first: number, last: number, step: number];
}

export function hasFlag(command: CommandFacts, flag: string): boolean {
  return command.flags.includes(flag);
}

/** Commands whose number of keys is their second argument; for the others it is the first. */
const COUNT_IS_SECOND = /^(?:eval|blmpop|bzmpop|z\w+store)/;

/** The keys among the words of a command, which include its name. */
export function listKeys(command: CommandFacts, words: readonly string[]): string[] {
  const keys: string[] = [];
  // Sharded channels stand where keys do.
  if (command.keys !== undefined && !hasFlag(command, "pubsub")) {
    const [first, last, step] = command.keys;
    const end = last < 0 ? words.length + last : last;
    for (let at = first; at <= end; at += step) keys.push(words[at] ?? "");
  }
  if (!hasFlag(command, "movablekeys")) return keys;
  if (command.name.startsWith("xread")) {
    // The group and the consumer may be called "streams".
    const from = command.name === "xreadgroup" ? 4 : 1;
    const rest = words.slice(words.findIndex((word, at) => at >= from && word.toUpperCase() === "STREAMS") + 1);
    return rest.slice(0, rest.length / 2);
  }
  const at = COUNT_IS_SECOND.test(command.name) ? 2 : 1;
  return keys.concat(words.slice(at + 1, at + 1 + Math.max(0, Number(words[at]))));
}
