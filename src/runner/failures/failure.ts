import { readAccount } from "../../results/account.ts";
import { findError, readFound } from "../../results/findings.ts";
import { isDamage } from "../../results/damage.ts";
import type { Micros } from "../../trace/record.ts";
import type { Outcome, RunResult } from "../../results/result.ts";
import type { Trace } from "../../trace/trace.ts";
import type { Verdict, Violation } from "../../results/verdict.ts";
import { findTrigger } from "../../results/why/causal-chain.ts";
import { fitsMasked, MASK } from "../../text/secrets/masks.ts";
import type { Disruption, Harshness } from "./harshness.ts";
import type { SearchFamily } from "../../sim/faults/actions.ts";
import type { ExperimentRef } from "../../races/pair-model.ts";
import { labelWarning, listWarnings } from "../../results/warnings.ts";
import type { ShownSetting } from "../../lab/scenario/model.ts";

/** Number of a run in a sweep: all seeds of the first scenario, then those of the second. In a search they take turns. */
export type RunNumber = number;

/** Stored facts about a failed run. */
export interface Failure {
  readonly place: RunNumber;
  readonly seed: string;
  readonly outcome: Outcome;
  readonly exitCode: number;
  readonly fingerprint: string;
  /** If that names a missing handler: the signature of this run's own error, which the shrinker keeps. */
  readonly symptom?: string;
  /** Its rule with its call or line, if the search has needed that; see `failure-ids.ts`. */
  readonly id?: string;
  /** Failed items: checkers, expectations, inert faults, or the code of an error. */
  readonly what: readonly string[];
  /** One sentence about the first of them. */
  readonly message: string;
  /** A few words about the violation; absent if no rule was violated. */
  readonly headline?: string;
  /** When it was seen first, µs. */
  readonly time: Micros;
  readonly records: number;
  readonly digest: string;
  /** In a sweep: the values that its seed drew for `plan.vary`. */
  readonly drawn?: readonly ShownSetting[];
  /** In a search: the family of its run. */
  readonly family?: SearchFamily;
  /** In the search of a cluster: the most severe fault before the failure, and what all of those took away. */
  readonly harshness?: Harshness;
  readonly disruptions?: readonly Disruption[];
  /** Of a pair: its requests, by their places in the list. */
  readonly recipe?: ExperimentRef;
  /** Of a pair: the verdict on its comparison, which takes several runs to reach. */
  readonly verdict?: Verdict;
  /** Violated rules other than the one that its fingerprint names. */
  readonly also?: readonly FurtherViolation[];
}

export interface FurtherViolation {
  readonly rule: string;
  readonly message: string;
  /** True if it may be a bug of its own: the rule is about something else, and a further fault came before it failed. */
  readonly isApart?: true;
}

/** The rule that the fingerprint of a failure names. */
export function findLeadingRule({ what, also = [] }: Pick<Failure, "what" | "also">): string | undefined {
  return what.find((name) => also.every(({ rule }) => rule !== name));
}

export function createFailure(result: RunResult, fingerprint: string): Omit<Failure, "place"> {
  const { what, message, headline, time } = findReason(result);
  return {
    seed: result.seed,
    outcome: result.outcome,
    exitCode: result.exitCode,
    fingerprint,
    what,
    message,
    ...(headline === undefined ? {} : { headline }),
    time,
    records: result.counts.records,
    digest: result.digest,
  };
}

interface Reason {
  readonly what: readonly string[];
  readonly message: string;
  readonly headline?: string;
  readonly time: Micros;
}

/** The most important reason why a run did not pass. */
export function findReason(result: RunResult): Reason {
  const { error } = result;
  if (error !== undefined) return { what: [error.code], message: error.message, time: result.endTime };
  const account = readAccount(result);
  if (account !== undefined) {
    const { main, others, headline } = account;
    const { message, time } = main.violation;
    return { what: [main, ...others].map(({ checker }) => checker), message, headline, time };
  }
  const missed = result.expects.filter(({ held }) => !held);
  const [firstMissed] = missed;
  if (firstMissed !== undefined) {
    const message = `Expected ${firstMissed.text}: ${firstMissed.reason ?? "it did not happen"}`;
    return { what: missed.map(({ text }) => `expect ${writtenExpect(text)}`), message, time: firstMissed.at };
  }
  const inert = result.faults.filter((fault) => fault.touched === 0 && !fault.optional);
  if (result.outcome === "inert-fault") {
    const message = `Fault ${inert.map(({ id }) => `"${id}"`).join(", ")} had no effect.`;
    return { what: inert.map(({ id }) => `fault ${id}`), message, time: result.endTime };
  }
  const open = result.verdicts.filter(({ verdict }) => verdict === "inconclusive");
  const [unproven] = result.unproven ?? [];
  const [warning] = listWarnings(result);
  if (result.outcome === "inconclusive" && open.length === 0 && unproven === undefined && warning !== undefined) {
    const what = new Set(listWarnings(result).map((each) => `warning ${labelWarning(each)}`));
    return { what: [...what], message: warning.text, time: result.endTime };
  }
  return {
    what: open.length === 0 && unproven !== undefined ? ["the run"] : open.map(({ checker }) => checker),
    message: open[0]?.reason ?? unproven ?? `The run ended ${result.outcome}.`,
    time: result.endTime,
  };
}

/**
 * Removes the resolved nodes from an expectation's text: `cut.leader (n1) fence=fenced` → `cut.leader fence=fenced`.
 */
export function writtenExpect(text: string): string {
  return text.replace(/ \([^()]*\)/g, "");
}

/**
 * Computes the failure signature of a run. One symptom of one bug has the same name for every seed.
 *
 * `I05:sent:delivered` means that a message sent in reaction to a message made the rule fail; `I41:overdue` means
 * that an event did not happen in time. The name includes the rule and the kinds of records. It excludes everything
 * that depends on a seed, a plan or a shrinker: times, counts, nodes, types of messages, and faults.
 *
 * If several rules fail, the one that failed first at a record counts; the consequences differ between seeds. An
 * exceeded deadline counts only if no rule failed at a record.
 *
 * @param records All records of the run.
 */
export function fingerprintOf(result: RunResult, records: Trace): string {
  if (result.error !== undefined) return `error:${result.error.code}`;
  const [first] = listBrokenRules(result, records);
  const missed = result.expects.find(({ held, undecided }) => !held && undecided !== true);
  // The user's own expectation says more than a rule about any damage.
  if (first !== undefined && (missed === undefined || !isDamage(first.verdict.checker)))
    return `${ruleOf(first.verdict)}:${shapeOf(first, records)}`;
  if (missed !== undefined)
    return `expect:${withoutNodes(missed.text, result)}${isDisturbed(result, missed.at) ? "" : ":undisturbed"}`;
  if (result.outcome === "inert-fault") return `inert-fault:${inertKinds(result)}`;
  const open = result.verdicts.find(({ verdict }) => verdict === "inconclusive");
  if (open !== undefined) return `${result.outcome}:${ruleOf(open)}`;
  const unjudged = result.expects.find(({ undecided }) => undecided === true);
  return unjudged === undefined ? result.outcome : `${result.outcome}:expect:${withoutNodes(unjudged.text, result)}`;
}

/**
 * A fingerprint with the program's own words: the uncaught error or the printed line that broke the first rule. All
 * uncaught errors have the same fingerprint. Words with digits are left out, because they change with times and counts,
 * and so does the length of a list of them.
 */
export function identifyFailure(result: RunResult, trace: Trace): string {
  const violations = result.verdicts.flatMap(({ violation }) => violation ?? []);
  const [earliest] = violations.toSorted((a, b) => a.time - b.time || a.record - b.record);
  const first = findOwnVerdict(result)?.violation ?? earliest;
  const error = first === undefined ? undefined : findError(result, first);
  const words = error?.message.split("\n")[0] ?? first?.lines?.findLast(({ isCause }) => isCause)?.text ?? "";
  // Work that stops is easier to understand than work that never begins, so shrinking keeps its first success.
  const place = first?.facts?.["isSilenced"] === true ? "from the start" : error?.place;
  return [fingerprintOf(result, trace), place ?? "", maskNumbers(words).replace(/#(?:\W+#)+/g, "#")].join("\n");
}

export function maskNumbers(text: string, mask = "#"): string {
  return text.replace(/[\w.:-]*\d[\w.:-]*/g, mask);
}

/**
 * An event that is missing without any earlier fault is a wrong expectation. A fault that prevents it is another
 * failure.
 */
function isDisturbed({ faults }: RunResult, before: Micros): boolean {
  return faults.some(({ touched, startedAt }) => touched > 0 && startedAt <= before);
}

/**
 * True if a stored fingerprint names this failure. Fingerprints of release e06ae3f contain counts (`…: 2 of 10 did`),
 * and do not say if a fault was active. Those up to release 51cd305 contain the secrets of an expectation.
 */
export function isSameSignature(kept: string, now: string): boolean {
  if (now.includes(MASK) && fitsMasked(now, kept)) return true;
  return kept === now || kept.replace(/: \d+ of \d+ did$/, "") === now.replace(/:undisturbed$/, "");
}

interface BrokenRule {
  readonly verdict: Verdict;
  readonly violation: Violation;
  /** No record broke it: something had not happened in time. */
  readonly isOverdue: boolean;
}

/** The rules a run broke, the one its fingerprint names first. */
export function listBrokenRules(result: RunResult, records: Trace): BrokenRule[] {
  const own = findOwnVerdict(result);
  return result.verdicts
    .flatMap((verdict) => {
      const { violation } = verdict;
      if (violation === undefined) return [];
      const { record, time } = violation;
      return [{ verdict, violation, isOverdue: record < 0 || records.time(record) < time }];
    })
    .sort(
      (a, b) =>
        Number(b.verdict === own) - Number(a.verdict === own) ||
        Number(isDamage(a.verdict.checker)) - Number(isDamage(b.verdict.checker)) ||
        Number(a.isOverdue) - Number(b.isOverdue) ||
        a.violation.time - b.violation.time ||
        a.violation.record - b.violation.record,
    );
}

/**
 * The violated rule that a finding is about. Its fingerprint names that rule, even if another one fails earlier. Up to release 0.7.0
 * it named the earliest, and such a file is still judged by that.
 */
function findOwnVerdict(result: RunResult): Verdict | undefined {
  const { rule, fingerprint = "" } = readFound(result);
  return result.verdicts.find(
    (verdict) => verdict.checker === rule && verdict.violation !== undefined && isFingerprintOf(fingerprint, verdict),
  );
}

/** True if a fingerprint is that of a violation of this rule. */
export function isFingerprintOf(fingerprint: string, rule: Pick<Verdict, "invariant" | "checker">): boolean {
  return fingerprint.startsWith(`${ruleOf(rule)}:`);
}

function ruleOf({ invariant, checker }: Pick<Verdict, "invariant" | "checker">): string {
  return invariant === "" ? checker : invariant;
}

/** Kinds of the record that broke a rule and of its cause. */
function shapeOf({ violation, isOverdue }: BrokenRule, records: Trace): string {
  if (isOverdue) return "overdue";
  const { kind } = records.record(violation.record);
  const trigger = findTrigger(records, violation.record);
  return trigger < 0 || trigger === violation.record ? kind : `${kind}:${records.record(trigger).kind}`;
}

/** A text without the names of nodes, such as those that the roles of an expectation meant in this run. */
export function withoutNodes(text: string, { nodes }: RunResult): string {
  const ids = new Set(nodes.map(({ id }) => id));
  const words = text.split(/([\w-]+)/).map((word) => (ids.has(word) ? "*" : word));
  return words.join("").replace(/\*( \*)+/g, "*");
}

function inertKinds({ faults }: RunResult): string {
  const inert = faults.filter(({ touched, optional }) => touched === 0 && !optional);
  return [...new Set(inert.map(({ kind }) => kind))].sort().join("+");
}
