// A crash does not end a run of a search, so one run may show two things: the crash, and a rule that broke.
import { ALWAYS_JUDGED, findError } from "../../trace/findings.ts";
import type { RunResult } from "../../trace/result.ts";
import type { Trace } from "../../trace/trace.ts";
import { truncate } from "../../trace/decoder.ts";
import { createFailure, findReason, fingerprintOf, identifyFailure, maskNumbers, type Failure } from "./failure.ts";
import type { Attempt } from "./shrink/shrink.ts";
import { compareFamilies } from "./sites/families.ts";

const CRASH_RULES = [ALWAYS_JUDGED, "no-failed-exit"];

/** True if a run shows more than that its faults kept a rule from being judged. */
export function isFinding({ outcome, error }: RunResult): boolean {
  if (error !== undefined) return !["STARVED", "EVENT_LIMIT"].includes(error.code) || outcome === "violated";
  return outcome === "violated";
}

/** A failed run as one result for its crash and one for the other rules, if it has both. */
function separateCrash(result: RunResult): RunResult[] {
  const isCrash = ({ checker }: RunResult["verdicts"][number]): boolean => CRASH_RULES.includes(checker);
  const broken = result.verdicts.filter(({ violation }) => violation !== undefined);
  if (result.error !== undefined || broken.every(isCrash) || !broken.some(isCrash)) return [result];
  return [broken.filter(isCrash), broken.filter((one) => !isCrash(one))].map((verdicts) => ({ ...result, verdicts }));
}

/** The failures of a run. Crashes differ by their places. */
export function listFailures(result: RunResult, trace: Trace): Failure[] {
  return separateCrash(result).map((part) => {
    const [violation] = part.verdicts.flatMap((verdict) => verdict.violation ?? []);
    const error = violation && findError(result, violation);
    const fingerprint =
      error === undefined
        ? fingerprintOf(part, trace)
        : `${ALWAYS_JUDGED}:${error.place ?? maskNumbers(error.message.split("\n")[0] ?? "")}`;
    return createFailure(0, part, fingerprint);
  });
}

/** For shrinking: the failure of a run that has this signature, with the program's own words. */
export function identifyLike(
  signature: string,
  { result, trace }: { result: RunResult; trace: Trace },
): Attempt | undefined {
  if (!isFinding(result)) return undefined;
  const part =
    separateCrash(result)[listFailures(result, trace).findIndex(({ fingerprint }) => fingerprint === signature)];
  return part && { fingerprint: identifyFailure(part, trace), time: findReason(part).time };
}

/** The failures with a signature: mild families first, and then short runs. */
export function listMildestFirst(failures: readonly Failure[], signature: string): Failure[] {
  return failures
    .filter(({ fingerprint }) => fingerprint === signature)
    .sort(
      (a, b) => compareFamilies(a.family ?? "mixed", b.family ?? "mixed") || a.records - b.records || a.place - b.place,
    );
}

/** A run that is not decided, under a reason that other runs share. */
export function countUndecided(result: RunResult): Record<string, number> {
  return result.exitCode === 0 ? {} : { [truncate(maskNumbers(findReason(result).message, "…"), 200)]: 1 };
}
