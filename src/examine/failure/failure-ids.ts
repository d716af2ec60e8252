// The *id* of a failure is the identity of its violation, in words that outlast a change of the code. Accepted results and open cases store
// it, to tell known failures from new ones. Mostly the two are equal. But a crash, or work that has stopped, goes by its call or its line:
//
//   assertions-hold: no money appears from nowhere
//   work-resumes: worker -> redis HSET usage
//   no-uncaught-exception: poller -> licence GET /check
//   no-uncaught-exception: api throws Error: no price #3fa9c2d1
//
// The last word there is a hash of the line's text, so the line may move, also to another file.
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { createMask } from "../../catalog/find-secrets.ts";
import { recheck } from "../../plans/generate-plan.ts";
import { truncate } from "../../trace/decoder.ts";
import { findDamageMetric } from "../../results/damage.ts";
import type { RunResult } from "../../results/result.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import { FOLLOWED_RECORDS_MAX } from "../../trace/tasks/steps.ts";
import { writtenExpect } from "./failure.ts";
import { describeViolation } from "../../results/headline.ts";
import type { Verdict } from "../../results/verdict.ts";
import type { FaultClass, FaultNeeds } from "./fault-needs.ts";
import { ALWAYS_JUDGED } from "../../results/findings.ts";
import { listViolations } from "../../results/violations.ts";
import { FailureSubjects, isAboutCall, type Subject } from "./failure-subjects.ts";
import { startRun } from "../runs/runs.ts";

const SUBJECT_MAX = 120;
/** `worker -> redis HSET`, which a renamed key or route keeps. */
const CALL_FAMILY = /^\S+: \S+ -> \S+ \S+/;
const LINE_HASH = / #([\da-f]{8})$/;

/** A site that ends with the step of a workload. */
const STEP_SITE = /^(\S+: an? [a-z ]+ (?:to|in)|\S+: no answer in) ([A-Z]+ .*?)…?$/;

/** A failure that is accepted, or that an open case has. Plain data. */
export interface KnownFailure {
  readonly id: string;
  /** The kinds of fault that it needs. Absent if any may cause it. */
  readonly under?: readonly FaultClass[] | undefined;
  /** The most that one fault has caused of it, and the most that one storm has. */
  readonly amount?: number | undefined;
  readonly stormAmount?: number | undefined;
  /** True if the id may lack its site, or have it in other words. It then stands for the failures that fit it. */
  readonly isRough?: boolean | undefined;
}

/** Plain data. */
export interface IdentifiedFailure {
  readonly rule: string;
  readonly id: string;
  /** That of its violation. Absent for a missed expectation. */
  readonly identity?: string;
  /** A few words about it, without secrets. */
  readonly headline?: string;
  /** See {@link Violation.amount}. Default 1. */
  readonly amount?: number;
  readonly needs?: FaultNeeds;
  /** Equal for the errors that one missing handler lets through, whatever their texts. Absent for any other failure. */
  readonly handler?: string;
  /** The known ids that mean this failure. */
  readonly known: readonly string[];
  /** True if the call or line of that known id is gone, and this one has taken its place. */
  readonly isRenamed?: true;
}

export interface IdentifyOptions {
  /** The scenario of the run, with its faults written out. */
  readonly written: LoadedScenario;
  readonly known?: readonly KnownFailure[];
  /** True if the run has broken each call on purpose. A failure at one call is then no failure at another call of its task. */
  readonly isAimed?: boolean;
  readonly signal?: AbortSignal | undefined;
  /** True makes no further run, so an id may lack its call or line. Only for ids that nobody compares or stores. */
  readonly isProvisional?: boolean;
}

/** The failures of a run. One of Node.js files is repeated for its calls and lines, unless it has its origins. */
export async function identifyFailures(run: FinishedRun, options: IdentifyOptions): Promise<IdentifiedFailure[]> {
  const { result } = run;
  const { written, isAimed = false } = options;
  const known = options.known?.map(({ id }) => id) ?? [];
  const rough = options.known?.flatMap(({ id, isRough }) => (isRough === true ? id : [])) ?? [];
  const broken = listViolations(result);
  const mayFitCall = (rule: string): boolean => rough.some((id) => id.startsWith(`${rule}: `) && CALL_FAMILY.test(id));
  const needsCode = broken.some((one) => isAboutCall(one) || one.rule === ALWAYS_JUDGED || mayFitCall(one.rule));
  const trace = needsCode ? await followCode(run, options) : undefined;
  const maskKnown = createMask({ result, trace });
  const mask = (text: string): string => maskKnown(maskSecrets(text));
  const subjects = new FailureSubjects({ result, trace, scenario: written.scenario, mask });
  const format = (rule: string, text: string): string => formatFailureId(rule, mask(text));
  const replaced = new Set<string>();

  const steps = JSON.stringify(written.input.workload ?? []);

  const identify = (rule: string, subject: Subject, call?: string): IdentifiedFailure => {
    const { text, line, isShared, aliases = [], handler } = subject;
    const id = format(rule, text) + (line === undefined ? "" : ` #${line}`);
    const failure = { rule, id, ...(handler !== undefined && { handler: format(rule, handler) }) };
    const names = [id, ...(isAimed ? [] : aliases).map((alias) => format(rule, alias))];
    const hasSameLine = (old: string): boolean => line !== undefined && !isShared && LINE_HASH.exec(old)?.[1] === line;
    const exact = known.filter((old) => names.includes(old) || hasSameLine(old));
    const fitting = rough.filter((old) => fitsRoughId(old, id) || (call !== undefined && old === format(rule, call)));
    const same = [...new Set([...exact, ...fitting])];
    if (same.length > 0) return { ...failure, known: same };
    const works = result.metrics?.[findDamageMetric(rule) ?? ""]?.byWork;
    const exists = (old: string): boolean => {
      const step = STEP_SITE.exec(old)?.[2];
      if (step !== undefined) return steps.includes(JSON.stringify(step).slice(0, -1));
      if (line !== undefined) return subjects.hasLine(LINE_HASH.exec(old)?.[1] ?? "");
      return (works === undefined ? subjects.listCalls() : Object.keys(works)).some((own) => format(rule, own) === old);
    };
    const earlier = known.find((old) => findFamily(old) === findFamily(id) && !replaced.has(old) && !exists(old));
    if (earlier === undefined) return { ...failure, known: [] };
    replaced.add(earlier);
    return { ...failure, known: [earlier], isRenamed: true };
  };
  const missed = result.expects.filter(({ held, undecided }) => !held && undecided !== true);
  return [
    ...broken.flatMap(({ rule, identity, violation }) => {
      const verdict = result.verdicts.find(({ checker }) => checker === rule) as Verdict;
      const { amount = 1 } = violation;
      const facts = { identity, amount, headline: mask(describeViolation({ ...verdict, violation }, result)) };
      const call = mayFitCall(rule) ? subjects.nameCall(violation) : undefined;
      return subjects
        .list({ rule, identity, violation })
        .map((subject) => ({ ...identify(rule, subject, call), ...facts }));
    }),
    ...missed.map(({ text }) => identify("expect", { text: writtenExpect(text) })),
  ];
}

/** True if a rough id has only the rule of this one, or the same words apart from numbers, secrets and a failed comparison's values. */
function fitsRoughId(rough: string, id: string): boolean {
  const simplify = (text: string): string =>
    text.replace(LINE_HASH, "").replace(/[^\s"'`()[\]{},;:=]+/g, (word) => (/[\d#*•]/.test(word) ? "#" : word));
  const [old, own] = [rough, id].map(simplify) as [string, string];
  if (LINE_HASH.test(rough)) return false;
  return own === old || id.startsWith(`${rough}: `) || (LINE_HASH.test(id) && old.startsWith(own));
}

/** An amount may double by luck, and a small one may grow by a few. */
export function findAmountLimit(accepted: number): number {
  return 2 * accepted + 2;
}

/** The limit in a run with many faults, each of which may do as much damage as one has. Absent if no amount is known. */
export function findStormLimit(
  { amount, stormAmount }: KnownFailure,
  { needs }: IdentifiedFailure,
): number | undefined {
  if ((amount ?? stormAmount) === undefined) return undefined;
  return findAmountLimit(Math.max(stormAmount ?? 0, (amount ?? stormAmount ?? 0) * Math.max(1, needs?.faults ?? 1)));
}

/** @param subject  Masked. Empty if the rule alone identifies the failure. */
export function formatFailureId(rule: string, subject: string): string {
  return subject === "" ? rule : `${rule}: ${truncate(subject.replace(/\s+/g, " "), SUBJECT_MAX)}`;
}

/**
 * Two runs of one scenario with the same key have the same failures, so the second run need not be repeated for its ids.
 *
 * @returns `undefined` unless every violation of the run names its calls.
 */
export function nameFailedCalls({ verdicts, expects }: RunResult): string | undefined {
  const named = listViolations({ verdicts }).map(({ rule, violation }) => ({
    rule,
    calls: violation.facts?.["calls"],
  }));
  const isComplete = named.every(({ calls }) => typeof calls === "string") && expects.every(({ held }) => held);
  return isComplete ? JSON.stringify(named) : undefined;
}

async function followCode(
  { result, trace }: FinishedRun,
  { written, signal, isProvisional = false }: IdentifyOptions,
): Promise<FinishedRun["trace"]> {
  const hasCode = written.scenario.nodes.some(({ run }) => run !== undefined);
  if (!hasCode || result.counts.records > FOLLOWED_RECORDS_MAX) return undefined;
  if (trace?.origins !== undefined) return trace;
  if (isProvisional) return undefined;
  const detail = { keepTrace: true, notesOrigins: true, createOtherRuns: undefined, strict: false };
  // A broken promise may come from a run of its own.
  const input = result.scenario as ScenarioInput;
  const failed = input.workload?.some(({ audit }) => audit?.alone) === true ? recheck(written, input) : written;
  const again = await startRun(failed, {
    ...detail,
    purpose: "trace of tasks",
    seed: result.seed,
    ...(signal && { signal }),
  });
  return again.trace;
}

function findFamily(id: string): string {
  const [rule = ""] = id.split(":");
  if (findDamageMetric(rule) !== undefined) return rule;
  return STEP_SITE.exec(id)?.[1] ?? CALL_FAMILY.exec(id)?.[0] ?? id.replace(LINE_HASH, "");
}
