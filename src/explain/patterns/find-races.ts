// A race begins with a read that missed another request's change. The later writes of the two decide its kind.
import type { PatternName } from "../../trace/calls/call.ts";
import type { Request } from "../request-log.ts";
import type { Link } from "../damage.ts";
import { isAimedAt } from "../faults.ts";
import { findBest, groupBy, readWhole } from "../requests.ts";
import { requestOf, type Evidence } from "../story.ts";
import { findIn, isLasting, listChanged, type Touch } from "../touches.ts";

export interface Race {
  readonly pattern: PatternName | undefined;
  /** The check, and the other request's change that it did not see. */
  readonly read: Touch;
  readonly missed: Touch;
  /** The write that rests on the check. */
  readonly write: Touch;
  /** The other request's own check; and its write that `write` replaces or repeats, if that is not `missed`. */
  readonly otherRead: Touch | undefined;
  readonly otherWrite?: Touch | undefined;
  readonly column?: string | undefined;
}

/** The touches of a request, perhaps after those of the request that prepared it. */
type Work = readonly Touch[];
type Rated = Race & { readonly link: Link; readonly score: number };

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

/** The race that bears most on the damage. Programs also race on purpose, so one without a link does not count. */
export function findRace(evidence: Evidence): Rated | undefined {
  const { requests, links, touches } = evidence;
  const linked = requests
    .filter((one) => links.ofRequest(one) > 0)
    .sort((a, b) => links.ofRequest(b) - links.ofRequest(a));
  const finder = new RaceFinder(evidence);
  const search = (findWork: (request: Request) => Work): Rated | undefined =>
    findBest(
      linked.slice(0, REQUESTS_MAX).flatMap((request) => finder.list(request, findWork)),
      ({ score }) => score,
    );
  const own = search((request) => touches.of(request));
  if (evidence.damage.kind !== "data" || (own?.pattern !== undefined && own.otherRead !== undefined)) return own;
  // A check may lie in the request before, as in the steps of a checkout.
  const byClient = groupBy(requests, ({ inbound }) => inbound?.node);
  const spanning = search((request) => {
    const earlier = request.inbound && byClient.get(request.inbound.node);
    const before = touches.of(earlier?.[earlier.indexOf(request) - 1]);
    const mine = touches.of(request);
    const isUpdate = (one: Touch): boolean => one.mode === "update" && isLasting(one) && links.ofTouch(one) > 0;
    const continues = before.some(
      (one) => one.mode === "update" && mine.some((other) => isUpdate(other) && touches.isSameRow(one, other)),
    );
    const [one, other] = [before[0]?.step.request, request].map((own) => own?.inbound && readWhole(own.inbound.call));
    return continues && one !== other ? [...before, ...mine] : mine;
  });
  return spanning?.otherRead !== undefined && spanning.score > (own?.score ?? 0) ? spanning : own;
}

class RaceFinder {
  readonly #evidence: Evidence;
  /** Lasting changes by target, in the order in which they became visible. */
  readonly #changes = new Map<string, Touch[]>();

  constructor(evidence: Evidence) {
    this.#evidence = evidence;
    for (const [target, all] of evidence.touches.byTarget) {
      const changes = all.filter((one) => isLasting(one) && one.mode !== "unknown");
      this.#changes.set(
        target,
        changes.sort((a, b) => (a.visibleAt ?? 0) - (b.visibleAt ?? 0)),
      );
    }
  }

  /** The races in which this request made the later write. */
  list(request: Request, findWork: (request: Request) => Work): Rated[] {
    const { touches } = this.#evidence;
    const work = findWork(request);
    const writes = touches.of(request).filter((one, i, all) => isAttempt(one, all.slice(i + 1)));
    const end = Math.max(...writes.map(({ visibleAt, at }) => visibleAt ?? at));
    return work.flatMap((read) =>
      this.#listMissed(read, end)
        .filter((missed) => !work.includes(missed) && touches.compare(read, missed) !== "none")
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

  #listMissed(read: Touch, end: number): Touch[] {
    if (read.mode === "unknown" || (read.mode !== "read" && !isLasting(read))) return [];
    const changes = this.#changes.get(read.target) ?? [];
    let low = 0;
    let high = changes.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((changes[middle]?.visibleAt ?? 0) > read.at) high = middle;
      else low = middle + 1;
    }
    return changes.slice(low, low + CHANGES_MAX).filter(({ visibleAt = 0 }) => visibleAt < end);
  }

  #classify(race: Pick<Race, "read" | "missed" | "write">, other: Work): Race | undefined {
    const { touches, links } = this.#evidence;
    const { read, missed, write } = race;
    if (write.target !== read.target) {
      const otherWrite = other.find(
        (one) => one.mode !== "read" && one.at >= missed.at && one.at < write.at && touches.isSameRow(one, write),
      );
      const isBlind = listChanged(write).some((column) => findIn(write.sets, column) !== null);
      const isSameData =
        touches.compare(read, missed) === "proved" &&
        (read.mode === "read" || (read.mode === "update" && missed.mode === "update"));
      const isStale = otherWrite !== undefined && isBlind && isSameData && otherWrite.mode !== "insert";
      if (isStale && !other.some((one) => one.at < missed.at && isSameRead(one, read)))
        return { ...race, pattern: "stale-write", otherRead: undefined, otherWrite };
    }
    if (read.mode !== "read") return undefined;
    const checks = other.filter((one) => one.mode === "read" && (one.at < missed.at || one.step === missed.step));
    const twin = checks.findLast((one) => isSameRead(one, read));
    if (write.target !== read.target) {
      // Both passed one check, and both went on to the same write elsewhere.
      const otherWrite = other.find(
        (one) =>
          one.step.call.request.kind === write.step.call.request.kind &&
          one.target === write.target &&
          isLasting(one) &&
          links.ofTouch(one) >= links.ofTouch(write),
      );
      if (twin !== undefined && otherWrite !== undefined)
        return {
          ...race,
          pattern: "check-then-act",
          otherRead: twin,
          otherWrite,
          column: listChanged(missed).find((one) => read.columns?.includes(one)),
        };
      const crossed = checks.findLast((one) => touches.compare(one, write) === "proved");
      const isSkew = crossed !== undefined && touches.compare(read, missed) === "proved";
      return isSkew ? { ...race, pattern: "write-skew", otherRead: crossed } : undefined;
    }
    const otherRead = twin ?? checks.findLast((one) => touches.compare(one, write) !== "none");
    const isProved =
      twin !== undefined ||
      (touches.compare(read, missed) === "proved" &&
        (otherRead === undefined || touches.compare(otherRead, write) === "proved"));
    const found = this.#name({ ...race, otherRead, pattern: undefined });
    return found && (isProved ? found : { ...found, pattern: undefined });
  }

  /** Names a race within one table or key. */
  #name(race: Race): Race | undefined {
    const { read, missed, write, otherRead } = race;
    const isMutual = otherRead !== undefined && this.#evidence.touches.compare(otherRead, write) !== "none";
    if (write.mode === "insert" && missed.mode === "insert")
      return isMutual ? { ...race, pattern: "check-then-insert" } : undefined;
    const isSameRow = write.mode !== "insert" && this.#evidence.touches.isSameRow(missed, write);
    if (!isSameRow) {
      const areApart =
        write.mode === "insert" ||
        missed.mode === "insert" ||
        this.#evidence.touches.compare(missed, write) === "none" ||
        differInKey(missed, write);
      return isMutual
        ? { ...race, pattern: areApart ? "write-skew" : undefined }
        : race.missed.mode === "delete"
          ? race
          : undefined;
    }
    const common = listChanged(write).filter(
      (column) => findIn(missed.sets, column) !== undefined && (read.columns?.includes(column) ?? true),
    );
    // A write that tests the changed column has seen its new value.
    if (common.some((column) => findIn(write.where, column) !== undefined)) return undefined;
    const column = findBest(common, (one) => 1 + Number(findIn(read.rows[0], one) !== findIn(missed.sets, one)));
    const value = column === undefined ? null : (findIn(write.sets, column) ?? null);
    const isSameFlag = value !== null && value === findIn(missed.sets, column ?? "") && !/\d/.test(value);
    // Two requests that fill a cache from another store lose nothing.
    const isCopy =
      write.where === undefined &&
      value === findIn(missed.sets, column ?? "") &&
      this.#evidence.touches
        .of(requestOf(write))
        .some(
          (one) =>
            one.mode === "read" && one.at > read.at && one.at < write.at && one.step.call.to !== write.step.call.to,
        );
    if (isCopy) return undefined;
    if (value !== null && !(isSameFlag && isMutual)) return { ...race, column, pattern: "lost-update" };
    if (missed.mode === "delete" && write.mode === "update") return { ...race, pattern: "stale-write" };
    return isMutual || column !== undefined ? { ...race, column, pattern: "check-then-act" } : undefined;
  }

  #rate(race: Race | undefined, work: Work): Rated | undefined {
    if (race === undefined) return undefined;
    const { links, touches, damage, hits } = this.#evidence;
    const { read, missed, write, otherRead, pattern } = race;
    const both = [requestOf(write), requestOf(missed)];
    const [own, other] = both.map((one) => links.ofRequest(one)) as [Link, Link];
    if (damage.kind === "failure" && (own < 3 || write.step.call.answered?.conflict !== "duplicate")) return undefined;
    if ((damage.kind === "twice" || damage.kind === "pair") && Math.min(own, other) < 3) return undefined;
    const ofWrite = links.ofTouch(write);
    const link =
      damage.kind === "failure" || damage.kind === "pair"
        ? own
        : (Math.max(ofWrite, otherRead === undefined && pattern !== "lost-update" ? 0 : Math.min(own, other)) as Link);
    const rereads = work.filter(
      (one) =>
        one.mode === "read" &&
        one.at > (missed.visibleAt ?? 0) &&
        one.at < write.at &&
        touches.compare(one, missed) === "proved",
    );
    if (link === 0 || rereads.some((one) => one.isLocking === true || isSameRead(one, read))) return undefined;
    // The damage shows the last write.
    const isLast = damage.probes.some(
      (probe) => this.#changes.get(write.target)?.findLast(({ visibleAt = 0 }) => visibleAt < probe.at) === write,
    );
    const score =
      20 * link +
      4 * ofWrite +
      3 * links.ofTouch(race.otherWrite ?? missed) +
      3 * (pattern === undefined ? 0 : (CERTAINTY[pattern] ?? 0)) +
      4 * Number(otherRead !== undefined || race.otherWrite !== undefined) +
      6 * Number(write.target === read.target && pattern !== "stale-write" && otherRead !== undefined) +
      2 * Number(hits.some((hit) => both.some((one) => isAimedAt(hit, one)))) +
      2 * Number(isLast) -
      5 * Number(rereads.length > 0) -
      // A column that the write tests itself needs no check.
      3 *
        Number(
          write.mode === "update" &&
            race.column !== undefined &&
            findIn(write.sets, race.column) === null &&
            write.columns?.includes(race.column) === true,
        ) +
      (listChanged(missed).length > 0 ? 1 : 0);
    return { ...race, link, score };
  }
}

/** True for a write that lasted, that met a duplicate, or that found nothing to delete and was followed by others all the same. */
function isAttempt(touch: Touch, later: Work): boolean {
  if (touch.mode === "read" || touch.mode === "unknown") return false;
  if (touch.mode === "update" && listChanged(touch).length === 0) return false;
  const { answered } = touch.step.call;
  return (
    isLasting(touch) ||
    answered?.conflict === "duplicate" ||
    (touch.mode === "delete" && answered?.outcome === "rejected" && later.some(isLasting))
  );
}

function isSameRead(one: Touch, other: Touch): boolean {
  return one.mode === "read" && one.target === other.target && readWhole(one.step.call) === readWhole(other.step.call);
}

function differInKey(one: Touch, other: Touch): boolean {
  return Object.entries(one.where ?? {}).some(([column, values]) =>
    findIn(other.where, column)?.every((value) => !values.includes(value)),
  );
}
