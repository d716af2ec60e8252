// Gives a stored `result.json` of any release the shape of today, so that no other code knows an old one.
import { NO_SPLIT_BRAIN } from "./damage.ts";
import type { Metrics } from "./metrics.ts";
import type { RunResult } from "./result.ts";
import type { Warning } from "./warning-kinds.ts";
import { collectRuleWarnings } from "./warnings.ts";

export function upgradeResult(stored: RunResult): RunResult {
  // Before version 0.8, only rules could warn.
  const warnings = stored.warnings?.map(upgradeWarning) ?? collectRuleWarnings(stored.verdicts, stored.nodes);
  return {
    ...stored,
    ...(warnings.length > 0 && { warnings }),
    ...(stored.metrics && { metrics: upgradeMetrics(stored.metrics) }),
  };
}

/** Version 0.12 had a kind of warning in place of the rule. */
function upgradeWarning(warning: Warning): Warning {
  return (warning.kind as string) === "split-brain" ? { ...warning, kind: "rule", rule: NO_SPLIT_BRAIN } : warning;
}

/** Version 0.10 has only the overall downtime. */
function upgradeMetrics(metrics: Metrics): Metrics {
  const { downtime } = metrics;
  if (downtime === undefined || downtime.byWork !== undefined || downtime.value === 0) return metrics;
  return { ...metrics, downtime: { ...downtime, byWork: { [downtime.of ?? "Work"]: downtime } } };
}
