// The related runs that go on beyond the end of their scenario: the long run, its control, and the control that all seeds share.
import { isDeepStrictEqual } from "node:util";
import type { Probe, ProbeResult } from "../../lab/checkers/other-runs.ts";
import type { RunHooks } from "../../lab/run/extension.ts";
import {
  continueRun,
  resumeClients,
  SharedWorldError,
  type ContinuedRun,
  type EndedWorld,
} from "../../service/runs/long-run.ts";
import { analyseService } from "../../service/analyse-service.ts";
import type { EndedRun } from "../../service/runs/ended-run.ts";
import type { runReliably } from "../../lab/run/run-reliably.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { KernelError } from "../../sim/kernel/kernel.ts";
import type { Micros } from "../../trace/record.ts";
import {
  createBaselineInput,
  createControl,
  createStaggeredInput,
  loadBaseline,
} from "../../service/runs/related-scenarios.ts";
import type { RunCache } from "./run-cache.ts";
import type { Purpose } from "../../lab/run/simulations.ts";

const SHARED_SEED = "control";
const OF_SEED = {};
const SHARED = { sharedAs: "shared control" };
const INVALID = { problem: "the scenario is invalid without its faults" };

interface LongRunOptions extends Pick<RunHooks, "connect"> {
  readonly purpose: Purpose;
  readonly seed: string;
  /** That which it must have at its ordinary end. */
  readonly digest?: string;
}

export class LongRuns {
  readonly #run: EndedRun;
  readonly #cache: RunCache;
  readonly #start: typeof runReliably;

  constructor(run: EndedRun, cache: RunCache, start: typeof runReliably) {
    this.#start = start;
    this.#run = run;
    this.#cache = cache;
  }

  async probeOwn<Value>(
    probe: Probe<Value>,
    likely: Value | undefined,
    confirm = (value: Value): boolean => isDeepStrictEqual(value, likely),
  ): Promise<ProbeResult<Value>> {
    const { loaded, seed, digest, endTime, isLive, assume } = this.#run;
    if (isLive) return { problem: "a live run cannot be repeated" };
    if (loaded.scenario.script?.some(({ fails }) => fails === true)) return { problem: "the script failed" };
    const name = JSON.stringify([probe.name, probe.rest, seed, digest, endTime, createBaselineInput(loaded)]);
    const { loadGoesOnAt } = probe;
    if (loadGoesOnAt !== undefined) {
      const connect: RunHooks["connect"] = (steering) => {
        resumeClients({ scenario: loaded.scenario, steering }, loadGoesOnAt);
        steering.cluster.kernel.endAt(endTime);
      };
      return this.#cache.get(OF_SEED, name, () =>
        this.#simulate(loaded, probe, { purpose: "long run", seed, connect }),
      );
    }
    const find = (run?: ContinuedRun): Promise<ProbeResult<Value>> =>
      this.#cache.get(OF_SEED, name, () =>
        run === undefined ? this.#simulate(loaded, probe, { purpose: "long run", seed, digest }) : run.carryOut(probe),
      );
    const check = (run: ContinuedRun | undefined): Promise<boolean> =>
      find(run).then(({ value }) => value !== undefined && confirm(value), askForRepetition);
    const isUnknown = this.#cache.peek(OF_SEED, name) === undefined;
    return likely !== undefined && isUnknown && assume?.(check) === true ? { value: likely } : find();
  }

  probeControl<Value>(probe: Probe<Value>): Promise<ProbeResult<Value>> {
    const { loaded, seed, digest } = this.#run;
    const name = JSON.stringify(["control", probe.name, seed, digest, createBaselineInput(loaded)]);
    return this.#cache.get(OF_SEED, name, () =>
      this.#simulate(createControl(loaded), probe, { purpose: "control", seed }),
    );
  }

  probeShared<Value>(probe: Probe<Value>, period: Micros): Promise<ProbeResult<Value>> {
    const { loaded } = this.#run;
    return this.#cache.get(SHARED, this.#nameShared(probe, period), async () => {
      const staggered = loadBaseline(loaded, createStaggeredInput(loaded, period));
      return staggered === undefined
        ? INVALID
        : this.#simulate(staggered, probe, { purpose: "shared control", seed: SHARED_SEED });
    });
  }

  peekShared<Value>(probe: Probe<Value>, period: Micros): Value | undefined {
    return (this.#cache.peek(SHARED, this.#nameShared(probe, period)) as ProbeResult<Value> | undefined)?.value;
  }

  #nameShared({ name }: Probe<unknown>, period: Micros): string {
    return JSON.stringify([name, createStaggeredInput(this.#run.loaded, period)]);
  }

  /** Makes a run without rules, and continues it. */
  async #simulate<Value>(
    loaded: LoadedScenario,
    probe: Probe<Value>,
    { purpose, seed, digest, connect }: LongRunOptions,
  ): Promise<ProbeResult<Value>> {
    let found: ProbeResult<Value> | undefined;
    const atEnd = async (world: EndedWorld): Promise<void> => {
      const isSame = digest === undefined || world.steering.cluster.trace.digest() === digest;
      found = isSame ? await continueRun(world, probe) : { problem: "a repetition of the run had another digest" };
    };
    const hooks: RunHooks = {
      views: probe.views,
      ...(connect && { connect }),
      changeRule: (rule) => ({ ...rule, premises: () => "another run is being judged" }),
    };
    const { signal } = this.#run;
    try {
      const analysis = analyseService({ atEnd });
      const options = { purpose, seed, strict: false, extensions: [() => hooks], analysis, ...(signal && { signal }) };
      const { error } = (await this.#start(loaded, options)).result;
      if (found !== undefined && error === undefined) return found;
      return { problem: `a further run ended with the error ${error?.code ?? "INTERNAL"}` };
    } catch (error) {
      if (error instanceof ScenarioError) return INVALID;
      throw error;
    }
  }
}

/** A repeated long run gets more real time, and a world of its own. */
function askForRepetition(error: unknown): false {
  if (error instanceof SharedWorldError || (error instanceof KernelError && error.code === "STARVED")) return false;
  throw error;
}
