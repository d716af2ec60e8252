// The faults of a finding in a form that fits a run with other timing, and wider forms of those faults.
//
// A finding's times, and its counts of calls, hold for one seed in the simulator. A schedule keeps only the order of its faults and
// the time between them, counted from a milestone of the start-up.
import { pinFault } from "../../lab/scenario/drop-faults.ts";
import type { FaultInput, LoadedScenario, Scenario } from "../../lab/scenario/model.ts";
import { workloadsEnd } from "../../lab/scenario/timeline.ts";
import type { LiveOptions } from "../../examine/run-spec.ts";
import { isAtCall, readAtCall, type AtCall } from "../../sim/faults/trigger.ts";
import { parseCallPattern } from "../../trace/calls/pattern.ts";
import type { Micros } from "../../trace/record.ts";
import type { FaultOutcome, RunResult } from "../../results/result.ts";
import { formatDuration, parseDuration } from "../../text/units.ts";
import { listWords, shortSeconds } from "../../text/words.ts";
import { hasOwnRule, hasTimeLimit } from "../findings/variants.ts";
import { MILESTONES, type Cues, type Leader, type Milestone } from "./cues.ts";

/** Lets replicas finish their first synchronization. */
const WARM_UP: Micros = 6_000_000;
/** Between two rounds of the faults. */
const RECOVERY: Micros = 3_000_000;
/** Added to each sync, which widens the time in which a write is not yet durable. */
const SLOW_SYNC = "50ms";
const ROUNDS = { few: 3, many: 8 };

export interface ScheduledFault {
  /** Its id in the finding. */
  readonly origin: string;
  readonly kind: string;
  /** Its fields as written, without its id and its times. A fault that waits for a step or a state has `at` or `when`. */
  readonly fields: Readonly<Record<string, unknown>>;
  /** Counted from the schedule's milestone. */
  readonly time: Micros;
  /** Written as `for`. */
  readonly length: Micros | undefined;
  /** How long it took in the replay; `undefined` if only the end of the run ended it. */
  readonly took: Micros | undefined;
  /** True if its step or state may come only once, so that it waits from the fault before it on. */
  readonly waitsEarly: boolean;
  readonly leader: Leader | undefined;
  /** The nodes that it acted on in the replay. */
  readonly groups: FaultOutcome["groups"];
  readonly round: number;
}

export interface Schedule {
  readonly milestone: Milestone;
  /** In the order of their times. */
  readonly faults: readonly ScheduledFault[];
  /** The ends of the load and of the run, counted from the milestone. */
  readonly loadEnd: Micros;
  readonly end: Micros;
  /** How much longer than the finding it is. */
  readonly growth: Micros;
  /** A sentence for each change that every schedule of this finding has. */
  readonly translations: readonly string[];
  /** How it is wider than the finding. Each completes "with …". */
  readonly widenings: readonly string[];
}

/** The finding itself first, then ever wider forms. */
export function listSchedules(
  finding: LoadedScenario,
  replay: RunResult,
  cues: Cues,
  { hasPowerLoss = false }: LiveOptions = {},
): Schedule[] {
  const plain = translate(finding.scenario, replay, cues);
  if (plain.faults.length === 0) return [plain];
  const warm = addWarmUp(plain, cues);
  // Stronger faults could break a time limit that was written for the original ones.
  if (hasTimeLimit(finding)) return [plain, warm];
  const mayLengthen = !hasOwnRule(finding) && plain.faults.some(({ length }) => length !== undefined);
  const mayRepeat = plain.faults.every(({ took }) => took !== undefined);
  const rounds = mayRepeat ? [repeat(warm, ROUNDS.few), repeat(warm, ROUNDS.many)] : [];
  const slow = hasPowerLoss ? (mayRepeat ? rounds : [warm]).map(slowSyncs) : [];
  return [plain, warm, ...(mayLengthen ? [lengthen(warm)] : []), ...rounds, ...slow];
}

function translate(scenario: Scenario, replay: RunResult, cues: Cues): Schedule {
  const idle = replay.faults.filter(({ touched }) => touched === 0).map(({ id }) => id);
  const active = replay.faults.filter(({ touched }) => touched > 0).toSorted((a, b) => a.startedAt - b.startedAt);
  const first = active[0]?.startedAt ?? Infinity;
  const [milestone = "start", zero = 0] = [...cues.milestones].findLast(([, time]) => time <= first) ?? [];
  const translations = idle.length === 0 ? [] : [`${listWords(idle)} had no effect in the simulator, and is left out.`];
  const faults = active.map((fault): ScheduledFault => {
    const { id: origin, kind, groups, startedAt, stoppedAt } = fault;
    // A schedule has its own milestones, and real processes show no signs.
    const pinned = pinFault({ ...(fault.spec as object), id: origin } as FaultInput, replay);
    const { id: _, kind: __, optional: ___, at, for: written, loses, ...rest } = pinned as Record<string, unknown>;
    const { until, ...withoutEnd } = rest;
    const end = typeof until === "string" ? parseDuration(until) : undefined;
    const length = end === undefined ? parseDuration(String(written)) : end - startedAt;
    const step = isAtCall(at) ? loosenStep(at, scenario) : undefined;
    if (step?.isChanged === true)
      translations.push(`${origin} starts at the next step that matches "${readAtCall(step.at).text}".`);
    if (loses !== undefined) translations.push(`${origin} may lose any data that is not synced.`);
    const hasOwnEnd = length !== undefined || scenario.catalog.faultKinds.find(kind)?.endsItself === true;
    return {
      origin,
      kind,
      fields: { ...(end === undefined ? rest : withoutEnd), ...(step && { at: step.at }) },
      time: startedAt - zero,
      length,
      took: hasOwnEnd && stoppedAt >= 0 ? stoppedAt - startedAt : undefined,
      waitsEarly: at === undefined || step?.isChanged === false,
      leader: cues.leaders.get(origin),
      groups,
      round: 0,
    };
  });
  const loadEnd = cues.loadStart + workloadsEnd(scenario) - zero;
  return { milestone, faults, loadEnd, end: scenario.duration - zero, growth: 0, translations, widenings: [] };
}

/** Drops the number and the earliest time of a step, and lets any client of the same workload make it. */
function loosenStep(at: AtCall, { nodeList }: Scenario): { readonly at: AtCall; readonly isChanged: boolean } {
  const { phase, text } = readAtCall(at);
  const { from = "*", to = "*", operation = "" } = parseCallPattern(text) ?? {};
  const loosen = (node: string): string => {
    const prefix = node.replace(/\d+$/, "");
    const isClient = nodeList.workloads.some(({ ids }) => ids.includes(node));
    return isClient && !nodeList.memberIds.some((id) => id.startsWith(prefix)) ? `${prefix}*` : node;
  };
  const hasClient = loosen(from) !== from || loosen(to) !== to;
  const pattern = hasClient ? `${loosen(from)} -> ${loosen(to)} ${operation}` : text;
  return { at: { [phase]: pattern }, isChanged: hasClient || (at.nth ?? 1) > 1 || at.since !== undefined };
}

/** Every change to the finding, a sentence each. */
export function describeSchedule({ milestone, translations, widenings }: Schedule): string[] {
  return [
    ...(milestone === "start" ? [] : [`The faults and the end of the run are timed from ${MILESTONES[milestone]}.`]),
    ...translations,
    ...(widenings.length === 0 ? [] : [`It runs with ${listWords(widenings)}.`]),
  ];
}

/** Moves the faults, and puts both ends off by as much as the last fault's end. */
function widen(base: Schedule, faults: readonly ScheduledFault[], widening: string): Schedule {
  const growth = findLastEnd(faults) - findLastEnd(base.faults);
  return {
    ...base,
    faults,
    loadEnd: base.loadEnd + growth,
    end: base.end + growth,
    growth: base.growth + growth,
    widenings: [...base.widenings, widening],
  };
}

function findLastEnd(faults: readonly ScheduledFault[]): Micros {
  return Math.max(...faults.map(({ time, took = 0 }) => time + took));
}

function addWarmUp(base: Schedule, { milestones }: Cues): Schedule {
  const later = base.faults.map((fault, i) => ({
    ...fault,
    time: fault.time + WARM_UP,
    waitsEarly: fault.waitsEarly && i > 0,
  }));
  const milestone = [...milestones.keys()].at(-1) ?? base.milestone;
  const warm = widen(base, later, `${shortSeconds(WARM_UP)} more before the first fault`);
  return { ...warm, milestone, growth: warm.growth + (milestones.get(milestone) ?? 0) };
}

function lengthen(base: Schedule): Schedule {
  const first = base.faults[0]?.time ?? 0;
  const faults = base.faults.map(({ time, length, took, ...fault }) => ({
    ...fault,
    time: first + 2 * (time - first),
    length: length && 2 * length,
    took: length === undefined ? took : 2 * length,
  }));
  return widen(base, faults, "faults that last twice as long");
}

function repeat(base: Schedule, rounds: number): Schedule {
  const period = findLastEnd(base.faults) - (base.faults[0]?.time ?? 0) + RECOVERY;
  const faults = Array.from({ length: rounds }, (_, round) =>
    base.faults.map((fault) => ({ ...fault, time: fault.time + round * period, round })),
  );
  return widen(base, faults.flat(), `${rounds} rounds of the faults`);
}

function slowSyncs(base: Schedule): Schedule {
  const slow: ScheduledFault = {
    origin: "",
    kind: "disk-slow",
    fields: { nodes: ["all"], syncBy: SLOW_SYNC },
    time: (base.faults[0]?.time ?? 0) - WARM_UP / 2,
    length: undefined,
    took: undefined,
    waitsEarly: false,
    leader: undefined,
    groups: [],
    round: 0,
  };
  return widen(base, [slow, ...base.faults], `syncs that take ${SLOW_SYNC.replace("ms", " ms")} longer`);
}

/** The fields with which a fault is added to a run. */
export function writeFields({ fields, length }: ScheduledFault): Readonly<Record<string, unknown>> {
  return { ...fields, ...(length !== undefined && { for: formatDuration(length) }) };
}
