import { commandLine } from "../../results/replay-line.ts";
import { plural } from "../../text/words.ts";
import { pc } from "./output.ts";
import type { ReportedSweep } from "./sweep-report.ts";

/** A search tries only some timings, so it cannot prove that a failure is gone. @param scenario  Its index in the plan. */
export function formatKnown({ result: { plan, tallies } }: ReportedSweep, scenario: number): string[] {
  return (plan.scenarios[scenario]?.known ?? []).map(({ id }) => {
    const runs = tallies[scenario]?.known?.[id] ?? 0;
    if (runs > 0) return `  ${pc.yellow("!")} known  ${id}  ${pc.dim(`in ${plural(runs, "run")}`)}`;
    return `  ${pc.green("✓")} resolved, or not reached  ${id}  ${pc.dim(`in no run; ${commandLine("run")} says which`)}`;
  });
}
