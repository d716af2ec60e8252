// The two patterns, as the calls of a run show them.
import type { Call, CallEvent } from "../../../trace/calls/call.ts";
import type { CallStep, Request, RequestStep } from "../request-log.ts";
import { callNamesWord, listCalls, namesWord, type Evidence } from "./evidence.ts";

/** A request wrote a key or row that another one had changed since the first had read it. */
export interface Race {
  readonly read: CallStep;
  readonly write: CallStep;
  /** The other request's change, and its read before that. */
  readonly between: CallStep;
  readonly otherRead: CallStep | undefined;
  /** The key or table, and the row's id; empty for a key without one. */
  readonly name: string;
  readonly id: string;
}

export interface Repetition {
  readonly first: RequestStep;
  readonly second: RequestStep;
}

/** Changes of one subject that are compared with a write, so that a hot key costs no more than others. */
const CHANGES_MAX = 50;

/** The moment at which a call's change became visible to others; `undefined` if it never did. */
export function findEffect({ request, effect, answered, commit }: Call): CallEvent | undefined {
  if (request.isTentative === true) return answered?.outcome === "ok" ? commit && findEffect(commit) : undefined;
  if (effect !== undefined) return effect.hasHappened ? effect : undefined;
  return answered?.outcome === "ok" ? answered : undefined;
}

/** The race that bears most on the violation. Programs also overwrite values on purpose, so one without a link does not count. */
export function findRace(evidence: Evidence): Race | undefined {
  const races = listRaces(evidence.requests);
  const isOnlyKind = new Set(races.map(({ name }) => name)).size === 1 && evidence.hits.length === 0;
  const named = new Set(evidence.namedSteps.map(findOwner));
  const struck = new Set(evidence.hits.flatMap(({ requests }) => requests));
  const score = ({ write, between, name, id, otherRead }: Race): number => {
    const both = [write.request, between.request] as Request[];
    const links =
      4 * both.filter((one) => named.has(one)).length +
      3 * Number(both.some((one) => struck.has(one))) +
      2 * Number(evidence.words.has(id) || evidence.violation.message.split(/[^\w.]+/).includes(name)) +
      Number(isOnlyKind && named.size === 0);
    return links === 0 ? 0 : 2 * links + Number(otherRead !== undefined);
  };
  const [best] = races.map((race) => ({ race, score: score(race) })).sort((a, b) => b.score - a.score);
  return best !== undefined && best.score > 0 ? best.race : undefined;
}

/** The request that made a step; for a client's call, the one that served it. */
export function findOwner(step: RequestStep): Request | undefined {
  return step.type === "call" && (step.request === undefined || step.served?.inbound === undefined)
    ? (step.request ?? step.served)
    : step.request;
}

export function listRaces(requests: readonly Request[]): Race[] {
  const changes = new Map<string, CallStep[]>();
  const all = requests.flatMap(listCalls).sort((a, b) => a.record - b.record);
  const writes = all.filter(
    ({ call }) => call.request.isRead !== true && call.request.subject !== undefined && hasChanged(call),
  );
  const races: Race[] = [];
  for (const write of writes) {
    const key = nameSubject(write);
    const earlier = changes.get(key) ?? [];
    if (earlier.push(write) === 1) changes.set(key, earlier);
  }
  for (const same of changes.values()) {
    same.sort((a, b) => appliedAt(a) - appliedAt(b));
    for (const [i, write] of same.entries()) {
      const race = findEffect(write.call) && findRaceOf(write, same.slice(Math.max(0, i - CHANGES_MAX), i));
      if (race !== undefined) races.push(race);
    }
  }
  return races.sort((a, b) => a.write.record - b.write.record);
}

/** A deletion of a key that is absent is rejected, and still orders what follows. */
function hasChanged(call: Call): boolean {
  return call.answered !== undefined && call.answered.outcome !== "failed";
}

function appliedAt({ call }: CallStep): number {
  return call.answered?.record ?? Infinity;
}

function findRaceOf(write: CallStep, earlier: readonly CallStep[]): Race | undefined {
  const { subject, assigns, change } = write.call.request;
  // A relative or conditional change sees what is there.
  if (assigns === undefined && change !== "creates") return undefined;
  const read = findRead(write);
  if (read === undefined || subject === undefined) return undefined;
  // A read that waited for a lock sees the row as it is at its answer; any other as it was on arrival.
  const seenAt = appliedAt(read);
  const between = earlier.findLast((other) => {
    const effect =
      findEffect(other.call) ??
      (other.call.request.isTentative !== true && other.call.request.change === "removes"
        ? other.call.answered
        : undefined);
    return other.request !== write.request && effect !== undefined && effect.record > seenAt;
  });
  return (
    between && { read, write, between, otherRead: findRead(between), name: subject.name, id: subject.ids[0] ?? "" }
  );
}

/** The last read of a write's subject by its own request. */
function findRead(write: CallStep): CallStep | undefined {
  const { name, ids: [id] = [] } = write.call.request.subject ?? {};
  return listCalls(write.request as Request).findLast(({ record, call: { request, to, answered } }) => {
    const { subject } = request;
    const isSame =
      to === write.call.to && subject?.name === name && (id === undefined || subject?.ids.includes(id) === true);
    return record < write.record && request.isRead === true && answered !== undefined && isSame;
  });
}

function nameSubject({ call: { to, request } }: CallStep): string {
  return `${to} ${request.subject?.name ?? ""} ${request.subject?.ids[0] ?? ""}`;
}

/** Two steps with one effect: those of `at-most-once`, or two equal calls with an id that the violation names. */
export function findRepetition(evidence: Evidence): Repetition | undefined {
  const { verdict, namedSteps, words, requests } = evidence;
  const [first, second] = [namedSteps[0], namedSteps.at(-1)];
  if (verdict.checker.startsWith("at-most-once") && first !== undefined && second !== undefined && first !== second)
    return { first, second };
  const seen = new Map<string, CallStep>();
  for (const step of requests
    .filter((one) => namesWord(one, evidence))
    .flatMap(listCalls)
    .sort((a, b) => a.record - b.record)) {
    const { to, request } = step.call;
    const isAdding =
      (request.change === "adds" || request.change === "creates") && request.idempotencyKey === undefined;
    if (!isAdding || findEffect(step.call) === undefined || !callNamesWord(step, words)) continue;
    const key = `${to} ${request.field?.("") ?? request.operation}`;
    const earlier = seen.get(key);
    if (earlier !== undefined) return { first: earlier, second: step };
    seen.set(key, step);
  }
  return undefined;
}

/** The value that a read returned for a race's subject, if its answer shows it; `null` if the subject was absent. */
export function findReadValue(
  { call: { answered, decoder } }: CallStep,
  { write, id }: Race,
): string | null | undefined {
  return answered && decoder.readValue?.(answered, { name: write.call.request.assigns?.name, id });
}
