// Reads the objects of a program without running any of its code: no getter, no trap of a Proxy, no iterator and no `toString`.
import { types } from "node:util";

/** `instance`: an object of any other class. `closed`: one that cannot be read without a side effect. */
export type ObjectKind = "array" | "map" | "set" | "plain" | "instance" | "closed";

export type EntryListener = (key: unknown, value: unknown) => void;

// Captured before a program can replace them.
const { apply, getOwnPropertyDescriptor, getPrototypeOf } = Reflect;
const { keys, prototype: PLAIN } = Object;
const { isArray } = Array;
const { isProxy, isMap, isSet, isModuleNamespaceObject, isArrayBufferView } = types;
const readMethod = (owner: object, name: string): (() => unknown) => {
  const { get, value } = getOwnPropertyDescriptor(owner, name) as { get?: () => unknown; value?: () => unknown };
  return (get ?? value) as () => unknown;
};
const readMethods = (owner: object): Record<"size" | "forEach" | "has", () => unknown> => ({
  size: readMethod(owner, "size"),
  forEach: readMethod(owner, "forEach"),
  has: readMethod(owner, "has"),
});
const METHODS = { map: readMethods(Map.prototype), set: readMethods(Set.prototype) };
const GET_OF_MAP = readMethod(Map.prototype, "get");

/** What an `EventEmitter` adds to each of its instances. */
const EMITTER_FIELDS = new Set(["_events", "_eventsCount", "_maxListeners"]);

export function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

export function findKind(object: object): ObjectKind {
  if (isProxy(object)) return "closed";
  if (isArray(object)) return "array";
  const prototype = getPrototypeOf(object);
  if (prototype === PLAIN) return "plain";
  // The namespace of a module throws for a binding before its declaration.
  if (prototype === null) return isModuleNamespaceObject(object) ? "closed" : "plain";
  if (isMap(object)) return "map";
  if (isSet(object)) return "set";
  return isArrayBufferView(object) ? "closed" : "instance";
}

/** From the object's own prototype upwards, as far as no Proxy is in the way. */
export function listPrototypes(object: object): object[] {
  const prototype = isProxy(object) ? null : getPrototypeOf(object);
  return prototype === null ? [] : [prototype, ...listPrototypes(prototype)];
}

/** The value of an own field. An accessor has none. */
export function readField(object: object, name: PropertyKey): unknown {
  return getOwnPropertyDescriptor(object, name)?.value;
}

export function countEntries(object: object, kind: ObjectKind): number {
  if (kind === "array") return (object as readonly unknown[]).length;
  if (kind === "map" || kind === "set") return apply(METHODS[kind].size, object, []) as number;
  return kind === "closed" ? 0 : keys(object).length;
}

/** The members of a Set are keys with the value `true`. Fields that hold functions are left out. */
export function forEachEntry(object: object, kind: ObjectKind, listener: EntryListener): void {
  if (kind === "array")
    for (let index = 0; index < countEntries(object, kind); index++) listener(index, readField(object, index));
  else if (kind === "map" || kind === "set")
    apply(METHODS[kind].forEach, object, [(value: unknown, key: unknown) => listener(key, kind === "set" || value)]);
  else if (kind !== "closed")
    for (const name of keys(object)) {
      const value = readField(object, name);
      if (typeof value !== "function" && !EMITTER_FIELDS.has(name)) listener(name, value);
    }
}

/** @returns `undefined` if the object has no such entry. */
export function findEntry(object: object, kind: ObjectKind, key: unknown): { readonly value: unknown } | undefined {
  if (kind === "map" || kind === "set") {
    if (apply(METHODS[kind].has, object, [key]) !== true) return undefined;
    return { value: kind === "set" || apply(GET_OF_MAP, object, [key]) };
  }
  if (kind === "closed" || (typeof key !== "string" && typeof key !== "number")) return undefined;
  const descriptor = getOwnPropertyDescriptor(object, key);
  return descriptor !== undefined && "value" in descriptor ? { value: descriptor.value } : undefined;
}
