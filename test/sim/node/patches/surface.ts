import { builtinModules, createRequire, isBuiltin } from "node:module";
import { isMainThread } from "node:worker_threads";

/** One member of Node's API that a program can call or read. */
export interface Member {
  /** As errors write it: `node:fs.readFileSync`, `node:net.Socket#connect`, `Math.random`. */
  readonly api: string;
  readonly owner: object;
  readonly key: string;
}

/** What every function has. */
const OF_FUNCTIONS: ReadonlySet<string> = new Set([
  "length",
  "name",
  "prototype",
  "arguments",
  "caller",
  // Node's own twin of some.
  "withoutStackTrace",
]);
/** Shared by all objects, or the way back to where a walk began. */
const EVERYWHERE: ReadonlySet<object> = new Set([Object.prototype, Function.prototype]);
const DEPTH_MAX = 3;
/** Modules that some versions have without listing them. */
const PREFIXED = ["node:sea", "node:sqlite", "node:test", "node:test/reporters"].filter(
  (name) => isBuiltin(name) && !builtinModules.includes(name),
);

/**
 * Every member of every global and built-in module of this Node.js version, with the prototypes of classes and with nested namespaces. Nothing is called, and a
 * getter is only asked where it leads to a part of a module. Some modules change the process for good when they are loaded.
 */
export function surface(): readonly Member[] {
  const members: Member[] = [];
  const seen = new Set<object>(EVERYWHERE);

  const walk = (owner: object, name: string, depth: number): void => {
    if (seen.has(owner) || depth > DEPTH_MAX) return;
    seen.add(owner);
    const isPrototype = name.endsWith("#");
    for (const [key, descriptor] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
      if (OF_FUNCTIONS.has(key) && typeof owner === "function") continue;
      if (key === "constructor" || (owner === globalThis && isModule(key))) continue;
      const value = valueOf(owner, key, descriptor, depth);
      const api = name === "" || isPrototype ? `${name}${key}` : `${name}.${key}`;
      const isNamespace = typeof value === "object" && value !== null && !Array.isArray(value) && !key.startsWith("_");
      // A constant is the same for everybody; what a process or a module says of itself may not be.
      const isFact =
        owner === process || (depth === 0 && owner !== globalThis && !isNamespace && !/^[A-Z_0-9]+$/.test(key));
      if (typeof value === "function" || descriptor.get !== undefined || isFact) members.push({ api, owner, key });
      if (typeof value === "function") enter(value, api, depth);
      else if (isNamespace) walkChain(value, api, depth + 1);
    }
  };
  const enter = (value: object, api: string, depth: number): void => {
    walk(value, api, depth + 1);
    const prototype = Object.getOwnPropertyDescriptor(value, "prototype")?.value as object | undefined;
    if (typeof prototype === "object") walkChain(prototype, `${api}#`, depth + 1);
  };
  /** An object, and what it inherits from classes that nobody exports. */
  const walkChain = (object: object, name: string, depth: number): void => {
    for (let owner: object | null = object; owner !== null; owner = Object.getPrototypeOf(owner) as object | null)
      walk(owner, name, depth);
  };

  walk(globalThis, "", 0);
  const load = createRequire(import.meta.url) as (name: string) => object;
  // Old names of modules come last.
  const isOld = (name: string): number => Number(name.startsWith("_") || name === "sys");
  const byName = [...builtinModules, ...PREFIXED].toSorted((a, b) => isOld(a) - isOld(b));
  for (const module of byName) {
    // A worker thread has no trace events.
    if (module === "trace_events" && !isMainThread) continue;
    walk(load(module), `node:${module.replace("node:", "")}`, 0);
  }
  return members;
}

function isModule(key: string): boolean {
  return builtinModules.includes(key) || builtinModules.includes(`node:${key}`);
}

/** Modules and globals have getters for what is loaded late; those of storages ask for a file, and all others belong to their objects. */
function valueOf(owner: object, key: string, descriptor: PropertyDescriptor, depth: number): unknown {
  if (descriptor.get === undefined) return descriptor.value;
  return depth > 0 || key.endsWith("Storage") ? undefined : (Reflect.get(owner, key) as unknown);
}
