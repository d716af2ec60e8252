// Words a series of late writes: the last check or grant, the loss, the takeover, and the first wrong call.
import { formatSeconds } from "../../../trace/units.ts";
import type { ViolationStep } from "../../../trace/verdict.ts";
import { plural } from "../../../trace/words.ts";
import type { Activity } from "./activity.ts";
import { PROCESS_ENDED, type Span } from "./holdings.ts";
import { tookEffect, type LateSeries, type LateWrite } from "./late-writes.ts";
import { formatToken } from "./tokens.ts";
import {
  createCallStep,
  createStep,
  describeComponent,
  describeFamily,
  formatKind,
  sortSteps,
  type Finding,
} from "./words.ts";

const DOUBTS = {
  retry: "It repeats a call that had not succeeded; check before each attempt",
  "no effect": "No write that followed the first is known to have taken effect",
  coincidence: "The call may not need that protection; state it in protectedCalls",
} as const;

const LOSSES = new Map([
  ["expired", ", because it was not extended in time"],
  ["taken", ", because the server no longer has its grant"],
]);

export function describeLateWrites(activity: Activity, series: LateSeries): Finding {
  const { writes, culprit, clue, doubt } = series;
  const isFirstWrong = clue === "earlier write" || clue === "time";
  const first = isFirstWrong ? (writes[0] as LateWrite) : culprit;
  const { action, lost, token } = first;
  const { node, to } = action;
  const effective = writes.filter((write) => tookEffect(activity, write.action)).length;
  const tally = `${plural(writes.length, "late write")}, of which ${effective === 0 ? "none" : effective} took effect`;
  const carried = token === undefined ? "" : ` with fencing token ${formatToken(token)}`;
  const although = describeLack(first, clue);
  const sent = `${node} still sent ${formatKind(action)} to ${to}${carried} at ${formatSeconds(action.sent.time)}`;
  const decided = culprit.action.guard ?? culprit.action.sent;
  const rest = writes.length === 1 ? `${carried}, although ${although}` : `${carried}: one of ${tally}`;
  const steps = [
    clue === "failed acquire" ? describeDenial(first) : describeCheck(first),
    clue === "failed acquire" || lost === undefined ? undefined : describeLoss(lost),
    clue === "failed acquire" || lost === undefined ? undefined : describeTakeover(activity, lost, writes),
    createCallStep(action, rest.replace("one of", first === writes[0] ? "the first of" : "one of"), { isBad: true }),
  ];
  const violation = {
    record: decided.record,
    time: decided.time,
    nodes: [node, to],
    headline: describeHeadline(first, clue),
    message: `${sent}, although ${although}${doubt === undefined ? "" : `. ${DOUBTS[doubt]}`}`,
    expected: "a check of the lock or the fence before each write",
    observed: tally,
    related: [...(lost?.end === undefined ? [] : [lost.end.record]), action.sent.record],
    steps: sortSteps(steps),
  };
  return { violation, isCertain: doubt === undefined };
}

function describeHeadline({ action: { node }, lost, family }: LateWrite, clue: LateSeries["clue"]): string {
  if (clue === "failed acquire") return `${node} wrote although it had failed to get ${describeFamily(family)}`;
  if (lost === undefined) return `${node} wrote without ${describeFamily(family)}`;
  return `${node} kept writing after it had ${describeEnd(lost)}`;
}

function describeLack({ action, lost, family }: LateWrite, clue: LateSeries["clue"]): string {
  const { denial } = action.strand;
  if (clue === "failed acquire" && denial !== undefined)
    return `its attempt to get the lock "${denial.key}" had failed at ${formatSeconds(denial.time)}`;
  if (lost?.end !== undefined) return `it had ${describeEnd(lost)} at ${formatSeconds(lost.end.time)}`;
  return family.startsWith("fence")
    ? `${describeFamily(family)} was not open`
    : `it did not hold ${describeFamily(family)}`;
}

/** The reason with which a fence closes at the end of its watch. */
const WATCH_ENDED = "stopped";

function describeEnd(span: Span): string {
  if (span.type === "fence") return span.end?.reason === WATCH_ENDED ? "closed its fence" : "been fenced";
  return `${isReleased(span) ? "released" : "lost"} ${describeComponent(span)}`;
}

function isReleased({ end }: Span): boolean {
  return end?.reason === "released" || end?.reason === "free";
}

function describeDenial({ action: { node, strand } }: LateWrite): ViolationStep | undefined {
  const { denial } = strand;
  if (denial === undefined) return undefined;
  return createStep(node, denial, {
    text: `fails to get the lock "${denial.key}"`,
    label: "gets no lock",
    hasCode: true,
  });
}

function describeCheck({ action: { node, strand }, lost }: LateWrite): ViolationStep | undefined {
  if (lost === undefined) return undefined;
  const { check } = strand;
  if (lost.type !== "fence" || check === undefined || check.record < lost.begin.record) return describeGrant(lost);
  const text = `passes ${describeComponent(lost)}. This is the last check in the code that leads to the write`;
  return createStep(node, check, { text, label: "checks the fence", hasCode: true });
}

export function describeGrant(span: Span, { isTakeover = false } = {}): ViolationStep {
  const { node, type, token, begin } = span;
  const what = type === "fence" ? `opens ${describeComponent(span)}` : `gets ${describeComponent(span)}`;
  const carried = token === "" ? "" : ` with token ${formatToken(token)}`;
  if (isTakeover) return createStep(node, begin, { text: `takes over: it ${what}${carried}`, label: "takes over" });
  const label = type === "fence" ? "opens its fence" : "gets the lock";
  return createStep(node, begin, { text: `${what}${carried}`, label, ...(type === "lock" && { hasCode: true }) });
}

export function describeLoss(span: Span): ViolationStep | undefined {
  const { node, type, end } = span;
  // The fault that ended a process has a step of its own.
  if (end === undefined || (type === "fence" && end.reason === PROCESS_ENDED)) return undefined;
  if (type === "fence" && end.reason === WATCH_ENDED)
    return createStep(node, end, {
      text: "closes its fence, since its watch or election has ended",
      label: "closes the fence",
      hasCode: true,
    });
  if (type === "fence")
    return createStep(node, end, { text: `is fenced, and must not write any more`, label: "is fenced" });
  if (isReleased(span))
    return createStep(node, end, { text: `releases ${describeComponent(span)}`, label: "releases the lock" });
  const why = LOSSES.get(end.reason) ?? "";
  return createStep(node, end, { text: `loses ${describeComponent(span)}${why}`, label: "loses the lock" });
}

/** The next holder, if it came before the late writes had ended. */
function describeTakeover({ holdings }: Activity, lost: Span, writes: readonly LateWrite[]): ViolationStep | undefined {
  const until = (writes.at(-1) as LateWrite).action.sent.record;
  const next = holdings.spans.find(
    ({ node, type, name, begin }) =>
      node !== lost.node && type === lost.type && name === lost.name && begin.record > lost.begin.record,
  );
  return next !== undefined && next.begin.record < until ? describeGrant(next, { isTakeover: true }) : undefined;
}
