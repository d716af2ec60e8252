import type { NamedCode } from "./definitions.ts";
import type { NodeStates } from "../../trace/state-table.ts";

/** A node and the states it is in now, as a predicate sees it: `{ id: "n1", role: "leader" }`. */
export type StatesOfNode = NodeStates;

/** An event that should happen in at least one seed of a sweep, defined in code. */
export interface StateProbe extends NamedCode {
  readonly kind: "probe";
  readonly happens: (nodes: readonly StatesOfNode[]) => boolean;
}

/**
 * Defines an event that should happen with at least one seed of a sweep, for `sometimes` of a scenario. The sweep
 * reports events that never happen.
 *
 * @param name     Short description of the event.
 * @param happens  True if the event happens in these states of nodes and clients; called after every change of a
 * state.
 * @example
 * sometimes("two nodes led at once", (nodes) => nodes.filter((node) => node.role === "leader").length > 1);
 */
export function sometimes(name: string, happens: StateProbe["happens"]): StateProbe {
  return { kind: "probe", name, happens };
}
