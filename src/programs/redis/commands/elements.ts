import type { Random } from "../../../ports/random.ts";
import { ReplyError } from "../data/reply-error.ts";

/**
 * Selects elements as `SRANDMEMBER` does.
 *
 * @param count  Limit on distinct elements; if negative, the exact number, with repetition.
 */
export function randomElements<Element>(elements: readonly Element[], count: number, random: Random): Element[] {
  if (elements.length === 0) return [];
  const pick = (from: number): number => random.integer(from, elements.length - 1);
  if (count < 0) {
    if (count < -1_000_000) throw new ReplyError("ERR value is out of range");
    return Array.from({ length: -count }, () => elements[pick(0)] as Element);
  }
  if (count >= elements.length) return [...elements];
  const left = [...elements];
  for (let at = 0; at < count; at++) {
    const other = pick(at);
    [left[at], left[other]] = [left[other] as Element, left[at] as Element];
  }
  return left.slice(0, count);
}
