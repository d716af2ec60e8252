import type { TraceListener } from "../../trace/listeners.ts";
import type { TraceRecord } from "../../trace/record.ts";
import type { FaultOutcome, Outcome, RunResult } from "../../results/result.ts";
import type { Verdict } from "../../results/verdict.ts";
import { withViolations } from "../../results/violations.ts";
import type { Warning } from "../../results/warning-kinds.ts";
import type { JudgedExpect } from "./state-expectations.ts";

/** Facts that decide the outcome of a run. */
export interface Evidence {
  /** Code of the error that ended the run early. */
  readonly error?: string | undefined;
  /** 130 or 143 when a signal ended the run. */
  readonly signalExit?: number | undefined;
  readonly verdicts: readonly Verdict[];
  readonly expects: readonly JudgedExpect[];
  readonly faults: readonly FaultOutcome[];
  /** Why the run proves less than was asked of it. */
  readonly unproven?: readonly string[];
  readonly warnings?: readonly Warning[];
  /** True if a warning leaves the run inconclusive. */
  readonly isStrict?: boolean;
}

const EXIT_CODES: Readonly<Record<Exclude<Outcome, "interrupted">, number>> = {
  holds: 0,
  violated: 1,
  inconclusive: 3,
  "non-deterministic": 4,
  "inert-fault": 5,
  "internal-error": 70,
};

/** True for the exit code of a run without a verdict. That is no failure. */
export function isUndecidedExit(exitCode: number): boolean {
  return exitCode === EXIT_CODES.inconclusive || exitCode === EXIT_CODES["inert-fault"];
}

/** Which outcome wins when several apply. */
const PRECEDENCE: readonly Outcome[] = [
  "non-deterministic",
  "internal-error",
  "violated",
  "inert-fault",
  "inconclusive",
];

export function decideOutcome(evidence: Evidence): { readonly outcome: Outcome; readonly exitCode: number } {
  const found = new Set<Outcome>();
  if (evidence.error !== undefined) found.add(outcomeOfError(evidence.error));
  if (evidence.verdicts.some((verdict) => verdict.verdict === "violated")) found.add("violated");
  if (evidence.verdicts.some((verdict) => verdict.verdict === "inconclusive")) found.add("inconclusive");
  for (const { outcome, undecided } of evidence.expects)
    if (!outcome.held) found.add(undecided ? "inconclusive" : "violated");
  if (evidence.unproven !== undefined && evidence.unproven.length > 0) found.add("inconclusive");
  if (evidence.isStrict === true && (evidence.warnings ?? []).length > 0) found.add("inconclusive");
  if (evidence.signalExit !== undefined) {
    // An interrupted run proves nothing about later events, but its violations remain.
    const isBroken = evidence.verdicts.some((verdict) => verdict.verdict === "violated");
    return { outcome: isBroken ? "violated" : "interrupted", exitCode: evidence.signalExit };
  }
  // After a limit, expectations and faults never had their time.
  if (LIMITS.includes(evidence.error ?? "")) {
    const outcome = evidence.verdicts.some(({ verdict }) => verdict === "violated") ? "violated" : "inconclusive";
    return { outcome, exitCode: exitCodeOf(outcome) };
  }
  if (evidence.faults.some((fault) => fault.touched === 0 && !fault.optional)) found.add("inert-fault");
  const outcome = PRECEDENCE.find((candidate) => found.has(candidate)) ?? "holds";
  return { outcome, exitCode: exitCodeOf(outcome) };
}

/** Errors for a limit that was reached. The work might have ended a moment later, so they decide nothing. */
const LIMITS = [
  "EVENT_LIMIT",
  "OUT_OF_MEMORY",
  "STARVED",
  "DRAIN_WITHOUT_END",
  "CHILD_WITHOUT_END",
  "CHILD_UNSUPPORTED",
  "TIME_STANDS_STILL",
];

function outcomeOfError(code: string): Outcome {
  if (code === "ESCAPE") return "non-deterministic";
  return LIMITS.includes(code) ? "inconclusive" : "internal-error";
}

export function exitCodeOf(outcome: Outcome): number {
  return outcome === "interrupted" ? 130 : EXIT_CODES[outcome];
}

/** The exit code of several runs together. */
export function worstExitCode(codes: readonly number[]): number {
  return [130, 143, 4, 70, 1, 5, 3].find((code) => codes.includes(code)) ?? 0;
}

/** Counts how operations ended. */
export class OutcomeCounter implements TraceListener {
  readonly triggers = ["complete"];
  ok = 0;
  fail = 0;
  info = 0;

  on(record: TraceRecord): void {
    if (record.kind === "complete") this[record.outcome]++;
  }
}

/** A run whose verdicts prove nothing, for a reason that only further runs have shown. */
export function asInconclusive(result: RunResult, reason: string): RunResult {
  if (result.outcome !== "holds" && result.outcome !== "violated") return result;
  const verdicts = result.verdicts.map((verdict) => withViolations(verdict, [], { verdict: "inconclusive", reason }));
  return { ...result, verdicts, outcome: "inconclusive", exitCode: exitCodeOf("inconclusive") };
}
