// The nodes that keep a lane of their own when a large run folds the others into groups.
import type { FaultWindow, ReportModel } from "../model/model.ts";
import { findSidesAt } from "../model/reachability.ts";

/** A list of more nodes singles none of them out. Nodes that only provide context are added up to this number too. */
const FEW_NODES = 8;

/** Those of the failure, then those that a fault hit, and then, while there is room, those of the story from its end and the leaders. */
export function listKeyNodes(model: ReportModel): number[] {
  const { failure, findings, story, cited, names, nodes, faults } = model;
  const all = [...nodes.keys()];
  const clean = (list: readonly number[]): number[] => [...new Set(list)].filter((node) => node in nodes);
  const needed = clean([
    ...[findings[failure?.finding ?? -1], ...findings].flatMap((finding) => finding?.nodes.slice(0, FEW_NODES) ?? []),
    ...all.filter((node) => (nodes[node]?.process.length ?? 0) > 0),
    ...faults.flatMap((fault) => listHitNodes(model, fault)),
  ]);
  const ofStory = story.map(({ record }) => names.indexOf(cited.find((one) => one.record === record)?.node ?? ""));
  const leaders = all.filter((node) =>
    nodes[node]?.states.some(({ bands }) => bands.some(({ tone }) => tone === "leader")),
  );
  // The leaders get lanes even if faults have used up the room.
  const wanted = clean([...needed, ...leaders.slice(0, FEW_NODES)]);
  return clean([...wanted, ...ofStory.reverse()]).slice(0, Math.max(wanted.length, FEW_NODES));
}

/** The targets of a fault, unless it acts on everybody. Of the sides of a fault between nodes, only the small ones stand out. */
function listHitNodes(model: ReportModel, { groups, from }: FaultWindow): readonly number[] {
  const [targets = [], ...others] = groups;
  const isolated = findSidesAt(model, from).filter(({ length }) => length === 1);
  if (others.length > 0) return [...groups.filter(({ length }) => length <= FEW_NODES), ...isolated].flat();
  const isEverybody = model.nodes.every((_, node) => targets.includes(node));
  return [...(isEverybody ? [] : targets), ...isolated.flat()];
}
