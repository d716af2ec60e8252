// Finds what has not resumed at the end of a run: an election, or a lock that is usually released.
import { intOf, textOf } from "../../../lab/checkers/views/fields.ts";
import { nameFamily } from "../../../service/leases.ts";
import { SiteIndex } from "../../../service/sites.ts";
import type { Micros, PointRecord, RecordId } from "../../../trace/record.ts";
import type { HeldLease } from "../../../trace/tasks/lease.ts";
import { formatDuration, formatSeconds } from "../../../text/units.ts";
import type { ViolationStep } from "../../../results/verdict.ts";
import { listWords } from "../../../text/words.ts";
import type { Action, Activity } from "./activity.ts";
import type { Baseline } from "./baseline.ts";
import { describeGrant, describeLoss } from "./late-write-story.ts";
import { Service } from "./service.ts";
import { createCallStep, createStep, describeComponent } from "./words.ts";

/** The settings by which components announce how long they may wait. */
const WAITS = ["ttlMs", "retryMs", "recoveryTimeoutMs", "electionTimeoutMs"];
/** The election timeouts for which a node does not campaign after a split. */
const HOLD_DOWN_TIMEOUTS = 5;

/** The time limits of one request for a lock, with its repetition and its epoch. */
const ATTEMPT_MAX: Micros = 5_000_000;

/** Something that should happen again, and has not. Plain data. */
export interface Stall {
  /** Equal for the same stall in a longer run. */
  readonly id: string;
  readonly nodes: readonly [string, ...string[]];
  readonly headline: string;
  /** A clause in the past tense, which "from … to …" continues. */
  readonly what: string;
  readonly expected: string;
  /** The last progress. */
  readonly since: Micros;
  /** The time without progress since the faults ended. */
  readonly silence: Micros;
  /** The silence that is usual without faults, and the one that the faults and the settings of the components can explain. */
  readonly usual: Micros;
  readonly bound: Micros;
  /** The end of the time in which progress was expected. */
  readonly until: Micros;
  /** Why it may be no bug: a fault or its effect lasts. */
  readonly excuse?: string | undefined;
  readonly steps: readonly (ViolationStep | undefined)[];
}

type Silence = Omit<Stall, "silence" | "bound">;

export interface Stalls {
  /** The number of elections and locks that were looked at. */
  readonly count: number;
  /** A stall that may explain the others comes first. */
  readonly stalls: readonly Stall[];
}

export function findStalls(activity: Activity, baseline: Baseline, endTime: Micros): Stalls {
  const effective = activity.listNearFaults();
  const healedAt = Math.max(0, ...effective.map(({ from, to }) => (to < endTime ? to : from)));
  // TCP and most clients double their pauses, so they may wait for as long again as a fault lasted.
  const longestFault = Math.max(0, ...effective.map(({ from, to }) => (to < endTime ? to - from : 0)));
  const settling = 2 * sumWaits(activity) + longestFault;
  const subjects = [...listElections(activity, baseline, endTime), ...listHeldLocks(activity, baseline, endTime)];
  const stalls = subjects.flatMap((silent) => {
    if (silent === undefined || silent.until - silent.since <= silent.usual) return [];
    const silence = silent.until - Math.max(silent.since, healedAt);
    const isRejecting = activity.lastStampRejection > Math.max(silent.since, healedAt);
    const excuse = silent.excuse ?? (isRejecting ? "an HLC still rejects timestamps" : undefined);
    return { ...silent, excuse, silence, bound: settling + silent.usual };
  });
  return { count: subjects.length, stalls };
}

function sumWaits({ announcements, longestTtlMs }: Activity): Micros {
  const largest = WAITS.map((name) => {
    const announced = announcements.reduce((most, { fields }) => Math.max(most, intOf(fields[name])), 0);
    if (name === "ttlMs") return Math.max(announced, longestTtlMs);
    return name === "electionTimeoutMs" ? HOLD_DOWN_TIMEOUTS * announced : announced;
  });
  return largest.reduce((sum, ms) => sum + ms, 0) * 1_000;
}

/** @param spared  Nodes whose faults and ends do not count. */
function findExcuse(activity: Activity, endTime: Micros, spared: readonly string[] = []): string | undefined {
  const isSpared = (nodes: readonly string[]): boolean => nodes.length > 0 && nodes.every((id) => spared.includes(id));
  const lasting = activity.listNearFaults().find((fault) => fault.to >= endTime && !isSpared(fault.groups.flat()));
  if (lasting !== undefined) return `the fault ${lasting.id} lasts until the end`;
  // A process that has done its work and exited, such as a migration, is missed by nobody.
  const ended = activity.listNearEnds().find(({ node, fields }) => fields["code"] !== 0 && !spared.includes(node));
  return ended && `${ended.node} is down`;
}

/** `undefined` stands for one that has a leader. */
function listElections(activity: Activity, { profile }: Baseline, endTime: Micros): (Silence | undefined)[] {
  const { announcements, leases, run, down } = activity;
  const finished = profile.leases.flatMap(({ family, course }) => (course === "finished" ? family : []));
  const electing = new Set(
    announcements.flatMap(({ node, name }) => (/^(election|detector)\./.test(name) ? node : [])),
  );
  const readSubject = ({ name, fields }: PointRecord): Pick<HeldLease, "kind" | "key"> =>
    name === "fence.config"
      ? { kind: "fence", key: textOf(fields["name"]) }
      : { kind: "leader", key: textOf(fields["key"]) };
  const findCluster = (node: string): string => run.nodes.find(({ id }) => id === node)?.cluster ?? "";
  const points = announcements.filter(({ node, name }) => /^(election|fence)\./.test(name) && electing.has(node));
  const subjects = Map.groupBy(points, (point) => JSON.stringify([readSubject(point), findCluster(point.node)]));
  const leaderFirst = [...subjects].sort(([a], [b]) => Number(a.includes('"fence"')) - Number(b.includes('"fence"')));
  return leaderFirst.flatMap(([id, own]) => {
    const first = own[0] as PointRecord;
    const subject = readSubject(first);
    const candidates = [...new Set(own.map(({ node }) => node))];
    const running = candidates.filter((node) => !down.has(node));
    if (running.length === 0 || finished.includes(nameFamily(subject))) return [];
    const terms = leases.holdersOf("", subject.key, subject.kind).filter(({ node }) => candidates.includes(node));
    if (terms.some(({ ended }) => ended === undefined)) return [undefined];
    const last = terms.toSorted((a, b) => (a.ended?.record ?? 0) - (b.ended?.record ?? 0)).at(-1);
    const leader = leases.all.findLast(({ node, kind }) => kind === "leader" && candidates.includes(node));
    const isFence = subject.kind === "fence";
    const what = isFence
      ? `${describeComponent(subject)} was open on none of ${listWords(candidates)}`
      : `${describeComponent(subject)} had no leader among ${listWords(candidates)}`;
    const creates = { text: `creates ${describeComponent(subject)}`, label: "is a candidate", hasCode: true } as const;
    const loses = { text: "stops being the leader", label: "steps down" };
    const loss = last?.ended && (isFence ? describeLoss(last) : createStep(last.node, last.ended, loses));
    return {
      id,
      nodes: running as [string, ...string[]],
      headline: isFence
        ? `No node can write, because ${describeComponent(subject)} ${last === undefined ? "never opened" : "stayed closed"}`
        : `No node ${last === undefined ? "ever won" : "took over"} ${describeComponent(subject)}`,
      what,
      expected: isFence ? "a leader with an open fence, as SplitBrainDetector.watch gives it" : "a leader",
      since: last?.ended?.time ?? first.time,
      usual: 0,
      until: endTime,
      excuse: findExcuse(activity, endTime, listDispensable(activity, candidates, endTime)),
      steps: [
        createStep(first.node, { time: first.time, record: first.id }, creates),
        loss,
        isFence ? describeIdleLeader(leader) : undefined,
        describeOutage(activity, running, { lastWon: leader?.granted.record ?? -1, endTime }),
      ],
    };
  });
}

/** The candidates that are down or under a fault at the end, if the others can elect a leader. For a lock, one is enough. */
function listDispensable(
  { faults, down, announcements }: Activity,
  candidates: readonly string[],
  endTime: Micros,
): string[] {
  const hit = new Set(faults.effective.flatMap(({ to, groups }) => (to >= endTime ? groups.flat() : [])));
  const out = candidates.filter((node) => hit.has(node) || down.has(node));
  const isByLock = candidates.every((id) =>
    announcements.some(({ node, name }) => node === id && name === "election.config"),
  );
  const needed = isByLock ? 1 : Math.floor(candidates.length / 2) + 1;
  return candidates.length - out.length >= needed ? out : [];
}

/** A leader that is still in office at the end keeps the others from opening their fences. */
function describeIdleLeader(term: HeldLease | undefined): ViolationStep | undefined {
  if (term === undefined || term.ended !== undefined) return undefined;
  const text = "becomes the leader, and stays it although its fence never opens";
  return createStep(term.node, term.granted, { text, label: "leads, and cannot write" });
}

/**
 * The last attempt of a candidate that failed. It explains nothing if an election was won after it, or if the candidates have had time
 * for later attempts.
 */
function describeOutage(
  activity: Activity,
  nodes: readonly string[],
  { lastWon, endTime }: { readonly lastWon: RecordId; readonly endTime: Micros },
): ViolationStep | undefined {
  if (activity.lastUnavailable === undefined) return undefined;
  const { node, time, id, fields } = activity.lastUnavailable;
  if (id < lastWon || !nodes.includes(node) || endTime - time > sumWaits(activity) + ATTEMPT_MAX) return undefined;
  const text = `finds the lock "${textOf(fields["key"])}" unavailable (${textOf(fields["error"])})`;
  return createStep(node, { time, record: id }, { text, label: "cannot get the lock" });
}

/** It infers the tasks, since a long run does not follow them. */
function listHeldLocks(activity: Activity, { profile }: Baseline, endTime: Micros): (Silence | undefined)[] {
  const regular = profile.leases.filter(({ evidence, holdMax }) => evidence === "announced" && holdMax !== undefined);
  const holds = new Map(regular.map(({ family, holdMax = 0 }) => [family, holdMax]));
  const isOverdue = (lease: HeldLease): boolean =>
    lease.evidence === "announced" && endTime - lease.granted.time > 2 * (holds.get(lease.family) ?? Infinity);
  const held = [...activity.steps.watched.keys()]
    .flatMap((node) => activity.leases.listClaimed(node))
    .filter(isOverdue);
  if (held.length === 0) return regular.map(() => undefined);
  const { actions, work } = new Service(activity);
  const sites = new SiteIndex(profile.writes, activity.run);
  // A loop that has leaked its lock goes on, with calls that never needed the lock, and with the locks of other jobs.
  const isWork = (action: Action): boolean => {
    const known = sites.find(action, undefined);
    return action.isWrite && (known.length === 0 || known.some(({ protection }) => protection !== undefined));
  };
  const isUnder = (action: Action, lease: HeldLease): boolean => {
    const { leases } = work.ownerOf(action);
    return leases.includes(lease) && leases.at(-1)?.granted.time === lease.granted.time;
  };
  return held.map((lease) => {
    const { node, granted } = lease;
    const own = actions.filter((action) => isUnder(action, lease));
    const last = own.findLast(isWork);
    const longest = holds.get(lease.family) as Micros;
    return {
      id: `lock ${granted.record}`,
      nodes: [node],
      headline: `${node} never released ${describeComponent(lease)}`,
      what: `${node} held ${describeComponent(lease)} and wrote nothing under it`,
      expected: `a release, also after an error; without faults it is held for at most ${formatDuration(Math.ceil(longest / 1_000) * 1_000)}`,
      since: (last?.sent ?? granted).time,
      usual: 2 * longest,
      until: endTime,
      excuse: findExcuse(activity, endTime),
      steps: [describeGrant(lease), describeLastCall(activity, last ?? own[0], ", its last work under the lock")],
    };
  });
}

function describeLastCall(activity: Activity, action: Action | undefined, role: string): ViolationStep | undefined {
  const { returned, answered } = action?.call ?? {};
  const answer = returned === undefined || answered === undefined ? "no answer" : answered.text;
  return action && createCallStep(action, `${role}, and gets ${answer}${describeDelay(activity, action)}`);
}

/** A caller may have given up before an answer that a fault delayed, and no record shows that. */
function describeDelay(activity: Activity, { call, sent }: Action): string {
  const returned = call?.returned;
  if (returned === undefined) return "";
  const isDelayed = activity.listNearFaults().some(({ to }) => sent.time < to && to <= returned.time);
  return isDelayed ? `, but its answer arrives only at ${formatSeconds(returned.time)}` : "";
}
