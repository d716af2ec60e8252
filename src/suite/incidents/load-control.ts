// A timing has more requests than its scenario, and may fail by that alone. Rows that fail together ask that of one control.
import { failsAsControl, type FailedScenario } from "../../examine/without.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import { createReference } from "../../plans/variations.ts";
import { formatDuration, parseDuration } from "../../text/units.ts";
import type { Micros } from "../../trace/record.ts";
import type { IncidentBase } from "./incident-base.ts";

const SEED = "load";
/** The timings of a table differ in length by a few seconds, so most fall into one step. */
const LOAD_STEP: Micros = 16_000_000;

/** False if the same clients pass without faults, although they go on for at least as long. The timing then needs no control of its own. */
export async function mayFailByLoad(
  failed: FailedScenario,
  base: IncidentBase,
  signal?: AbortSignal,
): Promise<boolean> {
  const reference = createReference(failed.written, base);
  if (reference === undefined) return false;
  const shared = checkScenario(withRoundedLoad(reference, base), reference.scenario.catalog).loaded;
  return shared === undefined || failsAsControl(shared, failed, { seed: SEED, signal });
}

function withRoundedLoad({ input, scenario }: LoadedScenario, { template }: IncidentBase): ScenarioInput {
  const ends = scenario.workload.map(({ until }) => until ?? 0);
  const end = Math.ceil(Math.max(0, ...ends) / LOAD_STEP) * LOAD_STEP;
  const span = { from: "0s", until: formatDuration(end) };
  const workload = input.workload?.map((entry) => ({
    ...entry,
    ...(entry.run === undefined && entry.until !== undefined && { until: span.until }),
    ...(entry.probes !== undefined && { probes: span }),
    ...(entry.audit !== undefined && { audit: span }),
  }));
  const duration = parseDuration(input.duration ?? "");
  return {
    ...input,
    ...(workload && { workload }),
    ...(duration !== undefined && { duration: formatDuration(duration + end - Math.max(0, ...ends)) }),
    // A row adds only a limit on its failover.
    checks: template.input.checks ?? "all",
  };
}
