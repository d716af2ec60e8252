// The steps about faults, in the words of their definitions, and about the data that a rollback undid.
import { findRunCatalog } from "../../catalog/catalog.ts";
import { createNarration, list, startOfFault, withoutAbsent } from "../../sim/faults/words.ts";
import { isForcedEnd } from "../../trace/process-ends.ts";
import { formatSeconds } from "../../text/units.ts";
import type { AccountStep, FaultMark, Moment, Period } from "../../results/cluster-explanation.ts";
import type { FaultRecord, PointRecord } from "../../trace/record.ts";
import { AUDITOR } from "../../results/findings.ts";
import type { FaultOutcome } from "../../results/result.ts";
import { isLateStart } from "../../results/why/world-log.ts";
import { shorten } from "../../text/words.ts";
import { formatLength } from "../diagnosis.ts";
import type { ClusterCore } from "./core.ts";
import { momentOf, type ClusterRun } from "./cluster-run.ts";
import { describeLosses } from "./power-losses.ts";

/** Periods of a flapping fault that are drawn. */
const PERIODS_MAX = 60;
const TRIGGER_MAX = 120;

export interface ActedFault {
  readonly outcome: FaultOutcome;
  readonly period: Period;
}

/** The faults that had an effect before a moment, in the order of their starts. */
export function listActedFaults(run: ClusterRun, until: Moment): ActedFault[] {
  const find = (id: string, phase: FaultRecord["phase"]): FaultRecord | undefined =>
    run.faults.find((record) => record.fault === id && record.phase === phase);
  return run.result.faults
    .flatMap((outcome) => {
      const [start, touch, stop] = (["start", "touch", "stop"] as const).map((phase) => find(outcome.id, phase));
      if (start === undefined || outcome.touched === 0 || start.id > until.record) return [];
      // A fault may record its first effect just after it, in the same moment.
      if (touch !== undefined && touch.id > until.record && touch.time > until.time) return [];
      if (stop !== undefined && isLateStart(outcome.kind, outcome.startedAt) && !run.needed.includes(outcome.id))
        return [];
      return [{ outcome, period: { from: momentOf(start), to: stop === undefined ? run.end : momentOf(stop) } }];
    })
    .sort((a, b) => a.period.from.record - b.period.from.record);
}

/** @param core  Absent for a fault that is only context, whose losses are not told. */
export function describeFault(run: ClusterRun, { outcome, period }: ActedFault, core?: ClusterCore): AccountStep {
  const { id, kind, spec } = outcome;
  const named = { id, kind, groups: outcome.groups, spec: { ...(spec as object), ...findDamagedFile(run, period) } };
  const fault = withoutAbsent(named, (node) => run.members.includes(node) && !run.hasRun(node, period.to));
  const { groups } = fault;
  const narration = createNarration(fault, run.result.nodes);
  const definition = findRunCatalog(run.result).faultKinds.find(kind);
  const words = (definition?.begins(narration) ?? startOfFault(narration)).replace(/\.$/, "");
  const length = period.to.time - period.from.time;
  const lasts = period.to.record < run.end.record && length > 0 ? ` (for ${formatLength(length)})` : "";
  const cuts = listCuts(run, id);
  const sides = findSides(run, id);
  const periods = cuts.length > 1 ? cuts.slice(0, PERIODS_MAX) : [period];
  const isPlainSplit =
    sides !== undefined && cuts.length === 1 && groups.flat().every((node) => run.members.includes(node));
  const opening = isPlainSplit ? describeSplit(sides) : words;
  const mark: FaultMark = {
    type: "fault",
    kind,
    text: sides === undefined ? words : describeSides(sides, run, cuts.length),
    periods,
    ...(sides && { sides }),
  };
  const targets = groups.flat();
  const losses = core && describeLosses(run, { targets, at: period.from }, core);
  // Beside a contested write, the picture shows the moment.
  const line =
    (core?.holders.size ?? 0) > 0 ? undefined : run.result.story.find(({ record }) => record === period.from.record);
  const [trigger = ""] = /, right (?:before|after) .*?(?=\.$|; clients |\. [A-Za-z])/.exec(line?.text ?? "") ?? [];
  const moment = trigger.includes(`${AUDITOR}'s`) ? "" : shorten(trigger, TRIGGER_MAX);
  return {
    ...period.from,
    text: `${opening}${lasts}${moment}${losses?.text ?? ""}.${describeForcedEnd(run, targets, period)}`,
    marks: [mark, ...(losses?.marks ?? [])],
  };
}

/** A sentence about a process that had not ended when the grace period of its stop did. */
function describeForcedEnd(run: ClusterRun, targets: readonly string[], { from, to }: Period): string {
  const forced = targets
    .flatMap((node) => run.listEnds(node))
    .find(({ time, fields }) => isForcedEnd(fields) && from.time < time && time <= to.time);
  return forced === undefined
    ? ""
    : ` ${forced.node} has not exited when its grace period ends, and gets SIGKILL at ${formatSeconds(forced.time)}.`;
}

/** The path that the seed chose for a fault, if it is the same on all its nodes. */
function findDamagedFile({ damages }: ClusterRun, { from }: Period): { path: unknown } | undefined {
  const paths = new Set(damages.flatMap(({ cause, fields }) => (cause === from.record ? fields["path"] : [])));
  return paths.size === 1 ? { path: [...paths][0] } : undefined;
}

function describeSplit([near, far]: NonNullable<FaultMark["sides"]>): string {
  return `${list(near)} ${near.length > 1 ? "are" : "is"} cut off from ${list(far)}`;
}

/** `n1 is cut off`, with the other side unless that is everything else. */
function describeSides([near, far]: NonNullable<FaultMark["sides"]>, run: ClusterRun, times: number): string {
  const isFromAll =
    near.length < far.length && near.length + far.length === run.members.filter((node) => run.hasRun(node)).length;
  const words = isFromAll ? describeSplit([near, far]).replace(/ from .*/, "") : describeSplit([near, far]);
  return times > 1 ? `${words} ${times} times` : words;
}

/** The periods in which a fault had cut any link. */
function listCuts(run: ClusterRun, fault: string): Period[] {
  const periods: Period[] = [];
  const cut = new Set<string>();
  let from: Moment | undefined;
  for (const link of run.links) {
    const name = `${link.node} ${link.key}`;
    if (link.value === "cut" && link.fields["fault"] === fault) cut.add(name);
    else if (link.value !== "cut") cut.delete(name);
    if (cut.size > 0) from ??= momentOf(link);
    else if (from !== undefined) {
      periods.push({ from, to: momentOf(link) });
      from = undefined;
    }
  }
  return from === undefined ? periods : [...periods, { from, to: run.end }];
}

/** The two groups of members between which a fault cut all links in both directions, if it cut no others. The smaller is first. */
function findSides(run: ClusterRun, fault: string): FaultMark["sides"] {
  const links = run.links.filter(({ value, fields }) => value === "cut" && fields["fault"] === fault);
  const cut = new Set(links.map(({ node, key }) => `${node} ${key}`));
  const isCut = (from: string, to: string): boolean => cut.has(`${from} link>${to}`);
  const members = run.members.filter((node) => run.hasRun(node));
  const affected = members.filter((node) => members.some((other) => isCut(node, other) || isCut(other, node)));
  const [first = ""] = affected;
  const far = affected.filter((node) => isCut(first, node));
  const near = affected.filter((node) => !far.includes(node));
  const isSplit = affected.every((a) => affected.every((b) => isCut(a, b) === (far.includes(a) !== far.includes(b))));
  if (far.length === 0 || !isSplit) return undefined;
  return near.length <= far.length ? [near, far] : [far, near];
}

/** A step for a node that threw away data of its own. @param options.including  The write that was certainly among that data. */
export function describeDiscard(run: ClusterRun, point: PointRecord, { including = "" } = {}): AccountStep {
  const { node, id } = point;
  const words = run.describeDiscard(point);
  const line = run.result.story.find(({ record }) => record === id)?.text ?? `${node} ${words}.`;
  const text = including === "" ? line : `${line.replace(/\.$/, "")}, so ${including} is gone.`;
  return { ...momentOf(point), text, marks: [{ type: "event", node, at: momentOf(point), text: words, isBad: true }] };
}
