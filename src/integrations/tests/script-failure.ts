// The error with which a script fails its test: the script's own or that of a rule, with the report and the replay command.
import { basename } from "node:path";
import { inspect, stripVTControlCharacters } from "node:util";
import { completeResult } from "../../explain/complete-result.ts";
import { listBeliefs } from "../../output/console/belief-lines.ts";
import { joinParts } from "../../output/console/line-budget.ts";
import { formatPrinted, formatStory } from "../../output/console/failure-lines.ts";
import { exitCodeOf } from "../../lab/run/outcome.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { SCRIPT_NODE } from "../../trace/script-records.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import { createMask } from "../../catalog/find-secrets.ts";
import { canNoteOrigins } from "../../examine/run-spec.ts";
import { describeThrown, ScriptError } from "../../runner/script/script-error.ts";
import type { ScriptFailure, ScriptOutcome } from "../../runner/script/script-run.ts";
import type { Micros } from "../../trace/record.ts";
import type { RunResult, StoryLine } from "../../results/result.ts";
import { formatSeconds } from "../../text/units.ts";
import { isRuntimeNotice } from "../../trace/log-lines.ts";
import type { PrintedLine, Verdict } from "../../results/verdict.ts";
import type { CurrentTest } from "./current-test.ts";
import { addNotes, isError } from "./declare-test.ts";
import { replayLines, reportLine, writtenRun } from "./replay-lines.ts";
import { failureText, failureTitle, ScenarioFailure } from "./scenario-failure.ts";
import { formatWarning, listWarnings } from "../../results/warnings.ts";
import { SCRIPT_RULE } from "../../results/findings.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import { maskTexts } from "../../text/secrets/secrets.ts";
import { formatTestCommand } from "./test-identity.ts";
import { readAccount } from "../../results/account.ts";
import { examine } from "../../examine/examine.ts";
import { WITH_ORIGINS } from "../../examine/run-spec.ts";

const REPORT_NAME_MAX = 64;
/** The report takes a second run. After a first one of this length, the runner's timeout might then hide the failure. */
const SLOW_RUN_MS = 1_000;
const NO_TIMELINE =
  "The run could not be repeated without its script, so the report has no timeline. Does a program share a variable with the test? The option keepTrace records the first run.";

/** A run of a script that did not pass. */
export interface FailedScript extends ScriptOutcome {
  readonly loaded: LoadedScenario;
  readonly test: CurrentTest;
  /** `3 of 20`, if the test has several seeds. */
  readonly place: string | undefined;
}

export interface Reporting {
  readonly reports: string | undefined;
  /** The variables with which the test repeats this failure. */
  readonly variable: string;
  /** Lines before that of the report. */
  readonly notes?: readonly string[];
}

/** A name for the reports of a test, which is also valid for a scenario. */
export function nameAfterTest({ name, file, line }: CurrentTest): string {
  const toWords = (text: string): string => (text.toLowerCase().match(/[a-z0-9]+/g) ?? []).join("-");
  const words = toWords(name) || toWords(`${basename(file).replace(/\..*/, "")} ${line}`) || "script";
  return words.slice(0, REPORT_NAME_MAX).replace(/-$/, "");
}

/** The readable part of a report's folder: the name of the test, or without one that of the scenario. */
export function nameReport(test: CurrentTest, { scenarioName }: RunResult): string {
  return nameAfterTest({ ...test, name: test.name || scenarioName });
}

/** Writes the report. @returns the error for the test. */
export async function reportFailure(
  failed: FailedScript,
  { reports, variable, notes = [] }: Reporting,
): Promise<Error> {
  const { failure, test, place } = failed;
  if (reports !== undefined && failed.run.result.timing.wallMs >= SLOW_RUN_MS) announce(failed);
  const recorded = await addRecords(failed);
  // A run in which only the script has failed needs its variables as a page does.
  const detail = { isForPage: recorded.result.outcome !== "violated" };
  const judged = recorded.trace === undefined ? recorded : await examine({ ...detail, run: recorded }, "explanation");
  const isOwn = failure !== undefined && !(failure.isConsequence && judged.result.exitCode !== 0);
  const whole = isOwn ? withVerdict(judged.result, failure) : judged.result;
  const isStall = isOwn && judged.result.exitCode === 0 && isExpiredWait(failure.error);
  const late = { ...judged, result: whole };
  const { result } = isStall ? await examine({ run: late, hasLateVerdict: true }, "explanation") : late;
  const told = judged.trace === undefined ? result : completeResult(result, judged.trace);
  const run = { ...judged, result: { ...told, testCommand: formatTestCommand(test, variable) } };
  const write = (folder: string): Promise<string> =>
    writtenRun(folder, run, { test, variable, words: nameReport(test, result) });
  const foot = [
    ...(reports !== undefined && recorded.trace === undefined ? [`! ${NO_TIMELINE}`] : []),
    ...notes,
    ...(reports === undefined ? [] : [await reportLine("report  ", reports, () => write(reports))]),
    ...replayLines({ test, variable }),
  ];
  if (!isOwn) return new ScenarioFailure(run, { ...(place !== undefined && { place }), foot });

  const error = isError(failure.error)
    ? failure.error
    : new ScriptError("SCRIPT_THROWN", `The script threw ${inspect(failure.error)}.`, { cause: failure.error });
  const { scenarioName, seed, exitCode } = judged.result;
  const head = `${scenarioName}: the script failed at ${formatSeconds(failure.time)}  seed=${seed}${place === undefined ? "" : ` (${place})`}`;
  // A broken rule is often the cause of what the script saw.
  const body =
    exitCode === 0
      ? [
          ...formatStory({ ...result, story: listLinesUntil(result, failure.time) }),
          ...joinParts([listBeliefs(told.account ?? {})]).flatMap((line, i) => [
            ...(i === 0 ? [""] : []),
            stripVTControlCharacters(line),
          ]),
          ...listWarnings(run.result).map((warning) => `! ${formatWarning(warning)}`),
        ]
      : [`Also, ${failureTitle(judged.result)}:`, ...failureText(judged).split("\n")];
  const mask = createMask(run);
  maskError(error, mask);
  addNotes(error, [head, ...body, ...formatLastOutput(failure, body), "", ...foot].map(mask));
  return error;
}

function isExpiredWait(error: unknown): boolean {
  return error instanceof ScriptError && error.code === "SCRIPT_UNTIL";
}

/** The story, with the steps that explain a stall. */
function listLinesUntil(result: RunResult, until: Micros): StoryLine[] {
  const steps =
    readAccount(result)?.lanes?.steps.filter(({ isBad, marks }) => !isBad && marks[0]?.type !== "fault") ?? [];
  const lines = steps.map(({ time, record, text }) => ({ time, record, text, since: -1, limit: "" }));
  const others = result.story.filter(
    ({ time, record }) => time <= until && !steps.some((step) => step.record === record),
  );
  return [...others, ...lines].sort((a, b) => a.time - b.time);
}

/** @param shown  The text above, in which a failed rule may have quoted the output at its own time. */
function formatLastOutput(failure: ScriptFailure, shown: readonly string[]): string[] {
  const isShown = (line: PrintedLine): boolean => {
    const quoted = formatPrinted({ lines: [line] })
      .join("")
      .replace(/^printed[ >]+/, "");
    return shown.some((other) => other.endsWith(quoted) || other.includes(`"${line.text.trim()}"`));
  };
  const printed = formatPrinted({
    lines: failure.lines.filter((line) => !isShown(line) && !isRuntimeNotice(line.text)),
  });
  if (printed.length === 0) return [];
  const hasOtherOutput = shown.some((line) => line.trimStart().startsWith("printed "));
  return ["", ...(hasOtherOutput ? [`When the script failed, at ${formatSeconds(failure.time)}:`] : []), ...printed];
}

/** Prints a failure before its report is made. */
function announce({ run, failure, test }: FailedScript): void {
  const { scenarioName, seed } = run.result;
  // Only a timeout can hide the error itself, and Node.js sets none by default.
  const hasTimeout = test.runner === "vitest" || test.runner === "jest";
  const lines =
    failure === undefined || failure.isConsequence
      ? [`${scenarioName}: ${failureTitle(run.result)}  seed=${seed}`]
      : [
          `${scenarioName}: the script failed at ${formatSeconds(failure.time)}  seed=${seed}`,
          ...(hasTimeout ? [describeThrown(failure.error), ...formatPrinted(failure)] : []),
        ];
  console.error(maskSecrets(createMask(run)([...lines, "Writing its report…"].join("\n"))));
}

/** A runner prints the compared values of an assertion beside its message, and a node may have returned a secret. */
function maskError(error: object, mask: (text: string) => string): void {
  const show = (value: unknown): string => inspect(value, { depth: null, maxStringLength: null, maxArrayLength: null });
  const hasSecret = (value: unknown): boolean => mask(show(value)) !== show(value);
  for (const key of ["message", "stack", "actual", "expected", "diff", "matcherResult", "cause"]) {
    const value: unknown = Reflect.get(error, key);
    const isPlain =
      typeof value !== "object" || Array.isArray(value) || Object.prototype.toString.call(value) === "[object Object]";
    if (typeof value === "string" ? mask(value) === value : !hasSecret(value)) continue;
    if (isError(value)) maskError(value, mask);
    else Reflect.defineProperty(error, key, { value: maskValue(value, isPlain), writable: true, configurable: true });
  }

  function maskValue(value: unknown, isPlain: boolean): unknown {
    // A value may contain itself.
    return isPlain && !show(value).includes("[Circular") ? maskTexts(value, mask) : mask(show(value));
  }
}

/** A passing run keeps no records, because that is faster. The written scenario gives them without a second call of the script. */
async function addRecords({ run, loaded: { scenario } }: FailedScript): Promise<FinishedRun> {
  const { result } = run;
  const { loaded } = checkScenario(result.scenario, scenario.catalog);
  if (loaded === undefined || run.trace !== undefined) return run;
  const detail = canNoteOrigins(result) ? WITH_ORIGINS : { keepTrace: true };
  const again = await examine({ ...detail, scenario: loaded, seed: result.seed });
  if (again.result.digest === result.digest && again.trace !== undefined) {
    const verdicts = result.verdicts.map((verdict, i) => ({ ...again.result.verdicts[i], ...verdict }));
    return { result: { ...result, verdicts }, trace: again.trace };
  }
  return run;
}

function withVerdict(result: RunResult, { error, time, record, lines }: ScriptFailure): RunResult {
  const message = describeThrown(error);
  const { matcherResult = error } = Object(error) as { readonly matcherResult?: unknown };
  const compared = Object(matcherResult) as { readonly expected?: unknown; readonly actual?: unknown };
  const hasValues = "expected" in compared && "actual" in compared;
  const show = (value: unknown): string => inspect(value, { breakLength: Infinity });
  const verdict: Verdict = {
    checker: SCRIPT_RULE,
    invariant: "",
    rule: "The test's script ends without an error.",
    title: "The test's script",
    headline: "The test's script failed",
    verdict: "violated",
    judged: 1,
    violation: {
      record,
      time,
      nodes: [SCRIPT_NODE],
      message,
      expected: hasValues ? show(compared.expected) : "no error",
      observed: hasValues ? show(compared.actual) : (message.split("\n")[0] as string),
      ...(isExpiredWait(error) && { facts: { isStall: true } }),
      ...(lines.length > 0 && { lines }),
    },
  };
  const isDecided = result.outcome === "internal-error" || result.outcome === "non-deterministic";
  const outcome = isDecided ? result.outcome : "violated";
  const account = result.account && {
    ...result.account,
    otherFailures: [...result.account.otherFailures, SCRIPT_RULE],
  };
  return {
    ...result,
    ...(account && { account }),
    verdicts: [...result.verdicts, verdict],
    outcome,
    exitCode: exitCodeOf(outcome),
  };
}
