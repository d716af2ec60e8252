// What the records say around the crash of a member: the reason that it printed, and an earlier crash that may have prepared it.
import type { AccountStep, Moment } from "../../results/cluster-explanation.ts";
import { CRASH_WINDOW_US, findCrash, type Crash } from "../../trace/crash.ts";
import { truncateWords } from "../../trace/decoder.ts";
import { isCleanExit, isOwnEnd, isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { StateRecord, TraceRecord } from "../../trace/record.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import { formatLength } from "../diagnosis.ts";
import { createEventStep, momentOf, type ClusterRun } from "./cluster-run.ts";

/** The characters at the end of a crash's message by which its line is found. */
const CRASH_WORDS = 16;
/** Lines after that one which may have its reason. */
const REASON_LINES = 2;
const MESSAGE_MAX = 160;

/**
 * The last line of a crash that is worth quoting. The report that follows an assertion would displace the lines that led to it, but a
 * message without a stack may be only a banner above its reason.
 */
export function findLastWords(end: TraceRecord, crash: Crash | undefined, run: ClusterRun): Moment | undefined {
  if (crash?.signature === undefined) return undefined;
  const lines = run.printedBy(end.node).filter(({ id }) => id < end.id);
  const at = lines.findLastIndex(({ fields }) => String(fields["text"]).includes(crash.message.slice(-CRASH_WORDS)));
  if (at < 0) return undefined;
  const worded = lines.slice(at).filter(({ fields }) => /\p{L}{2}/u.test(String(fields["text"])));
  const last = worded.slice(0, crash.stack.length === 0 ? 1 + REASON_LINES : 1).at(-1);
  return last && momentOf(last);
}

/** If a record is a crash: a step for the node's crash before it, which no rule reports if `allowErrors` lists it. */
export function describeEarlierCrash(end: TraceRecord, run: ClusterRun): AccountStep[] {
  const earlier = run.statesOf(end.node).findLast((state) => state.id < end.id && isCrash(state));
  if (!isCrash(end) || !run.members.includes(end.node) || earlier === undefined) return [];
  const message = readError(earlier, run);
  const quote = message === undefined ? "" : ` with "${truncateWords(maskSecrets(message), MESSAGE_MAX)}"`;
  const text = `${end.node} crashes${quote}, ${formatLength(end.time - earlier.time)} before its next crash.`;
  return [createEventStep(end.node, momentOf(earlier), { text, label: "crashes" })];
}

function isCrash(record: TraceRecord): boolean {
  return isProcessRecord(record) && isOwnEnd(record) && !isCleanExit(record);
}

function readError(end: StateRecord, run: ClusterRun): string | undefined {
  if (end.fields["reason"] === "uncaught") return String(end.fields["error"]).split("\n", 1)[0];
  const start = run
    .statesOf(end.node)
    .findLast((state) => state.id < end.id && isProcessRecord(state) && isStart(state));
  const lines = run
    .printedBy(end.node)
    .filter(({ id, time }) => id > (start?.id ?? -1) && id < end.id && time >= end.time - CRASH_WINDOW_US);
  return findCrash(lines.map(({ time, fields }) => ({ time, text: String(fields["text"]) })))?.message;
}
