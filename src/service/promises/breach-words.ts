// Words a broken promise: the write, the member that acknowledged it, and what each member showed in the end. Also words a gap.
import { readParts, type Difference, ORDER } from "../../history/promises/agreement.ts";
import {
  isAnswered,
  listLastReads,
  nameSubject,
  type Audit,
  type Exchange,
  type Write,
  isSuccess,
  type Leaves,
} from "../../history/promises/audit.ts";
import { listReadsOf, type Breach } from "../../history/promises/breaches.ts";
import { isTooHigh, type Count } from "../../history/promises/counters.ts";
import type { Gap } from "../../history/promises/gaps.ts";
import type { Lesson } from "../../history/promises/learn.ts";
import type { Repeat } from "../../history/promises/repeats.ts";
import type { Miss } from "../../history/promises/registers.ts";
import type { Violation, ViolationStep } from "../../results/verdict.ts";
import { formatSeconds } from "../../text/units.ts";
import { listWords, plural, shorten } from "../../text/words.ts";

const VALUE_MAX = 60;
const ANSWER_MAX = 2 * VALUE_MAX;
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
  readonly trail?: Trail | undefined;
}

/** What `explain/causes` follows: the records of the write and of an answer that lacks it, its value, and one that should not be there. */
type Trail = Readonly<Record<"acknowledged" | "lacking", number> & Record<"lost" | "surplus", string>>;

export function describeBreach(breach: Breach, audit: Audit): Violation {
  const { read, wrong, expected, writes, show, trail } = toFinding(breach, audit);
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
    message: `${wrong}. In the end, ${inTheEnd}.${quoteAnswer(read)}`,
    expected,
    // The members may have caught up since a stale read.
    observed: read.phase === "load" ? `${read.node} shows ${show(read)} at ${formatSeconds(read.time)}` : inTheEnd,
    related: writes.map(({ record }) => record),
    steps,
    facts: { check: "", key: read.key || (writes.at(-1)?.key ?? ""), shown: show(read), ...trail },
  };
}

/** @returns sentences without the last period. */
export function describeGap(gap: Gap, { steps, acknowledgements }: Lesson): string {
  if (gap.type === "page") {
    const { request, entries = 0 } = gap.read;
    return `${request} shows only a page of ${plural(entries, "entry", "entries")}, so a lost write could not be seen. Add a step that reads one entry, or ask for a larger page`;
  }
  if (gap.type === "unanswered") {
    const { read, earlier } = gap;
    const before = earlier && `. At ${formatSeconds(earlier.time)} it still showed ${showMarks(earlier.marks)}`;
    const advice = [401, 403].includes(read.status) ? ". If a login has expired, put that login into setup" : "";
    return `the last read of ${read.request} at ${read.node} got ${describeFailure(read)}, so its data is unknown${before ?? ""}${advice}`;
  }
  const [write, read] = [gap.write, gap.read].map((step) => steps[step]?.name ?? "");
  if (acknowledgements[gap.write] === undefined)
    return `${write} never succeeded for the auditor, whose {key} is k100 or higher and whose {n} has seven digits. To leave it out, give that step audit: false`;
  return `${read} never showed a value that ${write} had sent. Send "{n}" or "{uuid}" in a field that the answer repeats. If that read is not meant to show it, give its step audit: false`;
}

function toFinding(breach: Breach, audit: Audit): Finding {
  switch (breach.type) {
    case "miss":
      return describeMiss(breach.miss, audit);
    case "count":
      return describeCount(breach.count);
    case "repeat":
      return describeRepeat(breach.repeat);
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
    trail: { acknowledged: write.record, lacking: read.record, lost: findValue(write), surplus: findValue(shown) },
    show,
  };
}

function describeRepeat({ read, write, mark, sent }: Repeat): Finding {
  const sayTimes = (times: number): string => ["", "once", "twice"][times] ?? `${times} times`;
  const show = ({ marks, repeats }: Exchange): string =>
    marks.includes(mark) ? `${mark} ${sayTimes(repeats?.[mark] ?? 1)}` : describeAbsence(read);
  return {
    read,
    wrong: `${read.node} shows ${show(read)} for ${read.request}, although ${write.request} sent it ${sayTimes(sent)}, to ${write.node} at ${formatSeconds(write.time)}`,
    expected: "one entry for each write",
    writes: [write],
    trail: { acknowledged: write.record, lacking: read.record, lost: "", surplus: mark },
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
    trail: last && { acknowledged: last.record, lacking: read.record, lost: "", surplus: "" },
    show: ({ leaves }) => String(leaves[path] ?? 0),
  };
}

function describeDifference({ answers, path, writes }: Difference): Finding {
  const marks = new Set(writes.flatMap((write) => write.marks));
  const show = (read: Exchange): string => {
    if (path === undefined) return showAmong(read, marks);
    if (path === ORDER) return showOrder(read, answers);
    const value = readParts(read)[path];
    return value === undefined ? showMarks(read.marks) : shorten(String(value), VALUE_MAX);
  };
  const [smallest] = [...Map.groupBy(answers, show).values()].sort((a, b) => a.length - b.length);
  const read = (smallest?.[0] ?? answers[0]) as Exchange;
  const shownWrites = writes.slice(-2);
  const origins = shownWrites.map(
    (write) => `${write.node} ${write.isAcknowledged ? "acknowledged" : "received"} ${describeWrite(write)}`,
  );
  const last = writes.at(-1);
  const lacking = answers.find((answer) => !answer.marks.includes(findValue(last)));
  const surplus = findValue(writes.find((write) => lacking?.marks.includes(findValue(write))));
  const after = origins.length === 0 ? "" : `, after ${listWords(origins)}`;
  return {
    read,
    wrong: `The members answer ${read.request} differently${path === undefined ? "" : ` in ${path}`}${after}`,
    expected: "the same answer at every member, as without faults",
    writes: shownWrites,
    trail: last && lacking && { acknowledged: last.record, lacking: lacking.record, lost: findValue(last), surplus },
    show,
  };
}

/** The entries of a list from the first place at which some of these answers differ. */
function showOrder(read: Exchange, answers: readonly Exchange[]): string {
  const listShared = ({ marks }: Exchange): string[] =>
    marks.filter((mark) => answers.every((own) => own.marks.includes(mark)));
  const [first = [], ...others] = answers.map(listShared);
  const place = Math.max(
    0,
    first.findIndex((mark, i) => others.some((own) => own[i] !== mark)),
  );
  return `${showMarks(listShared(read).slice(place, place + 3))} from entry ${place + 1} on`;
}

function describeWrite({ request, marks }: Write): string {
  const values = marks.filter((mark) => !request.includes(mark) && !mark.startsWith("round "));
  return values.length === 0 ? request : `${request} with ${values[0] ?? ""}`;
}

/** Empty for a deletion. */
function findValue(write: Write | undefined): string {
  return write?.marks.find((mark) => !mark.startsWith("round ")) ?? "";
}

function describeFailure({ status }: Exchange): string {
  return status === 0 ? "no answer" : `the error ${status}`;
}

/** What an answer shows of these marks. */
function showAmong(read: Exchange, wanted: ReadonlySet<string>): string {
  const marks = read.marks.filter((mark) => wanted.has(mark));
  return marks.length === 0 ? describeAbsence(read) : showMarks(marks);
}

/** A list that lacks one entry is not empty, and neither is an answer with other data. */
function describeAbsence(read: Exchange): string {
  if (read.marks.length > 0) return "only other entries";
  return listContent(read).length === 0 ? "nothing" : "none of the written values";
}

/** The parts of a successful answer that are not empty. */
function listContent(read: Exchange): [string, Leaves[string]][] {
  const isEmpty = ([path, value]: [string, Leaves[string]]): boolean =>
    value === null || value === "" || (value === 0 && path.endsWith(".length"));
  return isSuccess(read) ? Object.entries(read.leaves).filter((leaf) => !isEmpty(leaf)) : [];
}

/** A sentence with the answer that was judged. The audit keeps its parts, and not its text. */
function quoteAnswer(read: Exchange): string {
  if (!isAnswered(read)) return "";
  const parts = Object.entries(read.leaves).map(([path, value]) => `${path} = ${String(value)}`);
  const body = parts.length === 0 ? "" : ` with ${shorten(parts.join(", "), ANSWER_MAX)}`;
  return ` The judged answer of ${read.node} was ${read.status}${body}.`;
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
