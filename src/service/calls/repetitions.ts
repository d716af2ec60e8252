// Finds the keys for which a call took effect more often than it may.
import type { Call, CallEvent, CallRequest } from "../../trace/calls/call.ts";
import { readField } from "../../trace/calls/fields.ts";
import type { Attempt, Effects } from "./effects.ts";

export interface KeyedAttempts {
  /** By their keys, as in `"o2"` or `"eu", "7"`. */
  readonly byKey: ReadonlyMap<string, readonly Attempt[]>;
  /** The first attempt that lacks a part of the key. */
  readonly withoutKey: (Attempt & { readonly missing: string }) | undefined;
}

type Done = Attempt & { readonly effect: CallEvent };

/** The effect with which a key exceeded its bound. */
export interface Repetition {
  readonly key: string;
  readonly first: Done;
  readonly last: Done;
  readonly count: number;
}

export interface RepetitionOptions {
  readonly effects: Effects;
  readonly effectsMax: number;
  /** A further reason why two effects may have been one. */
  readonly mayBeOne?: (first: Attempt, second: Attempt) => boolean;
}

/** Each document, row or element of a batch has a key of its own. @param by  Empty for the whole request. */
export function groupByKey(attempts: readonly Attempt[], by: readonly string[]): KeyedAttempts {
  const byKey = new Map<string, Attempt[]>();
  let withoutKey: KeyedAttempts["withoutKey"];
  for (const attempt of attempts) {
    const { request } = attempt;
    const columns =
      by.length === 0 ? [[request.field?.("") ?? request.operation]] : by.map((name) => readField(attempt, name));
    const size = columns.find(({ length }) => length !== 1)?.length ?? 1;
    for (let item = 0; item < size; item++) {
      const values = columns.map((column) => column[column.length === 1 ? 0 : item]);
      const missing = by[values.indexOf(undefined)];
      const key = values.map((value) => JSON.stringify(value)).join(", ");
      if (missing === undefined)
        byKey.getOrInsertComputed(key, () => []).push(size === 1 ? attempt : { ...attempt, item });
      else withoutKey ??= { ...attempt, missing };
    }
  }
  return { byKey, withoutKey };
}

/** In the order of the run. */
export function listRepetitions({ byKey }: KeyedAttempts, options: RepetitionOptions): Repetition[] {
  return [...byKey]
    .flatMap(
      ([key, attempts]) => (attempts.length > options.effectsMax && findRepetition(key, attempts, options)) || [],
    )
    .sort((a, b) => a.last.effect.record - b.last.effect.record);
}

function findRepetition(
  key: string,
  attempts: readonly Attempt[],
  { effects, effectsMax, mayBeOne }: RepetitionOptions,
): Repetition | undefined {
  const done = attempts
    .flatMap((attempt) => {
      const effect = effects.find(attempt);
      return effect.type === "happened" ? { ...attempt, effect: effect.event } : [];
    })
    .sort((a, b) => a.effect.record - b.effect.record);
  let count = 1;
  for (const [i, last] of done.entries()) {
    const first = done
      .slice(0, i)
      .find((one) => !mayBeMerged(one.call, last.call) && !mayRepeatValue(one, last) && mayBeOne?.(one, last) !== true);
    if (first !== undefined && ++count > effectsMax) return { key, first, last, count };
  }
  return undefined;
}

/** True if a server that reports no effects may have recognised one call as a repetition of the other. */
function mayBeMerged(a: Call, b: Call): boolean {
  const key = a.request.idempotencyKey;
  return (
    a !== b &&
    key !== undefined &&
    key === b.request.idempotencyKey &&
    (a.effect === undefined || b.effect === undefined)
  );
}

/** True if two equal calls only set fixed values in a store, and no answer shows that the second one changed them. */
export function mayRepeatValue(first: Attempt, { call, request }: Attempt): boolean {
  if (call.decoder.isForServices === true || call.effect !== undefined || request.changes !== undefined) return false;
  const isComputed = request.accesses?.some(({ sets = {} }) => Object.values(sets).includes(null)) === true;
  const write = (one: CallRequest): string => one.field?.("") ?? one.operation;
  return request.assigns !== undefined && !isComputed && write(first.request) === write(request);
}
