// Compares the observation of an experiment with the observations that are allowed.
import type { ListAnswer } from "../lab/pack/request-list.ts";
import type { Change, Observation, Role } from "./experiment.ts";
import {
  isId,
  joinLocation,
  writeValue,
  type LocatedValue,
  type Noise,
  type Sample,
  type ValueWriter,
} from "./noise.ts";
import { qualifyLocation } from "./call-watch.ts";
import { assert } from "../ports/errors.ts";

/**
 * From harmless to grave. `bookkeeping` and `answer`: only such a value differs. `error`: a 5xx or no answer that no order gives.
 * `denied`: a refused request has its effect. `accepted`: both are accepted, where each order refuses one. `read`: a later
 * read gets another answer. `data`: the stores or the effects differ.
 */
export const LEVELS = ["same", "bookkeeping", "answer", "error", "denied", "accepted", "read", "data"] as const;
export type Level = (typeof LEVELS)[number];

export function isViolation(level: Level): boolean {
  return level === "read" || level === "data";
}

export function isWarning(level: Level): boolean {
  return level === "error" || level === "denied" || level === "accepted";
}

export function compareLevels(a: Level, b: Level): number {
  return LEVELS.indexOf(a) - LEVELS.indexOf(b);
}

/** The values that do not count, and the names of the requests. */
export interface Tolerance {
  /** Grows while observations are judged. */
  readonly noise: Noise;
  readonly isIgnored: (location: string) => boolean;
  readonly isBookkeeping: (location: string) => boolean;
  readonly requests: readonly { readonly name: string; readonly isDeletion: boolean }[];
  readonly probes: readonly { readonly name: string }[];
}

export interface Candidate {
  readonly observation: Observation;
  /** The requests whose answers do not count, since this observation lacks them. */
  readonly without?: readonly Role[];
}

/** A change as text, in which generated values are masked. */
export interface Line {
  readonly change: Change;
  /** The key, and the column of a `set`. */
  readonly subject: string;
  readonly value: string;
  readonly was: string;
  readonly text: string;
}

/** The lines that only the experiment has, and those that only its reference has. */
export interface Difference {
  readonly extra: readonly Line[];
  readonly missing: readonly Line[];
}

export interface Match extends Difference {
  readonly level: Level;
  /** The candidate that it is most like. */
  readonly nearest: Observation;
}

export function createWriter(observation: Observation, tolerance: Tolerance): ValueWriter {
  const { noise, isIgnored, isBookkeeping } = tolerance;
  return {
    ...noise.createWriter(observation),
    isLeftOut: (location) => isIgnored(location) || isBookkeeping(location),
  };
}

export function listLines(changes: readonly Change[], writer: ValueWriter): Line[] {
  const { leaf, isLeftOut } = writer;
  return changes.flatMap((change) => {
    const { server, location, type, key, column, value, was = null } = change;
    const names = [location, `${server} ${location}`, ...(typeof key === "string" ? [key] : [])];
    if (isLeftOut !== undefined && names.some(isLeftOut)) return [];
    const write = (part: Change["value"]): string => writeValue(part, joinLocation(location, column), writer);
    const id = key === null ? "" : writeValue(key, typeof key === "string" ? `${location}#` : location, { leaf });
    const subject = column === undefined ? id : `${id} ${isId(column) ? leaf(column, `${location}#`) : column}`;
    // A row that is gone is named by its key.
    const line = {
      subject,
      value: type === "gone" && change.holds === "rows" && id !== "" ? "" : write(value),
      was: write(was),
    };
    const text = `${type} ${server} ${location} ${subject} ${line.value}`;
    return type === "set" && line.value === line.was ? [] : { change, ...line, text };
  });
}

export function subtract(own: readonly Line[], other: readonly Line[]): Difference {
  const missing = new Map<string, Line[]>();
  for (const line of other) missing.set(line.text, [...(missing.get(line.text) ?? []), line]);
  const extra = own.filter(({ text }) => missing.get(text)?.pop() === undefined);
  return { extra, missing: [...missing.values()].flat() };
}

/** Returns the mildest way in which the observation is one of the candidates. */
export function findNearestMatch(
  observation: Observation,
  candidates: readonly Candidate[],
  tolerance: Tolerance,
): Match {
  const size = ({ extra, missing }: Difference): number => extra.length + missing.length;
  const hasError = observation.answers.some(
    (answer, role) =>
      answer?.type === "failed" && candidates.every((one) => one.observation.answers[role]?.type !== "failed"),
  );
  const listOrders = (): Line[] =>
    candidates.flatMap((one) =>
      one.without ? [] : listLines(one.observation.changes, createWriter(one.observation, tolerance)),
    );
  const all = candidates.map((candidate): Match => {
    const whole = compareData(observation, candidate.observation, tolerance);
    const isRefused = candidate.without?.every((role) => observation.answers[role]?.type === "refused") === true;
    const data = {
      nearest: candidate.observation,
      ...(isRefused ? withoutTraces(whole, observation, listOrders()) : whole),
    };
    if (size(data) > 0) return { level: "data", ...data };
    const level = compareAnswers(observation, candidate, tolerance);
    const isError = hasError && (level === "denied" || compareLevels(level, "error") < 0);
    return { level: isError ? "error" : level, ...data };
  });
  const [nearest] = all.sort((a, b) => compareLevels(a.level, b.level) || size(a) - size(b));
  assert(nearest !== undefined, "an observation is compared with at least one reference");
  return nearest;
}

/**
 * Leaves out what a refused request may leave: its part in a key with a lifetime, such as a rate limit, and a record of its refusal.
 *
 * @param orders  The lines of both orders, in which it is accepted.
 */
function withoutTraces({ extra, missing }: Difference, { answers }: Observation, orders: readonly Line[]): Difference {
  const read = new Set(answers.flatMap((answer) => answer?.calls.flatMap(({ reads }) => reads) ?? []));
  const isTrace = ({ change: { server, location, holds, type, expires }, text }: Line): boolean =>
    orders.some((line) => line.text === text)
      ? expires === true
      : holds === "rows" && type === "new" && !read.has(qualifyLocation(server, location));
  const keys = extra.filter((line) => isTrace(line) && line.change.holds === "keys").map(({ subject }) => subject);
  return {
    extra: extra.filter((line) => !isTrace(line)),
    missing: missing.filter(({ subject }) => !keys.includes(subject)),
  };
}

export function compareData(observation: Observation, reference: Observation, tolerance: Tolerance): Difference {
  const own = listLines(observation.changes, createWriter(observation, tolerance));
  const other = listLines(reference.changes, createWriter(reference, tolerance));
  const { extra, missing } = subtract(own, other);
  // A key with a lifetime may be gone at any time.
  const isWritten = ({ change: { key } }: Line): boolean =>
    own.some(({ change }) => change.key === key && change.type !== "gone");
  return {
    extra: [
      ...extra.filter((line) => line.change.expires !== true || line.change.type !== "gone" || isWritten(line)),
      ...listImmortalKeys(observation, reference, tolerance),
    ],
    missing: missing.filter((line) => line.change.expires !== true || line.change.type === "gone" || isWritten(line)),
  };
}

export const FOR_EVER = "without a lifetime";

function listImmortalKeys(observation: Observation, reference: Observation, { noise, isIgnored }: Tolerance): Line[] {
  const isImmortal = ({ type, expires }: Change): boolean => type !== "gone" && expires === false;
  const changes = observation.changes.filter((change) => {
    const usual = isImmortal(change) ? reference.changes.filter(({ location }) => location === change.location) : [];
    return usual.length > 0 && usual.every(({ expires }) => expires === true);
  });
  const lines = listLines(changes, { ...noise.createWriter(observation), isLeftOut: isIgnored });
  return lines.map((line) => ({ ...line, value: FOR_EVER }));
}

/** The level of an observation whose data are those of the candidate. */
function compareAnswers(
  observation: Observation,
  { observation: reference, without = [] }: Candidate,
  tolerance: Tolerance,
): Level {
  const listColumns = (one: Observation): Line[] =>
    listLines(
      one.changes.filter(({ holds, type }) => holds === "rows" && type === "set"),
      tolerance.noise.createWriter(one),
    );
  const { extra, missing } = subtract(listColumns(observation), listColumns(reference));
  // A read may show a column that does not count.
  const hasOtherColumns = extra.length + missing.length > 0;
  if (!hasOtherColumns && listWrongProbes(observation, reference, tolerance).length > 0) return "read";
  const roles = ([0, 1] as const).filter((role) => !without.includes(role));
  const isAccepted = ({ answers }: Observation, role: Role): boolean => answers[role]?.type === "accepted";
  const surprises = roles.filter((role) => isAccepted(observation, role) !== isAccepted(reference, role));
  if (surprises.some((role) => isAccepted(observation, role) && tolerance.requests[role]?.isDeletion !== true))
    return "accepted";
  if (surprises.some((role) => !isAccepted(observation, role))) return "denied";
  const write = (one: Observation, role: Role): string =>
    writeAnswer(one.answers[role], tolerance.requests[role]?.name ?? "", createWriter(one, tolerance));
  if (roles.some((role) => write(observation, role) !== write(reference, role))) return "answer";
  return hasOtherColumns ? "bookkeeping" : "same";
}

/** @returns their indexes. */
export function listWrongProbes(observation: Observation, reference: Observation, tolerance: Tolerance): number[] {
  return tolerance.probes.flatMap(({ name }, i) => {
    const [own, other] = [observation, reference].map((one) =>
      writeAnswer(one.probes[i], name, createWriter(one, tolerance)),
    );
    return own === other || tolerance.isIgnored(name) ? [] : i;
  });
}

function writeAnswer(answer: ListAnswer | undefined, name: string, writer: ValueWriter): string {
  return answer?.type === "accepted" ? writeValue(answer.body, name, writer) : (answer?.status ?? "");
}

/**
 * The values of an observation, for learning its noise.
 *
 * @param locations  Tables and keys whose stored values are added, changed or not.
 */
export function takeSample(
  observation: Observation,
  names: Pick<Tolerance, "requests" | "probes">,
  locations: ReadonlySet<string> = new Set(),
): Sample {
  const { changes, answers, probes } = observation;
  return {
    context: observation,
    values: [
      ...changes.flatMap(listChangedValues),
      ...listBodies(answers, names.requests),
      ...listBodies(probes, names.probes),
    ],
    stored: [...locations].flatMap((location) =>
      observation.listStored(location).map((value) => [location, value] as const),
    ),
  };
}

function listChangedValues({ location, type, key, column, value }: Change): LocatedValue[] {
  const ofKey: LocatedValue = [typeof key === "string" ? `${location}#` : location, key];
  const ofColumn: LocatedValue[] = column !== undefined && isId(column) ? [[`${location}#`, column]] : [];
  const isNamedByKey = type === "gone" && key !== null && typeof key !== "string";
  return isNamedByKey ? [ofKey] : [ofKey, ...ofColumn, [joinLocation(location, column), value]];
}

export function listBodies(answers: readonly (ListAnswer | undefined)[], names: Tolerance["probes"]): LocatedValue[] {
  return answers.flatMap((answer, i) =>
    answer?.type === "accepted" ? [[names[i]?.name ?? "", answer.body] as const] : [],
  );
}
