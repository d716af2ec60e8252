// What the faults of a run have cost, in sentences for a reader who does not know the names of the metrics.
import {
  labelMetric,
  findOverlap,
  hasClientGivenUp,
  listCostlyWork,
  nameWork,
  type Measurement,
  type Metrics,
  type WorkMeasurement,
} from "./metrics.ts";
import { capitalize, formatRounded, listWords, plural } from "../text/words.ts";

/** The downtime of further kinds of work is only counted. */
const DOWN_WORK_MAX = 3;

/** One sentence for each cost above 0. Lost and repeated work has sentences of its own. */
export function describeCosts(metrics: Metrics): string[] {
  const { downtime, unserved, wait, recovery, "extra-delay": delay } = metrics;
  const tell = (measured: Measurement | undefined, describe: (own: Measurement) => string): string[] =>
    measured === undefined || measured.value === 0 ? [] : [describe(measured)];
  // Requests may fail on one node while the same work goes on elsewhere. "No work was down" would seem to deny that.
  const isPartial = downtime?.value === 0 && [unserved, recovery].some((cost) => (cost?.value ?? 0) > 0);
  const down = downtime === undefined || isPartial ? [] : describeDowntime(downtime);
  const isOnlyWait = isWaitedOut(metrics);
  return [
    ...tell(findOverlap(metrics), (own) => `${describeOverlap(own).replace(/^(two|both) /, capitalize)}.`),
    ...(isOnlyWait ? [`${down.join(" ")} Clients waited that long, and no request failed.`] : down),
    ...tell(unserved, describeUnserved),
    ...(isOnlyWait ? [] : tell(wait, describeWait)),
    ...tell(recovery, (own) => `After a fault had ended, ${nameSubject(own)} needed ${formatTime(own)} to recover.`),
    ...tell(delay, (own) => `Accepted work took ${formatTime(own)} longer than usual: ${own.of ?? ""}.`),
  ];
}

/** True if the downtime and the longest wait are one fact. */
function isWaitedOut({ downtime, unserved, wait }: Metrics): boolean {
  if (downtime === undefined || wait === undefined || wait.value === 0 || unserved?.value !== 0) return false;
  return listCostlyWork(downtime).every(([, part]) => formatTime(part) === formatTime(wait)) && downtime.value > 0;
}

function describeWait(wait: Measurement): string {
  const waited = `A client waited ${formatTime(wait)} longer than usual for ${nameSubject(wait)}`;
  return hasClientGivenUp(wait) ? `${waited}, and then gave up.` : `${waited}.`;
}

/** The operations of most workloads are named by a bare verb, which is no subject of a sentence. */
function nameInSentence(work: string): string {
  return work === "read" || work === "write" ? `${work}s` : work;
}

function nameSubject({ of: work = "the work" }: Measurement): string {
  return nameInSentence(work);
}

/** A clause, such as "two replicas led at once for 5 s: both sent …". A cluster may have no leader, so its nodes are not said to lead. */
export function describeOverlap(overlap: Measurement): string {
  const { nodes, isOfDeployment, of: work = "a write" } = overlap;
  const time = formatTime(overlap);
  if (nodes !== undefined) return `${listWords(nodes)} both acknowledged writes for ${time}`;
  if (isOfDeployment) return `both processes sent ${work} for ${time}, the old one and the new one`;
  return `two replicas led at once for ${time}: both sent ${work}, which only one replica does without faults`;
}

function describeDowntime(downtime: Measurement): string[] {
  const down = listCostlyWork(downtime);
  if (down.length === 0) return [`No work was down.${describeBlindSpot(downtime)}`];
  const alike = Map.groupBy(down.slice(0, DOWN_WORK_MAX), ([, part]) => describeOutage(part));
  const sentences = [...alike].map(([outage, own]) => {
    const subject = listWords(own.map(([work, part]) => nameInSentence(nameWork(work, part))));
    const isPlural = own.length > 1 || subject === "reads" || subject === "writes";
    return `${subject.replace(/^(reads|writes)\b/, capitalize)} ${isPlural ? "were" : "was"} ${outage}`;
  });
  const others = down.length - DOWN_WORK_MAX;
  return others <= 0
    ? sentences
    : [...sentences, `${plural(others, "more kind of work was", "more kinds of work were")} down.`];
}

function describeOutage(part: WorkMeasurement): string {
  const rhythm = part.isRare ? ` It usually succeeds every ${formatRounded(part.gap ?? 0)}.` : "";
  return `down for ${formatTime(part)}.${rhythm}`;
}

function describeBlindSpot({ byWork = {} }: Measurement): string {
  const rare = Object.entries(byWork).find(([, { isRare }]) => isRare);
  if (rare === undefined) return "";
  const [work, { gap = 0 }] = rare;
  return ` But ${work} comes only every ${formatRounded(gap)}, and the faults were shorter.`;
}

function describeUnserved(unserved: Measurement): string {
  const [first, ...others] = listCostlyWork(unserved);
  const count = plural(unserved.value, "request");
  if (first === undefined) return `${count} failed.`;
  const [work, { value }] = first;
  return `${count} failed (${others.length === 0 ? work : `${work}: ${value}`}).`;
}

function formatTime({ value, isOpen }: WorkMeasurement): string {
  return `${isOpen === true ? "at least " : ""}${formatRounded(value)}`;
}

/** The headline of a run in which a metric is above its limit under `expect`. */
export function describeExcess(metric: string): string {
  return `Above its limit: ${labelMetric(metric)}`;
}
