import { isContext } from "node:vm";
import { patchContext } from "../patches/context-patches.ts";
import { passThrough, type Shim, type Shims } from "./shim.ts";

/** Least real time that a script with a `timeout` gets, ms. On a busy machine a short one would stop any script. */
const TIMEOUT_MS_MIN = 2_000;

/** `node:vm`. Code enters a context through `Script.runInContext`, or after `createContext`. */
export function vmContexts(): Shims {
  const runInContext = withLongTimeout(1);
  return {
    "node:vm.createContext": (args, original) => {
      const context = original(...args) as object;
      patchContext(context);
      return context;
    },
    "node:vm.runInContext": passThrough,
    "node:vm.runInNewContext": passThrough,
    "node:vm.Script.runInNewContext": passThrough,
    "node:vm.Script.runInThisContext": withLongTimeout(0),
    "node:vm.Script.runInContext": (args, original, self) => {
      const [context] = args;
      if (typeof context === "object" && context !== null && isContext(context)) patchContext(context);
      return runInContext(args, original, self);
    },
    "node:vm.measureMemory": () => Promise.resolve({ total: { jsMemoryEstimate: 0, jsMemoryRange: [0, 0] } }),
  };
}

/** Computing takes no virtual time, so a `timeout` stops only a script that does not end. @param index  Of the options. */
function withLongTimeout(index: number): Shim {
  return (args, original, self) => {
    const options = args[index] as { readonly timeout?: unknown } | undefined;
    const timeout = options?.timeout;
    if (typeof timeout !== "number" || !(timeout >= 1 && timeout < TIMEOUT_MS_MIN))
      return Reflect.apply(original, self, args);
    try {
      return Reflect.apply(original, self, args.with(index, { ...options, timeout: TIMEOUT_MS_MIN }));
    } catch (thrown) {
      const error = thrown as NodeJS.ErrnoException | undefined;
      if (error?.code === "ERR_SCRIPT_EXECUTION_TIMEOUT")
        error.message = `Script execution timed out after ${timeout}ms`;
      throw thrown;
    }
  };
}
