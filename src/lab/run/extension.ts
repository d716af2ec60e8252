// The one way in which a feature takes part in a run. The run calls each hook of each extension, in the order of this file.
//
// A run may go on after its verdicts, to see whether its work comes back. The listeners and the observer of an extension see nothing of
// that. Views do, so an extension reads them in `review` at the latest.
import type { SimWorld } from "../../sim/world.ts";
import type { FaultRun } from "../../sim/faults/schedule.ts";
import type { CallPlace } from "../../sim/faults/trigger.ts";
import type { Kernel } from "../../sim/kernel/kernel.ts";
import type { VariableWatcher } from "../../sim/node/api/variable-watcher.ts";
import type { ProcessWatcher } from "../../sim/node/api/process-watcher.ts";
import type { Step } from "../../trace/calls/step.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { FaultOutcome, RunResult } from "../../results/result.ts";
import type { FollowedTasks } from "../../trace/tasks/steps.ts";
import type { TraceWriter } from "../../trace/trace-writer.ts";
import type { Trace } from "../../trace/trace.ts";
import type { Verdict } from "../../results/verdict.ts";
import type { Warning } from "../../results/warning-kinds.ts";
import type { Checker } from "../checkers/checker.ts";
import type { CheckerSet } from "../checkers/checker-set.ts";
import type { View } from "../checkers/views/views.ts";
import type { LoadedScenario, Scenario, FaultInput } from "../scenario/model.ts";
import type { ScriptPlayer } from "../stack/script-player.ts";
import type { Readiness } from "../stack/start-order.ts";
import type { RunFiles } from "./files-of-run.ts";
import type { Machines } from "./machines.ts";
import type { JudgedExpect } from "./state-expectations.ts";
import type { Micros } from "../../trace/record.ts";
import type { Property } from "../../results/properties.ts";

/** Called before each run, also before a repetition of a starved one, so state in the hooks belongs to one run. */
export type RunExtension = (scenario: Scenario) => RunHooks | Promise<RunHooks>;

export interface RunHooks {
  /** True if it calls {@link Steering.addFault}. Rules then prepare for faults that the scenario does not list. */
  readonly addsFaults?: boolean;
  /** Views that it reads from the rules, whether or not a rule needs them. */
  readonly views?: readonly View<TraceListener>[];
  /** Receive records at the same time as the rules, which may be in batches. */
  readonly listeners?: readonly TraceListener[];
  /** Replaces programs before any machine exists. */
  changeMachines?(machines: Machines): Machines;
  /** Replaces a rule before it sees any record. */
  changeRule?(rule: Checker): Checker;
  /** Follows the code of programs. At most one extension of a run may have this hook. */
  watchCode?(parts: { readonly trace: TraceWriter; readonly checkers: CheckerSet }): CodeObserver;
  /** Reads the variables of Node.js programs. */
  readonly variableWatcher?: VariableWatcher;
  /** Called before the first event. */
  connect?(steering: Steering): void;
  /** Called after the last event, if it has decided the length of the run. @returns the scenario with that length. */
  rewrite?(endTime: Micros, loaded: LoadedScenario): LoadedScenario;
  /** Called after the last event. Each extension receives the findings of the one before it. */
  review?(findings: RunFindings, run: EndedRun): RunFindings;
  /** Called with the finished result, if the run kept its records. */
  annotate?(trace: Trace, result: RunResult): void;
}

export interface CodeObserver {
  readonly watcher: ProcessWatcher;
  /** Called in the event of the step at which a fault is to start. */
  readonly onFaultStep: (fault: string, step: Step, place: CallPlace | undefined) => void;
  /** The steps so far, if it has followed all of them. */
  readTasks(): FollowedTasks | undefined;
  /** Called before the run goes on beyond its verdicts. */
  stop(): void;
}

/** Access to a run while it is under way. */
export interface Steering {
  /** The real files that the run has used so far. */
  readonly files: Pick<RunFiles, "data" | "all">;
  readonly cluster: SimWorld;
  readonly faults: Pick<
    FaultRun,
    "observe" | "areOver" | "arePlayed" | "areStopped" | "startNoMore" | "stopAll" | "expectMore" | "expectCalls"
  >;
  /** {@link FaultRun.add}, and the rules learn of the fault. @param written  The same fault as a scenario would have it. */
  readonly addFault: (spec: Parameters<FaultRun["add"]>[0], written?: FaultInput) => ReturnType<FaultRun["add"]>;
  /** @internal The written forms that {@link addFault} has been given. */
  readonly writtenFaults: readonly FaultInput[];
  /** The rules that the run has broken so far. Those that need its end, such as the final reads, are not among them. */
  readonly listViolated: (only?: string) => readonly string[];
  /** {@link CheckerSet.isWaiting} */
  readonly isRuleWaiting: (since: Micros) => boolean;
  /** Returns one of the extension's {@link RunHooks.views}. */
  readonly readView: CheckerSet["read"];
  /** True once each group with an operator has had its `setup`. */
  readonly isFounded: () => boolean;
  readonly readiness: Readiness;
  /** Present if the scenario has the key `script`. */
  readonly script?: ScriptPlayer | undefined;
}

/** The judgement of a run, before its outcome is decided. */
export interface RunFindings {
  readonly properties?: readonly Property[];
  readonly verdicts: readonly Verdict[];
  readonly expects: readonly JudgedExpect[];
  readonly faults: readonly FaultOutcome[];
  /** Reasons why the run proves less than was asked of it. Any of them leaves it undecided. */
  readonly unproven: readonly string[];
  /** Patterns of `observe` that no line matched. */
  readonly unmatched: readonly string[];
  /** What weakens a pass, apart from the warnings of rules, which are in their verdicts. */
  readonly warnings: readonly Warning[];
  /** Plain information, which never changes the outcome. */
  readonly notes: readonly string[];
}

export interface EndedRun {
  readonly loaded: LoadedScenario;
  readonly kernel: Kernel;
  readonly cluster: SimWorld;
  /** The hashes of the files that its programs have loaded, by their paths. */
  readonly files: Readonly<Record<string, string>>;
  /** Masks its secrets. */
  readonly mask?: ((text: string) => string) | undefined;
  /** When the faults were stopped for the final checks, if they were. */
  readonly settledAt?: Micros | undefined;
}

export function addNotes(findings: RunFindings, notes: readonly string[]): RunFindings {
  return { ...findings, notes: [...findings.notes, ...notes] };
}

export function addWarnings(findings: RunFindings, warnings: readonly Warning[]): RunFindings {
  return { ...findings, warnings: [...findings.warnings, ...warnings] };
}
