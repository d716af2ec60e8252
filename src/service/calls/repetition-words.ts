// An effect that came too often, in words.
import { formatCall } from "../../lab/checkers/views/calls-view.ts";
import type { Violation } from "../../results/verdict.ts";
import { formatSeconds } from "../../text/units.ts";
import { truncate } from "../../trace/decoder.ts";
import type { Repetition } from "./repetitions.ts";

export function describeRepetition(
  { key, first, last: { call, request, effect }, count }: Repetition,
  { by, effectsMax }: { readonly by: readonly string[]; readonly effectsMax: number },
): Violation {
  const what = formatKey(key, by);
  const { from, sent, returned } = first.call;
  const isHeard = first.call === call || (returned?.record ?? Infinity) < effect.record;
  return {
    record: effect.record,
    time: effect.time,
    nodes: [...new Set([from, call.from, call.to])],
    message: `${formatCall({ ...call, request })} took effect ${formatTimes(count)} for ${what}, ${count > 2 ? "first " : ""}at ${formatSeconds(first.effect.time)} and ${count > 2 ? "last " : ""}at ${formatSeconds(effect.time)}${isHeard ? "" : `; ${from} had not received the first answer`}`,
    expected: `${formatAmount(effectsMax, "effect")} for ${what}`,
    observed: formatAmount(count, "effect"),
    related: [sent.record, first.effect.record, call.sent.record],
  };
}

export function formatKey(key: string, by: readonly string[]): string {
  return `${by.length === 0 ? "the request" : by.join(", ")} ${truncate(key)}`;
}

export function formatTimes(count: number): string {
  return ["once", "twice"][count - 1] ?? `${count} times`;
}

export function formatAmount(count: number, noun: string): string {
  return count === 1 ? `one ${noun}` : `${count === 2 ? "two" : count} ${noun}s`;
}
