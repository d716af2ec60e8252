import type { Plain } from "../data/plain.ts";

/** Targets and strength of a drawn fault. */
type Effect = Readonly<Record<string, Plain>>;

/** Replacement for partition shapes with several sides, if the fault is limited to one node. */
const SINGLE_SHAPES: Readonly<Record<string, string>> = {
  deaf: "deaf",
  mute: "mute",
  "one-way": "mute",
  majorities: "deaf",
  chain: "deaf",
};

/**
 * Limits an effect to the node that a plan names, instead of a role. Faults of nodes act on it, faults of links on
 * all its links, and partitions separate it from the others. Effects without a node stay unchanged.
 */
export function retarget(effect: Effect, target: string): Effect {
  const { shape, links, both: _, ...rest } = effect;
  if (typeof shape === "object" && shape !== null) return { ...effect, shape: retarget(shape as Effect, target) };
  if (typeof shape === "string") return { shape: SINGLE_SHAPES[shape] ?? "isolate", node: target };
  if (links !== undefined) return { ...rest, node: target };
  if (effect["node"] !== undefined) return { ...effect, node: target };
  if (effect["nodes"] === undefined) return effect;
  const { nodes: __, ...others } = effect;
  return { ...others, node: target };
}
