// The times in which no node served some work.
//
// Each node that clients ask is followed by itself. It *stops* at a request that fails or hangs after one that it has served, and it
// *starts* at an answer after none or after a failure. An outage lasts from a stop to the next answer of any node, if that is a start.
// The answer of a node that never stopped shows that the work was not down, but only out of reach for some clients.
import { inferUsualAnswers, type UsualAnswers } from "../../model/calm-load.ts";
import type { Micros } from "../../trace/record.ts";
import { forgiveDelay } from "../downtime/backlog.ts";
import type { Outage } from "../downtime/downtime.ts";
import type { Answer } from "../../model/answers.ts";

/** A node hangs if it lets a request wait for this much longer than usual, and answers no other. Probes come every 250 ms. */
const HANG: Micros = 400_000;

export interface ServingCircumstances {
  /** By step: what its requests get without faults. */
  readonly usual: Readonly<Record<string, UsualAnswers>>;
  /** Outages count from this time. */
  readonly from: Micros;
  /** The probes, for work that they do not make themselves. A thin load would notice the end of an outage late. */
  readonly standIns: readonly Answer[];
}

interface Change {
  readonly time: Micros;
  readonly type: "stop" | "start" | "go-on";
}

export function listServingOutages(answers: readonly Answer[], circumstances: ServingCircumstances): Outage[] {
  const { usual, from, standIns } = circumstances;
  const byNode = groupByNode(answers);
  const changes = [
    ...[...byNode.values()].flatMap((own) => listChanges(own, usual)),
    ...[...groupByNode(standIns)].flatMap(([node, probes]) =>
      keepConfirmed(listChanges(probes, usual), byNode.get(node) ?? []),
    ),
  ].sort((a, b) => a.time - b.time);

  const outages: Outage[] = [];
  let since: Micros | undefined;
  const add = (to: Micros, isOpen: boolean): void => {
    const start = forgiveDelay(Math.max(since ?? to, from), to);
    if (start < to) outages.push({ from: start, to, isOpen });
  };
  for (const { time, type } of changes) {
    if (type === "start") add(time, false);
    since = type === "stop" ? (since ?? time) : undefined;
  }
  const lastAt = answers.reduce((last, { time }) => Math.max(last, time), 0);
  add(lastAt, true);
  return outages;
}

/** A timeout ends after later requests have, so the order is that of their beginnings. */
function groupByNode(answers: readonly Answer[]): Map<string, Answer[]> {
  return Map.groupBy(
    answers.toSorted((a, b) => a.begunAt - b.begunAt),
    ({ asked }) => asked,
  );
}

/** @param answers  Those of one node. */
function listChanges(answers: readonly Answer[], usual: ServingCircumstances["usual"]): Change[] {
  const changes: Change[] = [];
  let servedAt: Micros | undefined;
  for (const { begunAt, time, isServed, text, step } of answers) {
    const { latency = 0, errors = [] } = usual[step] ?? {};
    if (!isServed && errors.includes(text)) continue;
    const silentSince = Math.max(begunAt + (isServed ? latency : 0), servedAt ?? Infinity);
    const hasStopped = servedAt !== undefined && (!isServed || time - silentSince > HANG);
    if (hasStopped) changes.push({ time: silentSince, type: "stop" });
    // A node that has queued its requests answers them in any order, and the late ones must not hide the wait of the first.
    if (isServed && (hasStopped || servedAt === undefined)) changes.push({ time, type: "start" });
    else if (isServed) changes.push({ time: Math.max(time, servedAt ?? 0), type: "go-on" });
    servedAt = isServed ? Math.max(time, servedAt ?? 0) : undefined;
  }
  return changes;
}

/** True if these answers would count as an outage, unless the model finds them usual. */
export function mayBeUsual(answers: readonly Answer[]): boolean {
  const steps = [...Map.groupBy(answers, ({ step }) => step).values()].map(inferUsualAnswers);
  return steps.some(({ latency, errors }) => latency > HANG || errors.length > 0);
}

/** An acknowledged probe stands for other work at its node, unless the next request for that work fails there. */
function keepConfirmed(changes: readonly Change[], answers: readonly Answer[]): Change[] {
  const confirmed: Change[] = [];
  let next = 0;
  let isServing = false;
  for (const { time, type } of changes.toSorted((a, b) => a.time - b.time)) {
    while ((answers[next]?.begunAt ?? Infinity) < time) next++;
    const serves = type !== "stop" && answers[next]?.isServed !== false;
    if (serves) confirmed.push({ time, type: isServing ? "go-on" : "start" });
    isServing = serves;
  }
  return confirmed;
}
