import { GLOBAL_DISPATCHERS } from "../api/fetch/global-dispatcher.ts";
import { mainGlobal } from "../patches/main-realm.ts";
import { sandbox } from "../patches/sandbox.ts";

/** Replacements for Node's globals in files of a simulated process. */
export interface Scope {
  readonly process: NodeJS.Process;
  readonly console: Console;
  readonly globals: object;
}

/** It begins at the `=` and looks back, which is several times faster than a search from each place where a name may begin. */
const BARE_ASSIGNMENT = /=(?=[^=>])(?<=(?:^|[;={()])[ \t]*([A-Za-z]\w*)[ \t]*=)/gm;

/** The names that each file assigns. An entry lives as long as its file's text. */
const assignedNames = new WeakMap<object, readonly string[]>();

/** Globals added by processes, by their shims. */
const globalsByProcess = new WeakMap<object, object>();

/** Globals of the running process. */
function current(): object | undefined {
  return sandbox.node === undefined || sandbox.shims === undefined ? undefined : globalsByProcess.get(sandbox.shims);
}

/** Object that currently has `key`: that of the running process, or the requested one. */
function holder(key: PropertyKey, other: object): object {
  // Node.js loads its undici at the first use, which may be in any process, and creates the real dispatcher only if it finds none.
  if (typeof key === "symbol" && GLOBAL_DISPATCHERS.includes(key)) return other;
  const own = current();
  return own !== undefined && Object.hasOwn(own, key) ? own : other;
}

/**
 * Global object of the running process. It shows all members of Node's global object, and keeps the process's
 * own additions separate. The process can also use these by their mere names, as in `fetch(…)` after
 * `globalThis.fetch = …`.
 *
 * @param own  Replacements for Node's members.
 */
export function ownGlobals(own: Omit<Scope, "globals">): object {
  sandbox.applyOnce(patchGlobalLookup);
  const members = Object.create(Object.getPrototypeOf(mainGlobal) as object) as object;
  const globals = new Proxy(members, {
    has: (target, key) => key in target || isBuiltinGlobal(key),
    get: (target, key) => Reflect.get(key in target || !isBuiltinGlobal(key) ? target : mainGlobal, key) as unknown,
    set: (target, key, value) => define(target, key, plain(value)),
    defineProperty: define,
    ownKeys: (target) => [
      ...new Set([...Reflect.ownKeys(mainGlobal).filter(isBuiltinGlobal), ...Reflect.ownKeys(target)]),
    ],
    getOwnPropertyDescriptor(target, key) {
      const descriptor = Reflect.getOwnPropertyDescriptor(target, key);
      if (descriptor !== undefined || !isBuiltinGlobal(key)) return descriptor;
      const shared = Reflect.getOwnPropertyDescriptor(mainGlobal, key);
      // A proxy may show members that its target lacks only as configurable.
      return shared && { ...shared, configurable: true };
    },
  });
  for (const [key, value] of Object.entries({ ...own, globalThis: globals, global: globals }))
    Object.defineProperty(members, key, { ...plain(value), enumerable: ENUMERABLE.has(key) });
  if (sandbox.shims !== undefined) globalsByProcess.set(sandbox.shims, members);
  return globals;
}

/** Globals of Node.js that a loop over the global object finds. */
const ENUMERABLE: ReadonlySet<string> = new Set([
  "global",
  "setTimeout",
  "setInterval",
  "setImmediate",
  "clearTimeout",
  "clearInterval",
  "clearImmediate",
  "queueMicrotask",
  "structuredClone",
  "atob",
  "btoa",
  "performance",
  "fetch",
  "crypto",
  "navigator",
  "localStorage",
  "sessionStorage",
]);

/** True if a global belongs to Node.js and was not added by other code of this process. */
function isBuiltinGlobal(key: PropertyKey): boolean {
  if (typeof key !== "string") return key === Symbol.toStringTag;
  const descriptor = Reflect.getOwnPropertyDescriptor(mainGlobal, key);
  return descriptor !== undefined && (descriptor.enumerable !== true || ENUMERABLE.has(key));
}

function define(members: object, key: PropertyKey, descriptor: PropertyDescriptor): boolean {
  if (!Object.hasOwn(members, key) && Object.hasOwn(mainGlobal, key)) allowShadowing(key);
  return Reflect.defineProperty(members, key, descriptor);
}

function plain(value: unknown): PropertyDescriptor {
  return { value, writable: true, enumerable: true, configurable: true };
}

/**
 * Makes each process's own globals visible as free variables, through a proxy at the end of the global object's
 * prototype chain. Assignments to undeclared variables also reach it, and stay private to the process.
 */
function patchGlobalLookup(): () => void {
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
  // Code made from text sees the real global object: `Function("return this")().process`.
  allowShadowing("process");
  return () => {
    Object.setPrototypeOf(mainGlobal, end);
  };
}

/**
 * Lets a file replace a built-in global by its bare name, as in `Promise = require("bluebird")`. No proxy sees such an assignment, so
 * it would reach all processes, and the simulator itself. A variable that only has the same name is harmless.
 */
export function expectAssignments(file: { readonly text: string }): void {
  let names = assignedNames.get(file);
  if (names === undefined) {
    names = [...new Set(Array.from(file.text.matchAll(BARE_ASSIGNMENT), ([, name = ""]) => name))];
    assignedNames.set(file, names);
  }
  for (const name of names) {
    const shared = Object.getOwnPropertyDescriptor(mainGlobal, name);
    const isAssignable = shared?.writable ?? shared?.set !== undefined;
    if (isAssignable && isBuiltinGlobal(name)) allowShadowing(name);
  }
}

/** Lets processes shadow a built-in global, until the sandbox is disposed. */
function allowShadowing(key: PropertyKey): void {
  const before = Object.getOwnPropertyDescriptor(mainGlobal, key);
  if (before?.configurable !== true || sandbox.shadowableGlobals.has(key)) return;
  sandbox.shadowableGlobals.add(key);
  const rest = Object.defineProperty({}, key, before);
  Object.defineProperty(mainGlobal, key, {
    configurable: true,
    enumerable: before.enumerable === true,
    get: () => Reflect.get(holder(key, rest), key, mainGlobal) as unknown,
    set(value) {
      Reflect.set(current() ?? rest, key, value);
    },
  });
  sandbox.onUnpatch(() => {
    sandbox.shadowableGlobals.delete(key);
    Object.defineProperty(mainGlobal, key, Object.getOwnPropertyDescriptor(rest, key) ?? before);
  });
}
