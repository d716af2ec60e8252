// Finds a resource that lets a call with an older fencing token take effect after one with a newer token. The decisions of a
// `FencingGuard` have events of their own, so this is for the resources that check tokens in SQL, in a script, or not at all.
import { findGroup } from "../../../lab/checkers/views/calls-view.ts";
import { findClaimEnd, isClaimedAt } from "../../../service/task-states.ts";
import type { Call, CallEvent } from "../../../trace/calls/call.ts";
import { findIds } from "../../../trace/calls/overlap.ts";
import type { HeldLease } from "../../../trace/tasks/lease.ts";
import { formatSeconds } from "../../../text/units.ts";
import type { Action } from "./activity.ts";
import { describeGrant, describeLoss } from "./late-write-story.ts";
import type { Service } from "./service.ts";
import { formatToken } from "../../../text/tokens.ts";
import { findTokens, isAnsweredAlike, readValues } from "./tokens.ts";
import { createCallStep, createStep, formatKind, sortSteps, type Finding } from "./words.ts";

/** A write that carried a token and took effect. */
interface Write {
  readonly action: Action;
  readonly call: Call;
  readonly token: bigint;
  /** The grant or open fence that the token is from. */
  readonly source: HeldLease;
  readonly effect: CallEvent;
}

export interface StaleEffects {
  /** The number of writes that were compared. */
  readonly count: number;
  readonly findings: readonly Finding[];
  /** The kinds that go to a stub, which accepts any token. */
  readonly stubbed: readonly string[];
  /** True if a write with a token may have arrived after the next grant of its lock, so that its task matters. */
  readonly isSuspect: boolean;
}

export function findStaleEffects(service: Service): StaleEffects {
  const { run, leases } = service.activity;
  const result = { count: 0, findings: [] as Finding[], stubbed: [] as string[], isSuspect: false };
  const calls = service.actions.filter(({ call, isWrite }) => call !== undefined && isWrite);
  for (const actions of Map.groupBy(calls, ({ to, kind }) => `${findGroup(run, to)} ${kind}`).values()) {
    const first = actions[0] as Action;
    if (actions.some(({ guard }) => guard !== undefined)) continue;
    const tokens = findTokens(actions, leases);
    if (tokens.size === 0) continue;
    // Only a stub reports its effects.
    if (actions.some(({ call }) => call?.effect !== undefined)) {
      result.stubbed.push(`${formatKind(first)} to ${first.to}`);
      continue;
    }
    const writes = [...tokens].flatMap(([action, token]) => readWrite(service, action, token) ?? []);
    result.count += writes.length;
    result.isSuspect ||= [...tokens].some(([action, token]) => mayBeOvertaken(service, action, token));
    const finding = findStale(writes.sort((a, b) => a.effect.record - b.effect.record));
    if (finding !== undefined) result.findings.push(finding);
  }
  return result;
}

function readWrite(service: Service, action: Action, token: string): Write | undefined {
  const effect = service.findEffect(action);
  if (effect === undefined || !/^\d+$/.test(token)) return undefined;
  const source = findSource(service, action, token);
  return source && { action, call: action.call as Call, token: BigInt(token), source, effect };
}

function mayBeOvertaken(service: Service, action: Action, token: string): boolean {
  const arrival = action.call?.received;
  if (arrival === undefined || arrival.time < service.firstFault || service.findEffect(action) === undefined)
    return false;
  const own = service.work.ownerOf(action).leases.filter((lease) => lease.token === token);
  const isOvertaken = ({ scope, next }: HeldLease): boolean =>
    scope === "task" && next !== undefined && next.granted.record < arrival.record;
  return (own.length > 0 ? own : service.activity.leases.listWithToken(action.node, token)).some(isOvertaken);
}

/** Each lock counts its own tokens, so a node may have had the same one from several. Each clue narrows them down. */
function findSource({ activity, work }: Service, action: Action, token: string): HeldLease | undefined {
  const { leases, step } = work.ownerOf(action);
  const own = leases.filter((lease) => lease.token === token);
  const ids = action.call?.request.subject?.ids ?? [];
  const clues = [
    ({ kind }: HeldLease): boolean => kind === "fence",
    ({ key }: HeldLease): boolean => findIds(key).some((id) => ids.includes(id)),
    (lease: HeldLease): boolean => isClaimedAt(lease, step),
  ];
  let candidates =
    own.length > 0
      ? own
      : activity.leases.listWithToken(action.node, token).filter(({ granted }) => granted.record < step.record);
  for (const fits of clues) if (candidates.some(fits)) candidates = candidates.filter(fits);
  const [source, ...others] = candidates;
  return source?.kind === "lock" && others.some(({ key }) => key !== source.key) ? undefined : source;
}

/** @param writes  Of one kind, in the order of their effects. */
function findStale(writes: readonly Write[]): Finding | undefined {
  const byLock = new Map<string, { highest: bigint; readonly writes: Write[] }>();
  let weak: Finding | undefined;
  for (const write of writes) {
    const lock = byLock.getOrInsertComputed(`${write.source.kind} ${write.source.key}`, () => ({
      highest: 0n,
      writes: [],
    }));
    lock.writes.push(write);
    if (write.token > lock.highest) lock.highest = write.token;
    if (write.token === lock.highest) continue;
    const earlier = lock.writes.slice(0, -1);
    const newer = earlier.filter((other) => overtakes(other, write) && isSameTarget(other, write));
    if (newer.length === 0 || isReplay(write, earlier) || !newer.some(({ call }) => isAnsweredAlike(call, write.call)))
      continue;
    const scope = listScope(write, writes);
    const same = newer.find(({ call }) => scope.every(([place, value]) => readValues(call).get(place) === value));
    if (same !== undefined) return { violation: describeStale(write, same), isCertain: true };
    const violation = describeStale(write, newer[0] as Write);
    const doubt = `That is right only if ${write.action.to} keeps a token for each value of ${scope.map(([place]) => place).join(" and ")}`;
    weak ??= { violation: { ...violation, message: `${violation.message}. ${doubt}` }, isCertain: false };
  }
  return weak;
}

/** Two calls that the server handles at the same time may be answered in either order, so the older must arrive after the effect. */
function overtakes(newer: Write, older: Write): boolean {
  const { source } = older;
  return (
    newer.token > older.token &&
    newer.action.to === older.action.to &&
    newer.source.granted.record > source.granted.record &&
    newer.effect.record < (older.call.received?.record ?? -1)
  );
}

/** A resource may keep a token for each row, key or path. New rows have none of their own. */
function isSameTarget(one: Write, other: Write): boolean {
  return nameTarget(one) === nameTarget(other);
}

function nameTarget({ call: { request }, token }: Write): string {
  const path = request.field?.("path");
  if (path !== undefined) return path.replace(new RegExp(`/${token}(?=/|$)`), "");
  const existing = (request.accesses ?? []).filter(({ mode, dependsOnRows }) => mode !== "insert" || dependsOnRows);
  const isKey = (column: string): boolean => /(^|_)(id|key|name)$|Id$/.test(column);
  const targets = existing.map(({ name, mode, where = {} }) => {
    const conditions = Object.entries(where).filter(([column]) => mode !== "insert" || isKey(column));
    return [name, conditions.filter(([column, values]) => isKey(column) || !values.includes(String(token)))];
  });
  return JSON.stringify(targets);
}

/** The values of a write that vary, and also occur under other tokens. One of them may select the counter that the resource checks. */
function listScope(write: Write, writes: readonly Write[]): [string, string][] {
  const others = writes.filter(({ token }) => token !== write.token).map(({ call }) => readValues(call));
  const isTechnical = (place: string): boolean => /^content-length$/i.test(place);
  return [...readValues(write.call)].filter(([place, value]) => {
    const equal = others.filter((values) => values.get(place) === value).length;
    return !isTechnical(place) && value !== String(write.token) && equal > 0 && equal < others.length;
  });
}

/** A server may answer the repetition of a write that it has done with a success. */
function isReplay({ call: { request } }: Write, earlier: readonly Write[]): boolean {
  const { idempotencyKey } = request;
  return idempotencyKey !== undefined && earlier.some(({ call }) => call.request.idempotencyKey === idempotencyKey);
}

function describeStale(older: Write, newer: Write): Finding["violation"] {
  const { action, source, effect } = older;
  const { node, to } = action;
  const arrival = older.call.received as CallEvent;
  const stale = formatToken(String(older.token));
  const fresh = formatToken(String(newer.token));
  const accepts = { text: `lets the write with the older token ${stale} take effect`, label: "accepts the old token" };
  const isLate = (findClaimEnd(source)?.record ?? Infinity) < effect.record;
  return {
    record: arrival.record,
    time: arrival.time,
    nodes: [to, node],
    headline: `${to} accepted a write with a stale fencing token`,
    message: `${formatKind(action)} from ${node} with fencing token ${stale} took effect at ${to} at ${formatSeconds(effect.time)}, although one with ${fresh} had at ${formatSeconds(newer.effect.time)}`,
    expected: `a refusal of tokens below ${newer.token}`,
    observed: `token ${older.token} accepted`,
    related: [newer.action.sent.record, action.sent.record],
    steps: sortSteps([
      createCallStep(action, ` with token ${stale}`),
      isLate ? describeLoss(source) : undefined,
      describeGrant(newer.source, { isTakeover: newer.source.node !== node }),
      createCallStep(newer.action, ` with token ${fresh}, which takes effect`),
      createStep(to, effect, { ...accepts, hasCode: true, isBad: true }),
    ]),
  };
}
