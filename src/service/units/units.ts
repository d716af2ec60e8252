// Start here. A *unit* of work begins with an acknowledged call that has its id, and is done at an effect with the same id.
//
// An example. A shop answers `POST /orders` with `{ "order": "ord_17" }`, and later sends `POST /charges` with that id:
//
// 1. This file follows such units through one run. The check `leads-to` names both calls itself.
// 2. Without a check, `write-log.ts` keeps the writes that have distinctive ids, and `learn.ts` finds that *flow* in the baseline.
// 3. If a unit is missing at the end of a run, `drain.ts` continues the run, since a retry or a reconciler may still do it.
// 4. `work-meter.ts` turns the `counts.ts` of either kind into metrics, and `work-rules.ts` fails a run for a learned one.
//
// The checks and the learned counts read the effects of calls from one view, `service/calls/attempts.ts`. A learned count is kept only if
// the long run still misses the unit, and the same seed without faults does not.
import type { CallEvent, CallRequest } from "../../trace/calls/call.ts";
import { readField } from "../../trace/calls/fields.ts";
import { findId, listDistinctive, listIdWords } from "../../trace/calls/id-words.ts";
import type { Micros } from "../../trace/record.ts";
import type { Attempt, Effect, Effects } from "../calls/effects.ts";

export interface Unit {
  readonly id: string;
  /** The first acknowledged call with its id. */
  readonly start: Attempt;
  /** The record of the first call with its id, which no effect precedes. */
  readonly since: number;
  readonly acknowledged: CallEvent;
  /** The calls that should have ended it, in the order of their patterns. */
  readonly attempts: Attempt[];
  ending?: CallEvent & { readonly attempt?: Attempt };
  /** Why one of its attempts may have taken effect. */
  doubt?: string;
}

export interface Starts {
  readonly units: Map<string, Unit>;
  /** The first acknowledged call that has no id. */
  readonly withoutId: Attempt | undefined;
}

const distinctive = new WeakMap<CallRequest, readonly string[]>();

/** The distinctive ids anywhere in a request. */
export function listRequestIds(request: CallRequest): readonly string[] {
  const ids = distinctive.get(request) ?? listDistinctive(request.field?.("") ?? request.operation);
  if (request.isPartial !== true) distinctive.set(request, ids);
  return ids;
}

/** The moment at which its sender learned that a call has succeeded. In a transaction, that is the answer to the commit. */
export function findAcknowledgement(attempt: Attempt, effects: Effects): CallEvent | undefined {
  const { call, request } = attempt;
  const last = request.isTentative === true ? (call.commit ?? call) : call;
  if (last.returned === undefined || last.closed?.by === "caller" || last.answered?.outcome !== "ok") return undefined;
  return effects.find(attempt).type === "none" && call.effect?.isReplay !== true ? undefined : last.returned;
}

/** @param field  The name of the part with the id. */
export function listUnits(starts: readonly Attempt[], field: string, effects: Effects): Starts {
  const units = new Map<string, Unit>();
  const firstRecords = new Map<string, number>();
  let withoutId: Attempt | undefined;
  for (const start of starts) {
    const acknowledged = findAcknowledgement(start, effects);
    for (const value of readField(start, field)) {
      if (value === undefined || value === "") {
        if (acknowledged !== undefined) withoutId ??= start;
        continue;
      }
      const id = findId(value);
      const since = firstRecords.get(id) ?? start.call.sent.record;
      firstRecords.set(id, since);
      if (acknowledged !== undefined && !units.has(id)) units.set(id, { id, start, since, acknowledged, attempts: [] });
    }
  }
  return { units, withoutId };
}

/** A value has an id if it equals it, or has it as a word, as the key `order:17` does. */
export function listIdsOf(value: string): string[] {
  return [value, ...listIdWords(value)];
}

export function endUnit(unit: Unit, ending: NonNullable<Unit["ending"]>): void {
  if (ending.record > unit.since && ending.record < (unit.ending?.record ?? Infinity)) unit.ending = ending;
}

/** Ends the units for which one of these calls took effect. @param options.by  Without it, only distinctive ids are found. */
export function applyEffects(
  units: ReadonlyMap<string, Unit>,
  attempts: readonly Attempt[],
  { by, effects }: { readonly by?: string | undefined; readonly effects: Effects },
): void {
  /** The idempotency keys that a unit has used up. */
  const spent = new Set<string | undefined>();
  for (const whole of attempts) {
    const { call, request } = whole;
    const items =
      by === undefined ? [listRequestIds(request)] : readField(whole, by).map((value) => listIdsOf(value ?? ""));
    for (const [item, ids] of items.entries()) {
      if (!ids.some((id) => units.has(id))) continue;
      const own = [...new Set(ids)].flatMap((id) => units.get(id) ?? []);
      const attempt = items.length === 1 ? whole : { ...whole, item };
      const outcome = judgeAttempt(attempt, effects, spent.has(request.idempotencyKey));
      for (const unit of own) {
        if (call.sent.record <= unit.since) continue;
        unit.attempts.push(attempt);
        if (outcome.type === "happened") endUnit(unit, { ...outcome.event, attempt: whole });
        else if (outcome.type === "unknown") unit.doubt ??= outcome.reason;
      }
    }
    const isOfUnit = items.some((ids) => ids.some((id) => units.has(id)));
    if (isOfUnit && call.effect?.hasHappened === true && request.idempotencyKey !== undefined)
      spent.add(request.idempotencyKey);
  }
}

/**
 * Work is also done if an upsert has found it done. So it is after a replay: a client asks twice, gets two ids, and the key of its cart
 * keeps the second order from being charged. But if both orders were acknowledged, they share a key by mistake, and the second is lost.
 */
function judgeAttempt(attempt: Attempt, effects: Effects, isKeySpent: boolean): Effect {
  const { received, effect } = attempt.call;
  if (received === undefined) return { type: "none" };
  if (effect?.isReplay === true && !isKeySpent) return { type: "happened", event: effect };
  const found = effects.find(attempt);
  return found.type === "unknown" ? effects.findSuccess(attempt) : found;
}

/** 0 for an effect before the acknowledgement. */
export function measureDelay({ ending, acknowledged }: Unit): Micros | undefined {
  return ending && Math.max(0, ending.time - acknowledged.time);
}

export function findSlowest(units: Iterable<Unit>): Micros | undefined {
  let slowest: Micros | undefined;
  for (const unit of units) if (unit.ending !== undefined) slowest = Math.max(slowest ?? 0, measureDelay(unit) ?? 0);
  return slowest;
}

/** The longest delay among the units that were done before a time, such as the start of the first fault. */
export function findSlowestBefore(units: readonly Unit[], time: Micros): Micros | undefined {
  return findSlowest(units.filter(({ ending }) => ending !== undefined && ending.time < time));
}

/** The acknowledgement of the latest unit that is done. Work that was accepted before it has been overtaken. */
export function findFront(units: Iterable<Unit>): Micros {
  let front = -1;
  for (const { ending, acknowledged } of units) if (ending !== undefined) front = Math.max(front, acknowledged.time);
  return front;
}
