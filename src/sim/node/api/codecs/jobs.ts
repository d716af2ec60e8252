import crypto from "node:crypto";
import type { NodeProcess } from "../node-process.ts";
import type { Shim, Shims } from "../shim.ts";

type Callback = (error: unknown, value?: unknown) => void;
type Estimate = (args: readonly unknown[]) => number;
type Work = (...args: readonly unknown[]) => unknown;

/** True for argument errors, which Node.js throws synchronously. */
function isMisuse(error: unknown): boolean {
  const { code } = error as { code?: unknown };
  return typeof code === "string" && /^ERR_(?:INVALID_ARG|OUT_OF_RANGE|MISSING_ARGS|CRYPTO_INVALID)/.test(code);
}

/**
 * Implements a callback function by its `Sync` variant. The work is done at once, and the callback runs when a thread
 * of the pool would have finished it.
 *
 * @param estimateUs  Usual processor time for arguments that Node.js has accepted.
 */
export function fromSync({ pool }: NodeProcess, name: string, syncVariant: Work, estimateUs?: Estimate): Shim {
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
    pool.run(name, outcome[0] === null ? (estimateUs?.(args) ?? 0) : 0, () => {
      (callback as Callback)(...outcome);
    });
    return undefined;
  };
}

/** Processor time on a usual server, µs. */
export const PBKDF2_ITERATION_US = 0.3;
const SCRYPT_BLOCK_US = 0.35;

function estimateScryptUs(given: unknown): number {
  const options = (typeof given === "object" ? (given ?? {}) : {}) as crypto.ScryptOptions;
  const { cost = 16_384, blockSize = 8, parallelization = 1, N = cost, r = blockSize, p = parallelization } = options;
  return N * r * p * SCRYPT_BLOCK_US;
}

/** Deterministic `crypto` functions with callbacks. */
export function cryptoJobs(process: NodeProcess): Shims {
  const job = (name: string, syncVariant: unknown, estimateUs?: Estimate): Record<string, Shim> => ({
    [`node:crypto.${name}`]: fromSync(process, `crypto.${name}`, syncVariant as () => unknown, estimateUs),
  });
  return {
    ...job("pbkdf2", crypto.pbkdf2Sync, ([, , iterations]) => Number(iterations) * PBKDF2_ITERATION_US),
    ...job("scrypt", crypto.scryptSync, ([, , , options]) => estimateScryptUs(options)),
    ...job("hkdf", crypto.hkdfSync),
    ...job("checkPrime", crypto.checkPrimeSync),
    ...job("verify", crypto.verify),
    ...job("diffieHellman", crypto.diffieHellman),
    ...job("decapsulate", crypto.decapsulate),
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
