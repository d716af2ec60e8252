// The deployment of a service, as a rolling update of Kubernetes makes it.
//
// A simulated machine has one process, and checks refer to machines by name. So one extra replica stands in for the new pods: it starts
// first, each usual replica is then replaced on its own machine, and the extra replica stops last.
import type { Scenario } from "../../../lab/scenario/model.ts";
import { nameExtra } from "../../../lab/scenario/nodes.ts";
import type { SearchedScenario } from "../../../plans/variations.ts";
import { GRACE } from "../../../sim/faults/process/outage.ts";
import type { Micros } from "../../../trace/record.ts";
import { formatDuration } from "../../../text/units.ts";
import { formatLength } from "../incident.ts";
import { offBeat } from "./lengths.ts";
import type { Row, Subject } from "./row.ts";

const DOWN: Micros = 1_000_000;
/** From the readiness of a new process to the next SIGTERM. A balancer notices the new process in this time. */
const GAP: Micros = 5_000_000;

export type Deployment = { readonly grace: Micros } & (
  | { readonly order: "start-first"; readonly extra: string; readonly group: number }
  | { readonly order: "stop-first"; readonly reason: string }
);

type Group = Scenario["nodeList"]["groups"][number];

export function planDeployment(searched: SearchedScenario, nodes: readonly string[]): Deployment {
  const { groups } = searched.template.scenario.nodeList;
  const group = groups.find(({ ids }) => ids.some((id) => nodes.includes(id))) as Group;
  const grace = group.spec.stopGrace ?? GRACE;
  const reason = findReasonToStopFirst(searched, group, nodes);
  return reason === undefined
    ? { grace, order: "start-first", extra: nameExtra(group), group: group.index }
    : { grace, order: "stop-first", reason };
}

/** @returns a few words for the title of the row. */
function findReasonToStopFirst(
  { survey, template }: SearchedScenario,
  group: Group,
  nodes: readonly string[],
): string | undefined {
  const { surge, run, address, operator, args, env } = group.spec;
  if (surge !== undefined) return surge ? undefined : "no surge";
  if (survey.nodes.some(({ id, gaps }) => nodes.includes(id) && "disk" in gaps)) return "own disk";
  const hasIdentity =
    (address ?? operator) !== undefined ||
    nodes.some((id) => !group.ids.includes(id)) ||
    template.scenario.nodeList.memberIds.includes(nameExtra(group)) ||
    /\{(index|peers|members)|eachPeer/.test(JSON.stringify([args, env])) ||
    survey.sites.some(({ from, to }) => from !== to && nodes.includes(from) && nodes.includes(to));
  if (hasIdentity) return "fixed names";
  return run === undefined ? "no surge" : undefined;
}

export const DEPLOYMENT_NAME = "{target} is deployed";

type Scaled = Subject & { readonly pastTakeover: Micros };

export const SCALING_NAME = "{target} gets another replica";

/** An autoscaler adds a replica beside those at work, and removes it later. Only a service with replicas expects that. */
export function listScalingRows(deployment: Deployment, { nodes }: Subject): Row<Scaled>[] {
  if (deployment.order !== "start-first" || nodes.length < 2) return [];
  const { extra, group } = deployment;
  const row: Row<Scaled> = {
    kind: "scaling",
    name: SCALING_NAME,
    title: `${SCALING_NAME} for {length}`,
    families: ["deployments"],
    length: ({ pastTakeover }) => pastTakeover,
    surgingGroup: group,
    faults: ({ length }) => [
      { kind: "surge", node: extra },
      {
        kind: "rolling-restart",
        nodes: [extra],
        how: "stop",
        down: formatDuration(DOWN),
        gap: "0s",
        startsAfter: length,
      },
    ],
    timingsMax: 4,
    remedies: { repeated: "At its start, a replica must leave alone the locks and the jobs that others still hold." },
    unless: "the number of the replicas of {target} never changes",
  };
  return [row];
}

export function createDeploymentRow(deployment: Deployment): Row<Subject> {
  const extras = deployment.order === "start-first" ? [deployment.extra] : [];
  const order = deployment.order === "start-first" ? "starts first" : `stops first: ${deployment.reason}`;
  return {
    kind: "deployment",
    name: DEPLOYMENT_NAME,
    title: `{target} is deployed (${order}, ${formatLength(deployment.grace)} grace)`,
    families: ["deployments"],
    length: () => offBeat(DOWN),
    ...(deployment.order === "start-first" && {
      surgingGroup: deployment.group,
      prelude: () => ({ faults: [{ kind: "surge", node: deployment.extra }], pause: GAP }),
    }),
    // The victim is at work, and goes first.
    faults: ({ victim, length }, { nodes }) => [
      {
        kind: "rolling-restart",
        nodes: [...new Set([victim, ...nodes]), ...extras],
        how: "stop",
        down: length,
        readyWithin: "2m",
        gap: formatDuration(GAP),
      },
    ],
    remedies: { repeated: "On SIGTERM, take no further work, finish what is under way, and only then exit." },
  };
}
