// Does a service work as it does without faults? This folder answers that, and joins a run as the one extension of this file.
//
// An example. A worker charges each order that an API has accepted, and its database is down from 2 s to 4 s:
//
// 1. While the run is simulated, views follow its calls. `outages` counts the requests that were not served. `regular` notes each
//    success of work that recurs, and `units` follows the id of each order to its charge.
// 2. The simulation ends, and the worker has not charged anything since 2 s. Is that a failure? The rules in `recovery` ask `runs` for
//    the *baseline*, which is the same scenario without faults. There the worker charges every second.
// 3. They ask for the *long run*, which is the same run continued. The work resumes there at 9 s, so the rules hold.
// 4. The metrics enter the result last, because only the long run has shown the end of the outage.
//
// `calls` has the rules about requests and their effects. `failures` decides whether a fault explains an error or an exit. `tasks`
// follows the promises of a Node.js program, so that `work.ts` can tell which task held a lock. `packs/service.ts` lists the rules.
import { isDeepStrictEqual } from "node:util";
import type { OtherRuns } from "../lab/checkers/other-runs.ts";
import { mayHaveFaults } from "../lab/checkers/stack/views.ts";
import type { AnalysisContext, AnalysisExtension, Conclusion, RunAnalysis } from "../lab/run/analysis.ts";
import type { AssembledRun } from "../lab/run/assemble.ts";
import { hasAuditor, isAuditAlone } from "../lab/scenario/auditor.ts";
import type { LoadedScenario, Scenario } from "../lab/scenario/model.ts";
import { findDamageMetric } from "../results/damage.ts";
import { maskLabels, type Metrics } from "../results/metrics.ts";
import type { RunResult } from "../results/result.ts";
import { maskSecrets } from "../text/secrets/masks.ts";
import { stopHopelessStart } from "./failures/hopeless-start.ts";
import { inferTargets } from "./inferred-targets.ts";
import { outageMeter, type OutageMeter } from "./outages/meter.ts";
import { promiseJudge } from "./promises/promise-rules.ts";
import type { EndedRun } from "./runs/ended-run.ts";
import type { EndedWorld } from "./runs/long-run.ts";
import { OpenWorld } from "./runs/open-world.ts";
import { servingView } from "./serving/serving.ts";
import { workMeter, type WorkMeter } from "./units/work-meter.ts";
import { isService } from "../lab/scenario/services.ts";

export interface ServiceOptions {
  /** Makes the further runs that rules ask for. Without it, they judge by this run alone. */
  readonly createOtherRuns?: ((run: EndedRun) => OtherRuns) | undefined;
  /** {@link OtherRuns.confirmedRules} */
  readonly confirmedRules?: readonly string[] | undefined;
  /** Lost and repeated work that an earlier timing of the same incident has shown. It needs no second control run, nor the whole wait. */
  readonly confirmedCounts?: RunResult["workCounts"];
  /** The run matters only if it breaks this rule. Once it is clear that it does not, no rule gets a further run. */
  readonly soughtRule?: string | undefined;
  /** Called at the end of a run without an error, while its programs are still alive. */
  readonly atEnd?: (world: EndedWorld) => Promise<void>;
  /** Lets the world of the run that is being judged stay open beside this one. */
  readonly isBaseline?: boolean;
}

/** The extension that measures a run, and lets its rules consult further runs. */
export function analyseService(options: ServiceOptions = {}): AnalysisExtension {
  return (scenario) => {
    OpenWorld.closeIdle({ mayWait: options.isBaseline === true });
    const targets = inferTargets(scenario);
    const starts = stopHopelessStart(scenario);
    return {
      ...starts,
      views: [...(targets.views ?? []), ...(starts.views ?? [])],
      connect(steering) {
        targets.connect?.(steering);
        starts.connect?.(steering);
      },
      listViews: (run) => [
        ...(mayHaveFaults(run) ? [outageMeter, workMeter] : []),
        ...(hasAuditor(scenario) ? [promiseJudge] : []),
      ],
      begin: (run, context) => new ServiceAnalysis(run, scenario, { ...options, ...context }),
    };
  };
}

class ServiceAnalysis implements RunAnalysis {
  readonly #run: AssembledRun;
  readonly #options: ServiceOptions & AnalysisContext;
  readonly #world: OpenWorld;
  /** Absent if the rules judge by this run alone. */
  readonly #createOtherRuns: ServiceOptions["createOtherRuns"];
  readonly #hasServices: boolean;
  /** Absent in a run that can have no fault. */
  readonly #meters: { readonly outage: OutageMeter; readonly work: WorkMeter } | undefined;

  constructor(run: AssembledRun, scenario: Scenario, options: ServiceOptions & AnalysisContext) {
    const { checkers, facts } = run;
    this.#run = run;
    this.#options = options;
    this.#hasServices = scenario.nodes.some(isService);
    // Programs that are no files may share variables with a test, which a further run would change.
    const hasFiles = this.#hasServices || scenario.nodes.some(({ command }) => command !== undefined);
    const hasModules = scenario.workload.some(({ client }) => client !== undefined);
    const isOfServers = hasModules && !scenario.nodes.some(({ program }) => scenario.catalog.code.program.has(program));
    this.#createOtherRuns = hasFiles || isOfServers ? options.createOtherRuns : undefined;
    this.#meters = mayHaveFaults(facts)
      ? { outage: checkers.read(outageMeter), work: checkers.read(workMeter) }
      : undefined;
    this.#world = new OpenWorld(run, scenario, {
      signal: options.signal,
      mayAssume: this.#hasServices && this.#createOtherRuns !== undefined && options.onWrongAssumption !== undefined,
      goesOn: options.atEnd !== undefined,
    });
  }

  async goOn(): Promise<void> {
    await this.#options.atEnd?.(this.#world);
  }

  onStop(error: RunResult["error"]): void {
    if (error === undefined) this.#world.onEnd();
    else this.#world.close();
  }

  async conclude(loaded: LoadedScenario, error: RunResult["error"]): Promise<Conclusion> {
    const { signal, isBaseline = false } = this.#options;
    if (error === undefined && signal?.aborted !== true) await this.#consultOtherRuns(loaded);
    if (!this.#world.hasAssumption) this.#world.close();
    if (isBaseline) OpenWorld.closeIdle({ mayWait: error === undefined });

    const { outage, work } = this.#meters ?? {};
    const measure = outage?.read(this.#run.kernel.now);
    const countWork = work?.read(this.#run.kernel.now);
    const serving = outage?.readServing(this.#run.kernel.now);
    // A cluster without an overlap has no such metric, but a limit on it needs a value.
    const needsZero = serving?.hasWrites === true && loaded.scenario.expect.some(({ metric }) => metric === "overlap");
    const readMetrics = (): Metrics => ({ ...measure?.(), ...countWork?.().metrics });
    const metrics = readMetrics();
    // A limit is judged before the world goes on. Its verdict stands if the longer run leaves its metric as it is.
    const readLimited = (all: Metrics): unknown => loaded.scenario.expect.map(({ metric = "" }) => all[metric]);
    const limited = structuredClone(readLimited(metrics));
    return {
      metrics: { ...(needsZero && { overlap: { value: 0, unit: "us" } }), ...metrics },
      hasFaults: outage?.hasFaults === true,
      countSkipped: outage && ((span) => outage.countSkipped(span)),
      complete: async (judged, trace, mask) => {
        let result = judged;
        if (this.#world.hasAssumption) {
          // Open tasks and waits would still change while the world goes on.
          if (trace?.origins !== undefined) trace.origins = structuredClone(trace.origins);
          const holds = (await this.#world.checkAssumption()) && isDeepStrictEqual(readLimited(readMetrics()), limited);
          if (!holds) this.#options.onWrongAssumption?.();
          result = { ...result, verdicts: this.#run.checkers.addLateFacts(result.verdicts, mask) };
        }
        const counted = countWork?.();
        result = withMetrics(result, { ...measure?.(trace?.annotations), ...counted?.metrics }, mask);
        if (outage !== undefined && result.faults.length > 0 && result.metrics?.["downtime"] === undefined)
          result = { ...result, unmeasured: { downtime: mask(maskSecrets(outage.explainMissingDowntime())) } };
        return withWorkCounts(result, counted?.counts, mask);
      },
    };
  }

  close(): void {
    this.#world.close();
  }

  async #consultOtherRuns(loaded: LoadedScenario): Promise<void> {
    if (this.#createOtherRuns === undefined) return;
    const run = this.#run;
    const { seed, isLive, signal, confirmedRules } = this.#options;
    // The rules about damage read the meters, which consult their runs last.
    const soughtRule = findDamageMetric(this.#options.soughtRule ?? "") ? undefined : this.#options.soughtRule;
    const { scenario } = loaded;
    const endTime = run.kernel.now;
    const others = this.#createOtherRuns({
      loaded: { ...loaded, scenario: { ...scenario, faults: [...scenario.faults, ...run.addedFaults] } },
      seed,
      digest: run.trace.digest(),
      endTime,
      recordCount: run.trace.count,
      files: run.files.all,
      isLive,
      signal,
      confirmedRules,
      readTasks: () => run.code?.readTasks(),
      assume: (check) => this.#world.assume(check),
    });
    if (hasAuditor(scenario) && !isLive) await run.checkers.read(promiseJudge).consult(others);
    if (isAuditAlone(scenario)) return;
    if (soughtRule === undefined && !isLive && this.#meters?.outage.hasFaults === true) {
      const needsMetrics = scenario.expect.some(({ metric }) => metric === "failover");
      await run.checkers.read(servingView).consult(others, { needsMetrics });
    }
    if (!this.#hasServices) return;
    // A saved finding is judged for the rules that it names, and a trial for the one that it seeks.
    const { fingerprint = "", rule = "", failures = [] } = scenario.found ?? {};
    const wanted = [fingerprint, rule, ...failures, soughtRule ?? "", ...(confirmedRules ?? [])];
    await run.checkers.consult(others, endTime, {
      soughtRule,
      mayStayOpen: (name) => scenario.judgeAll !== true && !wanted.some((text) => text.startsWith(name)),
      isJudgedLater: (name) => findDamageMetric(name) !== undefined,
    });
    if (soughtRule !== undefined) return;
    await this.#meters?.outage.consult(others);
    const hasFailed = run.checkers.hasFailed();
    const { confirmedCounts = [] } = this.#options;
    await this.#meters?.work.consult(others, { endTime, hasFailed, confirmedCounts });
  }
}

function withMetrics(result: RunResult, metrics: Metrics, mask: (text: string) => string): RunResult {
  const masked = maskLabels({ ...metrics, ...result.metrics }, (text) => mask(maskSecrets(text)));
  return Object.keys(masked).length === 0 ? result : { ...result, metrics: masked };
}

function withWorkCounts(result: RunResult, counts: RunResult["workCounts"], mask: (text: string) => string): RunResult {
  const workCounts = counts?.map(({ metric, work, text, check, example, hasLateUnit }) => ({
    metric,
    ...(work !== undefined && { work: mask(maskSecrets(work)) }),
    ...(hasLateUnit && { hasLateUnit }),
    text: mask(maskSecrets(text)),
    ...(check !== undefined && { check: mask(maskSecrets(check)) }),
    ...(example !== undefined && { example: mask(maskSecrets(example)) }),
  }));
  return workCounts === undefined ? result : { ...result, workCounts };
}
