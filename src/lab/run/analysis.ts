// The analysis of a run: what judges and measures it by comparing it with further runs. `lab` only has this interface. The catalog has
// the implementation, which is in `src/service`.
import type { TraceListener } from "../../trace/listeners.ts";
import type { RunResult } from "../../results/result.ts";
import type { Trace } from "../../trace/trace.ts";
import type { Checker } from "../checkers/checker.ts";
import type { RunFacts } from "../checkers/facts.ts";
import type { View } from "../checkers/views/views.ts";
import type { LoadedScenario, Scenario } from "../scenario/model.ts";
import type { AssembledRun } from "./assemble.ts";
import type { Measured } from "./expectations.ts";
import type { RunHooks } from "./extension.ts";

declare module "../scenario/model.ts" {
  interface Catalog {
    /** @internal */
    readonly analysis: Analysis;
  }
}

/** What the analysis adds to every catalog. */
export interface Analysis {
  /** Rules that a scenario can name, and that `all` includes. */
  readonly rules: readonly Checker[];
  /** The rule about uncaught errors, which judges every run. It is the last of the catalog. */
  readonly errorRule: Checker;
  /** Further rules that judge every run, and that `all` therefore leaves out. */
  readonly unaskedRules: readonly Checker[];
  /** Rules that judge every run too, unless `skipChecks` declares their damage as intended. */
  readonly damageRules: readonly Checker[];
  /** Creates the rules about calls that a scenario writes out in `checks`. */
  createCallRules(scenario: Scenario): Checker[];
  /** Creates the rules for the key `promises`, which judge the run whatever `checks` lists. */
  createPromiseRules(scenario: Scenario): Checker[];
  /** Joins each run that is given no other. It makes no further runs. */
  readonly extension: AnalysisExtension;
}

/** An extension of which each run has exactly one. It is called before anything else of the run. */
export type AnalysisExtension = (scenario: Scenario) => AnalysisHooks;

export interface AnalysisHooks extends RunHooks {
  /** Further views, which depend on the whole run. */
  listViews(run: RunFacts): readonly View<TraceListener>[];
  /** Called before the first event. From then on the analysis owns the world, and closes it. */
  begin(run: AssembledRun, context: AnalysisContext): RunAnalysis;
}

export interface AnalysisContext {
  readonly seed: string;
  readonly isLive: boolean;
  readonly signal: AbortSignal | undefined;
  /** Present if the run can be made again. The analysis may then assume an answer, and calls this if the answer was wrong. */
  readonly onWrongAssumption: (() => void) | undefined;
}

/** The analysis of one run. The run calls its methods in this order. */
export interface RunAnalysis {
  /** Called after the last event of a run without an error, while its programs are alive. What it throws is an error of the run. */
  goOn(): Promise<void>;
  /** Called when the simulation is over, for whatever reason. */
  onStop(error: RunResult["error"]): void;
  /**
   * Called between the simulation and the verdicts. Rules may consult further runs here.
   *
   * @param loaded  The scenario with its final length.
   */
  conclude(loaded: LoadedScenario, error: RunResult["error"]): Promise<Conclusion>;
  /** Always called last, also after an exception. */
  close(): void;
}

/** What has been measured by the time of the verdicts. */
export interface Conclusion extends Measured {
  /** Adds the final metrics to the result. They come last, because an outage may end only in a long run that follows the verdicts. */
  complete(result: RunResult, trace: Trace | undefined, mask: (text: string) => string): Promise<RunResult>;
}
