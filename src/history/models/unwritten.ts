import type { Findings } from "../anomaly.ts";
import type { ClientOperation, Datum } from "../client-operation.ts";
import { returned, show } from "../phrases.ts";

/**
 * Reports a value in the result of `read`, unless one of its `writes` can have taken effect by then.
 *
 * @param writes  All attempts to write the value.
 * @returns True if the value was reported.
 */
export function reportIfUnwritten(
  findings: Findings,
  seen: { readonly read: ClientOperation; readonly value: Datum; readonly writes: readonly ClientOperation[] },
): boolean {
  const { read, value, writes } = seen;
  const readEnd = read.return ?? Infinity;
  if (writes.some(({ outcome, call }) => outcome !== "fail" && call < readEnd)) return false;
  const failed = writes.find(({ call }) => call < readEnd);
  if (failed === undefined)
    findings.add("unexpected-value", () => ({
      headline: `${returned(read)} ${show(value)}, which no client had written`,
      expected: "only values that a client wrote",
      observed: show(value),
      culprit: [read, `has ${show(value)}`],
      others: writes.slice(0, 1).map((write) => [write, "began only later"]),
    }));
  else
    findings.add("failed-write-visible", () => ({
      headline: `${returned(read)} ${show(value)}, although its ${failed.f} had definitely failed`,
      expected: `no effect of a failed ${failed.f}`,
      observed: show(value),
      culprit: [read, `has ${show(value)}`],
      others: [[failed, "failed"]],
    }));
  return true;
}
