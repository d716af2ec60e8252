// The memory of a client between its steps: kept names, and the cookies of each user.
import type { Plain } from "../../../data/plain.ts";
import { CookieJar } from "./cookie-jar.ts";

/** Values of the placeholders. A step adds those that it keeps. */
export type KeptNames = Map<string, Plain>;

/** The users of one client. A step without `user` has the empty name. */
export class Users {
  readonly #jars = new Map<string, CookieJar>();

  findCookies(user: string): CookieJar {
    let jar = this.#jars.get(user);
    if (jar === undefined) this.#jars.set(user, (jar = new CookieJar()));
    return jar;
  }

  /** Returns users with the same cookies, which then change independently. */
  copy(): Users {
    const copy = new Users();
    for (const [user, jar] of this.#jars) copy.#jars.set(user, jar.copy());
    return copy;
  }
}

/** The state that the steps of `setup` leave. */
export class Prepared {
  readonly users = new Users();
  readonly #common: KeptNames = new Map();
  readonly #byKey = new Map<string, KeptNames>();

  /** Returns a new map with the kept names; for a key, also `key` and the names that were kept for it. */
  listNames(key?: string): KeptNames {
    const own = key === undefined ? [] : [["key", key] as const, ...(this.#byKey.get(key) ?? [])];
    return new Map([...this.#common, ...own]);
  }

  dependsOnKey(name: string): boolean {
    return name === "key" || this.#byKey.get(formatKey(0))?.has(name) === true;
  }

  keep(name: string, value: Plain, key: string | undefined): void {
    if (key !== undefined) this.#byKey.set(key, (this.#byKey.get(key) ?? new Map<string, Plain>()).set(name, value));
    else {
      this.#common.set(name, value);
      for (const names of this.#byKey.values()) names.delete(name);
    }
  }
}

export function formatKey(index: number): string {
  return `k${index}`;
}
