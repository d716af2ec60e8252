// Changes to built-in objects, such as a polyfill or a wrapper around `http.Server.prototype.emit`, belong to the process that made them.
//
// Models: added, replaced and deleted members of the language's globals and of the classes of Node's modules. They are found by
// comparison once a process has loaded a module or defined a member, and swapped when another process runs. The comparison waits
// for that moment, because it is slow, and a program may load hundreds of migrations one after another.
// Omits: a plain assignment at any other time, which all processes share until the run ends; `freeze` and `setPrototypeOf`.

import { mainGlobal } from "./main-realm.ts";

/** `undefined` if the object has no such member. */
type Member = PropertyDescriptor | undefined;

/** A shared object, with its members as they were last seen or set. */
interface Watched {
  readonly name: string;
  readonly object: object;
  readonly members: Map<PropertyKey, PropertyDescriptor>;
}

/** One member as a process has it, and as all others do. */
interface Change {
  readonly watched: Watched;
  readonly key: PropertyKey;
  readonly shared: Member;
  own: Member;
}

// Captured before a program can replace them.
const { defineProperty, deleteProperty, getOwnPropertyDescriptor, getPrototypeOf, ownKeys } = Reflect;
const { is } = Object;

/** Globals of the language, and those of Node.js that load nothing when they are read. */
const GLOBALS = [
  "Object",
  "Function",
  "Array",
  "String",
  "Number",
  "Boolean",
  "BigInt",
  "Symbol",
  "Date",
  "RegExp",
  "Promise",
  "Error",
  "TypeError",
  "RangeError",
  "Map",
  "Set",
  "WeakMap",
  "WeakSet",
  "ArrayBuffer",
  "Uint8Array",
  "Buffer",
  "URL",
  "URLSearchParams",
  "EventTarget",
  "Math",
  "JSON",
  "Reflect",
  "Intl",
  "Atomics",
];

/** Takes the place of another process's addition. Deleting a member of a prototype at each switch costs V8 its caches. */
const PLACEHOLDER: PropertyDescriptor = { value: undefined, writable: true, enumerable: false, configurable: true };

const NO_CHANGES: readonly Change[] = [];

/** The built-in objects during one installation of the sandbox. A process is identified by its shims. */
export class OwnBuiltins {
  readonly #watched = new Map<object, Watched>();
  readonly #changes = new WeakMap<object, Change[]>();
  /** Changes whose process is unknown. */
  readonly #strays: Change[] = [];
  /** Members that hold {@link PLACEHOLDER} now. */
  readonly #placeholders = new Set<Change>();
  /** The process whose changes are in place. */
  #current: object | undefined;
  /** True if the differences since the last comparison belong to the current process. */
  #isSuspect = false;
  /** True if the last comparison was in the current event or after it, so that no other process has run since. */
  #isFresh = false;
  readonly #unwrap: () => void;

  /** @param isInNode  True while a node's code runs. */
  constructor(process: object, isInNode: () => boolean) {
    this.#current = process;
    this.#unwrap = wrapDefineProperty((object) => {
      if (!this.#watched.has(object) || !isInNode()) return false;
      this.expectChanges();
      return true;
    });
    for (const name of GLOBALS) this.#watch(name, Reflect.get(mainGlobal, name));
    this.#isSuspect = true;
  }

  /** Watches the classes of a module of Node.js. Each process has a copy of the module's own members. */
  watchModule(name: string, module: unknown): void {
    if (typeof module === "function") this.#watch(name, module);
    for (const key of Object.keys(Object(module) as object)) {
      // The streams of `fs` are behind getters. Those of other modules may load much code.
      const value: unknown =
        name === "fs" ? Reflect.get(module as object, key) : getOwnPropertyDescriptor(module as object, key)?.value;
      if (typeof value === "function" && /^[A-Z]/.test(key)) this.#watch(`${name}.${key}`, value);
    }
  }

  /** The running process may change built-ins until another one runs. Earlier differences are no process's. */
  expectChanges(): void {
    if (this.#isSuspect) return;
    this.#isSuspect = true;
    this.#findStrays();
    // Polyfills test with `in`.
    for (const change of this.#placeholders) this.#put(change, undefined);
    this.#placeholders.clear();
  }

  /** Runs work of the simulator or of Node.js, whose changes are for all processes and for good. */
  share<T>(work: () => T): T {
    this.#compare(this.#isSuspect ? this.#changesOfCurrent() : this.#strays);
    try {
      return work();
    } finally {
      this.#compare([]);
    }
  }

  /** Puts the changes of a process in place, before its event. */
  enter(process: object): void {
    this.#isFresh = false;
    if (process === this.#current) return;
    this.#settle();
    const before = (this.#current && this.#changes.get(this.#current)) ?? NO_CHANGES;
    const next = this.#changes.get(process) ?? NO_CHANGES;
    this.#current = process;
    for (const [i, change] of before.entries()) {
      // The process may have changed it again since.
      change.own = getOwnPropertyDescriptor(change.watched.object, change.key);
      // Replicas change the same members in the same order.
      if (change.watched === next[i]?.watched && change.key === next[i].key) continue;
      this.#put(change, change.shared ?? PLACEHOLDER);
      if (change.shared === undefined) this.#placeholders.add(change);
    }
    for (const change of next) {
      this.#put(change, change.own);
      for (const other of this.#placeholders)
        if (other.watched === change.watched && other.key === change.key) this.#placeholders.delete(other);
    }
  }

  /** Finds the changes that the current process was expected to make. */
  #settle(): void {
    if (!this.#isSuspect) return;
    this.#isSuspect = false;
    this.#compare(this.#changesOfCurrent());
  }

  #findStrays(): void {
    if (!this.#isFresh) this.#compare(this.#strays);
  }

  /** Names of the members that changed without a known process, and that all processes therefore saw. */
  listShared(): string[] {
    this.#isFresh = false;
    this.#settle();
    this.#findStrays();
    return this.#strays
      .filter(({ shared, own }) => !isSame(shared, own))
      .map(({ watched, key }) => `${watched.name}.${String(key)}`);
  }

  /** Undoes every change. */
  dispose(): void {
    this.#settle();
    this.#findStrays();
    for (const change of [...this.#changesOfCurrent(), ...this.#placeholders, ...this.#strays])
      this.#put(change, change.shared);
    this.#unwrap();
    // A module that outlives the run may have kept a wrapper, and with it this object.
    this.#current = undefined;
    this.#strays.length = 0;
    this.#placeholders.clear();
    this.#watched.clear();
  }

  /** Watches an object, its prototype member if it is a class, and all that they extend. */
  #watch(name: string, value: unknown): void {
    const object = value as object;
    if (Object(value) !== value || this.#watched.has(object)) return;
    const members = new Map(
      ownKeys(object).map((key) => [key, getOwnPropertyDescriptor(object, key) as PropertyDescriptor]),
    );
    this.#watched.set(object, { name, object, members });
    if (typeof value === "function") this.#watch(`${name}.prototype`, members.get("prototype")?.value);
    this.#watch(`${name}.__proto__`, getPrototypeOf(object));
  }

  #changesOfCurrent(): Change[] {
    const process = this.#current ?? this;
    const changes = this.#changes.get(process) ?? [];
    this.#changes.set(process, changes);
    return changes;
  }

  /** Adds all differences since the last comparison to a list. */
  #compare(into: Change[]): void {
    this.#isFresh = true;
    for (const watched of this.#watched.values()) {
      const { object, members } = watched;
      const keys = ownKeys(object);
      for (const key of keys) this.#compareMember(watched, key, into);
      if (members.size > keys.length) for (const key of [...members.keys()]) this.#compareMember(watched, key, into);
    }
  }

  #compareMember(watched: Watched, key: PropertyKey, into: Change[]): void {
    const own = getOwnPropertyDescriptor(watched.object, key);
    const before = watched.members.get(key);
    if (isSame(own, before)) return;
    const isThis = (change: Change): boolean => change.watched === watched && change.key === key;
    const placeholder = [...this.#placeholders].find(isThis);
    if (placeholder !== undefined) this.#placeholders.delete(placeholder);
    const known = this.#changesOfCurrent().find(isThis) ?? into.find(isThis);
    if (known === undefined) into.push({ watched, key, shared: placeholder === undefined ? before : undefined, own });
    else known.own = own;
    remember(watched, key, own);
  }

  #put({ watched, key }: Change, member: Member): void {
    if (member === undefined) deleteProperty(watched.object, key);
    else defineProperty(watched.object, key, member);
    remember(watched, key, member);
  }
}

function remember({ members }: Watched, key: PropertyKey, member: Member): void {
  if (member === undefined) members.delete(key);
  else members.set(key, member);
}

function isSame(a: Member, b: Member): boolean {
  if (a === undefined || b === undefined) return a === b;
  return is(a.value, b.value) && a.get === b.get && a.set === b.set;
}

/**
 * Keeps new members of watched objects configurable, so that they can be removed.
 *
 * @param isWatched  Called before each definition.
 * @returns the undo function.
 */
function wrapDefineProperty(isWatched: (object: object) => boolean): () => void {
  const loosen = (object: object, key: PropertyKey, member: PropertyDescriptor): PropertyDescriptor =>
    isWatched(object) && getOwnPropertyDescriptor(object, key)?.configurable !== false
      ? { ...member, configurable: true }
      : member;
  // eslint-disable-next-line @typescript-eslint/unbound-method -- Neither uses `this`.
  const { defineProperty: defineOne, defineProperties: defineMany } = mainGlobal.Object;
  const wrappers = {
    defineProperty: (object: object, key: PropertyKey, member: PropertyDescriptor) =>
      defineOne(object, key, loosen(object, key, member)),
    defineProperties(object: object, members: Record<PropertyKey, PropertyDescriptor>) {
      if (!isWatched(object)) return defineMany(object, members);
      for (const key of ownKeys({ ...members }))
        wrappers.defineProperty(object, key, members[key] as PropertyDescriptor);
      return object;
    },
  };
  Object.assign(mainGlobal.Object, wrappers);
  mainGlobal.Reflect.defineProperty = (object, key, member) => defineProperty(object, key, loosen(object, key, member));
  return () => {
    Object.assign(mainGlobal.Object, { defineProperty: defineOne, defineProperties: defineMany });
    mainGlobal.Reflect.defineProperty = defineProperty;
  };
}
