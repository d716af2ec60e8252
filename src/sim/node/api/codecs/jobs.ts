import crypto from "node:crypto";
import type { NodeEnv } from "../../../../system/ports/node.ts";
import type { NodeProcess } from "../node-process.ts";
import type { StandIn, StandIns } from "../shim.ts";

type Callback = (error: unknown, value?: unknown) => void;
type Work = (...args: readonly unknown[]) => unknown;

/** Runs work in an event of its own, as the end of something that another thread did. */
export function later({ timers }: NodeEnv, name: string, work: () => void): void {
  timers.create(name, work).arm(0);
}

/** Errors of a caller, which the runtime throws before it begins anything. */
function isMisuse(error: unknown): boolean {
  const { code } = error as { code?: unknown };
  return typeof code === "string" && /^ERR_(?:INVALID_ARG|OUT_OF_RANGE|MISSING_ARGS|CRYPTO_INVALID)/.test(code);
}

/** A call with a callback by its synchronous twin: done at once, told in a later event. Without a callback the runtime refuses it. */
export function byTwin(env: NodeEnv, name: string, twin: Work): StandIn {
  return (args, original, self) => {
    const callback = args.at(-1);
    if (typeof callback !== "function") return Reflect.apply(original, self, args);
    let outcome: Parameters<Callback>;
    try {
      outcome = [null, twin(...args.slice(0, -1))];
    } catch (error) {
      if (isMisuse(error)) throw error;
      outcome = [error];
    }
    later(env, name, () => {
      (callback as Callback)(...outcome);
    });
    return undefined;
  };
}

/** `crypto` with callbacks, where no randomness takes part. */
export function cryptoJobs({ env }: NodeProcess): StandIns {
  const job = (name: string, twin: unknown): Record<string, StandIn> => ({
    [`node:crypto.${name}`]: byTwin(env, `crypto.${name}`, twin as () => unknown),
  });
  return {
    ...job("pbkdf2", crypto.pbkdf2Sync),
    ...job("scrypt", crypto.scryptSync),
    ...job("hkdf", crypto.hkdfSync),
    ...job("checkPrime", crypto.checkPrimeSync),
    ...job("verify", crypto.verify),
  };
}

/** WebAssembly as the runtime has it; the types of this package know no browser. */
interface Wasm {
  readonly Module: new (bytes: unknown) => object;
  readonly Instance: new (module: object, imports?: unknown) => object;
}

const { Module, Instance } = (globalThis as unknown as { readonly WebAssembly: Wasm }).WebAssembly;

/** `WebAssembly` without threads: its promises are settled in the same event. */
export function webAssembly(): StandIns {
  return {
    "WebAssembly.compile": ([bytes]) => promised(() => new Module(bytes)),
    "WebAssembly.instantiate": ([source, imports]) =>
      promised(() => {
        if (source instanceof Module) return new Instance(source, imports);
        const module = new Module(source);
        return { module, instance: new Instance(module, imports) };
      }),
  };
}

function promised(work: () => unknown): Promise<unknown> {
  return new Promise((resolve) => {
    resolve(work());
  });
}
