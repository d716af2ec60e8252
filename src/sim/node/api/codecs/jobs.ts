import crypto from "node:crypto";
import type { NodeEnv } from "../../../../system/ports/node.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Shim, Shims } from "../shim.ts";

type Callback = (error: unknown, value?: unknown) => void;
type Work = (...args: readonly unknown[]) => unknown;

/** Runs work in a separate event, like the completion of a thread pool job. */
export function later({ timers }: NodeEnv, name: string, work: () => void): void {
  timers.create(name, work).arm(0);
}

/** True for argument errors, which Node.js throws synchronously. */
function isMisuse(error: unknown): boolean {
  const { code } = error as { code?: unknown };
  return typeof code === "string" && /^ERR_(?:INVALID_ARG|OUT_OF_RANGE|MISSING_ARGS|CRYPTO_INVALID)/.test(code);
}

/**
 * Implements a callback function by its `Sync` variant. The work is done at once, and the callback runs in a later
 * event.
 */
export function fromSync(env: NodeEnv, name: string, syncVariant: Work): Shim {
  return (args, original, self) => {
    const callback = args.at(-1);
    if (typeof callback !== "function") return Reflect.apply(original, self, args);
    let outcome: Parameters<Callback>;
    try {
      outcome = [null, syncVariant(...args.slice(0, -1))];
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

/** Deterministic `crypto` functions with callbacks. */
export function cryptoJobs({ env }: NodeProcess): Shims {
  const job = (name: string, syncVariant: unknown): Record<string, Shim> => ({
    [`node:crypto.${name}`]: fromSync(env, `crypto.${name}`, syncVariant as () => unknown),
  });
  return {
    ...job("pbkdf2", crypto.pbkdf2Sync),
    ...job("scrypt", crypto.scryptSync),
    ...job("hkdf", crypto.hkdfSync),
    ...job("checkPrime", crypto.checkPrimeSync),
    ...job("verify", crypto.verify),
  };
}

/** The `WebAssembly` API, whose types are only in the DOM library. */
interface Wasm {
  readonly Module: new (bytes: unknown) => object;
  readonly Instance: new (module: object, imports?: unknown) => object;
}

const { Module, Instance } = (globalThis as unknown as { readonly WebAssembly: Wasm }).WebAssembly;

/** `WebAssembly` without threads: its promises are settled in the same event. */
export function webAssembly(): Shims {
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
