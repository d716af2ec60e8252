// The lines of the project that read a wrong clock, for a failure that needs the fault of that clock.
import type { Micros } from "../../trace/record.ts";
import { parseDuration } from "../../text/units.ts";
import { formatLength } from "../diagnosis.ts";
import type { CodeReference } from "./core.ts";
import type { ClusterRun } from "./cluster-run.ts";
import type { ActedFault } from "./fault-steps.ts";

const LINES_MAX = 3;

/** @param until  The time of the violation. */
export function listClockLines({ trace }: ClusterRun, faults: readonly ActedFault[], until: Micros): CodeReference[] {
  const references = faults.flatMap(({ outcome: { id, spec } }) => {
    const reads = trace.origins?.clockReads?.filter(({ fault, time }) => fault === id && time <= until) ?? [];
    const error = describeError(spec as Readonly<Record<string, unknown>>);
    return reads.map(({ node, call, stack }) => ({
      record: -1,
      stack,
      isClock: true as const,
      role: `${node} reads ${call}, which ${error}`,
    }));
  });
  return references.slice(0, LINES_MAX);
}

/** A skew has the key `offset`, and a step has `by`. Any other fault of a clock has no fixed error. */
function describeError({ offset, by = offset }: Readonly<Record<string, unknown>>): string {
  const text = typeof by === "string" ? by : "";
  const length = parseDuration(text.replace(/^[+-]/, ""));
  return length === undefined ? "is wrong" : `is ${formatLength(length)} ${text.startsWith("-") ? "behind" : "ahead"}`;
}
