// Whether a service is back to normal: its regular work goes on since the last fault, and what one node did alone is not done by several.
import { getOrAdd } from "../../../trace/maps.ts";
import type { Micros } from "../../../trace/record.ts";
import type { RegularWork } from "./regular-work.ts";
import type { SuccessLog, WorkKind } from "./success-log.ts";
import type { Tally } from "./tally.ts";

/** Jobs that were under way still finish after their worker has stopped. So work is back once two successes lie this far apart. */
export const PROOF_MIN: Micros = 5_000_000;
/** A run may end in the middle of a pause of this length. */
const SLACK: Micros = 1_000_000;
/** Replicas that only share their work stay below this multiple of its usual rate. */
export const SHARED_RATE_MAX = 1.3;

export type WorkState =
  /** `since` is its first success after the faults. It is absent if the log has too many kinds or ids to tell, if the work is no longer due, and for a replica. */
  | { readonly type: "normal"; readonly since?: Micros }
  | { readonly type: "silent"; readonly since?: undefined }
  | { readonly type: "doubled"; readonly since: Micros };

const SILENT: WorkState = { type: "silent" };
const UNKNOWN: WorkState = { type: "normal" };

/** Follows regular work until each kind has been normal once. Rare kinds are seldom all recent at the same moment. */
export class Recovery {
  /** The work that has not been normal yet. */
  open: readonly RegularWork[];
  /** {@link WorkState} of each kind, by its id. */
  readonly states: Record<string, WorkState> = {};
  /** Work is normal only with a success after this time. */
  after: Micros = -1;
  readonly #all: readonly RegularWork[];
  /** For unnamed messages, by the id of the work: since when they have kept their rhythm. */
  readonly #steadySince = new Map<string, Micros>();

  /** @param all  All regular work of the service, if only a part is followed. */
  constructor(work: readonly RegularWork[], all = work) {
    this.open = work;
    this.#all = all;
  }

  /** @param loadEnd  The time at which the clients have stopped, if they have. @returns true if all is back to normal. */
  update(log: SuccessLog, now: Micros, loadEnd = now): boolean {
    const successors = listSuccessors(this.#all, log, now);
    for (const work of this.open) {
      const isStale = this.after >= 0 && listDoing(work, log).every(({ successes }) => successes.last <= this.after);
      const time = work.needsLoad ? loadEnd : now;
      const state = isStale || this.#mayBePings(work, log, time) ? SILENT : findState(work, log, time);
      const isOver = state.type === "silent" && (successors.has(work.cluster) || hasJoinedPeer(work, log));
      this.states[work.id] = isOver ? UNKNOWN : state;
    }
    this.open = this.open.filter(({ id }) => this.states[id]?.type !== "normal");
    return this.open.length === 0;
  }

  /** In an unknown protocol a ping looks like any other message, and only the usual rhythm shows that the work is back. */
  #mayBePings(work: RegularWork, log: SuccessLog, now: Micros): boolean {
    const kinds = work.type === "message" ? listDoing(work, log) : [];
    const isUnclear = ({ fields, successes }: WorkKind): boolean =>
      fields.size === 0 && successes.gapMax > findPauseMax(work.gapMax);
    if (kinds.length === 0 || !kinds.every(isUnclear)) return false;
    const last = Math.max(...kinds.map(({ successes }) => successes.last));
    if (isRecent({ last }, work.gapMax, now))
      return last - getOrAdd(this.#steadySince, work.id, () => last) < PROOF_MIN;
    this.#steadySince.delete(work.id);
    return true;
  }
}

/** The kinds of a log that do this work: that of its cluster, and those that have taken it over. */
export function listDoing({ name, otherClusters }: RegularWork, log: SuccessLog): WorkKind[] {
  return (log.kinds.get(name) ?? []).filter(({ cluster }) => !otherClusters.includes(cluster));
}

/** The tallies of each id of the work. */
export function listIdTallies(work: RegularWork, log: SuccessLog): [string, Tally][] {
  return listDoing(work, log).flatMap(({ fields }) => [...(fields.get(work.ids?.field ?? "")?.values ?? [])]);
}

/** The nodes that have done the work lately. */
export function listWorkers(work: RegularWork, log: SuccessLog, now: Micros): Map<string, Tally> {
  const all = listDoing(work, log).flatMap(({ byNode }) => [...byNode]);
  return new Map(all.filter(([, tally]) => isRecent(tally, work.gapMax, now)));
}

/** Each worker counts from its own start, since a second leader may have begun late. */
export function sumRates(workers: ReadonlyMap<string, Tally>, { gapMax }: RegularWork): number {
  return [...workers.values()].reduce((sum, { count, first, last }) => sum + count / (last - first + gapMax), 0);
}

export function goesOn(tally: Tally, { gapMax }: RegularWork, now: Micros): boolean {
  return tally.last - tally.first >= Math.max(PROOF_MIN, gapMax / 2) && isRecent(tally, gapMax, now);
}

/** False once work with this longest gap has missed its rhythm. */
export function isRecent({ last }: Pick<Tally, "last">, gapMax: Micros, now: Micros): boolean {
  return now - last <= findPauseMax(gapMax);
}

function findPauseMax(gapMax: Micros): Micros {
  return 2 * gapMax + SLACK;
}

function findState(work: RegularWork, log: SuccessLog, now: Micros): WorkState {
  const { ids, isSolo, replica } = work;
  if (replica !== undefined) {
    const calls = log.callers.get(replica);
    return calls !== undefined && goesOn(calls, work, now) ? UNKNOWN : SILENT;
  }
  const kinds = listDoing(work, log);
  if (kinds.length === 0 && log.isFull) return UNKNOWN;
  if (!kinds.some(({ successes }) => goesOn(successes, work, now))) return SILENT;
  const workers = listWorkers(work, log, now);
  if (ids !== undefined) {
    const isUncounted = kinds.some(({ fields }) => fields.get(ids.field)?.values === undefined);
    if (isUncounted || workers.size < ids.owners) return UNKNOWN;
    const served = new Map(listIdTallies(work, log).filter(([, tally]) => goesOn(tally, work, now)));
    const since = [...served.values()].map(({ first }) => first).sort((a, b) => a - b)[ids.values.length - 1];
    return since === undefined ? SILENT : { type: "normal", since };
  }
  const isDoubled = isSolo && workers.size > 1 && sumRates(workers, work) > SHARED_RATE_MAX * work.rate;
  return { type: isDoubled ? "doubled" : "normal", since: Math.min(...kinds.map(({ successes }) => successes.first)) };
}

/** The clusters that have taken over another's work. A standby that has done so no longer watches its primary. */
function listSuccessors(all: readonly RegularWork[], log: SuccessLog, now: Micros): Set<string> {
  const kinds = all.flatMap((work) =>
    listDoing(work, log).filter(({ cluster, successes }) => cluster !== work.cluster && goesOn(successes, work, now)),
  );
  return new Set(kinds.map(({ cluster }) => cluster));
}

/** True if the caller has become like its peer, as a standby does that gets no work: it listens for requests, or makes its peer's calls. */
function hasJoinedPeer(work: RegularWork, log: SuccessLog): boolean {
  const peer = log.findCluster(work.latest.peer);
  if (work.type !== "read" || peer === work.cluster || log.run.stack?.files?.includes(work.latest.peer) !== true)
    return false;
  if (!work.isOfServer && log.run.listenTimes?.has(work.latest.node) === true) return true;
  const stoppedAt = Math.max(0, ...listDoing(work, log).map(({ lastCall }) => lastCall?.sent.time ?? 0));
  const isOfPeer = ({ cluster, firstCallAt = Infinity }: WorkKind): boolean =>
    cluster === peer && firstCallAt < stoppedAt;
  const isNew = ({ cluster, firstCallAt = 0, lastCall }: WorkKind): boolean =>
    cluster === work.cluster && firstCallAt > stoppedAt && (lastCall?.sent.time ?? 0) >= firstCallAt + PROOF_MIN;
  return [...log.kinds.values()].some((alike) => alike.some(isOfPeer) && alike.some(isNew));
}
