import { PROBE_NODE } from "../trace/script-records.ts";
import { programFrames } from "../lab/run/stack-frames.ts";
import type { Verification } from "../runner/verify.ts";
import { describeChecks } from "../report/words.ts";
import { formatCount, plural } from "../trace/words.ts";
import { findRunCatalog } from "../lab/catalog/catalog.ts";
import type { ScenarioInput } from "../lab/scenario/model.ts";
import { findError, hasJudged, describePass, listOwnVerdicts } from "../trace/findings.ts";
import { findServiceExplanation, describeViolation, findEarliestViolated, findTitle } from "../trace/headline.ts";
import type { Micros, RecordId } from "../trace/record.ts";
import { formatRepeatLine } from "../trace/replay-line.ts";
import { formatShellLine } from "../trace/shell-line.ts";
import type { RunResult } from "../trace/result.ts";
import type { Trace } from "../trace/trace.ts";
import { formatSeconds } from "../trace/units.ts";
import type { Verdict } from "../trace/verdict.ts";
import { maskRun } from "../lab/secrets/find-secrets.ts";
import { formatExplanation } from "./explanation-lines.ts";
import { formatPrinted } from "./failure-lines.ts";
import { pc } from "./output.ts";
import { formatWeakerRules, listWeakerRules } from "./weaker-rules.ts";
import { whyLines } from "./why-lines.ts";
import { anomalyLines } from "./anomaly-lines.ts";
import { formatClusterExplanation, formatStatus } from "./cluster-lines.ts";
import { formatComparison } from "./comparison-lines.ts";
import { formatRuleLines, formatWarningLine, type RuleRow } from "./rule-lines.ts";
import { describeLag, isSkippedLive } from "../trace/live-words.ts";
import {
  isOnlyUnchecked,
  isStrictRun,
  labelWarning,
  listRemarks,
  listRuleWarnings,
  listRunWarnings,
  listWarnings,
} from "../trace/warnings.ts";

interface ConsoleReport {
  readonly result: RunResult;
  readonly verification?: Verification | undefined;
  readonly reportPath?: string | undefined;
  /** The records, if they were kept; they explain why a rule was broken. */
  readonly trace?: Trace | undefined;
  /** Gives every rule a line. */
  readonly isVerbose?: boolean;
}

/** Formats a run for the console: story, expectations, rules, and the command that repeats it. */
export function consoleReport(given: ConsoleReport): string {
  const report = maskRun(given);
  const { result } = report;
  const sections = [
    head(result),
    story(result),
    summary(result),
    expectations(report),
    rules(report),
    formatProblems(report),
    foot(report),
  ];
  return `${sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n")}\n\n`;
}

function head(result: RunResult): string[] {
  const counts = new Map<string, number>();
  for (const node of result.nodes)
    if (node.role === "node") counts.set(node.program, (counts.get(node.program) ?? 0) + 1);
  const devices = [PROBE_NODE, ...findRunCatalog(result).devices.map(({ id }) => id)];
  const clients = result.nodes.filter((node) => node.role === "client" && !devices.includes(node.id)).length;
  const nodes = [...counts].map(([program, count]) => `${String(count)} × ${program}`).join(", ");
  const parts = [nodes, ...(clients === 0 ? [] : [plural(clients, "client")]), formatSeconds(result.endTime)];
  return [
    `${pc.bold(result.scenarioName)}  ${result.live === undefined ? "" : "live, "}seed ${result.seed}  ${pc.dim(parts.join(", "))}`,
    ...drawn(result),
  ];
}

/** Settings that the seed drew, for a scenario whose plan varies them. */
function drawn({ scenario }: RunResult): string[] {
  const values = Object.entries((scenario as Partial<ScenarioInput>).drawn ?? {});
  if (values.length === 0) return [];
  return [pc.dim(`  drawn: ${values.map(([place, value]) => `${place} ${JSON.stringify(value)}`).join(", ")}`)];
}

function story(result: RunResult): string[] {
  return result.story.map((line) => {
    const since = line.since < 0 ? "" : `+${formatSeconds(line.since)}`;
    return `${formatSeconds(line.time).padStart(11)} ${pc.dim(since.padStart(11))}  ${line.text}${line.limit === "" ? "" : `  ${pc.dim(line.limit)}`}`;
  });
}

function summary(result: RunResult): string[] {
  const width = Math.max(0, ...result.summary.map(({ name }) => name.length));
  return result.summary.map(
    ({ name, value, isGood }) => `  ${isGood ? pc.green("✓") : pc.red("✗")} ${name.padEnd(width)}  ${value}`,
  );
}

function expectations(report: ConsoleReport): string[] {
  return report.result.expects.flatMap((expect) => {
    const mark = expect.held ? pc.green("✓") : expect.undecided === true ? pc.yellow("?") : pc.red("✗");
    const measured = expect.measured === undefined ? "" : `${expect.measured}, `;
    const line = `  ${mark} ${expect.text}  ${pc.dim(expect.held ? `${measured}${formatSeconds(expect.at)}` : (expect.reason ?? ""))}`;
    return expect.held ? [line] : [line, ...seeLines(report, { time: expect.at, record: -1 })];
  });
}

/** Where in the report a finding is; nothing where no page was written. */
function seeLines({ reportPath }: ConsoleReport, place: Parameters<typeof reportLink>[1]): string[] {
  return reportPath?.endsWith(".html") === true ? [`  see ${reportLink(reportPath, place)}`] : [];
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
  const lines = formatRuleLines(rows, { isVerbose });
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
      return { name, state: "idle", detail: reason === "" ? "nothing to check" : `nothing to check: ${reason}` };
  }
}

/** Errors, notes and violations of a run. @param options.hasTitle  The caller has printed the title of the explanation. */
export function formatProblems(given: ConsoleReport, { hasTitle = false } = {}): string[] {
  const report = maskRun(given);
  const { result, trace } = report;
  const lines: string[] = [];
  if (result.error !== undefined) {
    lines.push(`${pc.red("✗")} ${result.error.code}: ${result.error.message}`);
    const stack = result.error.facts["stack"];
    if (typeof stack === "string" && stack !== "") lines.push(...stackLines(framesOf(result.error.code, stack)));
  }
  for (const reason of result.unproven ?? []) lines.push(`${pc.yellow("?")} ${reason}`);
  // The last line of a run says that nothing was checked, unless it has more to say.
  const warnings = result.exitCode === 0 && isOnlyUnchecked(result) ? [] : listRunWarnings(result);
  for (const warning of warnings) lines.push(formatWarningLine(labelWarning(warning), warning.text));
  for (const note of listRemarks(result)) lines.push(`${pc.yellow("!")} ${note}`);
  const cluster = result.clusterExplanation;
  const service = findServiceExplanation(result);
  if (cluster !== undefined) lines.push(...formatClusterExplanation(cluster).slice(hasTitle ? 2 : 0), "");
  for (const status of result.status ?? []) lines.push(...formatStatus(status), "");
  const violated = result.verdicts.filter(({ violation }) => violation !== undefined).map(({ checker }) => checker);
  const weaker = cluster === undefined ? [] : listWeakerRules(violated).filter((rule) => rule !== cluster.rule);
  for (const verdict of new Set([...listOwnVerdicts(result), ...result.verdicts])) {
    const { violation } = verdict;
    if (violation === undefined || weaker.includes(verdict.checker)) continue;
    const explanation = service?.rule.name === verdict.checker ? service : undefined;
    const headline = describeViolation(verdict, result);
    if (violation.comparison !== undefined) {
      lines.push(
        ...formatComparison(violation.comparison, explanation).slice(Number(hasTitle)),
        ...seeLines(report, violation),
      );
      continue;
    }
    if (explanation !== undefined) lines.push(...formatExplanation(explanation).slice(Number(hasTitle)), "");
    else if (
      cluster?.rule !== verdict.checker &&
      violation.anomaly === undefined &&
      !violation.message.startsWith(headline.replace(/…$/, ""))
    )
      lines.push(`${pc.red("✗")} ${pc.bold(headline)}`);
    lines.push(
      `${pc.red("✗")} ${pc.bold(verdict.checker)} failed  scenario=${result.scenarioName} seed=${result.seed} t=${formatSeconds(violation.time).replace(" ", "")}`,
    );
    const { anomaly } = violation;
    lines.push(`  ${anomaly?.headline ?? violation.message}`);
    if (anomaly !== undefined) lines.push(...anomalyLines(anomaly).map((line) => `    ${line}`));
    const error = findError(result, violation);
    // An error says itself what was expected and observed.
    if (error === undefined) lines.push(`  expected ${violation.expected}`, `  observed ${violation.observed}`);
    else lines.push(...stackLines(error.stack));
    // The explanation of a cluster has the stack already.
    if (cluster?.rule !== verdict.checker) lines.push(...stackLines(violation.crash?.stack ?? []));
    // The explanation has chosen the lines that matter, and these are only the nearest.
    const hasChosen = cluster?.rule === verdict.checker && (anomaly !== undefined || cluster.printed.length > 0);
    if (!hasChosen) lines.push(...formatPrinted(violation).map((line) => `  ${line}`));
    if (trace !== undefined && explanation === undefined && cluster === undefined)
      lines.push(...whyLines(result, trace, violation));
    lines.push(...seeLines(report, violation));
  }
  lines.push(...formatWeakerRules(weaker));
  for (const fault of result.faults)
    if (fault.touched === 0 && !fault.optional)
      lines.push(
        `${pc.yellow("!")} fault "${fault.id}" (${fault.kind}) ${fault.startedAt < 0 ? "never started" : "had no effect"}; set optional: true if this is intended`,
      );
  return lines;
}

/** Frames of a stack that are shown; the result has more. */
const FRAMES_SHOWN = 8;

/** Of a call that left the simulation, what it says and where the program made it. */
function framesOf(code: string, stack: string): string[] {
  const lines = stack.split("\n");
  return code === "ESCAPE" ? [lines[0] ?? "", ...programFrames(stack)] : lines;
}

function stackLines(frames: readonly string[]): string[] {
  return frames.slice(0, FRAMES_SHOWN).map((frame) => pc.dim(`    ${frame.trim()}`));
}

const OUTCOMES: Readonly<Record<Exclude<RunResult["outcome"], "holds">, string>> = {
  violated: "A rule failed",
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

function foot({ result, verification, reportPath }: ConsoleReport): string[] {
  const { counts } = result;
  const hasWarnings = listWarnings(result).length > 0 && !isOnlyUnchecked(result);
  const isEmpty = result.outcome === "holds" && !hasJudged(result) && !hasWarnings;
  const isOnlyMissed =
    result.outcome === "violated" && result.verdicts.every(({ violation }) => violation === undefined);
  const violated = result.outcome === "violated" ? findEarliestViolated(result) : undefined;
  const text =
    result.error?.code === "ESCAPE"
      ? "A program left the simulation"
      : isEmpty
        ? "Nothing was checked: no rule applied to this run, and it has no expectations"
        : isOnlyMissed && result.error === undefined
          ? "An expectation was not met"
          : result.outcome === "holds"
            ? describePass(result)
            : violated === undefined
              ? describeOutcome(result, result.outcome)
              : (findTitle(result) ?? describeViolation(violated, result));
  const mark =
    result.outcome === "holds"
      ? isEmpty
        ? pc.dim("–")
        : hasWarnings
          ? pc.yellow("!")
          : pc.green("✓")
      : result.outcome === "violated"
        ? pc.red("✗")
        : pc.yellow("?");
  const operations =
    counts.operations === 0
      ? ""
      : `, ${plural(counts.operations, "operation")} (${formatCount(counts.ok)} ok, ${formatCount(counts.fail)} failed, ${formatCount(counts.info)} unknown)`;
  const lines = [
    `${mark} ${pc.bold(text)}  ${pc.dim(`exit ${String(result.exitCode)}`)}`,
    `  ${plural(counts.records, "record")}, ${plural(counts.sent, "message")} (${formatCount(counts.dropped)} dropped)${operations}`,
    `  ${describeIdentity(result, verification)}  ${pc.dim(`${(result.timing.wallMs / 1_000).toFixed(2)} s`)}`,
  ];
  if (reportPath !== undefined) lines.push(`  report ${reportPath}`);
  if (result.source !== undefined) lines.push(`  ${formatRepeatLine(result)}`);
  const shell = formatShellLine(result, reportPath?.replace(/[\\/]timeline\.html$/, ""));
  if (shell !== undefined) lines.push(`  shell  ${shell}`);
  if (isEmpty)
    lines.push("  next   add a workload, and rules under `checks` or `finally`; faultline init writes such a scenario");
  return lines;
}

function describeIdentity({ digest, live }: RunResult, verification: Verification | undefined): string {
  if (live !== undefined) return `live   real processes at a load of ${live.loadAverage}; ${describeLag(live)}`;
  if (verification === undefined) return `digest ${digest}`;
  return `digest ${digest}, ${verification.holds ? "the same" : verification.secondDigest} in a second process`;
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
