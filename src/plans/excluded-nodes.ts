import type { Draft } from "../lab/pack/incident.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import { findStores } from "../survey/fault-permissions.ts";
import { findGeneratedKind } from "./generated-kinds.ts";
import type { FaultKinds } from "../sim/faults/registry.ts";

/** Nodes whose memory and clock a whole group relies on, and those that rely on them. */
export interface ExcludedNodes {
  readonly stores: readonly string[];
  readonly members: readonly string[];
}

export function findExcludedNodes(scenario: Scenario): ExcludedNodes {
  const stores = findStores(scenario);
  return { stores, members: scenario.nodeList.memberIds.filter((id) => !stores.includes(id)) };
}

/** Removes excluded nodes from those that the fault's roles may mean; `undefined` if no target remains. */
export function withoutExcluded(
  draft: Draft,
  { stores, members }: ExcludedNodes,
  kinds: FaultKinds,
): Draft | undefined {
  if (stores.length === 0) return draft;
  if (findGeneratedKind(draft.kind, kinds)?.breaksPromises !== true) return draft;
  const { node, nodes } = draft;
  const meant = (role: unknown): readonly string[] => {
    if (role === "all") return members;
    return [role === "random(1)" || role === "minority" ? "any-follower" : String(role)];
  };
  if (node !== undefined) return { ...draft, node: meant(node)[0] as string };
  // Without either it acts on services, as a store is one.
  return Array.isArray(nodes) ? { ...draft, nodes: nodes.flatMap(meant) } : undefined;
}
