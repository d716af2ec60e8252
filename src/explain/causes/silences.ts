// What went quiet: the functions and the links that were regular before the first fault, and never came back.
import type { CodeFact } from "../../trace/origins.ts";
import type { Micros, SentRecord } from "../../trace/record.ts";
import { addBeat, type Rhythm } from "../../trace/steps.ts";
import { formatLength } from "../diagnosis.ts";
import { GAPS_MIN, OVERDUE } from "./decision.ts";
import type { StepReader } from "./step-reader.ts";
import type { Subject } from "./subject.ts";

type Beat = Pick<Rhythm, "count" | "longestGap">;

/** The earliest come first. A process that has ended is left out. */
export function listSilences(reader: StepReader, subject: Subject): CodeFact[] {
  const { until, faultAt, violation } = subject;
  const { rhythms } = reader.log;
  const isQuiet = ({ count, longestGap }: Beat, last: Micros): boolean =>
    count >= GAPS_MIN &&
    faultAt - last <= OVERDUE * longestGap &&
    until - Math.max(last, faultAt) > OVERDUE * longestGap;
  const describe = ({ longestGap }: Beat): string =>
    `for the last time before the failure. Until the fault it did so at least every ${formatLength(longestGap)}`;
  const lives = new Map(rhythms.map(({ last: { life } }) => [life.node, life]));
  // If another node has taken a function over, it has not gone quiet.
  const alive = new Set(
    rhythms.filter(({ last }) => until - last.time < (until - faultAt) / 4).map(({ last }) => last.place),
  );
  const quiet = rhythms
    .filter(({ last }) => lives.get(last.life.node) === last.life && !alive.has(last.place))
    .filter((rhythm) => isQuiet(rhythm, rhythm.last.time))
    .sort((a, b) => a.last.index - b.last.index);
  const functions = quiet.slice(0, 2).map(({ last, ...beat }) => {
    const { test } = last.call;
    const words = `runs ${last.place.name === "" ? "a callback{}" : `${last.place.name}()`} ${describe(beat)}`;
    return test !== undefined
      ? reader.tell(test, `${words}. This time ${test.place.text} is ${String(test.value)}`)
      : reader.tell(last, words);
  });
  const isNamed = ({ node, to }: SentRecord): number =>
    Number(violation.nodes.includes(node) || violation.nodes.includes(to));
  const links = listLinks(subject)
    .filter((link) => isQuiet(link, link.last.time))
    .sort((a, b) => isNamed(b.last) - isNamed(a.last) || a.last.id - b.last.id)
    .slice(0, 1)
    .map(({ last: { time, id, node, to }, ...beat }) => ({
      time,
      record: id,
      node,
      text: `sends data to ${to} ${describe(beat)}`,
    }));
  return [...links, ...functions];
}

/** The messages with data between two members. The records have them also if a package sends them. */
function listLinks({ trace, members, faultAt, until }: Subject): Rhythm<SentRecord>[] {
  const links = new Map<string, Rhythm<SentRecord>>();
  for (const record of trace) {
    if (record.time > until) break;
    if (record.kind !== "sent" || !members.has(record.node) || !members.has(record.to)) continue;
    if (record.node === record.to) continue;
    if ("sport" in record.message && !record.message["data"]) continue;
    const link = links.getOrInsertComputed(`${record.node} ${record.to}`, () => ({
      count: 0,
      longestGap: 0,
      last: record,
    }));
    addBeat(link, record, faultAt);
  }
  return [...links.values()];
}
