// Learns from a run without faults where each unit of work goes, and which effects come once for each id.
//
// What most units do counts, so that a bug in that run cannot hide a flow. Only distinctive ids count. Serial numbers, cursors and gauges run in step until the first fault, and would then look lost.
import { maskIds, type CallRequest } from "../../trace/calls/call.ts";
import { isAnswerField, listFieldNames, readField } from "../../trace/calls/fields.ts";
import { findId, isDistinctive, isRandom, listDistinctive } from "../../trace/calls/id-words.ts";
import { isBatchPath } from "../../trace/calls/json-path.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros } from "../../trace/record.ts";
import { isSecretName } from "../../text/secrets/names.ts";
import { findGroup } from "../../lab/checkers/views/calls-view.ts";
import type { Attempt } from "../calls/effects.ts";
import type { Reading } from "../../lab/checkers/other-runs.ts";
import { defineView } from "../../lab/checkers/views/views.ts";
import { successLog, type SuccessLog } from "../regular/success-log.ts";
import { findPauseMax } from "../times.ts";
import { findNoun } from "./counts.ts";
import { applyEffects, findAcknowledgement, findSlowest, listRequestIds, listUnits, type Unit } from "./units.ts";
import { findChange, listAnswerIds, writeLog, type Write, type WriteLog } from "./write-log.ts";

/** Fewer units may all have taken one branch by chance. */
export const UNITS_MIN = 8;
/** The first writes of a site show its ids as well as thousands do. A count is tested against a whole run later. */
const SAMPLE_MAX = 200;
/** Of a large document, only the first parts are tried. */
const FIELDS_MAX = 40;
const WORDS_MAX = 3;
/** With fewer different ids, two calls for each may be the design. */
const MOSTLY = 2 / 3;
/** Parts that name an attempt or its sender, and not the work. */
const OF_ATTEMPT = /fenc|attempt|trace|span|owner|nonce|signature/i;

/** By the name of a part: the few words that it has without faults, such as `paid`. */
export type UsualWords = ReadonlyMap<string, ReadonlySet<string>>;

/** Each acknowledged write at the site `from` leads to one at the site `to`. */
export interface Flow {
  readonly from: string;
  readonly isFromClient: boolean;
  readonly id: string;
  readonly to: string;
  readonly noun: string;
  readonly slowest: Micros;
  /** The words of the requests and answers that have led to the effect. An order with `plan: free` has promised nothing. */
  readonly answers: UsualWords;
  /** The parts of its effect that are always alike apart from their ids, such as the subject of a mail. */
  readonly shape: UsualWords;
  /** True if a unit also gets such a call before its start, so that only a later call is its effect. */
  readonly hasEarlierCall: boolean;
  /** All sites that its units pass. */
  readonly sites: ReadonlySet<string>;
}

/** The site has one effect for each value of these parts. */
export interface SingleEffect {
  readonly site: string;
  readonly by: readonly string[];
  readonly words: UsualWords;
}

/** Plain data. */
export interface LearnedWork {
  readonly flows: readonly Flow[];
  readonly singles: readonly SingleEffect[];
}

interface Candidate {
  readonly flow: Flow;
  readonly done: readonly Unit[];
  /** The mean time from a unit's call to that of its effect. */
  readonly lead: Micros;
}

/** `outside`: a call to a service, or a mail. `stored`: data that stays in a store. */
type Role = "outside" | "stored";

export function isUsual(attempt: Attempt, words: UsualWords): boolean {
  return [...words].every(([name, usual]) =>
    readField(attempt, name).every((value) => value === undefined || usual.has(value)),
  );
}

/** False for another call to the same site, such as a reminder where the effect is a confirmation. */
export function hasShape(attempt: Attempt, shape: UsualWords): boolean {
  return [...shape].every(([name, usual]) =>
    readField(attempt, name).every((value) => value === undefined || usual.has(maskText(value))),
  );
}

/** The units whose ids are distinctive. An effect with any other id may not have been kept. */
export function listDistinctUnits(starts: readonly Write[], field: string, { effects }: WriteLog): Map<string, Unit> {
  const { units } = listUnits(starts, field, effects);
  return new Map([...units].filter(([id]) => listDistinctive(id)[0] === id));
}

/** The units without their effect, apart from those that the end of the run may have cut off. */
export function listUndone(units: readonly Unit[], endTime: Micros): Unit[] {
  const dueBy = endTime - findPauseMax(findSlowest(units) ?? 0);
  return units.filter(({ ending, acknowledged }) => ending === undefined && acknowledged.time <= dueBy);
}

class Learner {
  readonly #log: WriteLog;
  readonly #endTime: Micros;
  readonly #sites;
  /** By id: the writes of services with it. */
  readonly #mentions = new Map<string, Write[]>();
  /** By id: the first write that has it, or whose answer has. */
  readonly #origins = new Map<string, Write>();
  /** By table or key: the calls that may take something out of it again. */
  readonly #takers = new Map<string, CallRequest[]>();

  /** The tables and keys that a service reads, and that may so carry work to it. */
  readonly #readPlaces = new Set<string>();

  constructor({ writes: log, successes }: BaselineLogs, endTime: Micros) {
    this.#log = log;
    this.#endTime = endTime;
    this.#sites = log.listBySite();
    const sites = [...this.#sites.ofClients.values(), ...this.#sites.ofServices.values()];
    const sampled = new Set(sites.flatMap((writes) => writes.slice(0, SAMPLE_MAX)));
    for (const write of log.writes.toSorted((a, b) => a.call.sent.record - b.call.sent.record)) {
      const ids = new Set(listRequestIds(write.request));
      for (const id of write.isFromClient ? [] : ids) this.#mentions.getOrInsertComputed(id, () => []).push(write);
      const answered = sampled.has(write) ? listAnswerIds(write.call) : [];
      for (const id of [...ids, ...answered]) this.#origins.getOrInsertComputed(id, () => write);
    }
    for (const { to, request } of successes.listKinds().flatMap(({ lastCall }) => lastCall ?? []))
      for (const { name, place = name, mode } of request.accesses ?? []) {
        const where = `${findGroup(log.run, to)} ${place}`;
        if (mode === "delete" || mode === "unknown") this.#takers.getOrInsertComputed(where, () => []).push(request);
        if (mode === "read" || mode === "update") this.#readPlaces.add(where);
      }
  }

  learn(): LearnedWork {
    const { ofClients, ofServices } = this.#sites;
    const producers = [...ofServices.values()].filter(([write]) => write !== undefined && canProduce(write.request));
    const byLead = (starts: readonly Write[][]): Candidate[] =>
      starts.flatMap((writes) => this.#listCandidates(writes)).sort((a, b) => a.lead - b.lead);
    // Of the calls that precede one effect, the last of a client promises it.
    const promised = new Set<Attempt | undefined>();
    const flows = [...byLead([...ofClients.values()]), ...byLead(producers)].flatMap(({ flow, done }) => {
      if (done.some(({ ending }) => promised.has(ending?.attempt))) return [];
      for (const { ending } of done) promised.add(ending?.attempt);
      return flow;
    });
    return { flows, singles: [...ofServices].flatMap(([site, writes]) => this.#learnSingle(site, writes) ?? []) };
  }

  #listCandidates(all: readonly Write[]): Candidate[] {
    const starts = all
      .slice(0, SAMPLE_MAX)
      .filter((write) => findAcknowledgement(write, this.#log.effects) !== undefined);
    return this.#listIdFields(starts).flatMap((field) => this.#followField(starts, field));
  }

  #followField(starts: readonly Write[], field: string): Candidate[] {
    const log = this.#log;
    const [start] = starts as [Write];
    const { isFromClient } = start;
    const sampled = [...listDistinctUnits(starts, field, log).values()];
    if (!isFromClient && sampled.some((unit) => this.#origins.get(unit.id) !== unit.start)) return [];
    const trail = sampled.flatMap(({ id }) => this.#mentions.get(id) ?? []);
    const sites = new Set(trail.map((write) => log.nameSite(write)));
    const from = { from: log.nameSite(start), isFromClient, id: field, noun: findNoun(start.request), sites };

    const found = [...sites].flatMap((to) => {
      const writes = this.#sites.ofServices.get(to) as [Write];
      const role = this.#findRole(writes[0], trail);
      // A queue in a table marks its own jobs, also those that it has given up.
      const isOwn = !isFromClient && this.#namePlace(writes[0]) === this.#namePlace(start);
      if (role === undefined || isOwn) return [];
      const units = listDistinctUnits(starts, field, log);
      applyEffects(units, writes, { effects: log.effects });
      const done = [...units.values()].filter(({ ending }) => ending !== undefined);
      if (done.length < UNITS_MIN || listUndone([...units.values()], this.#endTime).length >= done.length) return [];
      const answers = listUsualWords(
        done.map((unit) => unit.start as Write),
        () => true,
      );
      const leads = done.map(({ attempts, start: { call } }) => (attempts[0]?.call.sent.time ?? 0) - call.sent.time);
      const lead = leads.reduce((sum, time) => sum + time, 0) / leads.length;
      const shape = learnShape(done.flatMap(({ ending }) => ending?.attempt ?? []));
      const hasEarlierCall = writes.some(
        (write) =>
          listRequestIds(write.request).some((id) => write.call.sent.record <= (units.get(id)?.since ?? -1)) &&
          hasShape(write, shape),
      );
      return {
        role,
        flow: { ...from, answers, to, shape, hasEarlierCall, slowest: findSlowest(done) ?? 0 },
        done,
        lead,
      };
    });
    // Rows on the way to an outside call are its bookkeeping, such as a log of attempts.
    return found.some(({ role }) => role === "outside") ? found.filter(({ role }) => role === "outside") : found;
  }

  #learnSingle(site: string, all: readonly Write[]): SingleEffect | undefined {
    const log = this.#log;
    const writes = all
      .slice(0, SAMPLE_MAX)
      .filter((write) => write.call.received && log.effects.find(write).type === "happened");
    const [first] = writes;
    if (first === undefined || !isAdding(first.request)) return undefined;
    const fields = this.#listIdFields(writes, MOSTLY).filter((name) => !isAnswerField(name));
    const readIds = (name: string): string[] => writes.flatMap((write) => listFieldIds(write, name));
    const isInherited = (name: string): boolean =>
      writes.every((write) => listFieldIds(write, name).every((id) => this.#origins.get(id) !== write));
    // A random id that the call is the first to have may be new in each attempt.
    const by = [fields.filter(isInherited), fields.filter((name) => !readIds(name).some(isRandom)), fields].find(
      ({ length }) => length > 0,
    );
    if (by === undefined) return undefined;

    const trail = [...new Set(by.flatMap(readIds))].flatMap((id) => this.#mentions.get(id) ?? []);
    const role = this.#findRole(first, trail);
    const others = new Map(trail.toReversed().map((write) => [log.nameSite(write), write]));
    others.delete(site);
    // An outbox or a table of jobs may have a unit twice, if its consumer notices that.
    const isQueue = this.#readPlaces.has(this.#namePlace(first));
    const isEarlier = ({ call }: Write): boolean => call.sent.record <= first.call.sent.record;
    const passed = new Set(trail.filter(isEarlier).map((write) => this.#namePlace(write)));
    // A consumer's upsert is such a later effect. A relay that marks its own row as sent has none.
    const isOnTheWay = (other: Write): boolean =>
      this.#findRole(other, trail) === "outside" ||
      (!isEarlier(other) && (isAdding(other.request) || (isQueue && !passed.has(this.#namePlace(other)))));
    if (role === undefined || (role === "stored" && [...others.values()].some(isOnTheWay))) return undefined;
    const words = listUsualWords(writes, (name) => !isAnswerField(name));
    return { site, by: by.some(isBatchPath) ? by.filter(isBatchPath) : by, words };
  }

  /** The parts that have another distinctive id in this share of the writes. Of several with the same id, the first. */
  #listIdFields(writes: readonly Write[], share = 1): string[] {
    const [first] = writes;
    if (first === undefined) return [];
    const seen = new Set<string>();
    return listFields(first).filter((name) => {
      const [sample] = listFieldIds(first, name);
      if (sample === undefined || seen.has(sample) || isSecretName(name) || OF_ATTEMPT.test(name)) return false;
      const ids = writes.flatMap((write) => listFieldIds(write, name));
      if (ids.length < UNITS_MIN || new Set(ids).size < share * ids.length) return false;
      seen.add(sample);
      return true;
    });
  }

  /** @param trail  The writes with the ids of its units. A service that passes those on is judged by what it does with them. */
  #findRole(write: Write, trail: readonly Write[]): Role | undefined {
    const { call, request } = write;
    const { run } = this.#log;
    if (request.accesses === undefined) {
      const server = findGroup(run, call.to);
      return trail.some((other) => findGroup(run, other.call.from) === server) ? undefined : "outside";
    }
    const { mode, isAppend = false } = findChange(request) ?? {};
    if (isAppend && this.#readPlaces.has(this.#namePlace(write))) return undefined;
    const takers = this.#takers.get(this.#namePlace(write)) ?? [];
    const isTaken = takers.some(({ site }) => site === undefined || site !== request.site);
    const lasts = (request.lifetimesMs?.length ?? 0) === 0 && !isTaken;
    return lasts && (mode === "insert" || mode === "update") ? "stored" : undefined;
  }

  #namePlace({ call, request }: Write): string {
    const { name = "", place = name } = findChange(request) ?? {};
    return `${findGroup(this.#log.run, call.to)} ${place}`;
  }
}

/** A write to a store can hand work to someone else. One with a lifetime is a lock or a cache. */
function canProduce(request: CallRequest): boolean {
  const { mode = "delete" } = findChange(request) ?? {};
  return mode !== "delete" && (request.lifetimesMs?.length ?? 0) === 0;
}

/** True if a second such call has a second effect. An upsert has none. */
function isAdding(request: CallRequest): boolean {
  return request.change === "adds" || findChange(request)?.mode === "insert";
}

function listFields(attempt: Attempt): string[] {
  return listFieldNames(attempt).slice(0, FIELDS_MAX);
}

function listFieldIds(attempt: Attempt, name: string): string[] {
  return readField(attempt, name)
    .map((value) => findId(value ?? ""))
    .filter((id) => isDistinctive(id) && listDistinctive(id)[0] === id);
}

function listUsualWords(writes: readonly Write[], isMeant: (name: string) => boolean): UsualWords {
  const isWord = (name: string, value = ""): boolean => name.endsWith("status") || /^[a-z_.: -]{1,40}$/i.test(value);
  const [first] = writes as [Write];
  const names = listFields(first).filter((name) => isMeant(name) && isWord(name, readField(first, name)[0]));
  return new Map(
    names.flatMap((name) => {
      const values = new Set(writes.flatMap((write) => readField(write, name).flatMap((value) => value ?? [])));
      return values.size <= WORDS_MAX ? [[name, values]] : [];
    }),
  );
}

function maskText(text: string): string {
  return maskIds(listDistinctive(text).reduce((rest, id) => rest.replaceAll(id, "*"), text)).replace(/\d+/g, "*");
}

/** A part that differs between units, such as a name or a product, says nothing about the kind of call. */
function learnShape(effects: readonly Attempt[]): UsualWords {
  const [first] = effects as [Attempt];
  const shapes = listFields(first)
    .filter((name) => !isAnswerField(name) && !OF_ATTEMPT.test(name))
    .map((name) => {
      const values = effects.flatMap((effect) => readField(effect, name));
      return [name, new Set(values.map((value) => maskText(value ?? "")))] as const;
    });
  return new Map(shapes.filter(([, values]) => values.size === 1));
}

interface BaselineLogs extends TraceListener {
  readonly writes: WriteLog;
  readonly successes: SuccessLog;
}

export const LEARNED_WORK: Reading<BaselineLogs, LearnedWork> = {
  sharedAs: "learned work",
  view: defineView((views) => ({
    triggers: [],
    on: () => undefined,
    writes: views.of(writeLog),
    successes: views.of(successLog),
  })),
  read: (logs, endTime) => (logs.writes.isFull ? { flows: [], singles: [] } : new Learner(logs, endTime).learn()),
};
