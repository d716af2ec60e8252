import type { Chapter, Narrator } from "../../lab/pack/pack.ts";
import { byCodeUnit } from "../../data/plain.ts";
import type { SummaryRow } from "../../results/result.ts";
import { formatCount } from "../../text/words.ts";
import { findCommonestError, Tally, type Count, type WorkloadCounts } from "./tally.ts";

/** Adds to a run's summary how many operations succeeded: in all, during faults, and at each node. */
export class WorkloadSummary extends Tally implements Narrator {
  finish(): Chapter {
    const rows = [...this.byModel].flatMap(([model, counts]) => describeWorkload(model, counts));
    if (this.byNode.size > 1) {
      const value = listShares(this.byNode);
      rows.push({ name: "at each node", value, isGood: [...this.byNode.values()].some(({ ok }) => ok > 0) });
    }
    return { summary: rows };
  }
}

function describeWorkload(model: string, { all, duringFaults, byFunction }: WorkloadCounts): SummaryRow[] {
  const details = byFunction.size > 1 ? `: ${listShares(byFunction)}` : describeError(all);
  const rows = [{ name: `${model} operations`, value: `${formatShare(all)} succeeded${details}`, isGood: all.ok > 0 }];
  if (duringFaults.begun > 0) {
    const value = `${formatShare(duringFaults)} succeeded${describeError(duringFaults)}`;
    rows.push({ name: "during faults", value, isGood: duringFaults.ok > 0 });
  }
  return rows;
}

function listShares(counts: ReadonlyMap<string, Count>): string {
  const sorted = [...counts].sort(([a], [b]) => byCodeUnit(a, b));
  return sorted.map(([name, one]) => `${name} ${formatShare(one)}${one.ok === 0 ? describeError(one) : ""}`).join(", ");
}

function describeError(count: Count): string {
  const error = findCommonestError(count);
  return error === undefined ? "" : ` (${formatCount(error.count)} × ${error.text})`;
}

function formatShare({ ok, begun }: Count): string {
  return `${formatCount(ok)} of ${formatCount(begun)}`;
}
