// Finds the messages that carry a written value, in any protocol that has it as text.
//
// The 5 of a write also occurs as a term, an index or a length. So the search looks at the *field*: the few characters before
// the value. A field counts only if the other writes of the run appear there too, and each of them only after its call.
import type { RecordId, SentRecord } from "../../trace/record.ts";
import type { Transfer } from "./cluster-run.ts";

/** A write whose value is one word or number. */
export interface TracedWrite {
  readonly token: string;
  readonly call: RecordId;
  /** Absent unless it was acknowledged. */
  readonly return?: RecordId | undefined;
  readonly key?: string | undefined;
}

export interface Carriers {
  /** True if the protocol is known to have such values as text, so that a message without it does not carry it. */
  readonly isTraceable: boolean;
  /** The messages that carry the value. */
  readonly certain: ReadonlySet<Transfer>;
  /** The messages that have it in any field. */
  readonly possible: ReadonlySet<Transfer>;
  /** Those of them that also have its key, as a snapshot would. The others may have an index that equals the value. */
  readonly withKey: ReadonlySet<Transfer>;
  /** The nodes that received nearly all other writes of its key, and those that received or sent them. Unknown without such writes. */
  readonly usual: { readonly receivers: ReadonlySet<string>; readonly holders: ReadonlySet<string> } | undefined;
}

const TOKEN = /[A-Za-z0-9]+(?:[-_.][A-Za-z0-9]+)*/g;
const FIELD_LENGTH = 12;
/** Characters of a message that are searched. */
const TEXT_MAX = 65_536;
/** With fewer other writes, nothing can be learned about a field. */
const EXAMPLES_MIN = 2;
const USUAL_SHARE = 0.8;

/** @returns `undefined` for a value that a search would not find in one piece. */
export function toToken(value: unknown): string | undefined {
  if (typeof value !== "string" && typeof value !== "number") return undefined;
  const text = String(value);
  return text.match(TOKEN)?.[0] === text ? text : undefined;
}

/** @param examples  Other acknowledged writes, each with a value of its own, whose messages are among `transfers`. */
export function findCarriers(
  write: TracedWrite,
  examples: readonly TracedWrite[],
  transfers: readonly Transfer[],
): Carriers {
  const tokens = new Set([write, ...examples].map(({ token }) => token));
  /** For each field, the first message that has each token there. */
  const firsts = new Map<string, Map<string, RecordId>>();
  const sightings: { readonly transfer: Transfer; readonly field: string; readonly text: string }[] = [];
  const routes: { readonly field: string; readonly token: string; readonly sent: SentRecord }[] = [];
  for (const transfer of transfers) {
    const text = readText(transfer.sent);
    for (const { 0: token, index } of text.matchAll(TOKEN)) {
      if (!tokens.has(token)) continue;
      const field = readField(text, index);
      const ofField = firsts.getOrInsertComputed(field, () => new Map<string, RecordId>());
      if (token !== write.token) routes.push({ field, token, sent: transfer.sent });
      if (!ofField.has(token)) ofField.set(token, transfer.sent.id);
      if (token === write.token && transfer.sent.id > write.call) sightings.push({ transfer, field, text });
    }
  }

  const isNew = (field: string, one: TracedWrite): boolean =>
    (firsts.get(field)?.get(one.token) ?? Infinity) > one.call;
  const candidates = [...firsts.keys()].filter((field) => [write, ...examples].every((one) => isNew(field, one)));
  const fields = chooseFields(candidates, examples, firsts);
  const isDistinct = !/^\d{1,3}$/.test(write.token);
  const certain = sightings.filter(({ field, text }) => {
    if (fields.includes(field)) return true;
    const hasKey = write.key !== undefined && write.key.length > 1 && text.includes(write.key);
    return candidates.includes(field) && (isDistinct || (hasKey && examples.length < EXAMPLES_MIN));
  });
  // Each key may have other shards, so writes of other keys count only if this key has too few.
  const ofKey = examples.filter(({ key }) => key === write.key);
  const alike = new Set((ofKey.length >= EXAMPLES_MIN ? ofKey : examples).map(({ token }) => token));
  const known = routes.filter(({ field, token }) => fields.includes(field) && alike.has(token));
  const listUsual = (endsOf: (sent: SentRecord) => string[]): Set<string> => {
    const reached = new Map<string, Set<string>>();
    for (const { token, sent } of known)
      for (const node of endsOf(sent)) reached.getOrInsertComputed(node, () => new Set<string>()).add(token);
    return new Set([...reached].flatMap(([node, own]) => (own.size >= USUAL_SHARE * alike.size ? node : [])));
  };
  const holders = listUsual(({ node, to }) => [node, to]);
  return {
    isTraceable: certain.length > 0 || fields.length > 0,
    usual: holders.size === 0 ? undefined : { receivers: listUsual(({ to }) => [to]), holders },
    certain: new Set(certain.map(({ transfer }) => transfer)),
    possible: new Set(sightings.map(({ transfer }) => transfer)),
    withKey: new Set(sightings.flatMap(({ transfer, text }) => (text.includes(write.key ?? "") ? transfer : []))),
  };
}

/**
 * The fields in which most other writes appeared before their acknowledgement, or else the field in which they appeared soonest.
 * A counter that trails the values, such as a commit index, passes each of them later than that.
 */
function chooseFields(
  candidates: readonly string[],
  examples: readonly TracedWrite[],
  firsts: ReadonlyMap<string, ReadonlyMap<string, RecordId>>,
): string[] {
  const rated = candidates.flatMap((field) => {
    const seen = examples.flatMap((one) => {
      const first = firsts.get(field)?.get(one.token);
      return first === undefined ? [] : [{ delay: first - one.call, isPrompt: first < (one.return ?? 0) }];
    });
    if (seen.length < EXAMPLES_MIN) return [];
    const delays = seen.map(({ delay }) => delay).sort((a, b) => a - b);
    const isPrompt = 2 * seen.filter((one) => one.isPrompt).length > seen.length;
    return [{ field, isPrompt, delay: delays[delays.length >> 1] ?? Infinity }];
  });
  const soonest = Math.min(...rated.map(({ delay }) => delay));
  return rated.filter(({ isPrompt, delay }) => isPrompt || delay === soonest).map(({ field }) => field);
}

export function hasWord(text: string, token: string): boolean {
  return text.match(TOKEN)?.some((word) => word === token) === true;
}

export function hasToken(record: Pick<SentRecord, "message">, token: string): boolean {
  return hasWord(readText(record), token);
}

/** The payload without the headers of a text protocol, whose lengths and dates are no values. */
export function readText({ message }: Pick<SentRecord, "message">): string {
  const { data } = message;
  const text = typeof data === "string" ? data : JSON.stringify(message);
  return text.slice(0, TEXT_MAX).replace(/^[A-Za-z-]+: .*\r\n/gm, "");
}

/** The characters before a token, with one sign for each id or number, and one for each run of binary bytes. */
function readField(text: string, index: number): string {
  return text
    .slice(Math.max(0, index - 8 * FIELD_LENGTH), index)
    .replace(TOKEN, (word) => (/\d/.test(word) ? "#" : word))
    .replace(/[^ -~]+/g, "~")
    .slice(-FIELD_LENGTH);
}
