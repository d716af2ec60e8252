// Partitions after which a service may have two leaders. The old leader loses only the nodes that decide who leads, so its writes arrive.
import type { Row } from "./row.ts";
import type { Service } from "./subjects.ts";

const COMMON = {
  families: ["partitions"],
  length: ({ pastTakeover }) => pastTakeover,
  // Without a known lock or role, only the work that a replica does alone shows that it leads.
  sites: ({ sites, isAtHolder }) => {
    const solo = sites.filter(({ isOfOneNode }) => isOfOneNode);
    return isAtHolder || solo.length === 0 ? sites : solo;
  },
  aim: "before-write",
  variesLength: true,
  timingsMax: 4,
} as const satisfies Partial<Row<Service>>;

const FROM_PEERS: Row<Service> = {
  ...COMMON,
  kind: "cut-from-peers",
  name: "{target} is cut from its peers",
  title: "{victim} is cut from its peers for {length}",
  faults: ({ victim, length }, { nodes }) => [
    { kind: "partition", shape: "split", groups: [[victim], nodes.filter((node) => node !== victim)], for: length },
  ],
  namesVictim: true,
  fits: ({ hasPeerTraffic }) => hasPeerTraffic,
};

/** The second `{target}` is a store. */
export const SPLIT_NAMES: readonly string[] = ["{target} is cut from {target}", FROM_PEERS.name];

export function listSplitRows({ lockStores }: Service): Row<Service>[] {
  const fromStores = lockStores.map(({ name, nodes }): Row<Service> => ({
    ...COMMON,
    kind: `cut-from-${name}`,
    name: `{target} is cut from ${name}`,
    title: `{victim} is cut from ${name} for {length}`,
    faults: ({ victim, length }) => [{ kind: "partition", shape: "split", groups: [[victim], nodes], for: length }],
  }));
  return [...fromStores, FROM_PEERS];
}
