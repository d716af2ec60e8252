import type { Scenario } from "./model.ts";

export type NodeGroup = Scenario["nodes"][number];
export type WorkloadSpec = Scenario["workload"][number];

/** One entry of `nodes` or `workload`, with the machines that it stands for. */
export interface Resolved<Spec> {
  readonly spec: Spec;
  /** Its index in the scenario's list. */
  readonly index: number;
  readonly ids: readonly string[];
}

/** The machines of a scenario. */
export interface NodeList {
  readonly groups: readonly Resolved<NodeGroup>[];
  readonly workloads: readonly Resolved<WorkloadSpec>[];
  /** Every node of `nodes`, group after group. */
  readonly members: readonly { readonly id: string; readonly group: NodeGroup }[];
  readonly memberIds: readonly string[];
  readonly clientIds: readonly string[];
}

const resolved = new WeakMap<Scenario, NodeList>();

/** Names the nodes and clients of a scenario. Entries with one prefix share its numbers. */
export function resolveNodes(scenario: Scenario): NodeList {
  let list = resolved.get(scenario);
  if (list !== undefined) return list;
  const groups = numbered(scenario.nodes, (group) => group);
  const workloads = numbered(scenario.workload, ({ prefix = "c", clients }) => ({ prefix, count: clients }));
  list = {
    groups,
    workloads,
    members: groups.flatMap(({ spec, ids }) => ids.map((id) => ({ id, group: spec }))),
    memberIds: groups.flatMap(({ ids }) => ids),
    clientIds: workloads.flatMap(({ ids }) => ids),
  };
  resolved.set(scenario, list);
  return list;
}

/** The devices that nodes ask for, each by a setting with its name. */
export function wantedDevices<Device extends { readonly id: string }>(
  { nodes }: Scenario,
  devices: readonly Device[],
): Device[] {
  return devices.filter(({ id }) => nodes.some(({ config }) => config[id] === true));
}

function numbered<Spec>(
  specs: readonly Spec[],
  naming: (spec: Spec) => { readonly prefix: string; readonly count: number },
): Resolved<Spec>[] {
  const used = new Map<string, number>();
  return specs.map((spec, index) => {
    const { prefix, count } = naming(spec);
    const first = used.get(prefix) ?? 0;
    used.set(prefix, first + count);
    return { spec, index, ids: Array.from({ length: count }, (_, i) => intern(`${prefix}${first + i + 1}`)) };
  });
}

/**
 * Returns the string object that V8 shares for all equal strings, as for property keys. Ids are compared for every
 * record, and two shared strings are compared by their address.
 */
function intern(text: string): string {
  return Object.keys({ [text]: true })[0] as string;
}
