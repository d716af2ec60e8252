// The one policy for violations that a fault explains. `assumption.ts` shows how a rule uses it.
//
//   The assumption expects such failures, or other rules show that it was harmless   pass; counted
//   Otherwise, if the rule is on by default                                          pass, with a warning
//   Otherwise, if the scenario names the rule, or the run is strict                  inconclusive
import { formatSeconds } from "../../text/units.ts";
import type { DisturbanceSpan, Tolerated, Verdict, Violation } from "../../results/verdict.ts";
import type { Assumption, Exposure } from "./assumption.ts";
import type { DisturbanceLog } from "./views/disturbance-log.ts";

/** A partition can fail thousands of requests. Beyond this number, the violations of one disturbance are only counted. */
const VIOLATIONS_STORED_MAX = 100;

/** The violations of one rule that one disturbance explains. */
export interface ToleratedGroup {
  readonly assumption: Assumption;
  readonly disturbance: DisturbanceSpan;
  readonly violations: Tolerated["violations"][number][];
  count: number;
}

/** Collects the tolerated violations of one rule in one run. */
export class Tolerances {
  readonly groups: ToleratedGroup[] = [];
  readonly #log: DisturbanceLog;

  constructor(log: DisturbanceLog) {
    this.#log = log;
  }

  /** Keeps a violation if a disturbance overlaps one of its exposures. @returns false if nothing explains it. */
  tolerate(violation: Violation, exposures: readonly Exposure[]): boolean {
    const { record, time, since = time, message } = violation;
    for (const exposure of exposures) {
      const { assumption, nodes = violation.nodes, from = since, until = time, canCause } = exposure;
      const disturbance =
        exposure.disturbance ?? this.#log.find({ kinds: assumption.brokenBy, nodes, from, until, canCause });
      if (disturbance === undefined) continue;
      let group = this.groups.find(
        (known) => known.assumption === assumption && isSame(known.disturbance, disturbance),
      );
      if (group === undefined) this.groups.push((group = { assumption, disturbance, violations: [], count: 0 }));
      if (++group.count <= VIOLATIONS_STORED_MAX)
        group.violations.push({ record, time, nodes: violation.nodes, message });
      return true;
    }
    return false;
  }
}

function isSame(a: DisturbanceSpan, b: DisturbanceSpan): boolean {
  return a.from === b.from && a.what === b.what && a.fault === b.fault;
}

export interface Policy {
  /** True if a warning leaves the rule inconclusive: the scenario names the rule, or the run is strict. */
  readonly isStrict: boolean;
  /** True if this rule holds, and has checked one of these nodes. */
  readonly covers: (rule: string, nodes: readonly string[]) => boolean;
}

/** Completes a verdict with what its rule tolerated. A violation, or an earlier reason to be inconclusive, stands. */
export function applyPolicy(verdict: Verdict, groups: readonly ToleratedGroup[], policy: Policy): Verdict {
  if (groups.length === 0 && verdict.warnings === undefined) return verdict;
  const tolerated = groups.map(({ assumption, disturbance, violations, count }): Tolerated => {
    const { text, isExpected = false } = assumption;
    const covers = (rule: string): boolean => violations.every(({ nodes }) => policy.covers(rule, nodes));
    const needed = assumption.coveredBy ?? [];
    const coveredBy = needed.flatMap((rules) => [rules].flat().find(covers) ?? []);
    const isCovered = needed.length > 0 && coveredBy.length === needed.length;
    const handling = isExpected || isCovered ? "counted" : policy.isStrict ? "inconclusive" : "warning";
    return { assumption: text, disturbance, handling, ...(isCovered && { coveredBy }), count, violations };
  });
  const uncovered = tolerated.filter(({ handling }) => handling !== "counted");
  const warnings = [...uncovered.map(describeTolerated), ...(verdict.warnings ?? [])];
  const [reason] = warnings;
  const passes = verdict.verdict === "holds" || verdict.verdict === "not-exercised";
  return {
    ...verdict,
    ...(tolerated.length > 0 && { tolerated }),
    ...(reason !== undefined && { warnings }),
    ...(reason !== undefined && passes && policy.isStrict && { verdict: "inconclusive", reason }),
  };
}

/** Such as `w2 holds the lock … (the first of 3); tolerated because the clock of redis jumped at 2.000 s (fault "step")`. */
function describeTolerated({ violations, count, disturbance }: Tolerated): string {
  const { what, from, until, fault } = disturbance;
  const seen = (violations[0]?.message ?? "").replace(/\.$/, "");
  const more = count > 1 ? ` (the first of ${count})` : "";
  const start = formatSeconds(from);
  const when =
    until === from
      ? `at ${start}`
      : until === undefined
        ? `from ${start} on`
        : `from ${start} to ${formatSeconds(until)}`;
  return `${seen}${more}; tolerated because ${what} ${when}${fault === undefined ? "" : ` (fault "${fault}")`}`;
}
