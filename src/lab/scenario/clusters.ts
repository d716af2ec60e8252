import type { Scenario } from "./model.ts";

const SCRIPT = /\.(?:py|[cm]?[jt]s|jar|rb|sh|pl|php)$/;

/** An entry of `nodes` with its machines. */
interface Entry {
  readonly spec: Scenario["nodes"][number];
  readonly ids: readonly string[];
}

/**
 * Names the cluster of each entry of `nodes`: its `cluster`, or else its program. Entries of one program whose lists of
 * `voters` have no node in common elect separate leaders, so each such set is named after its first node.
 */
export function nameClusters(entries: readonly Entry[]): string[] {
  return entries.map((entry) => {
    const { cluster, program } = entry.spec;
    if (cluster !== undefined) return cluster;
    if (entry.spec.command !== undefined) return nameCommandCluster(entry, entries);
    const alike = entries.filter(({ spec }) => spec.program === program && spec.cluster === undefined);
    const joined = findJoined(entry, alike);
    return joined.length === alike.length ? program : (joined[0]?.ids[0] ?? program);
  });
}

/** Commands with the same program and the same scripts form one cluster, which has the name of the first of them. */
function nameCommandCluster(entry: Entry, entries: readonly Entry[]): string {
  const identify = ({ spec: { command = [] } }: Entry): string =>
    JSON.stringify(command.filter((word, i) => i === 0 || (typeof word === "string" && SCRIPT.test(word))));
  const { spec } = entries.find((other) => identify(other) === identify(entry)) ?? entry;
  return spec.name ?? spec.prefix;
}

/** The entries that are connected with `entry` by the nodes that their settings name, in their order. */
function findJoined(entry: Entry, alike: readonly Entry[]): readonly Entry[] {
  if (alike.some(({ spec }) => !Array.isArray(spec.config["voters"]))) return alike;
  const joined = new Set([entry]);
  for (const one of joined) {
    const named = new Set(listNamed(one));
    for (const other of alike) if (listNamed(other).some((id) => named.has(id))) joined.add(other);
  }
  return alike.filter((one) => joined.has(one));
}

function listNamed({ spec: { config }, ids }: Entry): unknown[] {
  return [ids, config["voters"], config["witnesses"] ?? [], config["learners"] ?? []].flat();
}
