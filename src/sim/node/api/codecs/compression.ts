import zlib from "node:zlib";
import { outsideNodes, sandbox } from "../../patches/sandbox.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Shim, Shims } from "../shim.ts";
import { fromSync } from "./jobs.ts";

/** The native part of a stream that compresses or decompresses. */
interface Engine {
  /** Processes a chunk on the thread pool, and then calls back. */
  write: (...chunk: readonly unknown[]) => void;
  /** Processes a chunk synchronously. */
  writeSync(...chunk: readonly unknown[]): void;
  init: (this: Engine, ...args: readonly unknown[]) => unknown;
}

interface CodecStream {
  readonly _handle: Engine | null;
}

type OnDone = (this: Engine) => void;

/** Usual speed of an engine, in bytes of input. */
const BYTES_A_US = 50;
const estimateUs = ([input]: readonly unknown[]): number => Buffer.byteLength(input as string) / BYTES_A_US;

const functions = zlib as unknown as Readonly<Record<string, unknown>>;

/** The header of gzip names the operating system in its tenth byte (RFC 1952). */
const SYSTEM_BYTE = { offset: 9, unix: 3 };

function markAsUnix(gzipped: Buffer): void {
  gzipped[SYSTEM_BYTE.offset] = SYSTEM_BYTE.unix;
}

function gzipSync(...args: readonly unknown[]): unknown {
  // With the option `info`, the bytes come in an object.
  const result = outsideNodes(() => zlib.gzipSync(...(args as [string]))) as Buffer | { readonly buffer: Buffer };
  markAsUnix(Buffer.isBuffer(result) ? result : result.buffer);
  return result;
}

/**
 * `zlib` callbacks and streams. The real engine processes each chunk synchronously, and the callback runs in a later
 * event.
 */
export function compression(process: NodeProcess): Shims {
  const stream: Shim = (args, original, self) => {
    // Old-style constructors call it with their own `this`.
    const made = (Reflect.apply(original, self, args) ?? self) as CodecStream;
    if (made._handle !== null) workAtOnce(made._handle, made instanceof zlib.Gzip);
    return made;
  };
  const workAtOnce = (engine: Engine, isGzip: boolean): void => {
    const onDone = sandbox.cached(findOnDone);
    let awaitsHeader = isGzip;
    engine.write = (...chunk) => {
      engine.writeSync(...chunk);
      // The first call writes the whole header.
      if (awaitsHeader) markAsUnix((chunk[4] as Buffer).subarray(chunk[5] as number));
      awaitsHeader = false;
      process.pool.run("zlib", Number(chunk[3]) / BYTES_A_US, () => {
        onDone.call(engine);
      });
    };
  };
  const shims: Record<string, Shim> = { "node:zlib.gzipSync": (args) => gzipSync(...args) };
  for (const [name, value] of Object.entries(functions)) {
    // Archives read the real clock and disk, and are refused.
    if (/Zip|^zipFiles$/.test(name)) continue;
    const syncVariant = name === "gzip" ? gzipSync : functions[`${name}Sync`];
    if (typeof syncVariant === "function")
      shims[`node:zlib.${name}`] = fromSync(process, `zlib.${name}`, syncVariant as () => unknown, estimateUs);
    else if (/^create[A-Z]/.test(name)) shims[`node:zlib.${name}`] = stream;
    else if (typeof value === "function" && /^[A-Z]/.test(name))
      shims[`node:zlib.${name}`] = shims[`new node:zlib.${name}`] = stream;
  }
  return shims;
}

/** Finds the callback that Node.js passes to its engines. Only a new engine receives it, so one is created. */
function findOnDone(): OnDone {
  return outsideNodes(() => {
    const engines = Object.getPrototypeOf((zlib.createDeflateRaw() as unknown as CodecStream)._handle) as Engine;
    const { init } = engines;
    let found: OnDone | undefined;
    engines.init = function (this: Engine, ...args) {
      found = args.find((arg) => typeof arg === "function") as OnDone;
      return Reflect.apply(init, this, args);
    };
    try {
      zlib.createDeflateRaw().close();
    } finally {
      engines.init = init;
    }
    return found as OnDone;
  });
}
