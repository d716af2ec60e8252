// Learns the regular work of a service from a run without faults.
import { truncate } from "../../trace/decoder.ts";
import type { Micros } from "../../trace/record.ts";
import { findGroup } from "../../lab/checkers/views/calls-view.ts";
import type { Reading } from "../../lab/checkers/other-runs.ts";
import type { WorkRhythm } from "../downtime/work-log.ts";
import { CLIENTS, successLog, type SuccessLog, type WorkKind } from "./success-log.ts";
import { Tally, type Sighting, type Span } from "./tally.ts";

const OPERATION_MAX = 60;
/** Replicas may race for a moment at their start, before one of them leads. */
const SOLO_SHARE = 0.9;

/** From the work that says most to a reader, to that which says least. `upkeep` is a script or a key with a lifetime, as of a lock. */
export const WORK_TYPES = ["request", "effect", "message", "write", "upkeep", "read"] as const;
export type WorkType = (typeof WORK_TYPES)[number];

/** A kind of work that goes on without faults, or the ids for which it does. Plain data. */
export interface RegularWork {
  /** Equal in all runs of a scenario. */
  readonly id: string;
  /** As in {@link WorkKind}. */
  readonly name: string;
  readonly cluster: string;
  readonly operation: string;
  /** `POST /prices to shop` */
  readonly label: string;
  /** The operation for a reader, where that differs. */
  readonly callLabel?: string | undefined;
  readonly type: WorkType;
  /** The other clusters that do the same anyway. Any further one has taken it over, as a standby does. */
  readonly otherClusters: readonly string[];
  readonly firstAt: Micros;
  readonly rhythm: WorkRhythm;
  readonly latest: Sighting;
  readonly gapMax: Micros;
  /** Successes for each microsecond. */
  readonly rate: number;
  /** True if it ended when the clients did. */
  readonly needsLoad: boolean;
  /** True for a write that one node of a service makes alone. */
  readonly isSolo: boolean;
  /** True if its node listens on a port. */
  readonly isOfServer: boolean;
  /** True if its node made each of these calls while it had a request to answer. `own-calls.ts` knows better for Node.js. */
  readonly isForRequests: boolean;
  /** True for a call that waits at its server, and so also succeeds without any work. */
  readonly isBlocking: boolean;
  readonly ids?: RecurringIds;
  /** If set, this stands for any call of that node, which shares the work with others. */
  readonly replica?: string;
}

/** Ids differ from seed to seed, and a restart replaces some, such as the owner of a lock. So only their number must stay. */
export interface RecurringIds {
  readonly field: string;
  readonly values: readonly string[];
  /** False if no call selects anything by them, so that they may be statuses. */
  readonly areCertain: boolean;
  /** If each id belongs to one node, the number of those nodes; otherwise 0. Such ids may end with their node's share of the work. */
  readonly owners: number;
}

export interface Routine {
  readonly work: readonly RegularWork[];
  /** One entry for each {@link RegularWork.replica} that keeps making calls. */
  readonly replicas: readonly RegularWork[];
  /** The labels of what happened after the start-up, but showed no rhythm. */
  readonly rare: readonly string[];
}

/** The work that seems to go on at the end of a run. That is a guess, which only a control run confirms. */
export const ROUTINE: Reading<SuccessLog, Routine> = { sharedAs: "routine", view: successLog, read: learnRoutine };

/**
 * True if a run is compared with others even where no rule is named. A program that is no file may share variables with a test, which a
 * further run would change. And a store that only talks to its peers and to clients that record a history is judged by that history.
 */
export function isPlainService(log: SuccessLog): boolean {
  const { ownPrograms = [], hasHistory = false } = log.run.stack ?? {};
  const usesOthers = ({ cluster, lastCall }: WorkKind): boolean =>
    cluster !== CLIENTS && lastCall !== undefined && log.findCluster(lastCall.to) !== cluster;
  return ownPrograms.length === 0 && (!hasHistory || log.listKinds().some(usesOthers));
}

function learnRoutine(log: SuccessLog, endTime: Micros): Routine {
  const addresses = collectAddresses(log);
  const work: RegularWork[] = [];
  const rare = new Set<string>();
  for (const kind of log.listKinds()) {
    const { successes } = kind;
    const isEndless = lastsThrough(successes, { from: 0, to: endTime });
    if (isEndless || (log.load !== undefined && lastsThrough(successes, log.load))) {
      const own = { from: successes.first, to: successes.last };
      const rate = successes.count / (own.to - own.from + successes.gapMax);
      const described = describeKind(log, kind);
      const isSolo = described.isSolo && (isEndless || !isOnlyOneAsked(log, described));
      const whole = { ...described, isSolo, gapMax: successes.gapMax, rate, needsLoad: !isEndless };
      work.push(whole, ...listRecurringIds(kind, whole, { span: own, addresses }));
    } else if (successes.last > endTime / 2 && log.load === undefined) rare.add(describeKind(log, kind).label);
  }
  work.sort(compareWork);
  const replicas = listBusyReplicas(log, work, (calls) => lastsThrough(calls, { from: 0, to: endTime }));
  return { work, replicas, rare: [...rare] };
}

/** The work and the replicas that go on throughout a span, at whose start the log was reset. */
export function listRegularWork(log: SuccessLog, span: Span): RegularWork[] {
  const addresses = collectAddresses(log);
  const regular = log.listKinds().filter(({ successes }) => successes.isRegular(span));
  const work = regular.flatMap((kind) => {
    const { gapMax, count } = kind.successes;
    const whole = { ...describeKind(log, kind), gapMax, rate: count / (span.to - span.from), needsLoad: false };
    return [whole, ...listRecurringIds(kind, whole, { span, addresses })];
  });
  return [...work, ...listBusyReplicas(log, work, (calls) => calls.isRegular(span))];
}

/** The replicas of services in which all make calls unasked. One that gets requests or messages is rightly idle once those go to another. */
function listBusyReplicas(
  log: SuccessLog,
  all: readonly RegularWork[],
  isBusy: (calls: Tally) => boolean,
): RegularWork[] {
  const asked = all.map(({ type, cluster, latest }) => (type === "message" ? cluster : log.findCluster(latest.peer)));
  const services = log.run.stack?.services?.filter((node) => log.run.stack?.extras?.includes(node) !== true) ?? [];
  return [...new Set(services.map((node) => log.findCluster(node)))].flatMap((cluster) => {
    const work = all.find((kind) => kind.cluster === cluster && kind.ids === undefined);
    const nodes = services.filter((node) => log.findCluster(node) === cluster);
    const tallies = nodes.map((node) => log.callers.get(node) ?? new Tally());
    if (work === undefined || nodes.length < 2 || asked.includes(cluster) || !tallies.every(isBusy)) return [];
    // A leader and its standby may change places.
    const gapMax = Math.max(...tallies.map((tally) => tally.gapMax));
    return nodes.map((replica) => ({ ...work, id: replica, replica, gapMax, isSolo: false, needsLoad: false }));
  });
}

/** If the clients have asked only one replica, that one makes all calls for their requests, and is still no leader. */
function isOnlyOneAsked(log: SuccessLog, { cluster, latest }: Pick<RegularWork, "cluster" | "latest">): boolean {
  const asked = [...log.asked].filter((node) => log.findCluster(node) === cluster);
  const replicas = log.run.nodes.filter(
    ({ id }) => log.findCluster(id) === cluster && !log.run.stack?.extras?.includes(id),
  );
  return (
    replicas.length > 1 && asked.length === 1 && asked[0] === latest.node && log.findCluster(latest.peer) === cluster
  );
}

/** Puts the work first by which a finding is best named. */
export function compareWork(a: RegularWork, b: RegularWork): number {
  const rank = ({ type }: RegularWork): number => WORK_TYPES.indexOf(type);
  return rank(a) - rank(b) || Number(a.ids !== undefined) - Number(b.ids !== undefined);
}

/** A burst at start-up is short, and a backlog that has run out is silent at the end. */
function lastsThrough({ count, first, last, gapMax }: Tally, { from, to }: Span): boolean {
  return count >= 2 && last > first && to - last <= 2 * gapMax && last - first >= (to - from) / 4;
}

function describeKind(log: SuccessLog, kind: WorkKind): Omit<RegularWork, "gapMax" | "rate" | "needsLoad"> {
  const { name, cluster, operation, successes, callsByNode } = kind;
  const latest = successes.latest as Sighting;
  const type = classifyWork(kind);
  const peer = findGroup(log.run, latest.peer);
  const others = (log.kinds.get(name) ?? []).filter((other) => other !== kind && other.successes.count > 0);
  // Of replicas that all poll for the same rows, the quickest may get every one, and is still no leader.
  const calls = [...callsByNode.values()];
  const isAlone = Math.max(0, ...calls) >= SOLO_SHARE * calls.reduce((sum, count) => sum + count, 0);
  return {
    id: kind.id,
    name,
    cluster,
    operation,
    label:
      type === "message"
        ? `${operation} ${peer}`
        : `${truncate(kind.lastCall?.request.label ?? operation, OPERATION_MAX)} to ${peer}`,
    callLabel: kind.lastCall?.request.label,
    type,
    otherClusters: others.map((other) => other.cluster),
    rhythm: log.work.readRhythm(name),
    firstAt: successes.earliest?.time ?? 0,
    latest,
    isOfServer: log.run.listenTimes?.has(latest.node) === true,
    isForRequests: kind.lastCall !== undefined && kind.hasOwnCalls !== true,
    isBlocking: kind.lastCall?.request.mayWait === true,
    isSolo: isAlone && (type === "effect" || type === "write" || type === "upkeep"),
  };
}

export function classifyWork({ cluster, lastCall }: Pick<WorkKind, "cluster" | "lastCall">): WorkType {
  if (lastCall === undefined) return "message";
  if (cluster === CLIENTS) return "request";
  const { request, decoder } = lastCall;
  if (request.isRead === true || request.control !== undefined) return "read";
  if (decoder.isForServices === true) return "effect";
  const isOpaque = request.accesses?.every(({ mode }) => mode === "unknown" || mode === "read") === true;
  return isOpaque || (request.lifetimesMs ?? []).length > 0 ? "upkeep" : "write";
}

/** The values by which any call selects a key, a row or a resource. */
function collectAddresses(log: SuccessLog): Set<string> {
  const fields = log.listKinds().flatMap((kind) => [...kind.fields.values()]);
  const recurring = fields.flatMap(({ isPayload, values = [] }) => (isPayload ? [] : [...values]));
  return new Set(recurring.flatMap(([value, { count }]) => (count >= 3 ? value : [])));
}

function listRecurringIds(
  { fields, byNode }: WorkKind,
  whole: RegularWork,
  { span, addresses }: { readonly span: Span; readonly addresses: ReadonlySet<string> },
): RegularWork[] {
  return [...fields].flatMap(([field, { values: all = [] }]) => {
    // The id of one long job comes often too, but only for a while.
    const recurring = [...all].filter(
      ([, tally]) => tally.isRegular(span) && tally.measureSilence(span) <= 3 * tally.gapMax,
    );
    const values = recurring.map(([value]) => value);
    const tallies = recurring.map(([, tally]) => tally);
    const areCertain = values.every((value) => addresses.has(value));
    const isOwned = tallies.every(({ isShared }) => !isShared);
    const owners = isOwned ? new Set(tallies.map(({ latest }) => latest?.node)).size : 0;
    // One id for each node is the node's name, and so is the author of an entry that its peers pass on. It ends when the clients move
    // to another node. A number that selects nothing is a measurement.
    const areNames = values.length === owners || (!areCertain && values.every((value) => byNode.has(value)));
    if (values.length < 2 || areNames || (!areCertain && values.every(isNumber))) return [];
    const gapMax = Math.max(...tallies.map((tally) => tally.gapMax));
    return { ...whole, id: `${whole.id}\n${field}`, gapMax, isSolo: false, ids: { field, values, areCertain, owners } };
  });
}

function isNumber(value: string): boolean {
  return /^-?[\d.]+$/.test(value);
}
