import type { Shims } from "./shim.ts";

/** `sessionStorage` is a map in the memory of one process. Without `--localstorage-file`, Node.js has no `localStorage`. */
export function webStorage(): Shims {
  let session: object | undefined;
  return {
    localStorage: () => undefined,
    sessionStorage: () => (session ??= createStorage()),
  };
}

/** As in the web's `Storage`, each item is also a property. */
function createStorage(): object {
  const items = new Map<string, string>();
  const methods = {
    get length(): number {
      return items.size;
    },
    key: (index: unknown): string | null => [...items.keys()].sort()[Number(index)] ?? null,
    getItem: (key: unknown): string | null => items.get(String(key)) ?? null,
    setItem: (key: unknown, value: unknown): void => void items.set(String(key), String(value)),
    removeItem: (key: unknown): void => void items.delete(String(key)),
    clear: (): void => items.clear(),
  };
  const find = (key: string | symbol): string | undefined => (typeof key === "string" ? items.get(key) : undefined);
  return new Proxy(Object.create(methods) as object, {
    get: (target, key): unknown => (key in target ? Reflect.get(target, key) : find(key)),
    has: (target, key) => key in target || find(key) !== undefined,
    set(_target, key, value) {
      methods.setItem(key, value);
      return true;
    },
    deleteProperty(_target, key) {
      methods.removeItem(key);
      return true;
    },
    ownKeys: () => [...items.keys()].sort(),
    getOwnPropertyDescriptor(_target, key) {
      const value = find(key);
      return value === undefined ? undefined : { value, writable: true, enumerable: true, configurable: true };
    },
  });
}
