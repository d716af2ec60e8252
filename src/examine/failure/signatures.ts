// Signatures: names that are equal for the failures of one cause, by which a sweep groups its runs.
import { truncate } from "../../trace/decoder.ts";
import { CRASH_RULES, findError } from "../../results/findings.ts";
import type { RunResult } from "../../results/result.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import type { Trace } from "../../trace/trace.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { isViolated, type Verdict } from "../../results/verdict.ts";
import {
  createFailure,
  findReason,
  fingerprintOf,
  maskNumbers,
  withoutNodes,
  type Failure,
  findNamedVerdict,
  isOverdue,
  quoteFingerprint,
} from "./failure.ts";
import { createMask } from "../../catalog/find-secrets.ts";
import { ASSERTIONS_HOLD } from "../../results/properties.ts";

export interface JudgedFailure {
  readonly failure: Omit<Failure, "place">;
  /** Finer than the fingerprint, with the program's own words. A shrunk scenario must keep it. */
  readonly identity: string;
  /** Of a crash: its error or assertion, without numbers, nodes and secrets. */
  readonly crash?: string;
  /** The error that a test's own judge threw. */
  readonly thrown?: { readonly error: unknown };
  /** Its scenario, where that is not the one of the trial. */
  readonly written?: () => LoadedScenario;
}

export function hasCrashed({ verdicts }: RunResult): boolean {
  return verdicts.some(({ checker, violation }) => violation !== undefined && CRASH_RULES.includes(checker));
}

/** A failed run as one result for its crash and one for the other rules, if it has both. */
export function separateCrash(result: RunResult): RunResult[] {
  const isCrash = ({ checker }: RunResult["verdicts"][number]): boolean => CRASH_RULES.includes(checker);
  const broken = result.verdicts.filter(({ violation }) => violation !== undefined);
  if (result.error !== undefined || broken.every(isCrash) || !broken.some(isCrash)) return [result];
  return [broken.filter(isCrash), broken.filter((one) => !isCrash(one))].map((verdicts) => ({ ...result, verdicts }));
}

export function createJudgedFailure(result: RunResult, trace: Trace): JudgedFailure {
  const first = result.error === undefined ? findNamedVerdict(result) : undefined;
  // Some secrets are known only from the records.
  const mask = createMask({ result, trace });
  const others = result.verdicts.filter(isViolated).filter((verdict) => verdict !== first);
  const also = others
    .sort((a, b) => a.violation.time - b.violation.time)
    .map((verdict) => ({
      rule: verdict.checker,
      message: mask(verdict.violation.message),
      ...(first !== undefined && areApart(first, verdict, { result, trace }) && { isApart: true as const }),
    }));
  const plain = createFailure(result, findSignature(result, trace, mask));
  const headline = plain.headline === undefined ? {} : { headline: mask(plain.headline) };
  const failure = { ...plain, ...headline, message: mask(plain.message), ...(also.length > 0 && { also }) };
  const crash = first && nameCrash(first, result, mask);
  return { failure, identity: quoteFingerprint(result, trace), ...(crash !== undefined && { crash }) };
}

/** All crashes break the same rule, so only the program's own words tell them apart. */
export function nameCrash(
  { violation }: Verdict,
  result: RunResult,
  mask: (text: string) => string,
): string | undefined {
  const error = violation && findError(result, violation)?.message.split("\n")[0];
  const words = error ?? violation?.crash?.signature;
  return words === undefined || words === "" ? undefined : maskNumbers(withoutNodes(mask(maskSecrets(words)), result));
}

/** One bug often breaks several rules about the clients' operations or about the components, and other rules in the wake of the same fault. */
function areApart(first: Verdict, second: Verdict, { result, trace }: Required<FinishedRun>): boolean {
  const findSubject = ({ checker, violation, isAboutComponents }: Verdict): string => {
    if (CRASH_RULES.includes(checker)) return "crashes";
    const { anomaly, record = -1 } = violation ?? {};
    if (anomaly !== undefined || (record >= 0 && record < trace.count && trace.record(record).kind === "complete"))
      return "operations";
    return isAboutComponents === true ? "components" : checker;
  };
  const [from = 0, to = 0] = [first, second].map(({ violation }) => violation?.time);
  const isBetween = result.faults.some(({ touched, startedAt }) => touched > 0 && from < startedAt && startedAt <= to);
  return isBetween && findSubject(first) !== findSubject(second);
}

/** Crashes differ by their assertions or places. In a project's code, the event that happened to precede a violation says nothing. */
function findSignature(result: RunResult, trace: Trace, mask: (text: string) => string): string {
  const verdict = findNamedVerdict(result);
  if (verdict === undefined || result.error !== undefined) return fingerprintOf(result, trace);
  const { violation } = verdict;
  const error = findError(result, violation);
  if (error !== undefined)
    return `${verdict.checker}:${error.place ?? maskNumbers(error.message.split("\n")[0] ?? "")}`;
  const crash = violation.crash?.signature;
  if (crash !== undefined) return `${verdict.checker}:${withoutNodes(mask(maskSecrets(crash)), result)}`;
  const fingerprint = fingerprintOf(result, trace);
  if (result.files === undefined || verdict.checker === ASSERTIONS_HOLD || isOverdue(violation, trace))
    return fingerprint;
  const check = violation.facts?.["check"];
  return typeof check === "string"
    ? `${verdict.checker}:${truncate(check, 80)}`
    : fingerprint.replace(new RegExp(`(?<=:${trace.record(violation.record).kind}):[a-z]+$`), "");
}

/** A run that was not decided, under a reason that other runs share. The status of an answer is a part of the reason. */
export function describeUndecided(result: RunResult): Omit<Failure, "place"> {
  // Such a run has no records, so the secrets of its messages are known only by their names.
  const message = maskSecrets(findReason(result).message);
  const parts = message.split(/((?<=got )\d{3}\b)/);
  const reason = parts.map((part, i) => (i % 2 === 0 ? maskNumbers(part, "…") : part)).join("");
  return { ...createFailure(result, truncate(reason, 200)), message };
}
