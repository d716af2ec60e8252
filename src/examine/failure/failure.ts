// Names the failure of a run. The main failure of its account gives the words, the fingerprint and the aim of the shrinker.
import { readAccount } from "../../results/account.ts";
import { findError } from "../../results/findings.ts";
import { isDamage } from "../../results/damage.ts";
import type { Micros } from "../../trace/record.ts";
import type { Outcome, RunResult } from "../../results/result.ts";
import type { Trace } from "../../trace/trace.ts";
import type { Verdict, ViolatedVerdict, Violation } from "../../results/verdict.ts";
import { findTrigger } from "../../results/why/causal-chain.ts";
import type { Disruption, Harshness } from "../../plans/harshness.ts";
import type { SearchFamily } from "../../sim/faults/actions.ts";
import type { ExperimentRef } from "../../races/pair-model.ts";
import { labelWarning, listWarnings } from "../../results/warnings.ts";
import type { ShownSetting } from "../../lab/scenario/model.ts";
import { findKeptVerdict, keepsExpectation, ruleOf } from "./stored-names.ts";
import { truncate } from "../../trace/decoder.ts";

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
  /** Failed items: checkers, expectations, inert faults, or the code of an error. `readMainItem` gives the main one. */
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
  /** The main one of the failed items, or `""`. */
  readonly rule: string;
  readonly what: readonly string[];
  readonly message: string;
  readonly headline?: string;
  readonly time: Micros;
}

/** The most important reason why a run did not pass. */
export function findReason(result: RunResult): Reason {
  const reason = listFailedItems(result);
  const [rule = ""] = reason.what;
  return { ...reason, rule };
}

function listFailedItems(result: RunResult): Omit<Reason, "rule"> {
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
 * If several rules fail, the main failure counts, which every output shows.
 *
 * @param records All records of the run.
 */
export function fingerprintOf(result: RunResult, records: Trace): string {
  if (result.error !== undefined) return `error:${result.error.code}`;
  const main = findNamedVerdict(result);
  const missed = result.expects.find(({ held, undecided }) => !held && undecided !== true);
  if (main !== undefined && (missed === undefined || !isDamage(main.checker) || !keepsExpectation(result)))
    return `${ruleOf(main)}:${shapeOf(main.violation, records)}`;
  if (missed !== undefined)
    return `expect:${withoutNodes(missed.text, result)}${isDisturbed(result, missed.at) ? "" : ":undisturbed"}`;
  if (result.outcome === "inert-fault") return `inert-fault:${inertKinds(result)}`;
  const open = result.verdicts.find(({ verdict }) => verdict === "inconclusive");
  if (open !== undefined) return `${result.outcome}:${ruleOf(open)}`;
  const unjudged = result.expects.find(({ undecided }) => undecided === true);
  return unjudged === undefined ? result.outcome : `${result.outcome}:expect:${withoutNodes(unjudged.text, result)}`;
}

/**
 * A fingerprint with the program's own words: the uncaught error or the printed line that broke the main rule. All
 * uncaught errors have the same fingerprint. Words with digits are left out, because they change with times and counts,
 * and so does the length of a list of them.
 */
export function quoteFingerprint(result: RunResult, trace: Trace): string {
  const first = findNamedVerdict(result)?.violation;
  const error = first === undefined ? undefined : findError(result, first);
  const words = error?.message.split("\n")[0] ?? first?.lines?.findLast(({ isCause }) => isCause)?.text ?? "";
  // Work that stops is easier to understand than work that never begins, so shrinking keeps its first success.
  const place = first?.facts?.isSilenced === true ? "from the start" : error?.place;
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

/** The violation that the fingerprint of a run names. */
export function findNamedVerdict(result: RunResult): ViolatedVerdict | undefined {
  return findKeptVerdict(result) ?? readAccount(result)?.main;
}

/** True if no record broke the rule: something had not happened in time. */
export function isOverdue({ record, time }: Violation, records: Trace): boolean {
  return record < 0 || records.time(record) < time;
}

/** Kinds of the record that broke a rule and of its cause. */
function shapeOf(violation: Violation, records: Trace): string {
  // One rule has all assertions, and what happened just before says nothing about them.
  if (violation.facts?.["assertion"] !== undefined) return truncate(String(violation.facts["check"]), 80);
  if (isOverdue(violation, records)) return "overdue";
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
