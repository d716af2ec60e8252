import type { RunResult } from "../../trace/result.ts";
import { isServiceStack } from "../plan/fault-permissions.ts";
import { measureDisruption, withTimeToSettle } from "../plan/settling.ts";
import { toolVersion } from "../../lab/run/tool-version.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import { fingerprintOf } from "../failure.ts";
import { shrink, type Attempt, type ShrinkStep } from "./shrink.ts";
import { asFound, shrunkName, type Found, describeDraft } from "./shrunk-file.ts";
import { createRerun, type Judge, type JudgedFailure, type Rerun } from "../trial.ts";
import {
  createReference,
  isSound,
  listCollisions,
  withEvenLatency,
  type Searched,
  isCrowd,
} from "../sites/variations.ts";
import { runAlone } from "../run-alone.ts";
import { findWorkload } from "../../lab/catalog/lookups.ts";

const COLLISIONS_TRIED = 3;

/** A failure, reduced to an ordinary scenario. */
export interface Finding {
  /** Its `found` has the seed and the fingerprint. */
  readonly input: ScenarioInput & { readonly found: Found };
  readonly run: Required<FinishedRun>;
  /** The error that a test's own judge threw for this run. */
  readonly thrown?: JudgedFailure["thrown"];
  readonly faultsBefore: number;
  readonly runs: number;
  /** Number of smaller scenarios that failed in the same way. */
  readonly shrinks: number;
  /** True if no fault can be removed; false if the run limit was reached or the user interrupted. */
  readonly isMinimal: boolean;
}

export interface ShrinkLimits {
  /** Runs at most; default 500. */
  readonly runs?: number | undefined;
  /** Ends the shrinking, with the smallest scenario so far. */
  readonly signal?: AbortSignal | undefined;
  /** Called for each candidate that fails as the original did. */
  readonly onStep?: ((step: ShrinkStep) => void) | undefined;
  /** Called with each such candidate. */
  readonly onSmaller?: ((draft: Finding["input"]) => void) | undefined;
}

interface FindingOptions extends ShrinkLimits {
  readonly seed: string;
  readonly judge: Judge;
  /** The failure to keep; default the last one of the run. */
  readonly signature?: string | undefined;
  /** Default: the scenario, the seed and the rule. */
  readonly name?: string | undefined;
  /** For a run of a search: the scenario that was searched. */
  readonly searched?: Searched | undefined;
}

/**
 * Shrinks a failed run: its faults first, then its clients and requests. A searched stack keeps its nodes, which a fix may need.
 *
 * @returns `undefined` if the scenario does not fail so.
 */
export async function shrinkFailure(written: LoadedScenario, options: FindingOptions): Promise<Finding | undefined> {
  const { seed, judge, searched, runs: runsMax, signal, onStep } = options;
  const run = async (input: ScenarioInput, stop?: AbortSignal): Promise<Judged | undefined> => {
    const { loaded } = checkScenario(input, written.scenario.catalog);
    return loaded && runJudged(loaded, judge, createRerun(seed, stop));
  };
  const original = await runJudged(written, judge, createRerun(seed));
  const signature = options.signature ?? original.failures.at(-1)?.failure.fingerprint;
  const select = (judged: Judged | undefined): JudgedFailure | undefined =>
    judged?.failures.find(({ failure }) => failure.fingerprint === signature);
  const first = select(original);
  if (first === undefined) return undefined;
  const references = new Map<string, RunResult>();
  /** The failure of a candidate, unless its reference shows that the candidate itself is at fault. */
  const confirm = async (judged: Judged | undefined): Promise<JudgedFailure | undefined> => {
    const same = signal?.aborted === true ? undefined : select(judged);
    const reference = same && judged && searched && createReference(judged.loaded, searched);
    if (judged === undefined || searched === undefined || reference === undefined) return same;
    const key = JSON.stringify(reference.input);
    const result = references.get(key) ?? (await runAlone(reference, { seed, strict: false })).result;
    references.set(key, result);
    return isSound(result, judged.run.result, searched) ? same : undefined;
  };
  let start = written.input;
  let target = first;
  for (const milder of runsMax === 0 || searched === undefined ? [] : listMilder(written, searched)) {
    const same = await confirm(await run(milder, signal));
    if (same !== undefined) {
      start = milder;
      target = same;
    }
    if (same !== undefined || signal?.aborted === true) break;
  }
  const name = options.name ?? shrunkName(written.scenario.name, seed, target.failure.what[0] ?? "");
  let latest = start;
  let shrinks = 0;
  const shrunk = await shrink({
    input: start,
    target: toAttempt(target),
    async attempt(input) {
      const judged = await run(input, signal);
      const same = await confirm(judged);
      if (same?.identity === target.identity) latest = input;
      return judged === undefined ? "invalid" : same === undefined ? "passes" : toAttempt(same);
    },
    ...(runsMax !== undefined && { runsMax }),
    ...(searched && {
      sites: searched.survey.sites.map(({ name }) => name),
      keepsNodes: isServiceStack(searched.template.scenario, searched.survey),
    }),
    ...(signal && { signal }),
    onStep: (step) => {
      shrinks++;
      onStep?.(step);
      options.onSmaller?.(describeDraft(latest, { name, seed }, target));
    },
  });
  let { input } = shrunk;
  if (searched !== undefined) {
    const { result } = ((await run(input)) as Judged).run;
    const strict = withRequiredFaults(input, result);
    const tidy = withOwnSettings(strict, result, searched);
    input = select(await run(tidy))?.identity === target.identity ? tidy : strict;
  }
  const found = { seed, fingerprint: "-", version: toolVersion() };
  const last = (await run(asFound(input, name, found))) as Judged;
  const { thrown, identity } = select(last) ?? target;
  const { result, trace } = last.run;
  const kept = asFound(input, name, { ...found, fingerprint: thrown ? identity : fingerprintOf(result, trace) });
  return {
    input: kept,
    run: { result: { ...result, scenario: kept as RunResult["scenario"] }, trace },
    ...(thrown && { thrown }),
    faultsBefore: written.scenario.faults.length,
    runs: shrunk.runs,
    shrinks,
    isMinimal: shrunk.isMinimal,
  };
}

/** Scenarios without generated faults that may fail in the same way. They name the mildest cause. */
function listMilder({ scenario }: LoadedScenario, searched: Searched): ScenarioInput[] {
  const { faults, explore } = searched.template.scenario;
  if (scenario.faults.length <= faults.length || explore?.without.includes("collisions") === true) return [];
  return listCollisions(searched)
    .filter((input) => !isCrowd(input, searched.template))
    .slice(0, COLLISIONS_TRIED)
    .map(({ plan: _, ...input }) => withEvenLatency(input));
}

interface Judged {
  readonly loaded: LoadedScenario;
  readonly run: Required<FinishedRun>;
  readonly failures: readonly JudgedFailure[];
}

async function runJudged(loaded: LoadedScenario, judge: Judge, rerun: Rerun): Promise<Judged> {
  const run = await rerun(loaded);
  return { loaded, run, failures: (await judge.judge({ ...run, written: () => loaded }, rerun)).failures };
}

function toAttempt({ identity, failure }: JudgedFailure): Attempt {
  return { fingerprint: identity, time: failure.time };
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
function withOwnSettings(input: ScenarioInput, result: RunResult, { template, survey }: Searched): ScenarioInput {
  if (!isServiceStack(template.scenario, survey) || template.input.plan?.vary !== undefined) return input;
  const own = withTimeToSettle(template, survey, measureDisruption(input.faults ?? [], template.scenario.catalog));
  const hasCrashed =
    result.errors !== undefined || result.verdicts.some((one) => one.checker === "no-failed-exit" && one.violation);
  const workload =
    input.workload?.length === own.workload?.length
      ? input.workload?.map((entry, i) => {
          const { key = "" } =
            entry.kind === undefined ? {} : (findWorkload(template.scenario, entry.kind).settling ?? {});
          const kept = Object.entries(entry).filter(([name]) => name !== key);
          return Object.fromEntries([
            ...kept,
            ...Object.entries(own.workload?.[i] ?? {}).filter(([name]) => name === key),
          ]);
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
