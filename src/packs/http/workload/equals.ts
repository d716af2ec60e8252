// Tests of an answer's content: `equals` of a final request, and `until` of a step.
import { toCanonicalText } from "../../../data/exact-json.ts";
import { isRecord, type Plain } from "../../../data/plain.ts";
import type { Content } from "../content.ts";
import { sortedEntries } from "../values.ts";

/** True for a key of `equals` that names a part of the response. `status` alone may be a key of the body. */
export function isPartPath(key: string): boolean {
  return /^(json|headers)[.[]/.test(key);
}

/** @returns the expectation that the answer does not meet. */
export function findUnequal(equals: Plain, answer: Content): string | undefined {
  if (isRecord(equals) && Object.keys(equals).some(isPartPath)) return findUnequalPart(equals, answer);
  return isEqual(answer.json, equals) || answer.text.trimEnd() === equals ? undefined : toCanonicalText(equals);
}

/** @param parts  Values by their paths. */
export function findUnequalPart(parts: Readonly<Record<string, Plain>>, answer: Content): string | undefined {
  for (const [path, wanted] of sortedEntries(parts)) {
    const value = answer.select(path);
    if (isEqual(value, wanted) || (!path.startsWith("json") && value === toCanonicalText(wanted))) continue;
    return `${path} to be ${toCanonicalText(wanted)}, but it is ${value === undefined ? "missing" : toCanonicalText(value)}`;
  }
  return undefined;
}

function isEqual(value: Plain | undefined, wanted: Plain): boolean {
  return value !== undefined && toCanonicalText(value) === toCanonicalText(wanted);
}
