// Builds the account of a run. Its first steps come from the best explanation that the result has: that of a cluster, that of a
// service's requests, or the rule's own. Contributions from the records add steps, but never change the main failure.
import { byMoment, type AccountStep, type ClusterExplanation, type CodeLine } from "../cluster-explanation.ts";
import type { Explanation } from "../explanation.ts";
import { listNeededFaults } from "../findings.ts";
import { describeViolation } from "../headline.ts";
import type { RunResult } from "../result.ts";
import { readShrinking } from "../shrinking.ts";
import { isViolated, type ViolatedVerdict } from "../verdict.ts";
import { findMainVerdict } from "./main-failure.ts";
import { orderSteps } from "./order-steps.ts";
import type { Contribution, RunAccount } from "../run-account.ts";

type Outline = Contribution &
  Pick<RunAccount, "headline" | "figure"> & {
    readonly damage?: RunAccount["damage"];
    readonly remedy?: string | undefined;
    readonly neededFaults?: readonly string[];
  };

/** @returns `undefined` if no rule has failed. */
export function buildAccount(result: RunResult, added: readonly Contribution[] = []): RunAccount | undefined {
  const { clusterExplanation: cluster, explanation: service } = result;
  const violated = result.verdicts.filter(isViolated);
  // A result from before version 0.13 may have the steps of another rule than today's choice.
  const explained = violated.find(({ checker }) => checker === (cluster?.rule ?? service?.rule.name));
  const main = explained ?? findMainVerdict(result);
  if (main === undefined) return undefined;
  const outline =
    (explained && cluster && outlineCluster(cluster, result)) ??
    (explained && service && outlineService(service)) ??
    outlineRule(main, result);
  const { headline, figure, remedy, neededFaults = [] } = outline;
  const { violation } = main;
  const { time, record } = outline.steps.findLast((step) => step.isBad && step.time <= violation.time) ?? violation;
  const moment = { time, record };
  const parts = [outline, ...added];
  const { beliefs } = parts.find((part) => part.beliefs !== undefined) ?? {};
  const shrinking = readShrinking(result);
  return {
    checker: main.checker,
    headline,
    moment,
    damage: outline.damage ?? { from: moment, to: moment },
    figure,
    // The table of requests numbers its own rows, and has no place for other steps.
    steps: figure === "requests" ? outline.steps : orderSteps(parts.flatMap(({ steps }) => steps)),
    context: parts.flatMap(({ context = [] }) => context).sort(byMoment),
    neededFaults: [...new Set([...listNeededFaults(result), ...neededFaults])],
    ...(shrinking && { shrinking }),
    code: listDistinctLines(parts.toReversed().flatMap(({ code = [] }) => code)),
    ...(beliefs && { beliefs }),
    ...(remedy !== undefined && { remedy }),
    otherFailures: violated.flatMap(({ checker }) => (checker === main.checker ? [] : checker)),
  };
}

function outlineCluster(cluster: ClusterExplanation, { faults }: RunResult): Outline {
  const { headline, steps, context, code, damage, remedy, trials = [] } = cluster;
  const needed = faults.filter(({ startedAt }) => trials.some(({ time, isNeeded }) => isNeeded && time === startedAt));
  return { headline, figure: "lanes", steps, context, code, damage, remedy, neededFaults: needed.map(({ id }) => id) };
}

function outlineService({ title, rows, excerpts, remedy, trials = {} }: Explanation): Outline {
  const numbered = rows.filter(({ number }) => number !== undefined);
  const steps = numbered.map(({ time, record, text, isBad }): AccountStep => {
    return { time, record, text, marks: [], ...(isBad && { isBad }) };
  });
  const code = numbered.flatMap(({ place, text }): CodeLine[] => {
    const line = excerpts.find(({ file }) => file === place?.file)?.lines.find(({ number }) => number === place?.line);
    return place === undefined ? [] : [{ ...place, role: text, code: line?.text.trim() ?? "" }];
  });
  const neededFaults = Object.keys(trials).filter((id) => trials[id] === "needed");
  return { headline: title, figure: "requests", steps, code, remedy, neededFaults };
}

function outlineRule(main: ViolatedVerdict, result: RunResult): Outline {
  const steps = (main.violation.steps ?? []).map(({ time, record, text, isBad }): AccountStep => {
    return { time, record, text, marks: [], ...(isBad && { isBad }) };
  });
  return { headline: describeViolation(main, result), figure: "none", steps };
}

function listDistinctLines(lines: readonly CodeLine[]): CodeLine[] {
  return lines.filter((one, i) => lines.findIndex(({ file, line }) => file === one.file && line === one.line) === i);
}
