// The console's lines about the cluster of a search: what the survey found, and which recipes ran.
import type { ClusterSurvey } from "../../model/clusters.ts";
import type { LeaderEvidence } from "../../topology/leadership.ts";
import { formatCount, listWords, plural, shortSeconds } from "../../text/words.ts";
import type { SweptScenario } from "../../search/sweep/plan.ts";
import type { RunStatistics } from "../../search/sweep/statistics.ts";
import { list } from "../../sim/faults/words.ts";
import { pc } from "./output.ts";

const NODES_SHOWN = 7;
const NO_LEADER = "No node seems to lead.";

const LEADERS: Readonly<Record<LeaderEvidence, string>> = {
  role: "The leader is the node with that role.",
  acknowledgements: "The leader is taken to be the node that acknowledges writes.",
  messages: "The leader is taken to be the node with the most messages.",
};

/** Sentences on the cluster and the long-lived clients that the survey of a search has found. */
export function listClusterFacts(swept: SweptScenario): string[] {
  return [...describeCluster(swept), ...describeSessions(swept)];
}

/** Says which nodes form the cluster, and how the search recognises their leader. */
function describeCluster({ survey }: SweptScenario): string[] {
  const { peers = [], role, evidence, failover, takeover } = survey?.cluster ?? {};
  if (peers.length < 2) return [];
  const replaced =
    failover === undefined
      ? `No other node ${takeover === undefined ? "replaced it" : "acknowledged a write"} while it was cut off.`
      : `After its loss, clients were served again within ${shortSeconds(failover)}.`;
  let leader = evidence === undefined ? NO_LEADER : `${LEADERS[evidence]} ${replaced}`;
  // The middle of a chain has the most messages too.
  if (evidence === "messages" && takeover === undefined) leader = `${NO_LEADER} Each has its turn as the victim.`;
  // Services that call each other get a share of the same recipes, but are no cluster.
  const subject =
    role === "part"
      ? `Some runs try the recipes for a cluster on ${nameNodes(peers)}.`
      : `${nameNodes(peers)} form a cluster.`;
  return [`${subject} ${leader}`];
}

/** Says which servers have long-lived clients, and which of them the search does not end. */
function describeSessions({ survey }: SweptScenario): string[] {
  if (survey?.sessions === undefined) return [];
  const { servers, clients, onlyCopies } = survey.sessions;
  const lines = [`${list(servers)} ${servers.length > 1 ? "have" : "has"} long-lived clients: ${list(clients)}.`];
  if (onlyCopies.length > 0)
    lines.push(
      `No fault ends ${list(onlyCopies)}, whose data is only in memory. explore: { allow: [data-loss] } lifts that limit.`,
    );
  return lines;
}

/** The episodes of each recipe, the recipes that tested nothing, and the faults that the search held back. */
export function formatTactics(
  { survey }: SweptScenario,
  { tactics = {}, tacticEffects = {} }: RunStatistics,
): string[] {
  const names = Object.keys({ ...tacticEffects, ...tactics });
  const tried = names.filter((name) => Object.hasOwn(tactics, name));
  const idle = names.filter((name) => tacticEffects[name] === 0);
  if (survey?.cluster === undefined || tried.length + idle.length === 0) return [];
  const head = "tried";
  const list = (title: string, listed: readonly string[]): string[] =>
    listed.length === 0
      ? []
      : [`  ${pc.yellow("!")} ${plural(listed.length, "recipe")} ${title}: ${listed.join("; ")}.`];
  return [
    ...(tried.length === 0 ? [] : [pc.dim(`  ${head}  recipe`)]),
    ...tried.map((name) => `  ${formatCount(tactics[name] ?? 0).padStart(head.length)}  ${name}`),
    ...list(
      "never took effect",
      idle.filter((name) => tried.includes(name)),
    ),
    ...list(
      "never ran",
      idle.filter((name) => !tried.includes(name)),
    ),
    ...describeMemory(survey.cluster),
  ];
}

function describeMemory({ peers, durable }: ClusterSurvey): string[] {
  const forgetful = peers.filter((node) => !durable.includes(node));
  if (forgetful.length < 2) return [];
  const limit = "The search ends only one of them at a time, unless explore.allow has data-loss.";
  return [`  ${pc.yellow("!")} ${nameNodes(forgetful)} wrote no file. ${limit}`];
}

function nameNodes(nodes: readonly string[]): string {
  const more = nodes.length - NODES_SHOWN;
  return listWords(more > 1 ? [...nodes.slice(0, NODES_SHOWN), `${more} more`] : nodes);
}
