// The *id* of a failure is its rule and its call or line of code. Accepted results and open cases store it, to tell known failures
// from new ones after the code has changed:
//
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
import { ALWAYS_JUDGED } from "../../results/findings.ts";
import { listViolations } from "../../results/violations.ts";
import { FailureSubjects, isAboutCall, type Subject } from "./failure-subjects.ts";
import { withCpuLimit } from "../cpu-limit.ts";
import { startRun } from "../runs/runs.ts";

const SUBJECT_MAX = 120;
/** `worker -> redis HSET`, which a renamed key or route keeps. */
const CALL_FAMILY = /^\S+: \S+ -> \S+ \S+/;
const LINE_HASH = / #([\da-f]{8})$/;

/** Plain data. */
export interface IdentifiedFailure {
  readonly rule: string;
  readonly id: string;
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
  readonly known?: readonly string[];
  /** True if the run has broken each call on purpose. A failure at one call is then no failure at another call of its task. */
  readonly isAimed?: boolean;
  readonly signal?: AbortSignal | undefined;
  /** Limit on the CPU time for calls and lines, beyond which an id lacks them. Only for ids that nobody compares or stores. */
  readonly cpuMsMax?: number | undefined;
}

/** The failures of a run. One of Node.js files is repeated for its calls and lines, unless it has its origins. */
export async function identifyFailures(run: FinishedRun, options: IdentifyOptions): Promise<IdentifiedFailure[]> {
  const { result } = run;
  const { written, known = [], isAimed = false } = options;
  const broken = listViolations(result);
  const needsCode = broken.some((one) => isAboutCall(one) || one.rule === ALWAYS_JUDGED);
  const trace = needsCode ? await followCode(run, options) : undefined;
  const maskKnown = createMask({ result, trace });
  const mask = (text: string): string => maskKnown(maskSecrets(text));
  const subjects = new FailureSubjects({ result, trace, scenario: written.scenario, mask });
  const format = (rule: string, text: string): string => formatFailureId(rule, mask(text));
  const replaced = new Set<string>();

  const identify = (rule: string, { text, line, aliases = [], handler }: Subject): IdentifiedFailure => {
    const id = format(rule, text) + (line === undefined ? "" : ` #${line}`);
    const failure = { rule, id, ...(handler !== undefined && { handler: format(rule, handler) }) };
    const names = [id, ...(isAimed ? [] : aliases).map((alias) => format(rule, alias))];
    const same = known.filter(
      (old) => names.includes(old) || (line !== undefined && LINE_HASH.exec(old)?.[1] === line),
    );
    if (same.length > 0) return { ...failure, known: same };
    const works = result.metrics?.[findDamageMetric(rule) ?? ""]?.byWork;
    const exists = (old: string): boolean =>
      line === undefined
        ? (works === undefined ? subjects.listCalls() : Object.keys(works)).some((call) => format(rule, call) === old)
        : subjects.hasLine(LINE_HASH.exec(old)?.[1] ?? "");
    const earlier = known.find((old) => findFamily(old) === findFamily(id) && !replaced.has(old) && !exists(old));
    if (earlier === undefined) return { ...failure, known: [] };
    replaced.add(earlier);
    return { ...failure, known: [earlier], isRenamed: true };
  };
  const missed = result.expects.filter(({ held, undecided }) => !held && undecided !== true);
  return [
    ...broken.flatMap((one) => subjects.list(one).map((subject) => identify(one.rule, subject))),
    ...missed.map(({ text }) => identify("expect", { text: writtenExpect(text) })),
  ];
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
  const named = verdicts.flatMap(({ checker, violation }) =>
    violation === undefined ? [] : { checker, calls: violation.facts?.["calls"] },
  );
  const isComplete = named.every(({ calls }) => typeof calls === "string") && expects.every(({ held }) => held);
  return isComplete ? JSON.stringify(named) : undefined;
}

async function followCode(
  { result, trace }: FinishedRun,
  { written, signal, cpuMsMax: limitMs = Infinity }: IdentifyOptions,
): Promise<FinishedRun["trace"]> {
  const hasCode = written.scenario.nodes.some(({ run }) => run !== undefined);
  if (!hasCode || result.counts.records > FOLLOWED_RECORDS_MAX) return undefined;
  if (trace?.origins !== undefined) return trace;
  if (limitMs === 0) return undefined;
  const detail = { keepTrace: true, notesOrigins: true, createOtherRuns: undefined, strict: false };
  // A broken promise may come from a run of its own.
  const input = result.scenario as ScenarioInput;
  const failed = input.workload?.some(({ audit }) => audit?.alone) === true ? recheck(written, input) : written;
  const { value, isReached } = await withCpuLimit({ limitMs, signal }, (limited) =>
    startRun(failed, { ...detail, purpose: "trace of tasks", seed: result.seed, signal: limited }),
  );
  return isReached ? undefined : value.trace;
}

function findFamily(id: string): string {
  const [rule = ""] = id.split(":");
  if (findDamageMetric(rule) !== undefined) return rule;
  return CALL_FAMILY.exec(id)?.[0] ?? id.replace(LINE_HASH, "");
}
