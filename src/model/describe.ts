// The facts of a table, in a few lines. The promises have a line of their own, which needs the control runs.
import type { Scenario } from "../lab/scenario/model.ts";
import { listWords } from "../text/words.ts";
import type { LoadModel } from "./calm-load.ts";
import { findFailover, type Leadership } from "./failover.ts";
import { listNodesWith, type StorageByNode } from "./storage.ts";

export interface SystemFacts {
  readonly loads?: readonly LoadModel[] | undefined;
  readonly cluster?: Leadership | undefined;
  /** Absent if nothing has asked where the data lives. */
  readonly storage?: StorageByNode | undefined;
}

export interface FactLine {
  readonly text: string;
  /** True if the text says that the fact is unknown, so that the rules which need it judge nothing. */
  readonly isUnknown: boolean;
}

export function describeFacts(scenario: Scenario, { loads = [], cluster, storage }: SystemFacts): FactLine[] {
  const nameGroups = (nodes: readonly string[]): string =>
    listWords(
      scenario.nodeList.groups.flatMap(({ label, ids }) => (ids.some((id) => nodes.includes(id)) ? label : [])),
    );
  const ofWriters = loads
    .filter(
      ({ nodes, writers, acknowledgements }) =>
        nodes.length > 1 && (writers.value ?? acknowledgements[0] ?? cluster) !== undefined,
    )
    .map(({ nodes, writers }) => {
      const head = `Writers of ${nameGroups(nodes)}`;
      if (writers.source !== "unknown")
        return { text: `${head}: ${writers.value} (${writers.evidence}).`, isUnknown: false };
      return { text: `${head}: unknown, because ${writers.reason}. The key writers decides it.`, isUnknown: true };
    });
  return [
    ...new Map(ofWriters.map((line) => [line.text, line])).values(),
    ...describeFailover(scenario, cluster),
    ...describeStorage(storage, nameGroups).map((text) => ({ text, isUnknown: false })),
  ];
}

function describeFailover(scenario: Scenario, cluster: Leadership | undefined): FactLine[] {
  if (cluster?.hasLeader !== true) return [];
  const failover = findFailover(scenario, cluster);
  if (failover.source !== "unknown") return [{ text: `Failover: ${failover.evidence}.`, isUnknown: false }];
  const text = `Failover: not judged, because ${failover.reason}. To demand one, give fails-over a bound under checks.`;
  return [{ text, isUnknown: true }];
}

function describeStorage(
  storage: StorageByNode | undefined,
  nameGroups: (nodes: readonly string[]) => string,
): string[] {
  const places = (["disk", "memory"] as const).flatMap((place) => {
    const nodes = listNodesWith(storage, place);
    return nodes.length === 0 ? [] : `${place === "disk" ? "on the disk" : "in the memory"} of ${nameGroups(nodes)}`;
  });
  return places.length === 0 ? [] : [`Data: ${places.join("; ")}.`];
}
