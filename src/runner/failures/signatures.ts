// Signatures: names that are equal for the failures of one cause, by which a sweep groups its runs.
import { truncate } from "../../trace/decoder.ts";
import { ALWAYS_JUDGED, CRASH_RULES, findError } from "../../results/findings.ts";
import type { RunResult } from "../../results/result.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import type { Trace } from "../../trace/trace.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { Verdict } from "../../results/verdict.ts";
import {
  createFailure,
  findReason,
  fingerprintOf,
  identifyFailure,
  listBrokenRules,
  maskNumbers,
  withoutNodes,
  type Failure,
} from "./failure.ts";
import type { JudgedFailure } from "./trial.ts";
import { createMask } from "../../catalog/find-secrets.ts";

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
  const broken = listBrokenRules(result, trace);
  const first = result.error === undefined ? broken.shift()?.verdict : undefined;
  // Some secrets are known only from the records.
  const mask = createMask({ result, trace });
  const also = broken.map(({ verdict, violation }) => ({
    rule: verdict.checker,
    message: mask(violation.message),
    ...(first !== undefined && areApart(first, verdict, { result, trace }) && { isApart: true as const }),
  }));
  const plain = createFailure(result, findSignature(result, trace, mask));
  // The words are those of the rule that the signature names. The rules of a history share theirs.
  const isOwn = first !== undefined && first.violation?.anomaly === undefined;
  const words = isOwn ? findReason({ ...result, verdicts: [first] }) : plain;
  const headline = words.headline === undefined ? {} : { headline: mask(words.headline) };
  const failure = { ...plain, ...headline, message: mask(words.message), ...(also.length > 0 && { also }) };
  const crash = first && nameCrash(first, result, mask);
  return { failure, identity: identifyFailure(result, trace), ...(crash !== undefined && { crash }) };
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
  const [first] = listBrokenRules(result, trace);
  if (first === undefined || result.error !== undefined) return fingerprintOf(result, trace);
  const { verdict, violation } = first;
  const error = findError(result, violation);
  if (error !== undefined) return `${ALWAYS_JUDGED}:${error.place ?? maskNumbers(error.message.split("\n")[0] ?? "")}`;
  const crash = violation.crash?.signature;
  if (crash !== undefined) return `${verdict.checker}:${withoutNodes(mask(maskSecrets(crash)), result)}`;
  const fingerprint = fingerprintOf(result, trace);
  if (result.files === undefined || first.isOverdue) return fingerprint;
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
