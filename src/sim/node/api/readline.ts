import { findSymbol } from "./net/native-socket.ts";
import type { NodeProcess } from "./node-process.ts";
import type { Shim, Shims } from "./shim.ts";

/** `node:readline`, which would ask the real clock whether a line feed belongs to the carriage return before it. */
export function readline({ time }: NodeProcess): Shims {
  const create: Shim = (args, original, self) => {
    // Old-style constructors call it with their own `this`.
    const lines = (Reflect.apply(original, self, args) ?? self) as { readonly crlfDelay: number };
    let returnAtMs: number | undefined;
    Object.defineProperty(lines, findSymbol(lines, "_sawReturnAt"), {
      configurable: true,
      // Node.js takes 0 for "never", and subtracts any other value from the real time.
      get: () => (returnAtMs !== undefined && time.peek() - returnAtMs <= lines.crlfDelay ? Number.MAX_VALUE : 0),
      set(realMs) {
        returnAtMs = realMs === 0 ? undefined : time.peek();
      },
    });
    return lines;
  };
  const names = ["node:readline", "node:readline/promises"].flatMap((module) => [
    `${module}.createInterface`,
    `${module}.Interface`,
    `new ${module}.Interface`,
  ]);
  return Object.fromEntries(names.map((name) => [name, create]));
}
