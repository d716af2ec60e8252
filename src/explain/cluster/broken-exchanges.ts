// Two steps between the members that no history shows: a call that arrived twice, and a round of messages that a stop cut in half.
import type { Call } from "../../trace/calls/call.ts";
import { findMessageShape } from "../../trace/calls/shape.ts";
import type { AccountStep, EventMark, MessageMark, Moment, Period } from "../../results/cluster-explanation.ts";
import { truncateWords } from "../../trace/decoder.ts";
import { isOwnEnd, isProcessRecord } from "../../trace/process-ends.ts";
import type { SentRecord, StateRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import { listWords } from "../../text/words.ts";
import type { CallStep } from "../request-log.ts";
import { readWhole } from "../requests.ts";
import { describeCall } from "../step-text.ts";
import type { ClusterCore, CodeReference } from "./core.ts";
import { carriesData, markTransfer, momentOf, type ClusterRun, type Transfer } from "./cluster-run.ts";
import { fact } from "./evidence.ts";
import { hasToken, hasWord } from "./value-search.ts";

export interface Exchange {
  readonly steps: readonly AccountStep[];
  readonly code: readonly CodeReference[];
  readonly interrupted?: ClusterCore["interrupted"];
}

const CALL_MAX = 40;
/** Messages of one shape within this time are one round, µs. */
const ROUND = 2_000;
/** A node stores a decision at most so long before it announces it, µs. */
const DECISION = 20_000;
/** Records before a stop from which the usual rounds are learned. */
const PAST_MAX = 100_000;
const ROUNDS_MIN = 2;
/** A node passes a write on within this time, µs. */
const PASSING = 100_000;

/**
 * The last call between members that arrived, got no answer back to its caller, and then arrived again.
 *
 * @param options.period  Both arrivals lie in it.
 * @param options.token  A word that the request must have, such as the value of a write.
 */
export function findRepeatedCall(
  run: ClusterRun,
  { period, token }: { readonly period: Period; readonly token?: string | undefined },
): Exchange | undefined {
  const between = run.log.calls.filter(
    ({ call: { from, to, request, received } }) =>
      received !== undefined &&
      run.members.includes(from) &&
      run.members.includes(to) &&
      request.isHandshake !== true &&
      request.isRead !== true,
  );
  const pairs = [...Map.groupBy(between, ({ call }) => `${call.from} ${call.to} ${readWhole(call)}`).values()].flatMap(
    (same) => {
      const [first, second] = same;
      if (first === undefined || second === undefined) return [];
      // A heartbeat is the same each time, and is answered each time.
      const isRetry = same
        .slice(0, -1)
        .every(({ call }) => call.returned === undefined || call.answered?.outcome !== "ok");
      const isWithin = ({ call: { received } }: CallStep): boolean =>
        (received?.record ?? -1) >= period.from.record && (received?.record ?? Infinity) <= period.to.record;
      const hasValue = token === undefined || hasWord(readWhole(first.call), token);
      return isRetry && first.call.returned === undefined && isWithin(first) && isWithin(second) && hasValue
        ? [{ first, second }]
        : [];
    },
  );
  const pair = pairs.sort((a, b) => a.second.record - b.second.record).at(-1);
  if (pair === undefined) return undefined;
  const { from, to } = pair.first.call;
  const name = truncateWords(describeCall(pair.first.call, { isBare: false }), CALL_MAX);
  const marks = [markCall(pair.first.call, name), markCall(pair.second.call, "the same call again")];
  const [firstMark, secondMark] = marks as [MessageMark, MessageMark];
  const text = `${from} sends the same ${name} to ${to} again; the first had arrived at ${formatSeconds(firstMark.to.time)}, but ${from} got no answer.`;
  const { record, stack } = pair.second;
  return {
    steps: [{ ...secondMark.to, text, marks: marks.toReversed() }],
    code: [
      { record, role: `${from} repeats the call`, mayBeHelper: true, stack: stack.length > 0 ? stack : undefined },
    ],
  };
}

/**
 * For a protocol without a decoder: the message in which a node passed a value on, if it later sent the same bytes again, or learned
 * only later that their connection was broken.
 *
 * @param options.since  The second event is not before this.
 */
export function findResentValue(
  run: ClusterRun,
  token: string,
  { node, period, since }: { readonly node: string; readonly period: Period; readonly since: Moment },
): Exchange | undefined {
  const own = run.listTransfers(period.from.record, period.to.record).filter(({ sent }) => sent.node === node);
  const readData = ({ sent }: Transfer): string =>
    typeof sent.message["data"] === "string" ? sent.message["data"] : "";
  const first = own.find((transfer) => readData(transfer) !== "" && hasToken(transfer.sent, token));
  if (first === undefined || first.sent.time > period.from.time + PASSING) return undefined;
  const later = own.filter((one) => one.sent.id > since.record && one !== first && readData(one) === readData(first));
  const isSameSegment = ({ sent }: Transfer): boolean =>
    sent.type === "tcp.data" &&
    sent.to === first.sent.to &&
    ["sport", "seq"].every((name) => sent.message[name] === first.sent.message[name]);
  const passed = markTransfer(first, `receives ${token}`);
  const marks = first.end?.kind === "delivered" ? [passed] : [];
  const firstTime = formatSeconds(first.sent.time);
  const anew = later.findLast((one) => !isSameSegment(one) && one.end?.kind === "delivered");
  if (anew !== undefined) {
    const mark = markTransfer(anew, `receives ${token} again`);
    const text = `${node} sends ${mark.node} the same message with ${token} that it had sent at ${firstTime}.`;
    const code = [{ record: anew.sent.id, role: `${node} repeats the message`, mayBeHelper: true }];
    return { steps: [{ ...mark.to, text, marks: [mark, ...marks] }], code };
  }
  const reset = later.some(isSameSegment) ? findReset(run, first.sent, { from: since, to: period.to }) : undefined;
  if (reset === undefined) return undefined;
  const text = `${node} still has no answer to its message with ${token} of ${firstTime}, and ${first.sent.to} now resets that connection.`;
  const mark: EventMark = { type: "event", node, at: reset, text: `its call with ${token} is reset` };
  return { steps: [{ ...reset, text, marks: [mark, ...marks] }], code: [] };
}

/** The arrival of a reset on the connection of a segment. */
function findReset({ trace }: ClusterRun, segment: SentRecord, { from, to }: Period): Moment | undefined {
  for (let id = from.record; id < Math.min(to.record, from.record + PAST_MAX); id++) {
    const record = trace.record(id);
    if (record.kind !== "delivered" || record.type !== "tcp.reset" || record.node !== segment.node) continue;
    if (record.from === segment.to && record.message["dport"] === segment.message["sport"]) return momentOf(record);
  }
  return undefined;
}

function markCall({ from: sender, to: node, sent, received = sent }: Call, text: string): MessageMark {
  const at = ({ time, record }: Moment): Moment => ({ time, record });
  return { type: "message", sender, node, from: at(sent), to: at(received), fate: "delivered", text };
}

/**
 * The last stop within a period that came between messages which its node had always sent together, such as the commits to two
 * shards. A second step has the message of a new kind that the others got in its place.
 */
export function findBrokenRound(run: ClusterRun, period: Period): Exchange | undefined {
  const isStop = (state: StateRecord): boolean =>
    isProcessRecord(state) &&
    state.value === "down" &&
    !isOwnEnd(state) &&
    !run.isRuledOut(state.id) &&
    state.id >= period.from.record &&
    state.id < period.to.record;
  const stops = run.members.flatMap((node) => run.statesOf(node).filter(isStop)).sort((a, b) => b.id - a.id);
  return stops
    .slice(0, run.members.length)
    .map((stop) => describeBrokenRound(run, stop, period.to))
    .find(Boolean);
}

function describeBrokenRound(run: ClusterRun, stop: StateRecord, until: Moment): Exchange | undefined {
  const { node } = stop;
  const isOwn = ({ sent }: Transfer): boolean => sent.node === node && carriesData(sent);
  const past = run.listTransfers(stop.id - PAST_MAX, stop.id).filter(isOwn);
  const last = past.at(-1);
  const shape = last === undefined ? "" : readShape(last.sent);
  if (last === undefined || stop.time - last.sent.time > ROUND || !/^[A-Za-z]/.test(shape)) return undefined;
  const rounds = splitRounds(past.filter(({ sent }) => readShape(sent) === shape));
  const broken = rounds.pop() ?? [];
  const reached = broken.filter(({ end }) => end?.kind === "delivered");
  const isIn = (round: readonly Transfer[], member: string): boolean => round.some(({ sent }) => sent.to === member);
  const missed = run.members.filter((member) => !isIn(broken, member) && rounds.every((round) => isIn(round, member)));
  if (rounds.length < ROUNDS_MIN || reached.length === 0 || missed.length === 0) return undefined;

  const marks: MessageMark[] = [
    ...reached.map((transfer) => markTransfer(transfer, `gets "${shape}"`)),
    ...missed.map((member): MessageMark => {
      const at = momentOf(stop);
      return {
        type: "message",
        sender: node,
        node: member,
        from: at,
        to: at,
        fate: "unsent",
        text: `gets no "${shape}"`,
      };
    }),
  ];
  const text = `${node} sends "${shape}" to ${listWords(reached.map(({ sent }) => sent.to))} but not to ${listWords(missed)}, although it had always sent it to ${broken.length + missed.length > 2 ? "all of them" : "both"}.`;
  const evidence = fact((rounds.at(-1) ?? []).map(({ sent }) => momentOf(sent)));
  const steps: AccountStep[] = [{ ...momentOf(last.sent), text, marks, evidence }];
  const code: CodeReference[] = [{ record: last.sent.id, role: `${node} sends "${shape}"`, mayBeHelper: true }];

  const known = new Set(past.map(({ sent }) => readShape(sent)));
  const later = run.listTransfers(stop.id, until.record).filter((one) => isOwn(one) && missed.includes(one.sent.to));
  const novel = later.find(({ sent, end }) => end?.kind === "delivered" && !known.has(readShape(sent)));
  if (novel !== undefined && /^[A-Za-z]/.test(readShape(novel.sent))) {
    const other = readShape(novel.sent);
    const mark = markTransfer(novel, `gets "${other}"`);
    steps.push({ ...mark.to, text: `After its restart, ${node} sends "${other}" to ${mark.node}.`, marks: [mark] });
    code.push({ record: novel.sent.id, role: `${node} sends "${other}"`, mayBeHelper: true });
  }
  const start = run.findMoment((broken[0] as Transfer).sent.time - DECISION);
  return { steps, code, interrupted: new Map([[node, start]]) };
}

function splitRounds(transfers: readonly Transfer[]): Transfer[][] {
  const rounds: Transfer[][] = [];
  for (const transfer of transfers) {
    const round = rounds.at(-1);
    if (round !== undefined && transfer.sent.time - (round[0] as Transfer).sent.time <= ROUND) round.push(transfer);
    else rounds.push([transfer]);
  }
  return rounds;
}

function readShape({ type, message: { data } }: SentRecord): string {
  if (typeof data !== "string") return type;
  // The method and the path of a request say more than its first word.
  return /^[A-Z]{3,7} \/[A-Za-z/_-]*/.exec(data)?.[0] ?? findMessageShape(data);
}
