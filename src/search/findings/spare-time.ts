// A minimal reproduction is a poor regression test. It ends just after its violation, and its faults are just long enough, so it
// misses a bug that returns with a longer period. A kept case therefore has only the faults that it needs, but gets its time back.
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import { CRASH_RULES } from "../../results/findings.ts";
import type { Micros } from "../../trace/record.ts";
import { findRunCatalog } from "../../catalog/catalog.ts";
import type { Trace } from "../../trace/trace.ts";
import { hasLostLock, isAboutLostLocks } from "./lost-locks.ts";
import type { RunResult } from "../../results/result.ts";
import { formatDuration, parseDuration } from "../../text/units.ts";
import { findReason, fingerprintOf } from "../../examine/failure/failure.ts";
import { isFingerprintOf, isSameSignature } from "../../examine/failure/stored-names.ts";
import type { FindingOrigin } from "./shrunk-file.ts";
import { examine } from "../../examine/examine.ts";

/** The spare time is twice the time of the violation, so that it may come three times as late, within these bounds. */
const SPARE_US = { min: 5_000_000, max: 30_000_000 };

type Case = ScenarioInput & { readonly found: FindingOrigin };

export interface ShrunkCase {
  readonly input: Case;
  readonly result: RunResult;
  /** The scenario before shrinking, and its failed run. */
  readonly original: { readonly loaded: LoadedScenario; readonly result: RunResult };
}

/** The form in which a shrunk failure is kept: the roomiest one that still fails in the same way at its seed. */
export async function withSpareTime({ input, result, original }: ShrunkCase, signal: AbortSignal): Promise<Case> {
  const { seed, fingerprint } = input.found;
  const restored = restoreTiming(input, original.loaded.input);
  // The workloads of a finding were cut short as well. Those of a written scenario end where its author wants.
  const isFinding = original.loaded.input.found !== undefined;
  const candidates = [
    extend(restored, findReason(original.result).time, { hasCutLoad: isFinding }),
    restored,
    extend(input, findReason(result).time, { hasCutLoad: true }),
    extend(input, findReason(result).time, { hasCutLoad: false }),
  ];
  for (const candidate of candidates) {
    const { loaded } = checkScenario(candidate, original.loaded.scenario.catalog);
    if (loaded === undefined || (isFinding && candidate === restored)) continue;
    const run = await examine({ scenario: loaded, seed, keepTrace: true, signal });
    if (signal.aborted) break;
    const hasFailed = run.result.exitCode !== 0 && run.trace !== undefined;
    if (hasFailed && isSameSignature(fingerprint, fingerprintOf(run.result, run.trace))) return candidate;
  }
  return input;
}

/** The rule that a fixed case must still exercise, and whether that takes a lost lock. A crash that is gone needs none. */
export function nameExercisedRule(
  { result, trace }: { readonly result: RunResult; readonly trace?: Trace | undefined },
  fingerprint: string,
): Pick<FindingOrigin, "exercises" | "losesLock"> {
  const rule = result.verdicts.find((verdict) => isFingerprintOf(fingerprint, verdict))?.checker;
  if (rule === undefined || CRASH_RULES.includes(rule)) return {};
  const catalog = findRunCatalog(result);
  if (trace === undefined || !isAboutLostLocks(catalog, rule)) return { exercises: rule };
  return { exercises: rule, losesLock: hasLostLock(catalog, trace) };
}

/** The original nodes, workloads and duration, with the faults that the shrinker has kept, as they were written. */
function restoreTiming(shrunk: Case, original: ScenarioInput): Case {
  const { duration: _, workload: __, ...rest } = shrunk;
  const { nodes, duration, workload = [] } = original;
  const faults = (shrunk.faults ?? []).map((fault) => original.faults?.find(({ id }) => id === fault.id) ?? fault);
  const { found, ...restored } = {
    ...rest,
    nodes,
    ...(workload.length > 0 && { workload }),
    faults,
    ...(duration !== undefined && { duration }),
  };
  return { ...restored, found };
}

function extend(original: Case, violatedAt: Micros, { hasCutLoad }: { readonly hasCutLoad: boolean }): Case {
  const spare = Math.min(SPARE_US.max, Math.max(SPARE_US.min, 2 * violatedAt));
  const wanted = Math.ceil((violatedAt + spare) / 1_000_000) * 1_000_000;
  const input = withScriptUntil(original, wanted);
  // The end of a run with `finally`, or without `duration`, follows from its workloads.
  if (input.duration === undefined || (input.finally ?? []).length > 0) return input;
  const added = wanted - (parseDuration(input.duration) ?? 0);
  if (added <= 0) return input;
  const workload = input.workload?.map((entry) =>
    hasCutLoad && entry.until !== undefined
      ? { ...entry, until: formatDuration((parseDuration(entry.until) ?? 0) + added) }
      : entry,
  );
  return { ...input, ...(workload && { workload }), duration: formatDuration(wanted) };
}

/** A failed assertion has cut its script short. A case has no assertions, so its script goes on, and ends as one that passes. */
function withScriptUntil(input: Case, end: Micros): Case {
  const { script = [] } = input;
  const last = script.at(-1);
  if (last?.fails !== true) return input;
  const at = formatDuration(Math.max(end, parseDuration(last.at) ?? 0));
  return { ...input, script: script.with(-1, { at, text: "The script ends." }) };
}
