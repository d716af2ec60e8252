// What is probably wrong with the way in which a cluster has met an incident, although it has broken no rule.
import type { Steering } from "../../lab/run/extension.ts";
import { outageMeter } from "../../service/outages/meter.ts";
import { servingLog } from "../../service/serving/serving-log.ts";
import { formatAmount } from "./row-words.ts";
import type { Micros } from "../../trace/record.ts";
import type { Incident } from "./incident.ts";

/** An outage is measured from the first probe that fails, and a fault may end before the last one does. */
const MEASURING: Micros = 1_000_000;

/** The faults of a cluster outlast three failovers. A majority that serves nothing for that long has not merely been unlucky. */
export function doubtMajority(run: Steering, { leader, length }: Incident, since: Micros): string | undefined {
  if (leader?.failover === undefined) return undefined;
  const { writeOutages = [] } = run.readView(outageMeter).readServing(run.cluster.kernel.now, since) ?? {};
  const { cuts } = run.readView(servingLog);
  const longest = Math.max(0, ...writeOutages.map((outage) => cuts.measureMajority(leader.nodes, outage)));
  if (longest < length - MEASURING) return undefined;
  const [time, usual] = [longest, leader.failover].map((value) => formatAmount(value, "us"));
  return `no node acknowledged a write for ${time}, although a majority was running and connected; a failover takes about ${usual}`;
}

export function doubtDeposition(leader: string): string {
  return `${leader} lost its leadership, although only the link of a follower was faulty`;
}
