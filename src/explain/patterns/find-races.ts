// A race begins with a read that missed another request's change. The later writes of the two decide its kind.
import { countWhile } from "../../service/timeline.ts";
import { nameSession, type PatternName } from "../../trace/calls/call.ts";
import type { LoggedRequest } from "../request-log.ts";
import { highestOf, lowerOf, RELEVANCE, type Relevance } from "../relevance.ts";
import { isAimedAt } from "../faults.ts";
import { addPoints, findBest, readWhole } from "../requests.ts";
import { requestOf, type RunEvidence } from "../diagnosis.ts";
import { findIn, tookEffect, listChanged, type DataAccess } from "../accesses.ts";

export interface Race {
  readonly pattern: PatternName | undefined;
  /** The check, and the other request's change that it did not see. */
  readonly read: DataAccess;
  readonly missed: DataAccess;
  /** The write that rests on the check. */
  readonly write: DataAccess;
  /** The other request's own check; and its write that `write` replaces or repeats, if that is not `missed`. */
  readonly otherRead: DataAccess | undefined;
  readonly otherWrite?: DataAccess | undefined;
  readonly column?: string | undefined;
}

/** The accesses of a request, perhaps after those of the request that prepared it. */
type Work = readonly DataAccess[];
type MissedChange = Pick<Race, "read" | "missed" | "write">;
type RatedRace = Race & { readonly relevance: Relevance; readonly score: number };

/** Changes that are compared with one read, and requests that are examined, so that a hot key or a long run stays quick. */
const CHANGES_MAX = 20;
const REQUESTS_MAX = 2_000;
const CERTAINTY: Partial<Record<PatternName, number>> = {
  "lost-update": 5,
  "check-then-insert": 5,
  "check-then-act": 4,
  "write-skew": 4,
  "stale-write": 9,
};

/** The race that bears most on the damage. Programs also race on purpose, so an irrelevant one does not count. */
export function findRace(evidence: RunEvidence): RatedRace | undefined {
  const { requests, ratings, accesses } = evidence;
  const relevant = requests
    .filter((one) => ratings.ofRequest(one) > RELEVANCE.none)
    .sort((a, b) => ratings.ofRequest(b) - ratings.ofRequest(a));
  const finder = new RaceFinder(evidence);
  const search = (findWork: (request: LoggedRequest) => Work): RatedRace | undefined =>
    findBest(
      relevant.slice(0, REQUESTS_MAX).flatMap((request) => finder.list(request, findWork)),
      ({ score }) => score,
    );
  const own = search((request) => accesses.of(request));
  if (evidence.damage.kind !== "data" || (own?.pattern !== undefined && own.otherRead !== undefined)) return own;
  const byClient = Map.groupBy(requests, ({ inbound }) => inbound?.node);
  const spanning = search((request) => {
    const ofClient = request.inbound && byClient.get(request.inbound.node);
    return joinWork(ofClient?.[ofClient.indexOf(request) - 1], request, evidence);
  });
  return spanning?.otherRead !== undefined && spanning.score > (own?.score ?? 0) ? spanning : own;
}

/** A check may lie in the client's previous request, as in the steps of a checkout. Both then update one row. */
function joinWork(
  previous: LoggedRequest | undefined,
  request: LoggedRequest,
  { accesses, ratings }: RunEvidence,
): Work {
  const earlier = accesses.of(previous);
  const own = accesses.of(request);
  const updates = own.filter(
    (one) => one.mode === "update" && tookEffect(one) && ratings.ofAccess(one) > RELEVANCE.none,
  );
  const continues = earlier.some(
    (one) => one.mode === "update" && updates.some((update) => accesses.isSameRow(one, update)),
  );
  const readText = (one: LoggedRequest | undefined): string | undefined => one?.inbound && readWhole(one.inbound.call);
  return continues && readText(previous) !== readText(request) ? [...earlier, ...own] : own;
}

class RaceFinder {
  readonly #evidence: RunEvidence;
  /** Lasting changes by target, in the order in which they became visible. */
  readonly #changes = new Map<string, DataAccess[]>();

  constructor(evidence: RunEvidence) {
    this.#evidence = evidence;
    for (const [target, all] of evidence.accesses.byTarget) {
      const changes = all.filter((one) => tookEffect(one) && one.mode !== "unknown");
      this.#changes.set(
        target,
        changes.sort((a, b) => (a.visibleAt ?? 0) - (b.visibleAt ?? 0)),
      );
    }
  }

  /** The races in which this request made the later write. */
  list(request: LoggedRequest, findWork: (request: LoggedRequest) => Work): RatedRace[] {
    const { accesses } = this.#evidence;
    const work = findWork(request);
    const writes = accesses.of(request).filter((one, i, all) => isAttempt(one, all.slice(i + 1)));
    const end = Math.max(...writes.map(({ visibleAt, at }) => visibleAt ?? at));
    return work.flatMap((read) =>
      this.#listMissed(read, end)
        .filter((missed) => !work.includes(missed) && accesses.compare(read, missed) !== "none")
        .flatMap((missed) => {
          const other = findWork(requestOf(missed));
          return writes
            .filter(
              (write) =>
                (write.at > read.at || (write.step === read.step && read.mode === "read")) &&
                (write.visibleAt ?? write.at) > (missed.visibleAt ?? 0),
            )
            .flatMap((write) => this.#rate(this.#classify({ read, missed, write }, other), work) ?? []);
        }),
    );
  }

  #listMissed(read: DataAccess, end: number): DataAccess[] {
    if (read.mode === "unknown" || (read.mode !== "read" && !tookEffect(read))) return [];
    const changes = this.#changes.get(read.target) ?? [];
    const first = countWhile(changes, ({ visibleAt = 0 }) => visibleAt <= read.at);
    // A read that waited for a row's lock has seen the change of its holder, although its answer may precede that of the commit.
    const holder = read.isLocking === true ? read.step.call.waited?.holder : undefined;
    const isSeen = ({ step }: DataAccess): boolean =>
      holder !== undefined && nameSession(step.call) === nameSession(holder);
    return changes
      .slice(first, first + CHANGES_MAX)
      .filter((change) => (change.visibleAt ?? 0) < end && !isSeen(change));
  }

  /** @param other  The accesses of the request whose change was missed. */
  #classify(race: MissedChange, other: Work): Race | undefined {
    const { accesses } = this.#evidence;
    const { read, missed, write } = race;
    const isAcrossTargets = write.target !== read.target;
    const stale = isAcrossTargets ? this.#findStaleWrite(race, other) : undefined;
    if (stale !== undefined) return stale;
    if (read.mode !== "read") return undefined;
    if (isAcrossTargets) return this.#classifyAcrossTargets(race, other);

    const checks = listChecks(other, missed);
    const sameCheck = checks.findLast((one) => isSameRead(one, read));
    const otherRead = sameCheck ?? checks.findLast((one) => accesses.compare(one, write) !== "none");
    const isOtherProved = otherRead === undefined || accesses.compare(otherRead, write) === "proved";
    const isProved = sameCheck !== undefined || (accesses.compare(read, missed) === "proved" && isOtherProved);
    const found = this.#classifyInOneTarget({ ...race, otherRead, pattern: undefined });
    return found && (isProved ? found : { ...found, pattern: undefined });
  }

  /** The write copies old data elsewhere, over the newer copy that the other request made. */
  #findStaleWrite(race: MissedChange, other: Work): Race | undefined {
    const { accesses } = this.#evidence;
    const { read, missed, write } = race;
    const otherWrite = other.find(
      (one) => one.mode !== "read" && one.at >= missed.at && one.at < write.at && accesses.isSameRow(one, write),
    );
    if (otherWrite === undefined || otherWrite.mode === "insert") return undefined;
    const setsFixedValue = listChanged(write).some((column) => findIn(write.sets, column) !== null);
    const areBothUpdates = read.mode === "update" && missed.mode === "update";
    const isSameData = accesses.compare(read, missed) === "proved" && (read.mode === "read" || areBothUpdates);
    const madeSameRead = other.some((one) => one.at < missed.at && isSameRead(one, read));
    if (!setsFixedValue || !isSameData || madeSameRead) return undefined;
    return { ...race, pattern: "stale-write", otherRead: undefined, otherWrite };
  }

  /** Names a race whose check and write are in different tables or keys. */
  #classifyAcrossTargets(race: MissedChange, other: Work): Race | undefined {
    const { accesses, ratings } = this.#evidence;
    const { read, missed, write } = race;
    const checks = listChecks(other, missed);
    const sameCheck = checks.findLast((one) => isSameRead(one, read));
    const otherWrite = other.find(
      (one) =>
        one.step.call.request.kind === write.step.call.request.kind &&
        one.target === write.target &&
        tookEffect(one) &&
        ratings.ofAccess(one) >= ratings.ofAccess(write),
    );
    // Both passed one check, and both went on to the same write elsewhere.
    if (sameCheck !== undefined && otherWrite !== undefined) {
      const column = listChanged(missed).find((one) => read.columns?.includes(one));
      return { ...race, pattern: "check-then-act", otherRead: sameCheck, otherWrite, column };
    }
    // Each changed the data that the other one had checked.
    const crossed = checks.findLast((one) => accesses.compare(one, write) === "proved");
    const isSkew = crossed !== undefined && accesses.compare(read, missed) === "proved";
    return isSkew ? { ...race, pattern: "write-skew", otherRead: crossed } : undefined;
  }

  /** Names a race within one table or key. */
  #classifyInOneTarget(race: Race): Race | undefined {
    const { accesses } = this.#evidence;
    const { missed, write, otherRead } = race;
    const isMutual = otherRead !== undefined && accesses.compare(otherRead, write) !== "none";
    if (write.mode === "insert" && missed.mode === "insert")
      return isMutual ? { ...race, pattern: "check-then-insert" } : undefined;
    if (write.mode !== "insert" && accesses.isSameRow(missed, write)) return this.#classifyInOneRow(race, isMutual);
    if (!isMutual) return missed.mode === "delete" ? race : undefined;
    const hasInsert = write.mode === "insert" || missed.mode === "insert";
    const areApart = hasInsert || accesses.compare(missed, write) === "none" || differInKey(missed, write);
    if (areApart) return { ...race, pattern: "write-skew" };
    // Neither the writes nor the reads before them show a common row.
    return foundOtherRows(race.read, otherRead) ? undefined : race;
  }

  /** @param isMutual  True if the other request's check missed this request's write too. */
  #classifyInOneRow(race: Race, isMutual: boolean): Race | undefined {
    const { read, missed, write } = race;
    const common = listChanged(write).filter(
      (column) => findIn(missed.sets, column) !== undefined && (read.columns?.includes(column) ?? true),
    );
    // A write that tests the changed column has seen its new value.
    if (common.some((column) => findIn(write.where, column) !== undefined)) return undefined;
    const column = common.find((one) => findIn(read.rows[0], one) !== findIn(missed.sets, one)) ?? common[0];
    // The value is null if the server computes it, as in `n = n + 1`.
    const value = column === undefined ? null : (findIn(write.sets, column) ?? null);
    const isSameValue = value === findIn(missed.sets, column ?? "");
    if (isSameValue && this.#fillsCache(race)) return undefined;
    const isSameFlag = value !== null && isSameValue && !/\d/.test(value);
    if (value !== null && !(isSameFlag && isMutual)) return { ...race, column, pattern: "lost-update" };
    if (missed.mode === "delete" && write.mode === "update") return { ...race, pattern: "stale-write" };
    return isMutual || column !== undefined ? { ...race, column, pattern: "check-then-act" } : undefined;
  }

  /** True if the write sets a key to data that its request has just read from another store. Two such writes lose nothing. */
  #fillsCache({ read, write }: Race): boolean {
    const isReadOfSource = (one: DataAccess): boolean =>
      one.mode === "read" && one.at > read.at && one.at < write.at && one.step.call.to !== write.step.call.to;
    return write.where === undefined && this.#evidence.accesses.of(requestOf(write)).some(isReadOfSource);
  }

  #rate(race: Race | undefined, work: Work): RatedRace | undefined {
    if (race === undefined) return undefined;
    const { read, missed, write } = race;
    const relevance = this.#findRelevance(race);
    if (relevance === RELEVANCE.none) return undefined;
    const rereads = work.filter(
      (one) =>
        one.mode === "read" &&
        one.at > (missed.visibleAt ?? 0) &&
        one.at < write.at &&
        this.#evidence.accesses.compare(one, missed) === "proved",
    );
    // The request checked again before it wrote, and so saw the change after all.
    if (rereads.some((one) => one.isLocking === true || isSameRead(one, read))) return undefined;
    const score = 20 * relevance + this.#score(race) - (rereads.length > 0 ? 5 : 0);
    return { ...race, relevance, score };
  }

  #findRelevance({ missed, write, otherRead, pattern }: Race): Relevance {
    const { ratings, damage } = this.#evidence;
    const ofWriter = ratings.ofRequest(requestOf(write));
    const ofBoth = lowerOf(ofWriter, ratings.ofRequest(requestOf(missed)));
    if (damage.kind === "failure") {
      const failedAsDuplicate = write.step.call.answered?.conflict === "duplicate";
      return ofWriter === RELEVANCE.named && failedAsDuplicate ? RELEVANCE.named : RELEVANCE.none;
    }
    if (damage.kind !== "data" && ofBoth !== RELEVANCE.named) return RELEVANCE.none;
    if (damage.kind === "pair") return RELEVANCE.named;
    const involvesBoth = otherRead !== undefined || pattern === "lost-update";
    return highestOf([ratings.ofAccess(write), involvesBoth ? ofBoth : RELEVANCE.none]);
  }

  /** Orders races that are equally relevant. */
  #score(race: Race): number {
    const { ratings, damage, hits } = this.#evidence;
    const { read, missed, write, otherRead, otherWrite, pattern, column } = race;
    const requests = [requestOf(write), requestOf(missed)];
    const isLastBeforeDamage = damage.badReads.some(
      (badRead) => this.#changes.get(write.target)?.findLast(({ visibleAt = 0 }) => visibleAt < badRead.at) === write,
    );
    // A write that computes a column from its own value does not depend on a read of it, so any other check comes first.
    const isSelfContained = write.mode === "update" && column !== undefined && findIn(write.sets, column) === null;
    const certainty = pattern === undefined ? 0 : (CERTAINTY[pattern] ?? 0);
    const ofWrites = 4 * ratings.ofAccess(write) + 3 * ratings.ofAccess(otherWrite ?? missed);
    const ofFacts = addPoints([
      [write.target === read.target && pattern !== "stale-write" && otherRead !== undefined, 6],
      [otherRead !== undefined || otherWrite !== undefined, 4],
      [hits.some((hit) => requests.some((request) => isAimedAt(hit, request))), 2],
      [isLastBeforeDamage, 2],
      [listChanged(missed).length > 0, 1],
      [isSelfContained, -9],
    ]);
    return ofWrites + 3 * certainty + ofFacts;
  }
}

/** True for a write that lasted, that failed as a duplicate, or that found nothing to delete and was followed by others all the same. */
function isAttempt(access: DataAccess, later: Work): boolean {
  if (access.mode === "read" || access.mode === "unknown") return false;
  if (access.mode === "update" && listChanged(access).length === 0) return false;
  const { answered } = access.step.call;
  return (
    tookEffect(access) ||
    answered?.conflict === "duplicate" ||
    (access.mode === "delete" && answered?.outcome === "rejected" && later.some(tookEffect))
  );
}

/** The reads that a request made before one of its changes, or in the same call. */
function listChecks(work: Work, change: DataAccess): DataAccess[] {
  return work.filter((one) => one.mode === "read" && (one.at < change.at || one.step === change.step));
}

function isSameRead(one: DataAccess, other: DataAccess): boolean {
  return one.mode === "read" && one.target === other.target && readWhole(one.step.call) === readWhole(other.step.call);
}

function foundOtherRows(one: DataAccess, other: DataAccess): boolean {
  const found = new Set(one.rows.map((row) => JSON.stringify(row)));
  return isSameRead(one, other) && found.size > 0 && !other.rows.some((row) => found.has(JSON.stringify(row)));
}

function differInKey(one: DataAccess, other: DataAccess): boolean {
  return Object.entries(one.where ?? {}).some(([column, values]) =>
    findIn(other.where, column)?.every((value) => !values.includes(value)),
  );
}
