import { addAccount } from "../../explain/add-account.ts";
import { PROBE_NODE } from "../../trace/script-records.ts";
import { programFrames } from "../../lab/run/stack-frames.ts";
import type { Verification } from "../../runner/verify.ts";
import { describeChecks, describeOutcomes } from "../../report/words.ts";
import { formatCount, plural, shortSeconds } from "../../text/words.ts";
import { findRunCatalog } from "../../catalog/catalog.ts";
import type { ScenarioInput } from "../../lab/scenario/model.ts";
import { describeChecked, listCheckedRules } from "./checked.ts";
import { hasJudged, describePass } from "../../results/findings.ts";
import { findTitle, readAccount } from "../../results/account.ts";
import { formatRepeatLine } from "../../results/replay-line.ts";
import { formatShellLine } from "../../results/shell-line.ts";
import type { RunResult } from "../../results/result.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Verdict } from "../../results/verdict.ts";
import { maskRun } from "../../catalog/find-secrets.ts";
import { formatLink, FRAMES_SHOWN, listFailureParts, type ShownRun } from "./failure-block.ts";
import { nameFailedRules } from "./fingerprint-words.ts";
import { joinParts, keepFirst, labelLines, type Part } from "./line-budget.ts";
import { pc } from "./output.ts";
import { formatRuleLines, formatWarningLine, type RuleRow } from "./rule-lines.ts";
import { describeLag, isSkippedLive } from "../../results/live-words.ts";
import {
  isOnlyUnchecked,
  isStrictRun,
  labelWarning,
  listRemarks,
  listRuleWarnings,
  listRunWarnings,
  listWarnings,
} from "../../results/warnings.ts";
import { formatCostLines } from "./cost-lines.ts";
import type { Warning } from "../../results/warning-kinds.ts";

/** A failed run fits one screen, with its steps and its commands. */
const FAILURE_LINES_MAX = 30;

interface ConsoleReport extends ShownRun {
  readonly verification?: Verification | undefined;
  /** The real time of the run with its related runs and its explanation. Default: that of the run alone. */
  readonly wallMs?: number | undefined;
}

/** Formats a run for the console: its story, its verdict, and the command that repeats it. */
export function consoleReport(given: ConsoleReport): string {
  const report = maskRun(addAccount(given));
  const { result, isVerbose = false } = report;
  const hasFailed = result.outcome === "violated";
  const isBrief = hasFailed && !isVerbose;
  const tables: Part[] = [
    { paragraph: "summary", lines: summary(report) },
    { paragraph: "expectations", lines: expectations(report) },
    { paragraph: "rules", lines: rules(report) },
  ];
  const failure = listFailureParts(report);
  const parts: Part[] = [
    { paragraph: "scenario", lines: [...head(result), ...(isBrief ? [] : formatAbout(result)), ...listDamage(result)] },
    listGaps(result),
    isBrief ? listBriefStory(result) : { paragraph: "story", lines: [...formatStoryHead(result), ...story(result)] },
    ...(isBrief ? [] : tables),
    ...(hasFailed && failure.length === 0 ? [{ paragraph: "evidence", lines: formatOutcome(report) }] : failure),
    ...(isBrief ? [listUnmet(result)] : []),
    listNotes(result, isBrief ? formatRuleDoubts(result) : []),
    { paragraph: "foot", lines: [...(hasFailed ? [] : formatOutcome(report)), ...foot(report, isBrief)] },
  ];
  return `${joinParts(parts, isBrief ? FAILURE_LINES_MAX : Infinity).join("\n")}\n\n`;
}

function head(result: RunResult): string[] {
  const counts = new Map<string, number>();
  for (const node of result.nodes)
    if (node.role === "node") counts.set(node.program, (counts.get(node.program) ?? 0) + 1);
  const devices = [PROBE_NODE, ...findRunCatalog(result).devices.map(({ id }) => id)];
  const clients = result.nodes.filter((node) => node.role === "client" && !devices.includes(node.id)).length;
  const nodes = [...counts].map(([program, count]) => `${String(count)} × ${program}`).join(", ");
  const length = `${shortSeconds(result.endTime)}${result.live === undefined ? " simulated" : ""}`;
  const parts = [nodes, ...(clients === 0 ? [] : [plural(clients, "client")]), length];
  return [
    `${pc.bold(result.scenarioName)}  ${result.live === undefined ? "" : "live, "}seed ${result.seed}  ${pc.dim(parts.join(", "))}`,
    ...drawn(result),
    ...formatRow(result),
  ];
}

/** A table also judges what no rule does, such as a slow return to normal. A failure has its own block. */
function formatRow({ row, outcome }: RunResult): string[] {
  if (row === undefined) return [];
  const reason = row.reason === undefined || outcome === "violated" ? "" : `: ${row.reason}`;
  return [
    `  In the row "${row.name}", this timing has the verdict ${pc.bold(row.verdict)}${reason}`,
    ...(row.counts === undefined ? [] : [`  It counts: ${row.counts.join("; ")}`]),
    ...(row.excess === undefined ? [] : [`${pc.yellow("!")} It costs more than is accepted: ${row.excess.join("; ")}`]),
  ];
}

function formatAbout({ scenario }: RunResult): string[] {
  const { about = "" } = scenario as Partial<ScenarioInput>;
  return about === "" ? [] : [pc.dim(`  ${about.trim()}`)];
}

/** Settings that the seed drew, for a scenario whose plan varies them. */
function drawn({ scenario }: RunResult): string[] {
  const values = Object.entries((scenario as Partial<ScenarioInput>).drawn ?? {});
  if (values.length === 0) return [];
  return [pc.dim(`  drawn: ${values.map(([place, value]) => `${place} ${JSON.stringify(value)}`).join(", ")}`)];
}

function formatStoryHead({ story: lines }: RunResult): string[] {
  return lines.some(({ since }) => since >= 0) ? [pc.dim(`${"time".padStart(9)}   since fault`)] : [];
}

function story(result: RunResult): string[] {
  return result.story.map((line) => {
    const since = line.since < 0 ? "" : `+${formatSeconds(line.since)}`;
    return `${formatSeconds(line.time).padStart(11)} ${pc.dim(since.padStart(11))}  ${line.text}${line.limit === "" ? "" : `  ${pc.dim(line.limit)}`}`;
  });
}

/** The lines that lead up to the failure. An explanation tells the failure itself, so the story then ends before it. */
function listBriefStory(result: RunResult): Part {
  const time = readAccount(result)?.moment.time ?? result.expects.find(({ held }) => !held)?.at ?? result.endTime;
  const earlier = result.story.filter((line) => line.time < time).length;
  if (isRetold(result, earlier)) return { paragraph: "story", lines: [] };
  const lines = story(result).slice(0, findTitle(result) === undefined ? undefined : earlier);
  const shorten = (count: number): string[] => {
    const kept = count - 1;
    if (kept < 2) return [];
    const start = Math.max(0, earlier - kept);
    const shown = lines.slice(start, start + kept);
    const rest = pc.dim(`${"…".padStart(11)} ${plural(lines.length - kept, "more line")}`);
    return start > 0 ? [rest, ...shown] : [...shown, rest];
  };
  return { paragraph: "story", rank: "story", lines, shorten };
}

/** True if the account of a cluster has an entry for each of the first lines of the story. */
function isRetold(result: RunResult, count: number): boolean {
  const account = readAccount(result);
  if (account?.figure !== "lanes") return false;
  const { story: lines, faults } = result;
  const { steps, context, printed } = account;
  const starts = [...steps, ...context, ...printed].map(({ time }) => time);
  // The step of a fault also has its length.
  const ends = faults.flatMap(({ startedAt, stoppedAt }) => (starts.includes(startedAt) ? stoppedAt : []));
  return lines.slice(0, count).every(({ time }) => starts.includes(time) || ends.includes(time));
}

/** A row with errors is no verdict, since the rules may tolerate them. */
function summary({ result, isVerbose = false }: ConsoleReport): string[] {
  const width = Math.max(0, ...result.summary.map(({ name }) => name.length));
  const rows = result.summary.map(
    ({ name, value, isGood }) => `  ${isGood ? pc.green("✓") : pc.dim("–")} ${name.padEnd(width)}  ${value}`,
  );
  return [...rows, ...formatCostLines(result, { isVerbose })];
}

function listDamage(result: RunResult): string[] {
  const { packs } = findRunCatalog(result);
  return packs
    .flatMap(({ page }) => page?.describeDamage?.(result.metrics ?? {}) ?? [])
    .map((text) => `  ${pc.bold(`${text}.`)}`);
}

function expectations(report: ConsoleReport): string[] {
  return report.result.expects.flatMap((expect) => {
    const mark = expect.held ? pc.green("✓") : expect.undecided === true ? pc.yellow("?") : pc.red("✗");
    const measured = expect.measured === undefined ? "" : `${expect.measured}, `;
    const line = `  ${mark} ${nameFailedRules(expect.text, report.result)}  ${pc.dim(expect.held ? `${measured}${formatSeconds(expect.at)}` : (expect.reason ?? ""))}`;
    return expect.held ? [line] : [line, ...formatLink(report, { time: expect.at, record: -1 })];
  });
}

function listUnmet({ expects }: RunResult): Part {
  const lines = expects
    .filter(({ held, undecided }) => !held && undecided !== true)
    .map(({ text, reason = "" }) => `${text}  ${pc.dim(reason)}`);
  return { paragraph: "evidence", rank: "other failures", linesMin: 1, ...keepFirst(labelLines("unmet", lines)) };
}

/** What a failed run keeps of its table of rules. */
function formatRuleDoubts(result: RunResult): string[] {
  return result.verdicts.flatMap((verdict) => [
    ...(verdict.verdict === "inconclusive" ? formatRuleLines([toRuleRow(verdict)], { isVerbose: false }) : []),
    ...listRuleWarnings(result, verdict).map((warning) => formatWarningLine(verdict.checker, warning)),
  ]);
}

function rules({ result, isVerbose = false }: ConsoleReport): string[] {
  const unchecked = result.verdicts.filter(isSkippedLive);
  const checked = result.verdicts.filter((verdict) => !unchecked.includes(verdict));
  const rows = checked.map((verdict) => ({
    ...toRuleRow(verdict),
    warnings: listRuleWarnings(result, verdict),
    unchecked: verdict.unchecked ?? [],
    learned: verdict.learned ?? [],
  }));
  // The verdict says what has passed, and what was checked.
  const lines = formatRuleLines(rows, { isVerbose, hasSummary: result.outcome !== "holds" });
  if (unchecked.length === 0) return lines;
  const names = unchecked.map(({ checker }) => checker).join(", ");
  return [...lines, `  ${pc.dim("–")} ${plural(unchecked.length, "rule")} not checked in a live run  ${pc.dim(names)}`];
}

function toRuleRow({ checker: name, verdict, judged, reason = "", tolerated = [] }: Verdict): RuleRow {
  const count = tolerated.reduce((sum, group) => sum + group.count, 0);
  switch (verdict) {
    case "holds":
      return {
        name,
        state: "held",
        detail: describeChecks(judged) + (count === 0 ? "" : `, tolerated ${formatCount(count)}`),
      };
    case "violated":
      return { name, state: "violated", detail: `failed, ${describeChecks(judged)}` };
    case "inconclusive":
      return { name, state: "undecided", detail: `inconclusive: ${reason}` };
    case "not-exercised":
      return {
        name,
        state: "idle",
        detail: ["", "nothing to check"].includes(reason) ? "nothing to check" : `nothing to check: ${reason}`,
      };
  }
}

/**
 * The failure and the notes of a run, for a caller with its own commands.
 *
 * @param options.hasTitle  The caller has printed the headline.
 */
export function formatProblems(given: ConsoleReport, { hasTitle = false, linesMax = Infinity } = {}): string[] {
  const report = maskRun(addAccount(given));
  const { result } = report;
  // Outside a cluster, only the story has an earlier crash that the scenario allows.
  const needsStory =
    readAccount(result)?.figure !== "lanes" && Array.isArray((result.scenario as Partial<ScenarioInput>).allowErrors);
  const parts = [
    listGaps(result),
    ...listFailureParts(report, { hasTitle }),
    ...(needsStory ? [listBriefStory(result)] : []),
    listNotes(result, []),
  ];
  return joinParts(parts, report.isVerbose === true ? Infinity : linesMax);
}

/** What the simulator has refused, skipped or replaced may be the cause of a failure, so it comes before the program is blamed. */
function listGaps(result: RunResult): Part {
  const gaps = listRunWarnings(result).filter((warning) => isGapOfFailure(warning, result));
  const lines = gaps.map(({ kind, text }) => formatWarningLine(kind, text));
  return { paragraph: "gaps", rank: "warnings", linesMin: 1, ...keepFirst(lines) };
}

function isGapOfFailure({ kind }: Warning, { outcome }: RunResult): boolean {
  return kind === "not-simulated" && outcome === "violated";
}

/** The error of a run, and whatever weakens its verdict. */
function listNotes(result: RunResult, ofRules: readonly string[]): Part {
  const lines: string[] = [];
  if (result.error !== undefined) {
    lines.push(`${pc.red("✗")} ${result.error.code}: ${result.error.message}`);
    const stack = result.error.facts["stack"];
    if (typeof stack === "string" && stack !== "") lines.push(...stackLines(framesOf(result.error.code, stack)));
  }
  for (const reason of result.unproven ?? []) lines.push(`${pc.yellow("?")} ${reason}`);
  // The last line of a run says that nothing was checked, unless it has more to say.
  const warnings = result.exitCode === 0 && isOnlyUnchecked(result) ? [] : listRunWarnings(result);
  for (const warning of warnings)
    if (!isGapOfFailure(warning, result)) lines.push(formatWarningLine(labelWarning(warning), warning.text));
  for (const note of listRemarks(result)) lines.push(`${pc.yellow("!")} ${note}`);
  lines.push(...ofRules);
  for (const fault of result.faults)
    if (fault.touched === 0 && !fault.optional)
      lines.push(`${pc.yellow("!")} fault "${fault.id}" (${fault.kind}) ${describeInertFault(fault)}`);
  return { paragraph: "notes", rank: "warnings", linesMin: 1, ...keepFirst(lines) };
}

/** Of a call that left the simulation, what it says and where the program made it. */
function framesOf(code: string, stack: string): string[] {
  const lines = stack.split("\n");
  return code === "ESCAPE" ? [lines[0] ?? "", ...programFrames(stack)] : lines;
}

function stackLines(frames: readonly string[]): string[] {
  return frames.slice(0, FRAMES_SHOWN).map((frame) => pc.dim(`    ${frame.trim()}`));
}

const OUTCOMES: Readonly<Record<Exclude<RunResult["outcome"], "holds">, string>> = {
  violated: "An expectation was not met",
  inconclusive: "Inconclusive",
  "inert-fault": "Inconclusive: a fault had no effect",
  "non-deterministic": "Two runs differed",
  "internal-error": "The run ended with an error",
  interrupted: "Interrupted",
};

function describeOutcome(result: RunResult, outcome: keyof typeof OUTCOMES): string {
  const { length } = listWarnings(result);
  const isStrict = outcome === "inconclusive" && length > 0 && isStrictRun(result);
  return isStrict ? `Inconclusive: a strict run has ${plural(length, "warning")}` : OUTCOMES[outcome];
}

function isEmptyPass(result: RunResult): boolean {
  return result.outcome === "holds" && !hasJudged(result) && !hasWarnings(result);
}

function hasWarnings(result: RunResult): boolean {
  return listWarnings(result).length > 0 && !isOnlyUnchecked(result);
}

/** The verdict of a run that no failed rule has decided. A pass says what was checked. */
function formatOutcome({ result, isVerbose = false }: ConsoleReport): string[] {
  const { outcome } = result;
  const format = (mark: string, text: string): string =>
    `${mark} ${pc.bold(text)}  ${pc.dim(`exit ${result.exitCode}`)}`;
  if (outcome !== "holds") {
    const text = result.error?.code === "ESCAPE" ? "A program left the simulation" : describeOutcome(result, outcome);
    return [format(outcome === "violated" ? pc.red("✗") : pc.yellow("?"), text)];
  }
  if (isEmptyPass(result))
    return [format(pc.dim("–"), "Nothing was checked: no rule applied to this run, and it has no expectations")];
  const verdict = format(hasWarnings(result) ? pc.yellow("!") : pc.green("✓"), describePass(result));
  const checked = listCheckedRules(result);
  const { text, isCounted } = describeChecked(checked, result.expects.length);
  const hasGaps = result.verdicts.some(({ unchecked = [] }) => unchecked.length > 0);
  const listed = [
    ...(isCounted ? [`the ${plural(checked.length, "rule")}`] : []),
    ...(hasGaps ? ["what could not be checked"] : []),
  ];
  const hint =
    isVerbose || listed.length === 0 ? "" : `  ${pc.dim(`--reporter verbose lists ${listed.join(", and ")}`)}`;
  return [verdict + hint, ...(isCounted ? [] : [`  ${text}`])];
}

function foot(
  { result, verification, reportPath, isVerbose = false, wallMs = result.timing.wallMs }: ConsoleReport,
  isBrief: boolean,
): string[] {
  const { counts } = result;
  const operations =
    counts.operations === 0 ? "" : `, ${plural(counts.operations, "operation")} (${describeOutcomes(counts)})`;
  const traffic = `  ${plural(counts.records, "record")}, ${plural(counts.sent, "message")} (${formatCount(counts.dropped)} dropped)${operations}`;
  const identity = `  ${describeIdentity(result, verification)}  ${pc.dim(`took ${(wallMs / 1_000).toFixed(2)} s`)}`;
  const hint = isBrief ? `  ${pc.dim("run --reporter verbose prints more")}` : "";
  const lines = [...(isVerbose ? [traffic] : []), identity + hint];
  if (reportPath !== undefined) lines.push(`  report ${reportPath}`);
  if (result.source !== undefined) lines.push(`  ${formatRepeatLine(result)}`);
  const shell = formatShellLine(result, reportPath?.replace(/[\\/]timeline\.html$/, ""));
  if (shell !== undefined) lines.push(`  shell  ${shell}`);
  if (isEmptyPass(result))
    lines.push("  next   add a workload, and rules under `checks` or `finally`; faultline init writes such a scenario");
  return lines;
}

function describeIdentity({ digest, live }: RunResult, verification: Verification | undefined): string {
  if (live !== undefined) return `live   real processes at a load of ${live.loadAverage}; ${describeLag(live)}`;
  if (verification === undefined) return `digest ${digest}`;
  return `digest ${digest}, ${verification.holds ? "the same" : verification.secondDigest} in a second process`;
}

function describeInertFault({ startedAt, obstacle }: RunResult["faults"][number]): string {
  if (obstacle !== undefined) return `never started, because ${obstacle}`;
  return `${startedAt < 0 ? "never started" : "had no effect"}; set optional: true if this is intended`;
}
