import zlib from "node:zlib";
import type { NodeProcess, Outside } from "../node-process.ts";
import type { StandIn, StandIns } from "../shim.ts";
import { byTwin, later } from "./jobs.ts";

/** The native part of a stream that compresses or decompresses. */
interface Engine {
  /** Works on a chunk in another thread, and calls the runtime when it is done. */
  write: (...chunk: readonly unknown[]) => void;
  /** The same at once. */
  writeSync(...chunk: readonly unknown[]): void;
  init: (this: Engine, ...args: readonly unknown[]) => unknown;
}

interface CodecStream {
  readonly _handle: Engine | null;
}

type OnDone = (this: Engine) => void;

const functions = zlib as unknown as Readonly<Record<string, unknown>>;

/** `zlib` with callbacks and as streams: each piece is done at once by the runtime's own engine, and told in a later event. */
export function compression({ env, outside }: NodeProcess): StandIns {
  const stream: StandIn = (args, original, self) => {
    // Older classes call it on an object of theirs.
    const made = (Reflect.apply(original, self, args) ?? self) as CodecStream;
    if (made._handle !== null) workAtOnce(made._handle);
    return made;
  };
  const workAtOnce = (engine: Engine): void => {
    const onDone = onDoneOf(outside);
    engine.write = (...chunk) => {
      engine.writeSync(...chunk);
      later(env, "zlib", () => {
        onDone.call(engine);
      });
    };
  };
  const standIns: Record<string, StandIn> = {};
  for (const [name, value] of Object.entries(functions)) {
    const twin = functions[`${name}Sync`];
    if (typeof twin === "function") standIns[`node:zlib.${name}`] = byTwin(env, `zlib.${name}`, twin as () => unknown);
    else if (/^create[A-Z]/.test(name)) standIns[`node:zlib.${name}`] = stream;
    else if (typeof value === "function" && /^[A-Z]/.test(name))
      standIns[`node:zlib.${name}`] = standIns[`new node:zlib.${name}`] = stream;
  }
  return standIns;
}

let onDone: OnDone | undefined;

/** Finds the callback that the runtime passes to its engines. Only a new engine receives it, so one is created. */
function onDoneOf(outside: Outside): OnDone {
  onDone ??= outside(() => {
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
  return onDone;
}
