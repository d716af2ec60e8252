// Finds a node that goes on writing after its lock or fence is gone.
//
// One late write is no finding: correct code checks, awaits something, and then sends. A write is wrong if its code could have known.
import type { Call } from "../../../trace/calls/call.ts";
import { findIds } from "../../../trace/calls/overlap.ts";
import { groupBy } from "../../../trace/maps.ts";
import type { Micros } from "../../../trace/record.ts";
import type { Activity } from "./activity.ts";
import {
  findFirstFault,
  findHabit,
  followsOutage,
  groupByKind,
  listOwnGrants,
  type Baseline,
  type Habit,
} from "./baseline.ts";
import { isBefore, isPermit, nameFamily, PROCESS_ENDED, type Span, type Start } from "./holdings.ts";
import { listEarlier, type Action } from "./strands.ts";
import { findTokens, readContent } from "./tokens.ts";

/**
 * Writes that no chain of causes connects, as in a live run, may each have had a check of their own. That explains a short burst, but
 * not so many over so long a time.
 */
const PERSISTENT_WRITES = 3;
const PERSISTENT_SPAN: Micros = 1_000_000;

export interface LateWrite {
  readonly action: Action;
  readonly start: Start;
  /** The grant or open fence that it should have had; absent if its process never had one. */
  readonly lost: Span | undefined;
  /** The family of that lock or fence. */
  readonly family: string;
  readonly token: string | undefined;
  /** False if it may need no protection. */
  readonly isEvident: boolean;
  readonly isDeclared: boolean;
}

/** How the code of a write could have known. */
export type Clue = "earlier write" | "failed acquire" | "later request" | "no grant" | "time" | "retry";

/** The late writes of one kind after one loss, if at least one of them could have known. */
export interface LateSeries {
  readonly writes: readonly LateWrite[];
  /** The first write that proves the bug, or else the first that could have known. */
  readonly culprit: LateWrite;
  readonly clue: Clue;
  /** Set if the evidence is weak: why it is. */
  readonly doubt?: "retry" | "no effect" | "coincidence";
}

export interface LateWritesInput {
  readonly activity: Activity;
  readonly baseline: Baseline;
  /** The times at which calls were made that then waited; absent before the explaining run. */
  readonly issueTimes?: ReadonlyMap<string, Micros> | undefined;
  /** The time from which no message that a fault held back can arrive. */
  readonly findQuietTime: (from: string, to: string) => Micros;
}

export function findStart(action: Action, issueTimes: LateWritesInput["issueTimes"]): Start {
  const time = action.unsent?.issuedAt ?? issueTimes?.get(action.call?.id ?? "");
  return time === undefined || time >= action.start.time ? action.start : { time };
}

export function tookEffect({ effects }: Activity, { call, guard }: Action): boolean {
  if (guard !== undefined || call === undefined) return guard?.isAccepted === true;
  return call.received !== undefined && effects.find({ call, request: call.request }).type === "happened";
}

/** @returns the number of protected writes, and the series among them that are late. */
export function findLateWrites(input: LateWritesInput): { readonly count: number; readonly series: LateSeries[] } {
  const { activity } = input;
  const writes = activity.listActions().filter(({ isWrite, guard }) => isWrite || guard !== undefined);
  let count = 0;
  const late: LateWrite[] = [];
  for (const actions of groupByKind(activity, writes)) {
    const kind = new ProtectedKind(input, actions);
    const judged = actions.filter((action) => kind.isProtected(action));
    count += judged.length;
    for (const action of judged) {
      const write = kind.findLate(action);
      if (write !== undefined) late.push(write);
    }
  }
  const uses = groupBy(writes, ({ strand, kind }) => `${strand.check?.record ?? -1} ${kind}`);
  const hasOwnCheck = ({ strand: { check }, kind }: Action): boolean =>
    check !== undefined && (uses.get(`${check.record} ${kind}`)?.length ?? 0) <= check.count;
  const nameSeries = ({ action: { node, to, kind, guard }, lost }: LateWrite): string =>
    `${node} ${lost?.begin.record ?? -1} ${to} ${guard === undefined ? kind : `guard ${guard.name}`}`;
  const bySeries = groupBy(
    late.sort((a, b) => a.start.time - b.start.time || a.action.sent.record - b.action.sent.record),
    nameSeries,
  );
  return { count, series: [...bySeries.values()].flatMap((all) => judgeSeries(activity, all, hasOwnCheck) ?? []) };
}

/** Decides for the writes of one kind whether each had its permit. */
class ProtectedKind {
  readonly #input: LateWritesInput;
  readonly #habit: Habit | undefined;
  readonly #tokens: ReadonlyMap<Action, string>;

  constructor(input: LateWritesInput, actions: readonly Action[]) {
    const { activity, baseline } = input;
    this.#input = input;
    const habit = findHabit(baseline, activity.run, actions[0] as Action);
    // This seed may show, before its first fault, a path that the baseline did not take.
    const firstFault = findFirstFault(activity);
    const calm = actions.filter((action) => action.start.time < firstFault && !followsOutage(action));
    const isRefuted = calm.some(({ node, start }) => !activity.holdings.listAt(node, start).some(isPermit));
    this.#habit = habit !== undefined && habit.permits.length > 0 && !isRefuted ? habit : undefined;
    const needsTokens = this.#habit !== undefined && actions.some(({ guard }) => guard === undefined);
    this.#tokens = needsTokens ? findTokens(actions, activity.holdings) : new Map<Action, string>();
  }

  isProtected(action: Action): boolean {
    return this.#habit !== undefined || action.guard !== undefined || this.#listDeclared(action).length > 0;
  }

  findLate(action: Action): LateWrite | undefined {
    const { activity, issueTimes, findQuietTime } = this.#input;
    const { node, to, call, guard } = action;
    // Only the calls of a known protocol show when they were first sent.
    if (call === undefined && node !== to && action.sent.time < findQuietTime(node, to)) return undefined;
    const start = findStart(action, issueTimes);
    const held = activity.holdings.listAt(node, start).filter(isPermit);
    const token = guard?.token ?? this.#tokens.get(action);
    const declared = this.#listDeclared(action);
    const common = { action, start, token, isEvident: true, isDeclared: declared.length > 0 };
    const missing = declared.find((type) => !held.some((span) => span.type === type));
    if (missing !== undefined) {
      const lost = this.#findLoss(action, start, ({ type }) => type === missing);
      return { ...common, lost, family: nameFamily(lost ?? { type: missing, name: "" }) };
    }
    if (token !== undefined) {
      if (held.some((span) => span.token === token)) return undefined;
      const spans = activity.holdings.listWithToken(node, token);
      // A process may finish the writes that an earlier one had stored, with their tokens.
      const lost = findLastEnded(spans, start);
      return lost && { ...common, lost, family: nameFamily(lost) };
    }
    return this.#habit && this.#findUnpermitted(this.#habit, common, held);
  }

  #findUnpermitted(
    { permits, hasOwnLock, isEvident }: Habit,
    write: Omit<LateWrite, "lost" | "family">,
    held: readonly Span[],
  ): LateWrite | undefined {
    const { action, start } = write;
    const own = hasOwnLock ? listOwnGrants(this.#input.activity, action) : [];
    if (own.some((span) => held.includes(span))) return undefined;
    const isMeant = (span: Span): boolean => permits.includes(nameFamily(span));
    const others = held.filter(isMeant);
    const ownLoss = findLastEnded(own, start);
    if (others.length === 0) {
      const lost = ownLoss ?? this.#findLoss(action, start, isMeant);
      return { ...write, isEvident, lost, family: lost === undefined ? (permits[0] as string) : nameFamily(lost) };
    }
    // The node holds such a lock for other work. Strands can merge, so the call itself must show which lock it is for.
    const content = new Set(findIds(action.call?.request.field?.("") ?? ""));
    const isNamed = ({ name }: Span): boolean => findIds(name).some((id) => content.has(id));
    if (ownLoss === undefined || !isNamed(ownLoss) || others.some(isNamed)) return undefined;
    return { ...write, lost: ownLoss, family: nameFamily(ownLoss) };
  }

  #findLoss({ node }: Action, start: Start, isMeant: (span: Span) => boolean): Span | undefined {
    const { spans } = this.#input.activity.holdings;
    return findLastEnded(
      spans.filter((span) => span.node === node && isMeant(span)),
      start,
    );
  }

  #listDeclared(action: Action): ("lock" | "fence")[] {
    return this.#input.activity.declarations.find(action).filter((by) => by === "lock" || by === "fence");
  }
}

/** The span that ended last before a moment, unless it ended with its process. Of an election, that is the fence. */
function findLastEnded(spans: readonly Span[], start: Start): Span | undefined {
  const ended = spans.filter(({ end }) => end !== undefined && isBefore(end, start));
  const last = ended.sort((a, b) => (a.end?.record ?? 0) - (b.end?.record ?? 0)).at(-1);
  if (last === undefined || last.end?.reason === PROCESS_ENDED) return undefined;
  return ended.findLast(({ type, token }) => type === "fence" && token === last.token) ?? last;
}

function judgeSeries(
  activity: Activity,
  writes: readonly LateWrite[],
  hasOwnCheck: (action: Action) => boolean,
): LateSeries | undefined {
  const byAction = new Map(writes.map((write) => [write.action, write]));
  const byContent = new Map<string, Call>();
  const fresh: LateWrite[] = [];
  let weak: LateSeries | undefined;
  for (const write of writes) {
    const { action, start } = write;
    const isRetry = action.call !== undefined && isRepetition(action.call, byContent);
    const isInLateTransaction = action.opener !== undefined && fresh.some((one) => isSameUnit(one.action, action));
    const isExplained = hasOwnCheck(action) || wasWaitingAtLoss(write, byAction);
    if (!isRetry && !isInLateTransaction && (!isExplained || fresh.length === 0)) fresh.push(write);
    const isPersistent =
      fresh.at(-1) === write &&
      fresh.length >= PERSISTENT_WRITES &&
      start.time - (fresh[0] as LateWrite).start.time >= PERSISTENT_SPAN;
    const clue = findClue(write, byAction) ?? (isPersistent ? "time" : undefined);
    if (clue === undefined) continue;
    const hasArrived = action.guard !== undefined || action.call?.received !== undefined;
    // A message of an unknown protocol may be a retry, or may have waited in a buffer.
    const isHarmful = (isPersistent && hasArrived) || (action.call !== undefined && tookEffect(activity, action));
    const series = { writes, culprit: write, clue };
    if (isRetry) weak ??= { ...series, doubt: "retry" };
    else if (!write.isEvident) weak ??= { ...series, doubt: "coincidence" };
    else if (!isHarmful) weak ??= { ...series, doubt: "no effect" };
    else return series;
  }
  const first = writes[0] as LateWrite;
  const isExplained = hasOwnCheck(first.action) || wasWaitingAtLoss(first, byAction);
  if (weak !== undefined || isExplained || !repeatsTimelyCall(activity, first)) return weak;
  return { writes, culprit: first, clue: "retry", doubt: "retry" };
}

/** True if a late write repeats a call that its node had made under the permit, and that had not succeeded until then. */
function repeatsTimelyCall(activity: Activity, { action, start, lost }: LateWrite): boolean {
  if (action.call === undefined || lost === undefined) return false;
  const content = nameContent(action.call);
  const isTimely = (other: Action): boolean =>
    other.node === action.node && other.start.record > lost.begin.record && other.start.time < start.time;
  const { call } =
    activity.listActions().findLast((other) => isTimely(other) && other.call && nameContent(other.call) === content) ??
    {};
  if (call === undefined) return false;
  // TCP may still deliver a call that its caller has given up, and bring an answer that nobody reads.
  return call.returned === undefined || call.lost !== undefined || call.answered?.outcome === "failed";
}

function findClue(write: LateWrite, series: ReadonlyMap<Action, LateWrite>): Clue | undefined {
  const { action, start, lost, family, isDeclared } = write;
  const { denial, request } = action.strand;
  const since = lost?.end?.record ?? -1;
  if (denial !== undefined && denial.record > since && nameFamily({ type: "lock", name: denial.key }) === family)
    return "failed acquire";
  if (request !== undefined && request.record > since && isBefore(request, { time: start.time + 1 }))
    if (action.strand.grants === undefined && action.strand.check === undefined) return "later request";
  for (const earlier of listEarlier(action.strand, since)) {
    const late = series.get(earlier);
    if (late !== undefined && late.start.time < start.time && !isSameUnit(earlier, action)) return "earlier write";
  }
  return isDeclared && lost === undefined ? "no grant" : undefined;
}

function isSameUnit(one: Action, other: Action): boolean {
  return (one.opener ?? one) === (other.opener ?? other);
}

/** True if the strand of a write was waiting for an answer when the loss came, and this is its first write since. */
function wasWaitingAtLoss({ action, lost }: LateWrite, series: ReadonlyMap<Action, LateWrite>): boolean {
  const since = lost?.end?.record ?? -1;
  for (const earlier of listEarlier(action.strand, lost?.begin.record ?? Infinity)) {
    if (series.has(earlier)) return false;
    if (earlier.start.record > since) continue;
    const returned = earlier.call?.returned?.record ?? -1;
    const isShared = [...series.keys()].some((other) => other !== action && other.strand.last?.action === earlier);
    return returned > since && returned < action.start.record && !isShared;
  }
  return false;
}

/**
 * True if the last call with the same content failed, or never got its answer.
 *
 * @param earlier  The last call with each content. This one is added.
 */
function isRepetition(call: Call, earlier: Map<string, Call>): boolean {
  const content = nameContent(call);
  const same = earlier.get(content);
  earlier.set(content, call);
  return same !== undefined && (same.returned === undefined || same.answered?.outcome === "failed");
}

function nameContent(call: Call): string {
  return call.request.idempotencyKey ?? call.request.field?.("") ?? readContent(call);
}
