// The verdict and the cost of one timing.
import { readAccount } from "../../results/account.ts";
import { adviseOnListing } from "../../lab/run/listed-rules.ts";
import { asChecked } from "../../lab/run/warnings.ts";
import { createMask } from "../../catalog/find-secrets.ts";
import { formatMeasurement, INCIDENT_COUNTS, maskLabels, type Metrics } from "../../results/metrics.ts";
import type { RunResult } from "../../results/result.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import { formatWarning, labelWarning, listWarnings } from "../../results/warnings.ts";
import { findReason } from "../../examine/failure/failure.ts";
import type { IncidentCost, IncidentOutcome } from "../../runner/failures/incident-outcome.ts";
import { showsBug } from "../../runner/failures/judges.ts";
import type { Trial } from "../../runner/failures/trial.ts";
import { findMissingEvidence } from "./evidence.ts";
import { quoteFailure, type IncidentBase } from "./incident-base.ts";
import type { IncidentRun } from "./incident-run.ts";
import type { Incident } from "./incident.ts";
import { adviseOnIncident } from "./remedy.ts";
import { describeOverlap } from "../../results/cost-words.ts";
import { hasTwoLeaders, NO_SPLIT_BRAIN } from "../../results/damage.ts";
import { isPromiseRule } from "../../results/promises.ts";
import { keepUserVisibleWork } from "./user-visible-work.ts";
import { listTestedFaults } from "../../lab/scenario/start-order.ts";
import { WORK_METRICS } from "../../results/work-counts.ts";
import { blameClients, hasAnomaly } from "../../examine/without.ts";
import { CRASH_RULES } from "../../results/findings.ts";
import { describeViolation } from "../../results/headline.ts";
import { ASSERTIONS_HOLD } from "../../results/properties.ts";
import { listViolations } from "../../results/violations.ts";
import { mayFailByLoad } from "./load-control.ts";

type Judged = Pick<IncidentOutcome, "verdict" | "reason">;

const UNIT_METRICS = ["lost", "repeated", "delay", "extra-delay"];

/** The work came back only in a longer run, or the rules of the scenario leave it open. */
function describeNotBack({ abnormal: [first] = [] }: IncidentCost): Judged {
  const reason = "no rule failed, but the service was not back to normal in time";
  return { verdict: "warned", reason: first === undefined ? reason : `${reason}: ${maskSecrets(first)}` };
}

/** Each kind of work has succeeded again, but one may still lack a share, such as the calls of one replica. */
function judgeRecovery({ recovery }: Metrics): Judged {
  const [work] = Object.entries(recovery?.byWork ?? {}).find(([, { isOpen }]) => isOpen) ?? [];
  if (work === undefined) return { verdict: "passed" };
  return { verdict: "warned", reason: `no rule failed, but ${work} had not fully come back when the run ended` };
}

/** @param subject  Absent for the faults that a scenario lists itself. */
export function judgeTiming(
  run: IncidentRun,
  subject?: { readonly base: IncidentBase; readonly incident: Incident },
): IncidentOutcome {
  const { trial, cost, chart, faultIds } = run;
  const result = subject === undefined ? trial.result : asChecked(trial.result);
  const { seed } = result;
  const judged = judgeResult(result, subject?.base.survey.service?.warnings ?? []);
  const gap = judged.verdict === "failed" ? undefined : findMissingEvidence({ ...run, result }, subject?.incident);
  // A run that is inconclusive by itself has the better reason, unless a built-in incident had nothing to act on.
  const isIdle = gap?.verdict === "not-exercised" && subject !== undefined && result.outcome !== "inert-fault";
  if (gap !== undefined && (judged.verdict !== "inconclusive" || isIdle)) return { ...gap, seed };
  // The result has followed a long outage to its end, but it also counts the faults that the scenario lists.
  const isAlone = result.faults.every(({ id }) => faultIds.includes(id));
  const mask = createMask({ result });
  const own = cost.metrics && maskLabels(cost.metrics, (text) => mask(maskSecrets(text)));
  const { unserved } = own ?? {};
  const whole: Metrics = { ...result.metrics, ...(unserved?.isOpen && { unserved }) };
  const ofUnits = Object.entries(whole).filter(([metric]) => UNIT_METRICS.includes(metric));
  // The metrics of components cover the whole run. A late start does not disturb them, but a listed fault would.
  const ofComponents =
    listTestedFaults(subject?.base.template.input ?? {}).length > 0
      ? []
      : Object.entries(whole).filter(([, own]) => own?.measuredBy);
  const all = isAlone ? whole : { ...(own ?? whole), ...Object.fromEntries([...ofUnits, ...ofComponents]) };
  const hidden = Object.entries(own ?? {}).filter(([metric]) => metric in INCIDENT_COUNTS);
  const felt = keepUserVisibleWork({ ...Object.fromEntries(hidden), ...all });
  const metrics = subject?.incident.ways === undefined ? dropMissedOverlap(felt, result) : keepCounts(felt);
  const { workCounts } = result;
  // Breaks of single calls follow each other, so their backlog may take any time to drain.
  const isLate = cost.abnormalFor !== undefined && subject?.incident.ways === undefined;
  const ofRules = judged.verdict === "passed" ? (isLate ? describeNotBack(cost) : judgeRecovery(metrics)) : judged;
  const ofLeaders = withTwoLeaders(ofRules, result);
  const verdict = run.doubt === undefined ? ofLeaders : withDoubt(ofLeaders, run.doubt);
  const isEarlyFailure = verdict.verdict === "failed" && run.isEarlyFailure === true;
  const needsAdvice = (verdict.verdict === "failed" || verdict.verdict === "warned") && !isEarlyFailure;
  const listing =
    subject && verdict.verdict === "inconclusive" ? adviseOnListing(subject.base.loaded, result) : undefined;
  const advice = subject && needsAdvice ? adviseOnIncident(subject.incident, result) : [listing ?? []].flat();
  const details = {
    ...(workCounts && { workCounts }),
    ...(chart && { chart }),
  };
  const advised = { ...verdict, ...(advice.length > 0 && { advice }), ...(isEarlyFailure && { isEarlyFailure }) };
  if (cost.storm !== undefined) return { ...advised, storm: cost.storm, seed };
  return { ...advised, ...cost, metrics, ...details, seed };
}

/** The cost in time of single breaks depends on their number, their order and luck. */
function keepCounts(metrics: Metrics): Metrics {
  const isCount = (metric: string): boolean => WORK_METRICS.includes(metric) || metric in INCIDENT_COUNTS;
  return Object.fromEntries(Object.entries(metrics).filter(([metric]) => isCount(metric)));
}

/** `overlap` needs two replicas that each keep the rhythm. If a rule has found two leaders in another way, a zero would be false. */
function dropMissedOverlap(metrics: Metrics, { verdicts }: RunResult): Metrics {
  const { overlap, ...others } = metrics;
  const isDoubled = verdicts.some(({ violation }) => violation?.facts?.isDoubling === true);
  return isDoubled && overlap?.value === 0 ? others : metrics;
}

/** A failure says for how long two nodes led. */
function withTwoLeaders(judged: Judged, result: RunResult): Judged {
  const { verdict, reason = "" } = judged;
  const { overlap, "two-writers": fences } = result.metrics ?? {};
  if (verdict !== "failed" || reason.includes("open fences")) return judged;
  if (readAccount(result)?.main.checker === NO_SPLIT_BRAIN && overlap !== undefined)
    return { verdict, reason: describeOverlap(overlap) };
  if (overlap !== undefined && hasTwoLeaders(result)) return withDoubt(judged, describeOverlap(overlap));
  const hasOldEpoch = readAccount(result)?.main.violation.facts?.["otherEpoch"] !== undefined;
  if (fences === undefined || fences.value === 0 || !hasOldEpoch) return judged;
  return { verdict, reason: `${reason}, for ${formatMeasurement(fences)}` };
}

/** Beside a failure or another warning, a doubt is the likely cause. */
function withDoubt({ verdict, reason }: Judged, text: string): Judged {
  if (verdict === "passed") return { verdict: "warned", reason: text };
  if (verdict === "warned") return { verdict, reason: `${text}; ${reason ?? ""}` };
  return { verdict, reason: `${reason?.replace(/\.$/, "") ?? ""}; ${text}` };
}

/** A crash or a broken assertion is no symptom of the main failure, so the row names one too. */
function withOwnWords(reason: string, result: RunResult): string {
  const main = readAccount(result)?.main;
  const other = listViolations(result).find(
    ({ rule, violation }) => [...CRASH_RULES, ASSERTIONS_HOLD].includes(rule) && violation !== main?.violation,
  );
  const verdict = result.verdicts.find(({ checker }) => checker === other?.rule);
  if (other === undefined || verdict === undefined) return reason;
  return `${reason.replace(/\.$/, "")}. Also: ${describeViolation({ ...verdict, violation: other.violation }, result)}`;
}

/** @param usualWarnings  Those that the scenario has without faults too, which say nothing about an incident. */
export function judgeResult(result: RunResult, usualWarnings: readonly string[]): Judged {
  const { message, headline = message, rule } = findReason(result);
  // The headline of a broken promise does not name the write.
  const reason = isPromiseRule(rule) ? message : headline;
  if (showsBug(result)) return { verdict: "failed", reason: maskSecrets(withOwnWords(reason, result)) };
  // In a strict run, a warning alone gives such an exit code.
  if (result.exitCode !== 0 && !rule.startsWith("warning "))
    return { verdict: "inconclusive", reason: maskSecrets(message) };
  const warning = listWarnings(result).find((one) => !usualWarnings.includes(labelWarning(one)));
  return warning === undefined
    ? { verdict: "passed" }
    : { verdict: "warned", reason: maskSecrets(formatWarning(warning)) };
}

/** An incident takes more requests than the scenario has. @returns the verdict of a run that has failed by that alone. */
export async function judgeLoad(
  { result, written }: Trial,
  base: IncidentBase,
  signal?: AbortSignal,
): Promise<Judged | undefined> {
  // A promise holds under any load.
  if (result.outcome !== "violated" || findReason(result).what.every(isPromiseRule)) return undefined;
  const failed = { written: written(), result };
  if (hasAnomaly(result) || !(await mayFailByLoad(failed, base, signal))) return undefined;
  const control = await blameClients(failed, base, { signal });
  if (control === undefined || !showsBug(control)) return undefined;
  const reason = `with more requests, the scenario fails even without faults: ${quoteFailure(control)}`;
  return { verdict: "inconclusive", reason };
}
