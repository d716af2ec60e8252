// The messages that had a value on its way to a node that never got it. The records show them, and the origins their lines.
import { createMarkPattern } from "../../text/marks.ts";
import { listWords } from "../../text/words.ts";
import { preferProject, type CodeFact } from "../../trace/origins.ts";
import type { SentRecord } from "../../trace/record.ts";
import { Holds, type Step } from "../../trace/steps.ts";
import { formatLine } from "../code-locations.ts";
import type { StepReader } from "./step-reader.ts";
import type { Subject } from "./subject.ts";

type Send = Pick<CodeFact, "time" | "record" | "node"> & {
  readonly to: string;
  readonly isSent: boolean;
  /** The step that has handed the value to Node.js or to a package. */
  readonly step: Step | undefined;
};

/** @param unreached  The nodes whose code has not seen the value. */
export function findLostMessages(reader: StepReader, subject: Subject, unreached: readonly string[]): CodeFact[] {
  const { lost: value = "" } = subject;
  const { sends, reached } = listSends(reader, subject);
  const missing = unreached.filter((node) => !reached.has(node));
  if (missing.length === 0) return [];
  const tell = ({ time, record, node, step }: Send, words: string): CodeFact => ({
    ...(step ? reader.tell(step, words) : { text: words.replace("{}", "") }),
    time,
    record,
    node,
  });
  const [failed] = sends.filter(({ to }) => missing.includes(to));
  if (failed === undefined) {
    const words = `sends ${value} to another node{}. No node sends it to ${listWords(missing)} before that answer`;
    return sends.slice(0, 1).map((send) => tell(send, words));
  }
  const { to, record, isSent } = failed;
  const first = tell(failed, `${isSent ? "sends" : "tries to send"} ${value}{}. It does not reach ${to} in time`);
  const message = { to, record: isSent ? record : -1, value };
  return [{ ...first, message }, ...findGivingUp(reader, subject, failed)];
}

/** The sender's code after the failure of a message: the error that it caught, and the variable that then lost the value. */
function findGivingUp(reader: StepReader, { lost }: Subject, { node, time }: Send): CodeFact[] {
  const own = reader.log.steps.filter((step) => step.life.node === node && step.time >= time);
  const isGone = ({ kind, path, held = 0, holds }: Step): boolean =>
    kind === "write" && path !== undefined && (held & Holds.lost) !== 0 && holds === (holds & Holds.key);
  const removal = own.find((step) => isGone(step) && !(step.holds & Holds.key));
  const caught = own.find(({ kind, call }) => kind === "catch" && (call.entry?.holds ?? 0) & Holds.lost);
  return [
    ...(removal ? [reader.tell(removal, `removes ${lost} from ${removal.place.name}{}`)] : []),
    ...(caught ? [reader.tell(caught, `catches ${reader.log.show(caught) ?? "an error"} for ${lost}{}`)] : []),
  ];
}

function listSends(reader: StepReader, subject: Subject): { readonly sends: Send[]; readonly reached: Set<string> } {
  const { lost = "", trace, members, since, wrong } = subject;
  const pattern = createMarkPattern(lost, subject.field);
  const exits = listExits(reader, subject);
  const sends: Send[] = [];
  const reached = new Set<string>();
  const hasValue = ({ message }: Pick<SentRecord, "message">): boolean => {
    const text = typeof message["data"] === "string" ? message["data"] : JSON.stringify(message);
    return text.includes(lost) && pattern.test(text);
  };
  const end = wrong[0]?.since ?? trace.count;
  for (let id = since; id < end; id++) {
    const own = trace.record(id);
    if (own.kind === "delivered" && hasValue(own)) reached.add(own.node);
    if (own.kind !== "sent" || !members.has(own.node) || !members.has(own.to) || !hasValue(own)) continue;
    const before = exits.filter(({ step: { life, record } }) => life.node === own.node && record < id);
    // A call may wait for its connection while the node answers others.
    const { step } = before.findLast(({ called }) => called.has(own.to)) ?? before.at(-1) ?? {};
    sends.push({ time: own.time, record: id, node: own.node, to: own.to, step, isSent: true });
  }
  // A call whose connection never opened is in no record.
  const attempts = exits.flatMap(({ step, called }) => {
    const { time, record, life } = step;
    const others = [...called].filter((to) => to !== life.node && record < end);
    return others.map((to): Send => ({ time, record, node: life.node, to, step, isSent: false }));
  });
  const hasUnsent = (node: string): boolean =>
    exits.filter(({ step, called }) => step.life.node === node && called.size > 0).length >
    sends.filter((send) => send.node === node).length;
  return { sends: [...sends, ...attempts.filter(({ node }) => hasUnsent(node))], reached };
}

/** The arguments with the value on a line from which messages leave, each with the members that this line calls. It may only answer. */
function listExits({ log }: StepReader, { trace, members }: Subject): { step: Step; called: Set<string> }[] {
  const { messages = [], calls = [], unsent = [] } = trace.origins ?? {};
  const sent = messages.flatMap(({ stack, records }) =>
    [...new Set(records.map((id) => (trace.record(id) as SentRecord).to))].map((to) => ({
      stack,
      to,
      mayBeAnswer: true,
    })),
  );
  const byLine = Map.groupBy(
    [...sent, ...calls, ...unsent].filter(({ to }) => members.has(to)),
    ({ stack }) => preferProject(stack).slice(0, 1).map(formatLine).join(),
  );
  return log.steps.flatMap((step) => {
    if (step.kind !== "pass" || step.isOwn === true || !(step.holds & Holds.lost)) return [];
    const { file, line, lastLine } = step.place;
    const own = Array.from(
      { length: lastLine - line + 1 },
      (_, i) => byLine.get(formatLine({ file, line: line + i })) ?? [],
    );
    const called = new Set(own.flat().flatMap((one) => ("mayBeAnswer" in one ? [] : one.to)));
    return own.flat().length > 0 ? { step, called } : [];
  });
}
