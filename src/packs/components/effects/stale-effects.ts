// Finds a resource that lets a call with an older fencing token take effect after one with a newer token. The decisions of a
// `FencingGuard` have events of their own, so this is for the resources that check tokens in SQL, in a script, or not at all.
import { findGroup } from "../../../lab/checkers/calls/calls-view.ts";
import type { Call, CallEvent } from "../../../trace/calls/call.ts";
import { findIds } from "../../../trace/calls/overlap.ts";
import { groupBy } from "../../../trace/maps.ts";
import { formatSeconds } from "../../../trace/units.ts";
import type { Activity } from "./activity.ts";
import { isBefore, type Span } from "./holdings.ts";
import { describeGrant, describeLoss } from "./late-write-story.ts";
import type { Action } from "./strands.ts";
import { findTokens, formatToken, readValues } from "./tokens.ts";
import { createCallStep, createStep, formatKind, sortSteps, type Finding } from "./words.ts";

/** A write that carried a token and took effect. */
interface Write {
  readonly action: Action;
  readonly call: Call;
  readonly token: bigint;
  /** The grant or open fence that the token is from. */
  readonly source: Span;
  readonly effect: CallEvent;
}

export interface StaleEffects {
  /** The number of writes that were compared. */
  readonly count: number;
  readonly findings: readonly Finding[];
  /** The kinds that go to a stub, which accepts any token. */
  readonly stubbed: readonly string[];
}

export function findStaleEffects(activity: Activity): StaleEffects {
  const { run, holdings } = activity;
  const result = { count: 0, findings: [] as Finding[], stubbed: [] as string[] };
  const calls = activity.listActions().filter(({ call, isWrite }) => call !== undefined && isWrite);
  for (const actions of groupBy(calls, ({ to, kind }) => `${findGroup(run, to)} ${kind}`).values()) {
    const first = actions[0] as Action;
    if (actions.some(({ guard }) => guard !== undefined)) continue;
    const tokens = findTokens(actions, holdings);
    if (tokens.size === 0) continue;
    // Only a stub reports its effects.
    if (actions.some(({ call }) => call?.effect !== undefined)) {
      result.stubbed.push(`${formatKind(first)} to ${first.to}`);
      continue;
    }
    const writes = [...tokens].flatMap(([action, token]) => readWrite(activity, action, token) ?? []);
    result.count += writes.length;
    const finding = findStale(writes.sort((a, b) => a.effect.record - b.effect.record));
    if (finding !== undefined) result.findings.push(finding);
  }
  return result;
}

function readWrite({ holdings, effects }: Activity, action: Action, token: string): Write | undefined {
  const call = action.call as Call;
  const effect = call.received && effects.find({ call, request: call.request });
  if (effect?.type !== "happened" || !/^\d+$/.test(token)) return undefined;
  const source = findSource(action, holdings.listWithToken(action.node, token));
  return source && { action, call, token: BigInt(token), source, effect: effect.event };
}

/** Each lock counts its own tokens, so a node may have had the same one from several. Each clue narrows them down. */
function findSource({ call, start, strand }: Action, spans: readonly Span[]): Span | undefined {
  const ids = call?.request.subject?.ids ?? [];
  const clues = [
    ({ type }: Span): boolean => type === "fence",
    ({ name }: Span): boolean => findIds(name).some((id) => ids.includes(id)),
    (span: Span): boolean => strand.grants?.spans.includes(span) === true,
    ({ end }: Span): boolean => end === undefined || !isBefore(end, start),
  ];
  let candidates = spans.filter(({ begin }) => isBefore(begin, start));
  for (const fits of clues) if (candidates.some(fits)) candidates = candidates.filter(fits);
  const [source, ...others] = candidates;
  return source?.type === "lock" && others.some(({ name }) => name !== source.name) ? undefined : source;
}

/** @param writes  Of one kind, in the order of their effects. */
function findStale(writes: readonly Write[]): Finding | undefined {
  let highest = 0n;
  let weak: Finding | undefined;
  for (const [i, write] of writes.entries()) {
    if (write.token > highest) highest = write.token;
    if (write.token === highest) continue;
    const earlier = writes.slice(0, i);
    const newer = earlier.filter((other) => overtakes(other, write) && isSameTarget(other, write));
    if (newer.length === 0 || isReplay(write, earlier) || !isAnsweredLikeAny(write, newer)) continue;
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
    newer.source.type === source.type &&
    newer.source.name === source.name &&
    newer.source.begin.record > source.begin.record &&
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

/** A server may refuse with a successful status, as in `200 {"accepted":false}`. Its answer then differs by more than numbers. */
function isAnsweredLikeAny(write: Write, others: readonly Write[]): boolean {
  const readShape = ({ call: { answered } }: Write): string => {
    const body = answered?.details?.["body"] ?? answered?.details?.["rows"] ?? answered?.values ?? "";
    return `${answered?.text ?? ""} ${JSON.stringify(body)}`.replace(/\b[\w-]*\d[\w.-]*/g, "#");
  };
  return others.some((other) => readShape(other) === readShape(write));
}

function describeStale(older: Write, newer: Write): Finding["violation"] {
  const { action, source, effect } = older;
  const { node, to } = action;
  const arrival = older.call.received as CallEvent;
  const stale = formatToken(String(older.token));
  const fresh = formatToken(String(newer.token));
  const accepts = { text: `lets the write with the older token ${stale} take effect`, label: "accepts the old token" };
  const isLate = source.end !== undefined && source.end.record < effect.record;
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
