// Words a series of late writes: the last check or grant, the loss, the takeover, and the first wrong call.
import { maskKey } from "../../../service/leases.ts";
import { findClaimEnd, isLost } from "../../../service/task-states.ts";
import type { HeldLease } from "../../../trace/tasks/lease.ts";
import { formatSeconds } from "../../../text/units.ts";
import type { ViolationStep } from "../../../results/verdict.ts";
import { plural } from "../../../text/words.ts";
import { isGuessed, type LateSeries, type LateWrite, type LateWrites } from "./late-writes.ts";
import type { Service } from "./service.ts";
import { formatToken } from "../../../text/tokens.ts";
import {
  createCallStep,
  createStep,
  describeComponent,
  formatKind,
  formatPlace,
  sortSteps,
  type Finding,
} from "./words.ts";
import { suggestExemption } from "../../../lab/checkers/views/calls-view.ts";

const DOUBTS = {
  retry: "It repeats a call that had not succeeded; check before each attempt",
  "no effect": "No write that followed the first is known to have taken effect",
  coincidence: "The call may not need that protection; state it in protectedCalls",
  batch: "It is one of several that were sent together; check just before such a batch",
  unawaited: "That work began under the lock; await it before the release, or take the lock again",
  queued: "Whether its task had checked is not known, because that code works for several tasks",
  untold: "Check the lock before each write",
} as const;

const LOSSES = new Map([
  ["expired", ", because it was not extended in time"],
  ["taken", ", because the server no longer has its grant"],
]);

/** Each continues "without faults,". */
const EVIDENCE = {
  acquired: "its task always took the lock first",
  checked: "its task always asked the fence first",
  exclusive: "only the holder made this call",
  coincident: "its node always held the lock or fence at that time",
  unopposed: "its node always held the lock or fence at that time",
  partial: "its task sometimes took the lock first",
} as const;

/** @param trustsGuesses  True if the scenario has asked for the rule. */
export function describeLateWrites(service: Service, series: LateSeries, trustsGuesses: boolean): Finding {
  const { writes, culprit, clue, doubt } = series;
  const isFirstWrong = clue === "earlier write" || clue === "time";
  const first = isFirstWrong ? (writes[0] as LateWrite) : culprit;
  const { action, lost, token } = first;
  const { node, to } = action;
  const effective = writes.filter((write) => service.findEffect(write.action) !== undefined).length;
  const tally = `${plural(writes.length, "late write")}, of which ${effective === 0 ? "none" : effective} took effect`;
  const carried = token === undefined ? "" : ` with fencing token ${formatToken(token)}`;
  const although = describeLack(first, clue);
  const isGuess = isGuessed(culprit) && !trustsGuesses;
  const isCertain = doubt === undefined && !isGuess;
  const hint = describeSource(service, culprit, isGuess);
  const call = isCertain ? formatKind(action) : formatPlace(service, action);
  const end = lost && findClaimEnd(lost);
  const sent = `${node} still sent ${call} to ${to}${carried} at ${formatSeconds(action.sent.time)}`;
  const decided = culprit.action.guard ?? culprit.action.sent;
  const rest = writes.length === 1 ? `${carried}, although ${although}` : `${carried}: one of ${tally}`;
  const steps = [
    clue === "failed acquire" ? describeDenial(first) : describeCheck(service, first),
    clue === "failed acquire" || lost === undefined ? undefined : describeLoss(lost),
    clue === "failed acquire" || lost === undefined ? undefined : describeTakeover(lost, writes),
    createCallStep(action, rest.replace("one of", first === writes[0] ? "the first of" : "one of"), { isBad: true }),
  ];
  const violation = {
    record: decided.record,
    time: decided.time,
    nodes: [node, to],
    headline: describeHeadline(first, clue),
    message: `${sent}, although ${although}${doubt === undefined ? "" : `. ${DOUBTS[doubt]}`}`,
    ...(hint !== undefined && { hint }),
    expected: "a check of the lock or the fence before each write",
    observed: tally,
    related: [...(end === undefined ? [] : [end.record]), action.sent.record],
    steps: sortSteps(steps),
  };
  return { violation, isCertain };
}

/** For a protection that was learned: from what, and how to overrule that. */
function describeSource(
  { activity }: Service,
  { protection, declared, action, kind, wanted }: LateWrite,
  isGuess: boolean,
): string | undefined {
  if (protection === undefined || declared.length > 0) return undefined;
  const exemption = suggestExemption(activity.run, action.to, kind);
  const demand = isGuess ? `. With by: ${wanted.kind === "fence" ? "fence" : "lock"}, this fails the run` : "";
  return `The protection was ${isGuess ? "guessed" : "learned"}: without faults, ${EVIDENCE[protection.evidence]}. ${exemption}${demand}.`;
}

export function describeUndecided(service: Service, { action, lost }: LateWrites["undecided"][number]): string {
  const { node, sent } = action;
  const isShared = service.work.ownerOf(action).certainty === "unknown";
  const reason = isShared ? "that code works for several tasks" : "its task could not be followed";
  return `${node} had lost ${describeComponent(lost)} and held others when it sent ${formatPlace(service, action)} at ${formatSeconds(sent.time)}. Which lock that write needed is not known, because ${reason}`;
}

/** `the lock "order:*"` */
function describeFamily({ kind, key }: LateWrite["wanted"]): string {
  return describeComponent({ kind, key: maskKey({ kind, key }) });
}

function describeHeadline({ action: { node }, lost, wanted }: LateWrite, clue: LateSeries["clue"]): string {
  if (clue === "failed acquire") return `${node} wrote although it had failed to get ${describeFamily(wanted)}`;
  if (lost === undefined) return `${node} wrote without ${describeFamily(wanted)}`;
  return `${node} kept writing after it had ${describeEnd(lost)}`;
}

function describeLack({ owner: { denial }, lost, wanted }: LateWrite, clue: LateSeries["clue"]): string {
  const end = lost && findClaimEnd(lost);
  if (clue === "failed acquire" && denial !== undefined)
    return `its attempt to get the lock "${denial.key}" had failed at ${formatSeconds(denial.at.time)}`;
  if (lost !== undefined && end !== undefined) return `it had ${describeEnd(lost)} at ${formatSeconds(end.time)}`;
  return wanted.kind === "fence"
    ? `${describeFamily(wanted)} was not open`
    : `it did not hold ${describeFamily(wanted)}`;
}

/** The reason with which a fence closes at the end of its watch. */
const WATCH_ENDED = "stopped";

function describeEnd(lease: HeldLease): string {
  if (lease.kind === "fence") return lease.noticed?.detail === WATCH_ENDED ? "closed its fence" : "been fenced";
  return `${isLost(lease) ? "lost" : "released"} ${describeComponent(lease)}`;
}

function describeDenial({ action: { node }, owner: { denial } }: LateWrite): ViolationStep | undefined {
  if (denial === undefined) return undefined;
  return createStep(node, denial.at, {
    text: `fails to get the lock "${denial.key}"`,
    label: "gets no lock",
    hasCode: true,
  });
}

function describeCheck(service: Service, { action, lost }: LateWrite): ViolationStep | undefined {
  if (lost === undefined) return undefined;
  const check = service.findCheck(action);
  if (lost.kind !== "fence" || check === undefined || check.record < lost.granted.record) return describeGrant(lost);
  const text = `passes ${describeComponent(lost)}. This is the last check in the code that leads to the write`;
  return createStep(action.node, check, { text, label: "checks the fence", hasCode: true });
}

export function describeGrant(lease: HeldLease, { isTakeover = false } = {}): ViolationStep {
  const { node, kind, token, granted, call } = lease;
  const what = kind === "fence" ? `opens ${describeComponent(lease)}` : `gets ${describeComponent(lease)}`;
  const carried = token === undefined ? "" : ` with token ${formatToken(token)}`;
  if (isTakeover) return createStep(node, granted, { text: `takes over: it ${what}${carried}`, label: "takes over" });
  const label = kind === "fence" ? "opens its fence" : "gets the lock";
  const step = createStep(node, granted, {
    text: `${what}${carried}`,
    label,
    ...(kind === "lock" && { hasCode: true }),
  });
  return call === undefined ? step : { ...step, call: call.id };
}

export function describeLoss(lease: HeldLease): ViolationStep | undefined {
  const { node, kind, noticed, ended, exited } = lease;
  const end = findClaimEnd(lease);
  // The fault that ended a process has a step of its own.
  if (end === undefined || (kind === "fence" && end === exited)) return undefined;
  if (kind === "fence" && noticed?.detail === WATCH_ENDED)
    return createStep(node, end, {
      text: "closes its fence, since its watch or election has ended",
      label: "closes the fence",
      hasCode: true,
    });
  if (kind === "fence")
    return createStep(node, end, { text: `is fenced, and must not write any more`, label: "is fenced" });
  if (end === lease.released)
    return createStep(node, end, { text: `releases ${describeComponent(lease)}`, label: "releases the lock" });
  const why = LOSSES.get(noticed?.detail ?? ended?.reason ?? "") ?? "";
  return createStep(node, end, { text: `loses ${describeComponent(lease)}${why}`, label: "loses the lock" });
}

/** The next holder, if it came before the late writes had ended. */
function describeTakeover(lost: HeldLease, writes: readonly LateWrite[]): ViolationStep | undefined {
  const until = (writes.at(-1) as LateWrite).action.sent.record;
  let { next } = lost;
  while (next?.node === lost.node && next.granted.record < until) next = next.next;
  return next !== undefined && next.granted.record < until ? describeGrant(next, { isTakeover: true }) : undefined;
}
