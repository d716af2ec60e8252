import type { NodeClock } from "../../clock/node-clock.ts";
import { endAll, type FaultContext } from "../fault.ts";

/** The effect that all wall clock faults count. */
export const WALL_READ = "A reading of a wall clock that the fault moved.";

/** Moves the wall clocks of the fault's nodes by µs. @returns Moves them back. */
export function offsetWalls<Spec>(context: FaultContext<Spec>, delta: number): () => void {
  return endAll(context.nodes.map((id) => offsetWall(context, context.cluster.node(id).clock, delta)));
}

/** Moves one wall clock by µs and counts who reads it. @returns Moves it back; calling it twice is the same as once. */
export function offsetWall<Spec>(context: FaultContext<Spec>, clock: NodeClock, delta: number): () => void {
  const { kernel } = context.cluster;
  clock.addOffset(kernel.now, delta);
  const endWatch = watchReads(clock, context.touch);
  let isMoved = true;
  return () => {
    if (!isMoved) return;
    isMoved = false;
    endWatch();
    clock.addOffset(kernel.now, -delta);
  };
}

type Moment = "onRead" | "onBoot";

const watchers = {
  onRead: new WeakMap<NodeClock, Set<() => void>>(),
  onBoot: new WeakMap<NodeClock, Set<() => void>>(),
};

/** Calls `onRead` at each `wall()` of a clock, in addition to earlier watchers. @returns a function that stops it. */
export function watchReads(clock: NodeClock, onRead: () => void): () => void {
  return watch(clock, "onRead", onRead);
}

/**
 * Calls `onBoot` at each boot of a clock's machine, in addition to earlier watchers. @returns a function that stops
 * it.
 */
export function watchBoots(clock: NodeClock, onBoot: () => void): () => void {
  return watch(clock, "onBoot", onBoot);
}

function watch(clock: NodeClock, moment: Moment, listener: () => void): () => void {
  let listeners = watchers[moment].get(clock);
  if (listeners === undefined) watchers[moment].set(clock, (listeners = new Set()));
  const all = listeners;
  const own = (): void => listener();
  all.add(own);
  clock[moment] = () => {
    for (const other of all) other();
  };
  return () => {
    all.delete(own);
    if (all.size === 0) clock[moment] = undefined;
  };
}
