import type { RunResult } from "../../../trace/result.ts";
import { isServiceStack } from "../../plan/fault-permissions.ts";
import { isStartOrder } from "../../plan/generate-plan.ts";
import { measureDisruption, withTimeToSettle } from "../../plan/settling.ts";
import type { Survey } from "../../plan/survey.ts";
import { toolVersion } from "../../run/tool-version.ts";
import type { FinishedRun } from "../../run/run-once.ts";
import type { Family } from "../../scenario/explore-schema.ts";
import type { LoadedScenario, ScenarioInput } from "../../scenario/model.ts";
import { checkScenario } from "../../scenario/validate.ts";
import { explainRun } from "../explain-run.ts";
import { findReason, fingerprintOf } from "../failure.ts";
import { runAlone } from "../run-alone.ts";
import { shrink, type Attempt, type ShrinkStep } from "./shrink.ts";
import { asFound, shrunkName } from "./shrunk-file.ts";
import { findFamily } from "../sites/families.ts";

/** A failure of a search, reduced to an ordinary scenario. */
export interface Finding {
  /** Its `found` has the seed and the fingerprint. */
  readonly input: ScenarioInput;
  readonly run: Required<FinishedRun>;
  /** The family of the faults that remain. */
  readonly family: Family;
  readonly faultsBefore: number;
  readonly runs: number;
  /** Number of smaller scenarios that failed in the same way. */
  readonly shrinks: number;
  readonly isMinimal: boolean;
}

export interface FindingOptions {
  /** The scenario that was searched. */
  readonly template: LoadedScenario;
  readonly survey: Survey;
  readonly seed: string;
  /** Names the failure of a run; `undefined` if it does not show the one that is to be kept. */
  readonly identify: (run: Required<FinishedRun>) => Promise<Attempt | undefined>;
  readonly runsMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onStep?: ((step: ShrinkStep) => void) | undefined;
}

/** Shrinks a failed run: its faults first, then its clients and requests. A stack keeps its nodes, which a fix may need. */
export async function reduceFailure(written: LoadedScenario, options: FindingOptions): Promise<Finding> {
  const { template, survey, seed, identify, runsMax = 200, signal, onStep } = options;
  const run = async (input: ScenarioInput): Promise<Required<FinishedRun> | undefined> => {
    const { loaded } = checkScenario(input, written.scenario.catalog);
    if (loaded === undefined) return undefined;
    const { result, trace } = await runAlone(loaded, { seed, keepTrace: true });
    return trace && { result, trace };
  };
  const attempt = async (input: ScenarioInput): Promise<Attempt | "passes" | "invalid"> => {
    const ran = await run(input);
    return ran === undefined ? "invalid" : ((await identify(ran)) ?? "passes");
  };
  const target = await attempt(written.input);
  if (typeof target === "string") throw new Error(`The failure of seed ${seed} did not occur again.`);
  let shrinks = 0;
  const shrunk = await shrink({
    input: written.input,
    target,
    attempt,
    runsMax,
    sites: survey.sites.map(({ name }) => name),
    keepsNodes: isServiceStack(template.scenario, survey),
    ...(signal && { signal }),
    onStep: (step) => {
      shrinks++;
      onStep?.(step);
    },
  });
  const small = (await run(shrunk.input)) as Required<FinishedRun>;
  const strict = withRequiredFaults(shrunk.input, small.result);
  const tidy = withOwnSettings(strict, small.result, options);
  const outcome = await attempt(tidy);
  const input = typeof outcome === "object" && outcome.fingerprint === target.fingerprint ? tidy : strict;
  const name = shrunkName(template.scenario.name, seed, findReason(small.result).what[0] ?? "judged");
  const found = { seed, fingerprint: "-", version: toolVersion() };
  const last = (await run(asFound(input, name, found))) as Required<FinishedRun>;
  const kept = asFound(input, name, { ...found, fingerprint: fingerprintOf(last.result, last.trace) });
  return {
    input: kept,
    run: await explainRun({ ...last, result: { ...last.result, scenario: kept as RunResult["scenario"] } }),
    family: findFamily((kept.faults ?? []).filter((fault) => !isStartOrder(fault))),
    faultsBefore: written.scenario.faults.length,
    runs: shrunk.runs,
    shrinks,
    isMinimal: shrunk.isMinimal,
  };
}

/** A kept fault that no longer acts must be noticed. */
function withRequiredFaults(input: ScenarioInput, { faults: outcomes }: RunResult): ScenarioInput {
  const faults = input.faults?.map((fault, i) => {
    const { optional: _, ...required } = fault;
    return (outcomes[i]?.touched ?? 0) > 0 ? required : fault;
  });
  return { ...input, ...(faults && { faults }) };
}

/** Takes back what the search changed for faults that are gone. */
function withOwnSettings(input: ScenarioInput, result: RunResult, { template, survey }: FindingOptions): ScenarioInput {
  if (!isServiceStack(template.scenario, survey) || template.input.plan?.vary !== undefined) return input;
  const own = withTimeToSettle(template, survey, measureDisruption(input.faults ?? [], template.scenario.catalog));
  const hasCrashed =
    result.errors !== undefined || result.verdicts.some((one) => one.checker === "no-failed-exit" && one.violation);
  const workload =
    input.workload?.length === own.workload?.length
      ? input.workload?.map((entry, i) => {
          const { clients, count, until } = entry;
          const shrunk = Object.entries({ clients, count, until }).filter(([, value]) => value !== undefined);
          return { ...(own.workload?.[i] ?? entry), ...Object.fromEntries(shrunk) };
        })
      : input.workload;
  const { explore, ...rest } = input;
  const limits = { ...own.explore, ...(explore?.window && { window: explore.window }) };
  return {
    ...rest,
    nodes: hasCrashed ? input.nodes : template.input.nodes,
    ...(workload && { workload }),
    ...(Object.keys(limits).length > 0 && { explore: limits }),
  };
}
