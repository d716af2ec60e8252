import type { NodeProcess } from "./node-process.ts";

/**
 * Replacement for one call of the runtime's API. `original` is the runtime's function. For `new` it creates an
 * object, and `self` is the class that `new` was used on.
 */
export type StandIn = (args: readonly unknown[], original: Original, self: unknown) => unknown;
export type Original = (...args: unknown[]) => unknown;

/**
 * Stand-ins of one area by the call's usual name: `setTimeout`, `Date.now`, `new Date`, `node:net.connect`,
 * `process.env`. An assignable member has a second entry, `node:http.globalAgent =`. A call without an entry in any
 * area leaves the simulation, and ends the run with its file and line.
 */
export type Area = (process: NodeProcess) => StandIns;
export type StandIns = Readonly<Record<string, StandIn>>;

/** Result for unsupported arguments: the call leaves the simulation. The traps know it by this symbol's name. */
export const LEAVES = Symbol.for("faultline.leaves");
