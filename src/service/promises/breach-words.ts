// Words a broken promise: the write, the member that acknowledged it, and what each member showed in the end.
import { readParts, type Difference } from "../../history/promises/agreement.ts";
import {
  isAnswered,
  listLastReads,
  nameSubject,
  type Audit,
  type Exchange,
  type Write,
} from "../../history/promises/audit.ts";
import { isCertain, listBreaches, listReadsOf, type Breach } from "../../history/promises/breaches.ts";
import { isTooHigh, type Count } from "../../history/promises/counters.ts";
import type { Controls, Lesson } from "../../history/promises/learn.ts";
import type { Miss } from "../../history/promises/registers.ts";
import type { Violation, ViolationStep } from "../../results/verdict.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import { formatSeconds } from "../../text/units.ts";
import { listWords, plural, shorten } from "../../text/words.ts";

const VALUE_MAX = 60;
/** More members with the same answer are counted. */
const NAMES_MAX = 4;

interface Finding {
  readonly read: Exchange;
  /** A clause. */
  readonly wrong: string;
  readonly expected: string;
  readonly writes: readonly Write[];
  /** What an answer shows of the subject. */
  readonly show: (read: Exchange) => string;
}

export function describeBreach(breach: Breach, audit: Audit): Violation {
  const { read, wrong, expected, writes, show } = toFinding(breach, audit);
  const lastReads = listLastReads(audit).find(([first]) => first && nameSubject(first) === nameSubject(read));
  const ends = Map.groupBy(lastReads ?? listReadsOf(breach), (own) =>
    isAnswered(own) ? show(own) : describeFailure(own),
  );
  const inTheEnd = [...ends]
    .map(([text, own]) => `${nameMembers(own)} ${own.length > 1 ? "show" : "shows"} ${text}`)
    .join("; ");
  const steps = [
    ...writes.map((write): ViolationStep => ({
      ...place(write),
      text: `${write.node} ${write.isAcknowledged ? "acknowledges" : "receives"} ${describeWrite(write)}.`,
      label: write.isAcknowledged ? "acknowledges a write" : "receives a write",
    })),
    ...[
      read,
      ...[...ends.values()].flatMap(([first]) => (first === undefined || first.node === read.node ? [] : first)),
    ].map((own): ViolationStep => {
      const answer = isAnswered(own) ? show(own) : describeFailure(own);
      return {
        ...place(own),
        text: `${own.node} answers ${own.request} with ${answer}.`,
        label: `shows ${answer}`,
        ...(own === read && { isBad: true }),
      };
    }),
  ].sort((a, b) => a.record - b.record);
  return {
    record: read.record,
    time: read.time,
    ...(writes[0] && { since: writes[0].begunAt }),
    nodes: [...new Set([read.node, ...writes.map(({ node }) => node)])],
    ...(breach.type === "silence" && { headline: `${read.node} no longer serves` }),
    message: `${wrong}. In the end, ${inTheEnd}.`,
    expected,
    // The members may have caught up since a stale read.
    observed: read.phase === "load" ? `${read.node} shows ${show(read)} at ${formatSeconds(read.time)}` : inTheEnd,
    related: writes.map(({ record }) => record),
    steps,
    facts: { check: "", key: read.key || (writes.at(-1)?.key ?? ""), shown: show(read) },
  };
}

/** Words the first certain breach of each promise that a control may have broken. */
export function describeRefutations(lesson: Lesson, controls: Controls): NonNullable<Lesson["refutations"]> {
  const doubted = lesson.judgeable.filter((name) => name === "durable" || !lesson.promises.includes(name));
  const entries = doubted.flatMap((name) => {
    for (const [control, audit] of Object.entries<Audit>({ ...controls })) {
      const breaches = listBreaches(audit, lesson, [...lesson.promises, name]);
      const breach = breaches.find((one) => one.promise === name && isCertain(one));
      if (breach !== undefined)
        return [[name, { control, evidence: maskSecrets(describeBreach(breach, audit).message) }] as const];
    }
    return [];
  });
  return Object.fromEntries(entries);
}

function toFinding(breach: Breach, audit: Audit): Finding {
  switch (breach.type) {
    case "miss":
      return describeMiss(breach.miss, audit);
    case "count":
      return describeCount(breach.count);
    case "difference":
      return breach.miss === undefined ? describeDifference(breach.difference) : describeMiss(breach.miss, audit);
    case "silence": {
      const { exchange: read } = breach;
      const wrong = `${read.node} still answers ${read.request} with ${describeFailure(read)}, long after the last fault`;
      return {
        read,
        wrong,
        expected: "an answer, as without faults",
        writes: [],
        show: ({ status }) => `status ${status}`,
      };
    }
  }
}

function describeMiss({ read, write, shown }: Miss, { exchanges, steps }: Audit): Finding {
  // A list has the marks of many other writes.
  const isSameCell = ({ round, key, step }: Exchange): boolean =>
    steps[step]?.isWrite === true &&
    (round === write.round || (key === write.key && (shown !== undefined || read.key !== "")));
  const known = new Set(exchanges.filter(isSameCell).flatMap(({ marks }) => marks));
  const show = (own: Exchange): string => showAmong(own, known);
  const what = shown === undefined ? describeAbsence(read) : `the older value ${show(read)}`;
  const when = read.phase === "load" ? ` at ${formatSeconds(read.time)}` : "";
  return {
    read,
    wrong: `${read.node} shows ${what} for ${read.request}${when}, although ${write.node} acknowledged ${describeWrite(write)} at ${formatSeconds(write.time)}`,
    expected: `the effect of ${describeWrite(write)}, or of a later write`,
    writes: shown === undefined ? [write] : [shown, write],
    show,
  };
}

function describeCount(count: Count): Finding {
  const { read, path, value, least, most, additions } = count;
  const last = additions.at(-1);
  const limit = isTooHigh(count)
    ? `all additions that were sent make at most ${most}`
    : `the acknowledged additions make at least ${least}`;
  const latest =
    last && `. Of ${plural(additions.length, "acknowledged addition")}, the last was ${last.request} at ${last.node}`;
  return {
    read,
    wrong: `${read.node} shows ${path} = ${value} for ${read.request}, although ${limit}${latest ?? ""}`,
    expected: least === most ? String(least) : `from ${least} to ${most}`,
    writes: last === undefined ? [] : [last],
    show: ({ leaves }) => String(leaves[path] ?? 0),
  };
}

function describeDifference({ answers, path, writes }: Difference): Finding {
  const marks = new Set(writes.flatMap((write) => write.marks));
  const show = (read: Exchange): string => {
    if (path === undefined) return showAmong(read, marks);
    const value = readParts(read)[path];
    return value === undefined ? showMarks(read.marks) : shorten(String(value), VALUE_MAX);
  };
  const [smallest] = [...Map.groupBy(answers, show).values()].sort((a, b) => a.length - b.length);
  const read = (smallest?.[0] ?? answers[0]) as Exchange;
  const shownWrites = writes.slice(-2);
  const origins = shownWrites.map(
    (write) => `${write.node} ${write.isAcknowledged ? "acknowledged" : "received"} ${describeWrite(write)}`,
  );
  const after = origins.length === 0 ? "" : `, after ${listWords(origins)}`;
  return {
    read,
    wrong: `The members answer ${read.request} differently${path === undefined ? "" : ` in ${path}`}${after}`,
    expected: "the same answer at every member, as without faults",
    writes: shownWrites,
    show,
  };
}

function describeWrite({ request, marks }: Write): string {
  const values = marks.filter((mark) => !request.includes(mark) && !mark.startsWith("round "));
  return values.length === 0 ? request : `${request} with ${values[0] ?? ""}`;
}

function describeFailure({ status }: Exchange): string {
  return status === 0 ? "no answer" : `the error ${status}`;
}

/** What an answer shows of these marks. */
function showAmong(read: Exchange, wanted: ReadonlySet<string>): string {
  const marks = read.marks.filter((mark) => wanted.has(mark));
  return marks.length === 0 ? describeAbsence(read) : showMarks(marks);
}

/** A list that lacks one entry is not empty. */
function describeAbsence({ marks }: Exchange): string {
  return marks.length === 0 ? "nothing" : "only other entries";
}

function showMarks(marks: readonly string[]): string {
  const values = marks.filter((mark) => !mark.startsWith("round "));
  if (values.length === 0) return marks.length === 0 ? "nothing" : "the entry";
  return shorten(values.join(", "), VALUE_MAX);
}

function nameMembers(reads: readonly Exchange[]): string {
  const names = reads.map(({ node }) => node);
  return names.length <= NAMES_MAX
    ? listWords(names)
    : `${names.slice(0, NAMES_MAX - 1).join(", ")} and ${names.length - NAMES_MAX + 1} more`;
}

function place({ record, time, node }: Exchange): Pick<ViolationStep, "record" | "time" | "node"> {
  return { record, time, node };
}
