// The one block in which the console tells why a run failed: its headline, its rule and time, its steps and its evidence.
import { listViolations } from "../../results/violations.ts";
import { readAccount, type ReadAccount } from "../../results/account.ts";
import { findError } from "../../results/findings.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import { describeShrinking, formatShrinkCommand } from "../../results/shrinking.ts";
import { commandLine, shellWord } from "../../results/replay-line.ts";
import { plural } from "../../text/words.ts";
import type { Trace } from "../../trace/trace.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Violation } from "../../results/verdict.ts";
import { anomalyLines } from "./anomaly-lines.ts";
import { formatStatus, listAccountParts } from "./account-lines.ts";
import { formatPrinted } from "./failure-lines.ts";
import { keepFirst, labelLines, type Part } from "./line-budget.ts";
import { pc } from "./output.ts";
import { formatWeakerRules, listWeakerRules } from "./weaker-rules.ts";

/** Frames of a stack that are shown; the result has more. */
export const FRAMES_SHOWN = 8;

export interface ShownRun {
  readonly result: RunResult;
  readonly reportPath?: string | undefined;
  /** The records, if they were kept; they explain why a rule was broken. */
  readonly trace?: Trace | undefined;
  /** Leaves nothing out, and gives every rule a line. */
  readonly isVerbose?: boolean;
  /** Keeps the rule's message even if the steps retell it, since a test may match the error by those words. */
  readonly keepsMessage?: boolean;
}

/**
 * @param options.hasTitle  The caller has printed the headline, and has its own exit code.
 * @returns nothing unless a rule is violated.
 */
export function listFailureParts(run: ShownRun, { hasTitle = false } = {}): Part[] {
  const { result } = run;
  const account = readAccount(result);
  if (account === undefined) return [];
  const { main: verdict, moment, headline } = account;
  const { violation } = verdict;
  const rule = `  ${verdict.checker} failed  t=${formatSeconds(moment.time).replace(" ", "")}`;
  // A name may fit only one of the ways in which its rule fails.
  const promise = verdict.title === verdict.checker ? "" : `  ${pc.dim(`rule: ${verdict.title}`)}`;
  const head = [`${pc.red("✗")} ${pc.bold(headline)}`, `${rule}  ${pc.dim(`exit ${result.exitCode}`)}${promise}`];
  const { comparison } = violation;
  return [
    { paragraph: "head", lines: hasTitle ? [rule + promise] : head },
    { paragraph: "head", lines: formatShrinking(result, account) },
    ...(comparison === undefined ? listStatementParts(run, account) : []),
    ...listAccountParts(account),
    ...(comparison === undefined ? listEvidenceParts(result, account) : []),
    {
      paragraph: "evidence",
      lines: [...labelLines("hint", [violation.hint ?? []].flat()), ...formatLink(run, moment)],
    },
    { paragraph: "evidence", rank: "other failures", linesMin: 1, ...keepFirst(formatOtherFailures(run, account)) },
    { paragraph: "status", rank: "status", ...keepFirst((result.status ?? []).flatMap(formatStatus)) },
  ];
}

function formatShrinking(result: RunResult, { shrinking }: ReadAccount): string[] {
  if (shrinking === undefined) return [];
  const text = describeShrinking(shrinking);
  return [shrinking.isFinished ? `  ${pc.dim(text)}` : `  ${text} To go on: ${formatShrinkCommand(result)}`];
}

/** The command for the file of a shrunk storm, beside that of the storm itself. */
export function formatShrunkFile(result: RunResult | undefined): string[] {
  if (result?.source === undefined || result.shrunkFrom === undefined) return [];
  const command = commandLine(`replay ${shellWord(result.source.path)}`);
  return [`  shrunk ${command}  ${pc.dim(plural(result.faults.length, "fault"))}`];
}

/** The rule's own words, as far as the headline and the steps do not have them. */
function listStatementParts(
  { result, isVerbose = false, keepsMessage = false }: ShownRun,
  account: ReadAccount,
): Part[] {
  const { headline, figure } = account;
  const { violation } = account.main;
  const { anomaly, crash, steps } = violation;
  const cluster = figure === "lanes" ? account : undefined;
  const message = anomaly?.headline ?? violation.message;
  const words = message.replace(/\.$/, "").toLowerCase();
  const isQuoted = [headline, ...(cluster?.steps.map(({ text }) => text) ?? [])].some((text) =>
    text.toLowerCase().includes(words),
  );
  const isCrash = crash !== undefined && violation.expected.startsWith("exit code 0");
  const isRetold =
    cluster === undefined
      ? isCrash && crash.signature !== undefined && headline.includes(crash.message)
      : steps !== undefined || isCrash;
  const statement = isVerbose || !(isQuoted || (isRetold && !keepsMessage)) ? [`  ${message}`] : [];
  const operations = anomaly === undefined ? [] : anomalyLines(anomaly).map((line) => `    ${line}`);
  // An error says itself what was expected and observed.
  const isError = findError(result, violation) !== undefined || isCrash;
  const isOfService = figure === "requests";
  const isInStep = cluster?.steps.some(({ text }) => text.includes(violation.observed)) === true;
  const isInMessage =
    message.includes(violation.observed) && (isOfService || message.includes(`; expected ${violation.expected}`));
  const isRepeated = !isVerbose && (isInStep || isInMessage);
  // The steps of a cluster have the operations of an anomaly, but not the edges of its cycle.
  const areInSteps = cluster !== undefined && anomaly !== undefined;
  // The picture of steps that have the rule's message says more than its values do.
  const isDrawn = cluster !== undefined && isQuoted;
  return [
    { paragraph: "head", rank: "message", linesMin: 1, ...keepFirst(statement) },
    areInSteps && anomaly.cycle === undefined
      ? { paragraph: "head", rank: "details", lines: operations }
      : { paragraph: "head", rank: "values", ...keepFirst(operations) },
    {
      paragraph: "head",
      rank: areInSteps || isOfService || isDrawn ? "details" : "values",
      lines: isError || isRepeated ? [] : formatValues(violation),
    },
  ];
}

function formatValues({ expected, observed }: Violation): string[] {
  return `  expected ${expected}\n  observed ${observed}`.split("\n");
}

/** The stack and the last output, unless the account has chosen them. */
function listEvidenceParts(result: RunResult, account: ReadAccount): Part[] {
  const { violation } = account.main;
  const hasChosen = account.printed.length > 0 || (account.figure === "lanes" && violation.anomaly !== undefined);
  // The last lines of a process that has printed its stack are that stack.
  const printed = hasChosen || violation.crash?.stack[0] !== undefined ? [] : (violation.lines ?? []);
  const shorten = (count: number): string[] => {
    const byWeight = printed.toSorted((a, b) => Number(a.isCause ?? false) - Number(b.isCause ?? false));
    const kept = byWeight.slice(-count);
    return formatPrinted({ lines: printed.filter((line) => kept.includes(line)) }).map((line) => `  ${line}`);
  };
  const stack = account.stack.length === 0 ? formatStack(result, violation) : [];
  return [
    { paragraph: "evidence", rank: "stack", linesMin: 3, ...keepFirst(stack) },
    { paragraph: "evidence", rank: "output", lines: shorten(printed.length), shorten },
  ];
}

function formatStack(result: RunResult, violation: Violation): string[] {
  const frames = findError(result, violation)?.stack ?? violation.crash?.stack ?? [];
  return labelLines(
    "stack",
    frames.slice(0, FRAMES_SHOWN).map((frame) => frame.trim()),
  );
}

const OTHER_FAILURES_MAX = 20;

/** The violations beside the main one mostly follow from it, so each has one line. */
function formatOtherFailures(run: ShownRun, { main, others }: ReadAccount): string[] {
  const { result, isVerbose = false } = run;
  const violated = [main, ...others].map(({ checker }) => checker);
  const weaker = listWeakerRules(violated).filter((rule) => rule !== main.checker);
  const all = listViolations({ verdicts: [main, ...others] }).slice(1);
  const listed = isVerbose ? all : all.slice(0, OTHER_FAILURES_MAX);
  const lines = listed.flatMap(({ rule: checker, violation }) => {
    if (weaker.includes(checker)) return [];
    const { anomaly, message } = violation;
    const [first = "", ...rest] = (anomaly?.headline ?? message).split("\n");
    const line = `${checker} failed: ${first}`;
    if (!isVerbose) return [line];
    const evidence = [...(anomaly === undefined ? [] : anomalyLines(anomaly)), ...formatPrinted(violation)];
    return [
      line,
      ...rest,
      ...formatValues(violation),
      ...formatStack(result, violation),
      ...evidence.map((text) => `  ${text}`),
      ...formatLink(run, violation),
    ];
  });
  const rest = all.length > listed.length ? [`and ${all.length - listed.length} more, which --verbose lists`] : [];
  return labelLines("also", [...lines, ...rest, ...formatWeakerRules(weaker)]);
}

/** Where in the report a moment is. The page opens at its failure, so only a verbose console links to it. */
export function formatLink({ reportPath, isVerbose }: ShownRun, place: Parameters<typeof reportLink>[1]): string[] {
  return isVerbose === true && reportPath?.endsWith(".html") === true ? [`  see ${reportLink(reportPath, place)}`] : [];
}

/**
 * A link to a moment of a written page, with what is chosen there: as the page itself writes links.
 *
 * @param record  −1 for none.
 */
export function reportLink(
  page: string,
  { time, record }: { readonly time: Micros; readonly record: RecordId },
): string {
  return `${page}#t=${String(time)}${record < 0 ? "" : `&sel=e${String(record)}`}`;
}
