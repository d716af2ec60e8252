import type { Shim } from "../patches/calls.ts";
import type { NodeProcess } from "./node-process.ts";

export { UNSUPPORTED, type AnyFunction as Original, type Shim } from "../patches/calls.ts";

/**
 * Creates the shims of one API module, by name: `setTimeout`, `Date.now`, `new Date`, `node:net.connect`,
 * `process.env`. A writable member has a second entry, `node:http.globalAgent =`. A patched call without a shim ends
 * the run, with its file and line.
 */
export type ApiModule = (process: NodeProcess) => Shims;
export type Shims = Readonly<Record<string, Shim>>;

/** Makes the real call. It must be deterministic, or reach the real world only through other shims. */
export const passThrough: Shim = (args, original, self) => Reflect.apply(original, self, args);
