// The end of a run: its extensions review what the rules found, and the result is put together.
import type { Plain } from "../../data/plain.ts";
import { RECORD_KINDS } from "../../trace/record.ts";
import { RESULT_VERSION, type RunResult } from "../../results/result.ts";
import type { LoadedScenario } from "../scenario/model.ts";
import type { AssembledRun } from "./assemble.ts";
import { listUnjudgedRules } from "./checks.ts";
import type { RunFindings } from "./extension.ts";
import { decideOutcome } from "./outcome.ts";
import { describeRealMachine } from "./real-machine.ts";
import { errorOutcomes } from "./program-errors.ts";
import { toolVersion } from "./tool-version.ts";
import { fillWarningFields } from "./warnings.ts";
import { warnIfUnchecked } from "./missing-evidence.ts";
import { collectRuleWarnings } from "../../results/warnings.ts";
import { listViolations } from "../../results/violations.ts";
import type { Measured } from "./expectations.ts";

export interface RunEnding {
  readonly seed: string;
  /** The error that ended the run early. */
  readonly error: RunResult["error"];
  /** 130 or 143 if a signal ended it. */
  readonly signalExit: number | undefined;
  readonly timing: RunResult["timing"];
  /** What the analysis has measured, for the limits of `expect`. */
  readonly measured: Measured;
}

export function createResult(run: AssembledRun, loaded: LoadedScenario, ending: RunEnding): RunResult {
  const { seed, error, signalExit, timing } = ending;
  const endTime = run.kernel.now;
  const judged = run.checkers.finish(endTime);
  const metrics = run.readAddedMetrics(endTime);
  const measured = { ...ending.measured, metrics: { ...ending.measured.metrics, ...metrics } };
  const findings = collectFindings(run, loaded, { verdicts: judged, measured });
  const { verdicts, expects, faults, unmatched } = findings;
  const isWhole = error === undefined && signalExit === undefined;
  const unproven = isWhole ? findings.unproven : [];
  const errors = errorOutcomes(
    run.cluster.errors,
    new Set(listViolations({ verdicts }).map(({ violation }) => violation.record)),
  );
  const warnings = [
    ...collectRuleWarnings(verdicts, run.nodes),
    ...findings.warnings,
    ...(isWhole ? warnIfUnchecked(findings, loaded) : []),
  ];
  const dataFiles = run.files.data;
  const isStrict = loaded.scenario.strict === true;
  const evidence = { error: error?.code, signalExit, verdicts, expects, faults, unproven, warnings, isStrict };
  const { outcome, exitCode } = decideOutcome(evidence);
  return {
    schema: RESULT_VERSION,
    tool: { name: "faultline", version: toolVersion() },
    nodeVersion: process.version,
    ...(run.nodes.some(({ software }) => software !== undefined) ? { machine: describeRealMachine() } : {}),
    scenario: loaded.input as Plain,
    scenarioName: loaded.scenario.name,
    ...(loaded.source === undefined ? {} : { source: loaded.source }),
    seed,
    nodes: run.nodes,
    ...(run.files.isEmpty ? {} : { files: run.files.all, readyTimes: listReadyTimes(run) }),
    ...(dataFiles.length === 0 ? {} : { dataFiles }),
    faults,
    verdicts: [...verdicts, ...listUnjudgedRules(loaded.scenario)],
    expects: expects.map((judged) => judged.outcome),
    ...(findings.properties?.[0] !== undefined && { properties: findings.properties }),
    ...(errors.length === 0 ? {} : { errors }),
    ...(unproven.length === 0 ? {} : { unproven }),
    ...(unmatched.length === 0 ? {} : { unmatched }),
    ...fillWarningFields(warnings, findings.notes),
    ...run.story.finish(endTime),
    ...(Object.keys(metrics).length > 0 && { metrics }),
    digest: run.trace.digest(),
    endTime,
    counts: countRecords(run),
    outcome,
    exitCode,
    ...(error === undefined ? {} : { error }),
    timing,
  };
}

function listReadyTimes({ listenTimes, services, stack }: AssembledRun): NonNullable<RunResult["readyTimes"]> {
  return Object.fromEntries(
    services.map((id) => {
      const first = stack.readiness.times.get(id);
      const later = (listenTimes.get(id) ?? []).filter((time) => time > (first ?? -1));
      return [id, first === undefined ? later : [first, ...later]];
    }),
  );
}

function collectFindings(
  run: AssembledRun,
  loaded: LoadedScenario,
  { verdicts, measured }: Pick<RunFindings, "verdicts"> & { readonly measured: Measured },
): RunFindings {
  const { kernel, cluster } = run;
  let findings: RunFindings = {
    verdicts,
    expects: run.expects.finish(kernel.now, measured),
    faults: run.faults.outcomes(),
    unproven: [],
    unmatched: [],
    warnings: run.stack.listWarnings(),
    notes: [],
  };
  const ended = { loaded, kernel, cluster, files: run.files.all, mask: run.facts.mask, settledAt: run.stack.settledAt };
  for (const hook of run.hooks) findings = hook.review?.(findings, ended) ?? findings;
  // A stack that never started explains everything else that is missing.
  const unfinished = run.stack.describeUnfinished();
  return unfinished.length > 0 ? { ...findings, unproven: unfinished } : findings;
}

function countRecords(run: AssembledRun): RunResult["counts"] {
  const { trace, kernel, outcomes } = run;
  const of = (kind: (typeof RECORD_KINDS)[number]): number => trace.counts[RECORD_KINDS.indexOf(kind)] as number;
  return {
    records: trace.count,
    events: kernel.events,
    sent: of("sent"),
    delivered: of("delivered"),
    dropped: of("dropped"),
    operations: of("invoke"),
    ok: outcomes.ok,
    fail: outcomes.fail,
    info: outcomes.info,
  };
}
