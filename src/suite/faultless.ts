// Says whether the run without faults has changed too. Such a change needs no incident, so it is the first thing to look at.
import { selectAddedCosts, type Measurement } from "../results/metrics.ts";
import type { RunResult } from "../results/result.ts";
import { describeWithComponent, type CauseContext } from "./causes.ts";
import { formatAmount } from "./incidents/row-words.ts";
import { createRange, exceeds } from "./ranges.ts";
import type { Cost, Margins, Move, RowResult } from "./suite.ts";

type Ranges = Cost["metrics"];

/** The metrics of components that are above 0 without faults. */
export function measureFaultless({ metrics }: RunResult): Ranges {
  const entries = Object.entries(selectAddedCosts(metrics)) as [string, Measurement][];
  const ranges = entries.map(([metric, { value, unit }]) => [metric, createRange([value], unit)] as const);
  return Object.fromEntries(ranges.filter(([, { most }]) => most > 0));
}

function listGrown(old: Ranges, now: Ranges, margins: Margins): Move[] {
  return Object.entries(now).flatMap(([metric, after]) => {
    const before = old[metric] ?? createRange([0], after.unit);
    return exceeds(after, before, { metric, margins }) ? { metric, before, after } : [];
  });
}

/** The values to store. As those of a row, they stay while they are within their margins. */
export function updateFaultless(old: Ranges | undefined, now: Ranges, margins: Margins): Ranges {
  if (old === undefined) return now;
  return listGrown(old, now, margins).length + listGrown(now, old, margins).length === 0 ? old : now;
}

interface FaultlessSources extends Pick<CauseContext, "definitions"> {
  readonly accepted: Cost | undefined;
  readonly now: Ranges;
  readonly margins: Margins;
}

export function describeFaultless(
  row: RowResult,
  { accepted, now, margins, definitions }: FaultlessSources,
): string | undefined {
  if (accepted?.byWork === undefined) return undefined;
  const metrics = listGrown(accepted.faultless ?? {}, now, margins).filter(({ metric }) => metric in accepted.metrics);
  const rhythms = (row.regressions ?? []).flatMap(({ work = "", formerWork = work }) => {
    const { gap: before, metrics: own = {} } = accepted.byWork?.[formerWork] ?? {};
    const after = row.cost?.byWork?.[work]?.gap;
    // The rhythm of a step is that of its workload.
    if (before === undefined || after === undefined || "unserved" in own) return [];
    if (!exceeds(createRange([after], "us"), createRange([before], "us"), { metric: "gap", margins })) return [];
    return `${work} comes every ${formatAmount(after, "us")} instead of every ${formatAmount(before, "us")}`;
  });
  const changes = [...metrics.map((move) => describeWithComponent(move, definitions)), ...new Set(rhythms)];
  return changes.length === 0 ? undefined : `The run without faults has changed too: ${changes.join("; ")}.`;
}
