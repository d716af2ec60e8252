// The servers that a program calls although its settings name none. A `pos-adapter` calls `redis1`, and in a scenario without that node,
// the only one that runs `redis`.
import { runSameProgram } from "../../topology/clusters.ts";
import { resolveNodes, type NodeGroup } from "./nodes.ts";
import type { ParsedScenario } from "./model.ts";

/** A setting that names a server, and may be left out. */
export interface DefaultServer {
  readonly setting: string;
  /** The node that the program calls by default. */
  readonly id: string;
  /** The program that such a server runs. */
  readonly program: string;
}

/** Returns the servers that a program needs with these settings, as written. */
export type ListServers = (config: Readonly<Record<string, unknown>>) => readonly DefaultServer[];

interface WithServers {
  readonly nodes: NodeGroup[];
  /** One for each server that is missing or ambiguous. A scenario may leave one out on purpose, so it stays valid. */
  readonly warnings: readonly string[];
}

/** Names the scenario's own server in each setting whose default node does not exist. */
export function resolveDefaultServers(
  scenario: Pick<ParsedScenario, "nodes" | "workload" | "finally" | "found">,
  programs: ReadonlyMap<string, { readonly listServers?: ListServers }>,
): WithServers {
  const { groups, memberIds } = resolveNodes(scenario);
  const warnings: string[] = [];
  const nodes = scenario.nodes.map((group, index) => {
    let { config } = group;
    const servers = group.run === undefined ? programs.get(group.program)?.listServers?.(config) : undefined;
    for (const server of servers ?? []) {
      if (config[server.setting] !== undefined || memberIds.includes(server.id)) continue;
      const spec = { program: server.program, config: {} };
      const candidates = groups.filter((other) => runSameProgram(other, { spec })).flatMap(({ ids }) => ids);
      if (candidates.length === 1) config = { ...config, [server.setting]: candidates[0] as string };
      else warnings.push(describeMissing(server, index, candidates));
    }
    return config === group.config ? group : { ...group, config };
  });
  // Shrinking removes the servers that a failure does not need.
  return { nodes, warnings: scenario.found === undefined ? warnings : [] };
}

function describeMissing(
  { setting, id, program }: DefaultServer,
  index: number,
  candidates: readonly string[],
): string {
  const next =
    candidates.length === 0 ? `Add a node with "program: ${program}".` : `Set it to one of ${candidates.join(", ")}.`;
  return `"nodes[${index}].config.${setting}" defaults to the node "${id}", which is not in the scenario, so its calls get no answer. ${next}`;
}
