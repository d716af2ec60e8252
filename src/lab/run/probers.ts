// Which nodes the clients of a workload ask, and whether those need probers.
import { findWorkload } from "../pack/lookups.ts";
import type { ClientConfig } from "../pack/workload.ts";
import type { Scenario } from "../scenario/model.ts";
import type { WorkloadSpec } from "../scenario/nodes.ts";
import { hasGenerator } from "../scenario/timeline.ts";
import { BUILT_IN_CLIENT } from "../scenario/client-modules.ts";

/** About half of the operations are writes, so a node then gets as many as a prober would send. */
const DENSE_RATE_PER_NODE = 8;

/** The nodes among which the clients of a workload choose. Empty for a workload that cannot be watched node by node. */
export function listAskedNodes(
  scenario: Scenario,
  spec: WorkloadSpec,
  { nodes, target }: Pick<ClientConfig, "nodes" | "target">,
): readonly string[] {
  const { hostOf, asksNodes } = findWorkload(scenario, spec.kind);
  if (asksNodes === undefined || spec.client === BUILT_IN_CLIENT) return [];
  if (hostOf !== undefined) return scenario.nodeList.findMembers(hostOf(spec.target) ?? "");
  return nodes.includes(target) ? [target] : nodes;
}

/** True if the key `probes` adds probers. Generated clients need none if they are many and fast, since one then stays at each node. */
export function needsProbers(scenario: Scenario, spec: WorkloadSpec, nodes: readonly string[]): boolean {
  const { probes, clients, rate } = spec;
  if (probes === undefined || nodes.length < 2) return false;
  if (findWorkload(scenario, spec.kind).asksNodes !== "with-probes") return false;
  const perSecond = (rate.count * 1_000_000) / rate.per;
  return !hasGenerator(spec) || clients < 2 * nodes.length || perSecond < DENSE_RATE_PER_NODE * nodes.length;
}

export function nameProber(node: string): string {
  return `probe-${node}`;
}
