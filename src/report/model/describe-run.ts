import { describeOutcomes } from "../words.ts";
import { readAccount } from "../../results/account.ts";
import { replayLine } from "../../results/replay-line.ts";
import type { RunResult } from "../../results/result.ts";
import { findError } from "../../results/findings.ts";
import { formatWarning, listRemarks, listWarnings } from "../../results/warnings.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Trace } from "../../trace/trace.ts";
import type { VerdictKind, Violation } from "../../results/verdict.ts";
import { foldWhy } from "./fold-why.ts";
import type { ReportModel } from "./model.ts";
import type { Fact, Finding, Rule, Status, StoryItem } from "./told-model.ts";
import { formatCount } from "../../text/words.ts";
import { findRunCatalog } from "../../catalog/catalog.ts";
import { THE_LIVE_WORLD } from "../words.ts";
import { formatMeasurement, selectAddedCosts, type Measurement } from "../../results/metrics.ts";
import { describeExcess } from "../../results/cost-words.ts";

/** More broken rules than this stay out of the story; all of them are findings. */
const STORY_VIOLATIONS_MAX = 3;

const ORDER: Readonly<Record<VerdictKind, number>> = { violated: 0, inconclusive: 1, holds: 2, "not-exercised": 3 };

/** Describes a run from its result alone: facts, story, findings and rules. */
export function describeRun(
  result: RunResult,
  names: readonly string[],
  trace: Trace,
): Pick<
  ReportModel,
  "status" | "about" | "facts" | "figures" | "replay" | "isLive" | "story" | "findings" | "failure" | "rules" | "notes"
> {
  const findings = findingsOf(result, names, trace);
  const notes = [
    ...result.verdicts.flatMap(({ checker, violation }) =>
      violation?.hint === undefined ? [] : `${checker}: ${violation.hint}`,
    ),
    ...listWarnings(result).map((warning) => `Warning from ${formatWarning(warning).replace(/\.$/, "")}.`),
    ...result.verdicts.flatMap(({ checker, learned = [] }) =>
      learned.map((fact) => `${checker} learned that ${fact}.`),
    ),
    ...result.verdicts.flatMap(({ checker, unchecked = [] }) =>
      unchecked.map((part) => `${checker} did not check ${part}.`),
    ),
    ...listRemarks(result),
  ];
  return {
    status: statusOf(result),
    about: aboutOf(result),
    facts: factsOf(result),
    figures: [...result.summary, ...listMetricFigures(result)],
    replay: replayLine(result),
    ...(result.live !== undefined && { isLive: true }),
    findings,
    ...(findings.length > 0 && { failure: findFailure(result, findings) }),
    story: storyOf(result, findings),
    rules: rulesOf(result),
    ...(notes.length > 0 && { notes }),
  };
}

/** A run without an account has broken no rule. Its findings are unmet expectations, and it fails with the first in the scenario. */
function findFailure(result: RunResult, findings: readonly Finding[]): NonNullable<ReportModel["failure"]> {
  const account = readAccount(result);
  if (account === undefined) return { finding: 0, time: (findings[0] as Finding).time };
  return { finding: findings.findIndex(({ checker }) => checker === account.checker), time: account.moment.time };
}

function statusOf(result: RunResult): Status {
  switch (result.outcome) {
    case "holds":
      return listWarnings(result).length > 0 || result.row?.excess !== undefined ? "warned" : "passed";
    case "violated":
      return "failed";
    case "inconclusive":
    case "inert-fault":
    case "interrupted":
      return "inconclusive";
    case "non-deterministic":
    case "internal-error":
      return "error";
  }
}

function aboutOf(result: RunResult): string {
  const { scenario } = result;
  if (scenario === null || typeof scenario !== "object" || Array.isArray(scenario)) return "";
  const about = (scenario as Readonly<Record<string, unknown>>)["about"];
  return typeof about === "string" ? about : "";
}

function factsOf(result: RunResult): Fact[] {
  const { counts, live } = result;
  const fact = (name: string, value: string, small = ""): Fact => ({ name, value, small });
  return [
    fact("scenario", result.scenarioName),
    fact("seed", result.seed),
    fact("version", `${result.tool.name} ${result.tool.version}`, `Node ${result.nodeVersion.replace(/^v/, "")}`),
    live === undefined
      ? fact("simulated time", formatSeconds(result.endTime))
      : fact("real time", formatSeconds(result.endTime), `on ${live.kernel}, at a load of ${live.loadAverage}`),
    fact("events", formatCount(counts.events), `${formatCount(counts.records)} records`),
    fact("messages", formatCount(counts.sent), `${formatCount(counts.dropped)} dropped`),
    fact("operations", formatCount(counts.operations), describeOutcomes(counts)),
    live === undefined
      ? fact("digest", result.digest.replace(/(.{4})(?=.)/g, "$1 "))
      : fact("lag of events", `at most ${live.lagMs.max} ms`, `p99 ${live.lagMs.p99} ms`),
  ];
}

/** Violations in order of time, then expected steps that did not happen. */
function findingsOf(result: RunResult, names: readonly string[], trace: Trace): Finding[] {
  const violations = result.verdicts.flatMap((verdict): Finding[] => {
    const { violation, checker, title, rule } = verdict;
    if (violation === undefined) return [];
    const { time, message, expected, observed, record, lines } = violation;
    const nodes = violation.nodes.map((node) => names.indexOf(node)).filter((index) => index >= 0);
    const { stack } = findError(result, violation) ?? {};
    const finding = { checker, title, rule, time, nodes, message, expected, observed, record };
    return [
      {
        ...finding,
        ...(stack === undefined ? {} : { stack }),
        ...(lines === undefined ? {} : { lines }),
        ...whyOf(trace, violation, result),
      },
    ];
  });
  const unmet = result.expects.flatMap((expect): Finding[] => {
    if (expect.held) return [];
    const { exceeded } = expect;
    return [
      {
        checker: "expect",
        title: exceeded === undefined ? "An expected step did not happen" : describeExcess(exceeded),
        rule:
          exceeded === undefined
            ? "Every step under expect happens in time."
            : "Each metric under expect stays within its limit.",
        time: expect.at,
        nodes: [],
        message: `${exceeded === undefined ? `Not by ${formatSeconds(expect.at)}` : "Not met"}: ${expect.text}`,
        expected: expect.text,
        observed: expect.reason ?? "it did not happen",
        record: -1,
      },
    ];
  });
  return [...violations.sort((a, b) => a.time - b.time), ...unmet];
}

/** Why, where the record is one of this trace: a deadline may have none. */
function whyOf(trace: Trace, violation: Violation, result: RunResult): Pick<Finding, "why"> {
  if (violation.record >= trace.count || trace.count === 0) return {};
  const account = readAccount(result);
  const isMain = account?.main.violation === violation;
  const why = foldWhy(trace, violation, {
    decoders: findRunCatalog(result).decoders,
    needed: isMain ? account.neededFaults : [],
  });
  if (why.steps.length === 0) return {};
  if (result.live === undefined) return { why };
  return { why: { ...why, steps: why.steps.map((step) => ({ ...step, node: step.node || THE_LIVE_WORLD })) } };
}

/** The story's lines, merged with the first violations that they do not mention. */
function storyOf(result: RunResult, findings: readonly Finding[]): StoryItem[] {
  const isOf = (record: number, finding: Finding): boolean => finding.record >= 0 && finding.record === record;
  const told = result.story.map((line) => ({ ...line, isBad: findings.some((finding) => isOf(line.record, finding)) }));
  const untold = findings
    .filter((finding) => finding.record >= 0 && !result.story.some((line) => isOf(line.record, finding)))
    .slice(0, STORY_VIOLATIONS_MAX);
  const added = untold.map(({ time, message, record }) => ({
    time,
    since: -1,
    text: message,
    limit: "",
    record,
    isBad: true,
  }));
  return foldRepeated([...told, ...added].sort((a, b) => a.time - b.time)).map((line, index) => ({
    ...line,
    number: index + 1,
  }));
}

/** Steps in a row that read the same are one, with their number and the time of the last. */
function foldRepeated<Line extends Omit<StoryItem, "number">>(lines: readonly Line[]): Line[] {
  const folded: Line[] = [];
  for (let first = 0, next = 0; first < lines.length; first = next) {
    const line = lines[first] as Line;
    while (next < lines.length && lines[next]?.text === line.text && lines[next]?.isBad === line.isBad) next++;
    const last = lines[next - 1] as Line;
    const times = next - first;
    folded.push(
      times < 2
        ? line
        : {
            ...line,
            text: `${line.text.replace(/\.$/, "")}; ${formatCount(times)} times, until ${formatSeconds(last.time)}.`,
          },
    );
  }
  return folded;
}

function rulesOf(result: RunResult): Rule[] {
  return result.verdicts
    .map(({ checker, title, rule, verdict, judged, reason }) => ({
      name: checker,
      title,
      rule,
      verdict,
      judged,
      reason: reason ?? "",
    }))
    .sort((a, b) => ORDER[a.verdict] - ORDER[b.verdict]);
}

function listMetricFigures(result: RunResult): RunResult["summary"] {
  const { metrics: definitions } = findRunCatalog(result).names;
  return (Object.entries(selectAddedCosts(result.metrics)) as [string, Measurement][]).map(([name, measured]) => ({
    name: definitions?.get(name)?.title ?? name,
    value: formatMeasurement(measured),
    isGood: true,
  }));
}
