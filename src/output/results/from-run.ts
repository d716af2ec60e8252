// One run as a test result.
import { dirname } from "node:path";
import { describeFailure, listStoredCommands } from "../../report/suite/describe-failure.ts";
import type { RunLink } from "../../report/suite/suite-model.ts";
import { findReason } from "../../examine/failure/failure.ts";
import { countRun } from "../../search/sweep/statistics.ts";
import { hasJudged, isInconclusive } from "../../results/findings.ts";
import { formatRepeatLine, replayLine } from "../../results/replay-line.ts";
import type { RunResult } from "../../results/result.ts";
import { formatWarning, labelWarning, listWarnings } from "../../results/warnings.ts";
import { formatStory } from "../console/failure-lines.ts";
import { adviseOnUpdate } from "../console/suite-lines.ts";
import type { ReportedRun } from "../reporter.ts";
import { casesOf } from "./run-cases.ts";
import { listSuiteCases } from "./suite-cases.ts";
import { didFail, type Case, type TestCell, type TestFailure, type TestNote, type TestResult } from "./test-result.ts";

export function fromRun(reported: ReportedRun): TestResult {
  const { result, reportPath, asAccepted } = reported;
  const { seed, digest, scenarioName, source, timing, exitCode } = result;
  const report = reportPath?.endsWith(".html") === true ? reportPath : undefined;
  const stored =
    report === undefined
      ? undefined
      : listStoredCommands(result, { folder: dirname(report), command: replayLine(result) });
  const replay = stored?.command ?? replayLine(result);
  const run = { seed, command: replay, report };
  const verdict = decideCell(result);
  const failure =
    verdict === "failed" ? { ...createFailure(result, run), shrinkCommand: stored?.shrinkCommand } : undefined;
  const statistics = countRun({ place: 0, result, probes: {} });
  return {
    kind: "run",
    scenario: scenarioName,
    file: result.shrunkFrom ?? source?.path,
    seeds: `seed ${seed}`,
    startedAt: timing.startedAt,
    wallMs: timing.wallMs,
    properties: listProperties(reported),
    cases: listCases(reported),
    run: {
      seed,
      replay,
      identity: [result.live === undefined ? `digest ${digest}` : "live run", formatRepeatLine(result)],
      story: exitCode === 0 ? [] : formatStory(result),
      hasJudged: hasJudged(result),
    },
    counts: {
      passed: Number(exitCode === 0),
      failed: Number(verdict === "failed"),
      inconclusive: Number(verdict === "inconclusive"),
      warned: statistics.warned ?? 0,
    },
    cells: [{ ...run, verdict, failure: failure?.id }],
    failures: failure === undefined ? [] : [failure],
    notes: listNotes(result, run),
    statistics,
    doubts: [],
    notices: asAccepted?.notices?.length ? [...asAccepted.notices, ...adviseOnUpdate(asAccepted)] : [],
    warnings: listWarnings(result).map(formatWarning),
    uncovered: [],
  };
}

function listProperties({ result, reportPath }: ReportedRun): TestResult["properties"] {
  const { seed, digest, scenarioName, source, outcome, tool, live } = result;
  const { version } = tool;
  const common = { scenario: source?.path ?? scenarioName, seed, outcome };
  const properties =
    live === undefined
      ? { ...common, digest, version, replay: replayLine(result) }
      : { ...common, live: "true", version };
  return reportPath === undefined ? properties : { ...properties, report: reportPath };
}

function listCases({ result, asAccepted }: ReportedRun): Case[] {
  const { notes = [] } = result;
  const cases = [...casesOf(result), ...(asAccepted === undefined ? [] : listSuiteCases(asAccepted, []))];
  return cases.map((judged) => {
    if (!didFail(judged)) return judged;
    return { ...judged, details: [...judged.details, ...notes.filter((note) => !judged.message.includes(note))] };
  });
}

function decideCell(result: RunResult): TestCell["verdict"] {
  if (result.exitCode === 0) return listWarnings(result).length > 0 ? "warned" : "passed";
  return isInconclusive(result.outcome) ? "inconclusive" : "failed";
}

function createFailure(result: RunResult, run: RunLink): TestFailure {
  const reason = { ...findReason(result), outcome: result.outcome };
  return {
    ...describeFailure(reason, result),
    id: identify(result, reason.what),
    scenarios: [result.scenarioName],
    count: 1,
    run,
  };
}

/** One for each kind of warning, and one for the reason why the run is inconclusive. */
function listNotes(result: RunResult, run: RunLink): TestNote[] {
  const common = { scenario: result.scenarioName, count: 1, run };
  const warned = [...Map.groupBy(listWarnings(result), labelWarning)].flatMap(([label, [first]]): TestNote[] => {
    if (first === undefined) return [];
    return [{ ...common, id: identify(result, ["warned", label]), verdict: "warned", message: formatWarning(first) }];
  });
  if (decideCell(result) !== "inconclusive") return warned;
  const { what, message } = findReason(result);
  return [...warned, { ...common, id: identify(result, ["inconclusive", ...what]), verdict: "inconclusive", message }];
}

/** Runs of one scenario share a failure or a note if the same rules are behind it. Two files may use one name. */
function identify({ source, shrunkFrom, scenarioName }: RunResult, what: readonly string[]): string {
  return JSON.stringify([shrunkFrom ?? source?.path, scenarioName, what]);
}
