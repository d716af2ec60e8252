import { sha256 } from "../digests.ts";
import type { CommandFacts } from "../commands/command-facts.ts";
import { matcher } from "../commands/pattern.ts";
import { SettingError } from "../settings/values.ts";
import { CATEGORIES, isCommandName, isInCategory, toParentName } from "./categories.ts";

const ALIASES: ReadonlyMap<string, string> = new Map([
  ["allkeys", "~*"],
  ["allchannels", "&*"],
  ["allcommands", "+@all"],
  ["nocommands", "-@all"],
]);

/** Patterns with their tests. */
type Patterns = Map<string, (name: string) => boolean>;

/** A user of the access control list. A change of its rules makes a new one. */
export class User {
  readonly name: string;
  isEnabled = false;
  /** True if any password will do. */
  isOpen = false;
  /** SHA-256 of each password, in hexadecimal. */
  readonly hashes: Set<string>;
  readonly keys: Patterns;
  readonly channels: Patterns;
  /** Rules such as `+@read` and `-keys`. The first is about all commands, and the last that matches decides. */
  commands: readonly string[];
  readonly #permitted = new Map<CommandFacts, boolean>();

  /** @throws {SettingError} */
  constructor(name: string, rules: readonly string[], old?: User) {
    this.name = name;
    this.isEnabled = old?.isEnabled ?? false;
    this.isOpen = old?.isOpen ?? false;
    this.hashes = new Set(old?.hashes);
    this.keys = new Map(old?.keys);
    this.channels = new Map(old?.channels);
    this.commands = old?.commands ?? ["-@all"];
    for (const rule of rules) this.#apply(ALIASES.get(rule.toLowerCase()) ?? rule, rule);
  }

  accepts(password: string): boolean {
    return this.isEnabled && (this.isOpen || this.hashes.has(sha256(password)));
  }

  mayRun(command: CommandFacts): boolean {
    let isPermitted = this.#permitted.get(command);
    if (isPermitted === undefined) {
      const names = [command.name, toParentName(command.name)];
      const rule = this.commands.findLast((one) =>
        one[1] === "@" ? isInCategory(command, one.slice(2)) : names.includes(one.slice(1)),
      );
      isPermitted = rule?.startsWith("+") === true || command.flags.includes("no_auth");
      this.#permitted.set(command, isPermitted);
    }
    return isPermitted;
  }

  mayUseKey(key: string): boolean {
    return [...this.keys.values()].some((matches) => matches(key));
  }

  /** A subscription to a pattern needs exactly that pattern. */
  mayUseChannel(name: string, isPattern: boolean): boolean {
    if (isPattern) return this.channels.has("*") || this.channels.has(name);
    return [...this.channels.values()].some((matches) => matches(name));
  }

  #apply(rule: string, written: string): void {
    const refuse = (reason: string): never => {
      throw new SettingError(`Error in ACL SETUSER modifier '${written}': ${reason}`);
    };
    const sign = rule[0] ?? "";
    const rest = rule.slice(1);
    if (sign === "" || this.#applyWord(rule.toLowerCase())) return;
    if ("><#!".includes(sign)) {
      const digest = "><".includes(sign) ? sha256(rest) : rest;
      if (!/^[0-9a-f]{64}$/.test(digest))
        refuse("The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters");
      if (">#".includes(sign)) {
        this.hashes.add(digest);
        this.isOpen = false;
      } else if (!this.hashes.delete(digest))
        refuse("The password you are trying to remove from the user does not exist");
    } else if (sign === "~" || sign === "&") {
      const [patterns, what, list] =
        sign === "~" ? [this.keys, "keys", "patterns"] : [this.channels, "channels", "channels"];
      if (rest === "*") patterns.clear();
      if (patterns.has("*"))
        refuse(
          `Adding a pattern after the * pattern (or the 'all${what}' flag) is not valid and does not have any effect. Try 'reset${what}' to start with an empty list of ${list}`,
        );
      patterns.set(rest, matcher(rest));
    } else if (sign === "+" || sign === "-") {
      const name = rest.toLowerCase();
      const isKnown = name.startsWith("@") ? ["all", ...CATEGORIES].includes(name.slice(1)) : isCommandName(name);
      if (!isKnown) refuse("Unknown command or category name in ACL");
      this.commands = [...(name === "@all" ? [] : this.commands), sign + name];
    } else refuse("%(".includes(sign) ? "selectors and %R~ or %W~ patterns are not simulated" : "Syntax error");
  }

  /** @returns false if the rule is no keyword. */
  #applyWord(word: string): boolean {
    if (word === "on" || word === "off") this.isEnabled = word === "on";
    else if (word === "nopass" || word === "resetpass") {
      this.hashes.clear();
      this.isOpen = word === "nopass";
    } else if (word === "resetkeys") this.keys.clear();
    else if (word === "resetchannels") this.channels.clear();
    else if (word === "reset")
      for (const rule of ["resetpass", "resetkeys", "resetchannels", "off", "-@all"]) this.#apply(rule, rule);
    // These concern RESTORE and selectors, which the server lacks.
    else return ["sanitize-payload", "skip-sanitize-payload", "clearselectors"].includes(word);
    return true;
  }
}

/** Parses a `user` line of redis.conf: a name, and its rules. @throws {SettingError} */
export function parseUser(line: string): User {
  const [name = "", ...rules] = line.trim().split(/\s+/);
  return new User(name, rules);
}
