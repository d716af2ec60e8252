import { running, untilTrapsGo } from "../patches/calls.ts";
import { mainGlobal } from "../patches/main-realm.ts";

/** Replacements for the runtime's globals in files of a simulated process. */
export interface Scope {
  readonly process: NodeJS.Process;
  readonly console: Console;
  readonly globals: object;
}

/** Globals added by processes, by their stand-ins. */
const kept = new WeakMap<object, object>();

/** That of the process that runs now. */
function current(): object | undefined {
  return running.node === undefined || running.standIns === undefined ? undefined : kept.get(running.standIns);
}

/** Object that currently has `key`: that of the running process, or the requested one. */
function holder(key: PropertyKey, other: object): object {
  const own = current();
  return own !== undefined && Object.hasOwn(own, key) ? own : other;
}

/**
 * Global object of the running process. It shows all members of the runtime's global object, and keeps the process's
 * own additions separate. The process can also use these by their mere names, as in `fetch(…)` after
 * `globalThis.fetch = …`.
 *
 * @param own  Replacements for the runtime's members.
 */
export function ownGlobals(own: Omit<Scope, "globals">): object {
  showOwnNames();
  const members = Object.create(Object.getPrototypeOf(mainGlobal) as object) as object;
  const globals = new Proxy(members, {
    has: (target, key) => key in target || isRuntimes(key),
    get: (target, key) => Reflect.get(key in target || !isRuntimes(key) ? target : mainGlobal, key) as unknown,
    set: (target, key, value) => define(target, key, plain(value)),
    defineProperty: define,
    ownKeys: (target) => [...new Set([...Reflect.ownKeys(mainGlobal).filter(isRuntimes), ...Reflect.ownKeys(target)])],
    getOwnPropertyDescriptor(target, key) {
      const descriptor = Reflect.getOwnPropertyDescriptor(target, key);
      if (descriptor !== undefined || !isRuntimes(key)) return descriptor;
      const shared = Reflect.getOwnPropertyDescriptor(mainGlobal, key);
      // A proxy may show members that its target lacks only as configurable.
      return shared && { ...shared, configurable: true };
    },
  });
  for (const [key, value] of Object.entries({ ...own, globalThis: globals, global: globals }))
    Object.defineProperty(members, key, { ...plain(value), enumerable: ENUMERABLE.has(key) });
  if (running.standIns !== undefined) kept.set(running.standIns, members);
  return globals;
}

/** Globals of the runtime that a loop over the global object finds. */
const ENUMERABLE: ReadonlySet<string> = new Set([
  ...["global", "setTimeout", "setInterval", "setImmediate", "clearTimeout", "clearInterval", "clearImmediate"],
  ...["queueMicrotask", "structuredClone", "atob", "btoa", "performance", "fetch", "crypto", "navigator"],
  ...["localStorage", "sessionStorage"],
]);

/** True if a global belongs to the runtime and was not added by other code of this process. */
function isRuntimes(key: PropertyKey): boolean {
  if (typeof key !== "string") return key === Symbol.toStringTag;
  const descriptor = Reflect.getOwnPropertyDescriptor(mainGlobal, key);
  return descriptor !== undefined && (descriptor.enumerable !== true || ENUMERABLE.has(key));
}

function define(members: object, key: PropertyKey, descriptor: PropertyDescriptor): boolean {
  if (!Object.hasOwn(members, key) && Object.hasOwn(mainGlobal, key)) showInPlaceOf(key);
  return Reflect.defineProperty(members, key, descriptor);
}

function plain(value: unknown): PropertyDescriptor {
  return { value, writable: true, enumerable: true, configurable: true };
}

let areShown = false;

/**
 * Lets each process find its own global names. The runtime looks for unknown names at the end of the global object's
 * prototypes. Undeclared variables of a program also end up there, and belong to its process.
 */
function showOwnNames(): void {
  if (areShown) return;
  areShown = true;
  const end = Object.getPrototypeOf(mainGlobal) as object;
  const names = new Proxy(end, {
    has: (target, key) => key in holder(key, target),
    get: (target, key, receiver) => Reflect.get(holder(key, target), key, receiver) as unknown,
    set(target, key, value, receiver) {
      const own = current();
      return own === undefined
        ? Reflect.set(target, key, value, receiver)
        : Reflect.defineProperty(own, key, plain(value));
    },
  });
  Object.setPrototypeOf(mainGlobal, names);
  untilTrapsGo(() => {
    Object.setPrototypeOf(mainGlobal, end);
    areShown = false;
  });
}

/** Lets a process find its own under a name that the runtime has too, until the traps go. */
function showInPlaceOf(key: PropertyKey): void {
  const before = Object.getOwnPropertyDescriptor(mainGlobal, key);
  if (before?.configurable !== true) return;
  const rest = Object.defineProperty({}, key, before);
  Object.defineProperty(mainGlobal, key, {
    configurable: true,
    enumerable: before.enumerable === true,
    get: () => Reflect.get(holder(key, rest), key) as unknown,
    set(value) {
      Reflect.set(current() ?? rest, key, value);
    },
  });
  untilTrapsGo(() => {
    Object.defineProperty(mainGlobal, key, Object.getOwnPropertyDescriptor(rest, key) ?? before);
  });
}
