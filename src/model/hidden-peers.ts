// A program may have the names of its peers in its code. The scenario then takes it for a service, and only its traffic shows the cluster.
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import type { ClusterSurvey } from "./clusters.ts";

/** What the run without faults has shown. */
interface Traffic {
  readonly cluster?: ClusterSurvey;
  readonly sites: readonly { readonly from: string; readonly to: string }[];
  readonly service?: {
    readonly groups: readonly { readonly node: string; readonly dependencies: readonly { readonly node: string }[] }[];
  };
}

/** The scenario in which a command is no service if it calls its peers, and nothing else. */
export function withoutPeerServices(loaded: LoadedScenario, { cluster, service, sites }: Traffic): LoadedScenario {
  if (cluster?.standing !== "subject") return loaded;
  const { input, scenario } = loaded;
  const peers = [...scenario.nodeList.clusters.values()].flatMap((alike) => {
    const areTalking = sites.some(({ from, to }) => from !== to && alike.includes(from) && alike.includes(to));
    const called =
      service?.groups.flatMap(({ node, dependencies }) => (alike.includes(node) ? dependencies : [])) ?? [];
    return areTalking && called.every(({ node }) => alike.includes(node)) ? alike : [];
  });
  const mistaken = scenario.nodeList.groups.flatMap(({ spec, ids, index }) =>
    spec.service === true && ids.some((id) => peers.includes(id)) ? index : [],
  );
  if (mistaken.length === 0) return loaded;
  const nodes = input.nodes.map((group, i) => (mistaken.includes(i) ? { ...group, service: false } : group));
  return { ...loaded, ...checkScenario({ ...input, nodes }, scenario.catalog).loaded };
}
