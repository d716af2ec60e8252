import { type CommandFacts, listKeys } from "../commands/command-facts.ts";
import { parseUser, User } from "./user.ts";

/** The part of a command that a user has no permission for. */
export type Denial = "command" | "key" | "channel";

/** The access control list of a server. */
export class Users {
  readonly #users = new Map([["default", parseUser("default on nopass ~* &* +@all")]]);

  /** @param lines  The `user` lines of redis.conf. @throws {SettingError} */
  constructor(password: string, lines: readonly string[]) {
    if (password !== "") this.requirePassword(password);
    for (const user of lines.map(parseUser)) this.#users.set(user.name, user);
  }

  /** Sorted by name. */
  get all(): User[] {
    return [...this.#users.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  }
  /** True if clients need not authenticate. */
  get isOpen(): boolean {
    const user = this.#users.get("default");
    return user !== undefined && user.isOpen && user.isEnabled;
  }
  find(name: string): User | undefined {
    return this.#users.get(name);
  }
  /** Creates or changes a user; an invalid rule changes nothing. @throws {SettingError} */
  set(name: string, rules: readonly string[]): User {
    const user = new User(name, rules, this.#users.get(name));
    this.#users.set(name, user);
    return user;
  }
  delete(name: string): boolean {
    return this.#users.delete(name);
  }
  /** Applies `requirepass`; the empty text removes the password. */
  requirePassword(password: string): void {
    this.set("default", ["resetpass", password === "" ? "nopass" : `>${password}`]);
  }

  findDenial(
    client: { readonly isTrusted: boolean; readonly user: string },
    command: CommandFacts,
    words: readonly string[],
  ): Denial | undefined {
    if (client.isTrusted) return undefined;
    const user = this.#users.get(client.user);
    if (user?.mayRun(command) !== true) return "command";
    if (!user.keys.has("*") && !listKeys(command, words).every((key) => user.mayUseKey(key))) return "key";
    if (user.channels.has("*")) return undefined;
    const isPattern = command.name === "psubscribe";
    return listChannels(command, words).every((name) => user.mayUseChannel(name, isPattern)) ? undefined : "channel";
  }
}

function listChannels({ name }: CommandFacts, words: readonly string[]): readonly string[] {
  if (/^s?publish$/.test(name)) return words.slice(1, 2);
  return /^[ps]?subscribe$/.test(name) ? words.slice(1) : [];
}
