import type { DiskEffect } from "../../disk/disk-effect.ts";
import { endAll, fixedEnd, type CommonSpec, type FaultContext } from "../fault.ts";

/** Why random plans draw some kinds only when they are named. */
export const STOPS_PROGRAMS = "a program that cannot rely on its disk stops itself, and nobody starts it again";

/**
 * For a fault of your own: applies an effect to the disks of the fault's nodes.
 *
 * @returns Takes it away again.
 */
export function affectDisks<Spec extends CommonSpec>(
  context: FaultContext<Spec>,
  effect: Omit<DiskEffect, "fault" | "touch">,
): () => void {
  const { id: fault, cluster, nodes, touch, spec } = context;
  const endsAt = Math.min(fixedEnd(spec) ?? Infinity, cluster.kernel.now + (spec.for ?? Infinity));
  return endAll(nodes.map((id) => cluster.node(id).disk.addEffect({ ...effect, fault, touch, endsAt })));
}
