// Says which sides several partitions leave together, since the sentence of each partition names only its own sides.
import type { RecordedFault } from "../../sim/faults/words.ts";

/** The map of the page shows larger sides better than a sentence. */
const NAMED_NODES_MAX = 12;

/** @returns a sentence with a leading space; `""` unless the faults split the same nodes further than any single fault does. */
export function describeJointSides(active: readonly RecordedFault[]): string {
  const splits = active.filter(({ kind }) => kind === "partition");
  const nodes = [...new Set(splits.flatMap(({ groups }) => groups.flat()))];
  // Under any other partition, some nodes may still connect two sides.
  const dividesAll = ({ spec: { shape }, groups }: RecordedFault): boolean =>
    shape === "isolate" || ((shape === "split" || shape === "random-halves") && groups.flat().length === nodes.length);
  if (!splits.every(dividesAll) || splits.every(({ spec }) => spec["shape"] === "isolate")) return "";

  const findPlace = ({ spec, groups }: RecordedFault, node: string): string | number => {
    const side = groups.findIndex((group) => group.includes(node));
    return spec["shape"] === "isolate" && side === 0 ? node : side;
  };
  const sides = [...Map.groupBy(nodes, (node) => splits.map((split) => findPlace(split, node)).join()).values()];
  if (splits.some(({ groups }) => groups.length >= sides.length)) return "";
  const names = nodes.length > NAMED_NODES_MAX ? "" : `: ${sides.map((side) => side.join(" ")).join(" | ")}`;
  const hasMajority = sides.some(({ length }) => 2 * length > nodes.length);
  return ` That leaves ${sides.length} sides${names}.${hasMajority ? "" : ` No side has a majority of these ${nodes.length} nodes.`}`;
}
