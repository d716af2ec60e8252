// Counts in one run the units that miss a learned effect, and the effects that came twice.
import { listFieldNames, readField } from "../../trace/calls/fields.ts";
import { isRandom, listDistinctive } from "../../trace/calls/id-words.ts";
import { truncate } from "../../trace/decoder.ts";
import type { Micros } from "../../trace/record.ts";
import type { Attempt } from "../calls/effects.ts";
import { groupByKey, listRepetitions, type Repetition } from "../calls/repetitions.ts";
import type { FaultLog } from "../../lab/checkers/faults/fault-log.ts";
import { formatRoughly } from "../recovery/words.ts";
import { findPauseMax, TIMES } from "../times.ts";
import { countRepeated, formatShare, nameFlow, type Count } from "./counts.ts";
import { hasShape, isUsual, listDistinctUnits, type Flow, type SingleEffect } from "./learn.ts";
import { applyEffects, findFront, findSlowest, findSlowestBefore, listRequestIds, type Unit } from "./units.ts";
import type { WriteLog } from "./write-log.ts";

const IDEMPOTENCY_FIELD = /idempot|dedup/i;

/** What has become of the units of one flow. */
export interface Progress {
  readonly flow: Flow;
  readonly units: readonly Unit[];
  /** Those without an ending of any kind. */
  readonly missing: readonly Unit[];
  /** The sites of the unusual writes that have taken units aside, such as a dead-letter list. */
  readonly detours: readonly string[];
  /** See {@link findFront}. It includes later units. */
  readonly front: Micros;
}

export class LearnedCounts {
  readonly #log: WriteLog;
  readonly #faults: FaultLog;
  readonly #sites;

  /** It reads the log as it is now. */
  constructor(log: WriteLog, faults: FaultLog) {
    this.#log = log;
    this.#faults = faults;
    this.#sites = log.listBySite();
  }

  /** Follows the units that were acknowledged by `endTime`. */
  follow(flow: Flow, endTime: Micros): Progress {
    const { effects } = this.#log;
    const { ofClients, ofServices } = this.#sites;
    const starts = (flow.isFromClient ? ofClients : ofServices).get(flow.from) ?? [];
    const applyAll = (writes: readonly Attempt[]): Map<string, Unit> => {
      const own = listDistinctUnits(starts, flow.id, this.#log);
      // A client deposits a parcel and collects it a second later, and a relay texts it after two. The baseline takes the text for an
      // effect of collecting. If a fault delays the client, the text comes first, and nothing is lost.
      if (!flow.hasEarlierCall) for (const [id, unit] of own) own.set(id, { ...unit, since: -1 });
      applyEffects(own, writes, { effects });
      return own;
    };
    const byShape = Map.groupBy(ofServices.get(flow.to) ?? [], (write) => hasShape(write, flow.shape));
    const alike = byShape.get(true) ?? [];
    const byLateness = Map.groupBy(alike, ({ call }) => call.sent.time > endTime + TIMES.outage);
    const late = byLateness.get(true) ?? [];
    const inTime = applyAll(byLateness.get(false) ?? []);
    // An hourly job may charge every customer at the same route, for another invoice.
    const all = late.length === 0 || isRoutine(late, inTime) ? inTime : applyAll(alike);
    const units = [...all.values()].filter(({ acknowledged }) => acknowledged.time <= endTime);
    // An answer such as `{ paid: false }` has promised nothing.
    const open = units.filter((unit) => (unit.ending ?? unit.doubt) === undefined && isUsual(unit.start, flow.answers));
    const missing = new Map(open.map((unit) => [unit.id, unit]));
    const detours = new Set<string>();
    const unusual = [...ofServices].filter(([site]) => !flow.sites.has(site));
    for (const [site, writes] of missing.size === 0 ? [] : [...unusual, [flow.to, byShape.get(false) ?? []] as const]) {
      const arrived = writes.filter((write) => write.call.received && effects.find(write).type !== "none");
      const ids = arrived.flatMap(({ request }) => listRequestIds(request));
      if (!ids.some((id) => missing.has(id))) continue;
      // A call that finished units get as well, such as a reminder an hour later, makes up for nothing.
      if (isRoutine(arrived, all)) continue;
      for (const id of ids) missing.delete(id);
      if (site !== flow.to) detours.add(site);
    }
    return {
      flow,
      units,
      missing: [...missing.values()],
      detours: [...detours],
      front: findFront(all.values()),
    };
  }

  /** A unit that is younger than its usual delay, and has met no fault, is merely on its way. */
  listOverdue({ flow, missing }: Progress, now: Micros): Unit[] {
    return missing.filter(
      ({ start, acknowledged }) =>
        now - acknowledged.time > findPauseMax(flow.slowest) || this.#faults.overlaps(start.call.sent.time, now),
    );
  }

  /** @param options.waited  Set if the wait for the units was cut short. */
  countLost(progress: Progress, { lost: all, waited }: { lost: readonly Unit[]; waited?: Micros | undefined }): Count {
    const { flow, units, detours, front } = progress;
    const isStuck = (unit: Unit): boolean => unit.acknowledged.time > front;
    // Behind a fault that never ends, work may be waiting in good order.
    const lost = this.#faults.effective.some(({ to }) => to === Infinity) ? all.filter((unit) => !isStuck(unit)) : all;
    const share = formatShare(lost.length, { total: units.length, noun: flow.noun });
    const slowest = findSlowest(units);
    const to = truncate(flow.to);
    const or = detours.length === 0 ? "" : `, or: [${detours.map(quote).join(", ")}]`;
    return {
      metric: "lost",
      work: nameFlow(flow),
      ids: lost.map(({ id }) => id),
      text: `${share} ${waited === undefined ? `never reached ${to}` : `had not reached ${to} after ${formatRoughly(waited)}`}`,
      check: `{ leads-to: { from: ${quote(flow.from)}, id: ${quote(flow.id)}, call: ${quote(flow.to)}${or} } }`,
      call: toPattern(flow.to),
      isOpen: lost.length < all.length,
      ...(waited !== undefined && { isCutShort: true }),
      ...((slowest ?? 0) > TIMES.outage && { hasLateUnit: true }),
      slowest,
      usualSlowest: Math.max(flow.slowest, findSlowestBefore(units, this.#faults.effective[0]?.from ?? 0) ?? 0),
    };
  }

  countRepeated(single: SingleEffect): Count {
    const { site, by } = single;
    const parts = by.length === 1 ? quote(by.join()) : `[${by.map(quote).join(", ")}]`;
    return {
      ...countRepeated({ call: site, by, effectsMax: 1 }, this.findRepetitions(single)),
      call: toPattern(site),
      check: `{ at-most-once: { call: ${quote(site)}, by: ${parts} } }`,
    };
  }

  findRepetitions({ site, by, words }: SingleEffect): { repetitions: Repetition[]; total: number } {
    const { effects } = this.#log;
    const writes = (this.#sites.ofServices.get(site) ?? []).filter(({ call }) => call.received !== undefined);
    const keyed = groupByKey(writes, by);
    const mayBeOne = (first: Attempt, second: Attempt): boolean =>
      !isUsual(first, words) || !isUsual(second, words) || mayBeRecognised(first, second);
    const all = listRepetitions(keyed, { effects, effectsMax: 1, mayBeOne }).filter(
      ({ key }) => listDistinctive(key).length > 0,
    );
    const [firstKey] = keyed.byKey.keys();
    const repetitions = all.some((one) => one.key === firstKey && this.#isNewCount(one)) ? [] : all;
    return { repetitions, total: keyed.byKey.size };
  }

  /** A counter in memory, as in `beat-1`, begins again with its process. */
  #isNewCount({ key, first, last }: Repetition): boolean {
    const isRestart = this.#faults.effective.some(
      (fault) => fault.facts?.family === "processes" && fault.measureOverlap(first.effect.time, last.effect.time) >= 0,
    );
    return isRestart && !listDistinctive(key).some(isRandom) && !key.includes("@");
  }
}

/** True if these calls mostly name units that were already done, or name most of those. */
function isRoutine(calls: readonly Attempt[], units: ReadonlyMap<string, Unit>): boolean {
  const named = calls.flatMap(({ call, request }) =>
    listRequestIds(request).flatMap((id) => {
      const unit = units.get(id);
      return unit === undefined ? [] : { id, wasDone: (unit.ending?.record ?? Infinity) < call.sent.record };
    }),
  );
  const count = (some: typeof named): number => new Set(some.map(({ id }) => id)).size;
  const done = count(named.filter(({ wasDone }) => wasDone));
  const finished = [...units.values()].filter(({ ending }) => ending !== undefined).length;
  return 2 * done > Math.min(count(named), finished);
}

/**
 * A service that reports no effects may have recognised the second call, by a key in its body or as its answer shows. So may a script,
 * unless its list has grown.
 */
function mayBeRecognised(first: Attempt, second: Attempt): boolean {
  if (first.request.site !== undefined)
    return !(Number(second.call.answered?.text) > Number(first.call.answered?.text));
  if (first.call.decoder.isForServices !== true || first.call.effect !== undefined) return false;
  const isEqual = (name: string): boolean => readField(first, name)[0] === readField(second, name)[0];
  const keys = listFieldNames(first).filter((name) => IDEMPOTENCY_FIELD.test(name));
  return !isEqual("answer.status") || keys.some(isEqual);
}

/** A statement may have thousands of characters. */
function toPattern(site: string): string {
  return truncate(site).replace(/…$/, "*");
}

/** A text as a scalar inside the braces of YAML. */
function quote(text: string): string {
  return /^[a-z][\w ./-]*[a-z\d]$/i.test(text) && !/^(true|false|null)$/i.test(text) ? text : JSON.stringify(text);
}
