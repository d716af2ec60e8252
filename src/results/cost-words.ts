// What the faults of a run have cost, in sentences for a reader who does not know the names of the metrics.
import {
  findOverlap,
  listCostlyWork,
  nameWork,
  type Measurement,
  type Metrics,
  type WorkMeasurement,
} from "./metrics.ts";
import { formatSeconds } from "../text/units.ts";
import { listWords, plural } from "../text/words.ts";

/** The downtime of further kinds of work is only counted. */
const DOWN_WORK_MAX = 3;

export interface CostSentence {
  readonly metric: string;
  readonly text: string;
}

/** One sentence for each cost above 0. Lost and repeated work has sentences of its own. */
export function describeCosts(metrics: Metrics): CostSentence[] {
  const { downtime, unserved, wait, recovery, "extra-delay": delay } = metrics;
  const tell = (metric: string, measured: Measurement | undefined, text: (own: Measurement) => string) =>
    measured === undefined || measured.value === 0 ? [] : [{ metric, text: text(measured) }];
  return [
    ...tell("overlap", findOverlap(metrics), (own) => `${describeOverlap(own).replace(/^(two|both) /, capitalize)}.`),
    ...(downtime === undefined ? [] : describeDowntime(downtime).map((text) => ({ metric: "downtime", text }))),
    ...tell("unserved", unserved, describeUnserved),
    ...tell(
      "wait",
      wait,
      (own) => `A client waited ${formatTime(own)} longer than usual for ${own.of ?? "an answer"}.`,
    ),
    ...tell(
      "recovery",
      recovery,
      (own) => `After a fault had ended, ${own.of ?? "the work"} needed ${formatTime(own)} to recover.`,
    ),
    ...tell("extra-delay", delay, (own) => `Accepted work took ${formatTime(own)} longer than usual: ${own.of ?? ""}.`),
  ];
}

/** A clause, such as "two replicas led at once for 5 s: both sent …". A cluster may have no leader, so its nodes are not said to lead. */
export function describeOverlap(overlap: Measurement): string {
  const { nodes, isOfDeployment, of: work = "a write" } = overlap;
  const time = formatTime(overlap);
  if (nodes !== undefined) return `${listWords(nodes)} both acknowledged writes for ${time}`;
  if (isOfDeployment) return `both processes sent ${work} for ${time}, the old one and the new one`;
  return `two replicas led at once for ${time}: both sent ${work}, which only one replica does without faults`;
}

function capitalize(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1);
}

function describeDowntime(downtime: Measurement): string[] {
  const down = listCostlyWork(downtime);
  // A result of version 0.10 has only the overall value.
  if (downtime.byWork === undefined && downtime.value > 0) down.push([downtime.of ?? "Work", downtime]);
  if (down.length === 0) return [`No work was down.${describeBlindSpot(downtime)}`];
  const sentences = down.slice(0, DOWN_WORK_MAX).map(([work, part]) => {
    const rhythm = part.isRare ? ` It usually succeeds every ${formatSeconds(part.gap ?? 0)}.` : "";
    return `${nameWork(work, part)} was down for ${formatTime(part)}.${rhythm}`;
  });
  const others = down.length - sentences.length;
  return others === 0
    ? sentences
    : [...sentences, `${plural(others, "more kind of work was", "more kinds of work were")} down.`];
}

function describeBlindSpot({ byWork = {} }: Measurement): string {
  const rare = Object.entries(byWork).find(([, { isRare }]) => isRare);
  if (rare === undefined) return "";
  const [work, { gap = 0 }] = rare;
  return ` But ${work} comes only every ${formatSeconds(gap)}, and the faults were shorter.`;
}

function describeUnserved(unserved: Measurement): string {
  const [first, ...others] = listCostlyWork(unserved);
  const count = plural(unserved.value, "request");
  if (first === undefined) return `${count} got no good answer.`;
  return others.length === 0
    ? `${count} of ${first[0]} got no good answer.`
    : `${count} got no good answer, ${first[1].value} of them of ${first[0]}.`;
}

function formatTime({ value, isOpen }: WorkMeasurement): string {
  return `${isOpen === true ? "at least " : ""}${formatSeconds(value)}`;
}
