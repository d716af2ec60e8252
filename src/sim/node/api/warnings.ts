import type { NodeProcess } from "./node-process.ts";
import type { Original, Shims } from "./shim.ts";

/**
 * Warnings go to the simulated process. Of Node's own, only that of too many listeners does: the others depend on its
 * version, or come once for each real process, so that a run would depend on earlier ones.
 */
export function warnings(process: NodeProcess): Shims {
  const warned = new Set<unknown>();
  const warnOnce = (key: unknown, message: unknown, code: unknown): void => {
    if (!warned.has(key)) process.emitWarning(message, "DeprecationWarning", code);
    warned.add(key);
  };
  return {
    "process.emitWarning": ([warning]) => {
      if ((Object(warning) as Error).name === "MaxListenersExceededWarning") process.emitWarning(warning);
    },
    "node:util.deprecate": (args, original) => {
      const [given, message, code] = args;
      // Node.js validates the arguments.
      original(...args);
      const deprecated: Original = new Proxy(given as Original, {
        apply: (target, self, list: unknown[]) => (
          warnOnce(code ?? deprecated, message, code),
          Reflect.apply(target, self, list)
        ),
        construct: (target, list: unknown[], newTarget) => {
          warnOnce(code ?? deprecated, message, code);
          return Reflect.construct(target, list, newTarget) as object;
        },
      });
      return deprecated;
    },
  };
}
