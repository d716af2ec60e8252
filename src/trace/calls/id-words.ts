// Ids in the text of a call. A *distinctive* one cannot equal another value by chance, as the number of an order can equal a count.

const RUN = /[\w@.+-]+/g;
/** A run that may contain a distinctive word: it is long, or has an `@`, `_` or `-`. */
const CANDIDATE = /(?<![\w@.+-])(?:[\w@.+-]{16,}|[a-z\d.+]*[@_-][\w@.+-]*)/gi;
const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/i;
const ADDRESS = /^[^@]+@[^@.]+\.[^@]+$/;
const PREFIXED = /^[a-z]{2,}[_-][a-z_-]*\d/i;
/** Such as an ObjectId, a ULID or a hash. A time such as `20260101T000000Z` has too few letters. */
const RANDOM = /^(?=\D*\d)(?=(?:[^a-z]*[a-z]){3})[\w-]{16}/i;

/** The words of a text. A UUID is a word of its own, also with a prefix. It and an address are in lower case. */
export function listIdWords(text: string): string[] {
  const words: string[] = [];
  for (const run of text.match(RUN) ?? []) {
    if (!/[@.+]/.test(run)) words.push(findUuid(run));
    else if (ADDRESS.test(run)) words.push(run.replace(/\.$/, "").toLowerCase());
    else if (/^-?\d+\.\d+$/.test(run)) words.push(run);
    else for (const word of run.split(/[@.+]/)) if (word !== "") words.push(findUuid(word));
  }
  return words;
}

function findUuid(word: string): string {
  return (word.length >= 36 && UUID.exec(word)?.[0].toLowerCase()) || word;
}

/** @param word  From {@link listIdWords}. */
export function isDistinctive(word: string): boolean {
  return word.length > 3 && (PREFIXED.test(word) || isRandom(word) || ADDRESS.test(word));
}

/** True for a distinctive word that no counter has made. */
export function isRandom(word: string): boolean {
  return word.length >= 16 && (UUID.test(word) || RANDOM.test(word));
}

export function listDistinctive(text: string): string[] {
  const candidates = /[\d@]/.test(text) ? text.match(CANDIDATE) : null;
  return candidates === null ? [] : listIdWords(candidates.join(" ")).filter(isDistinctive);
}

/** The id that a value stands for: its one distinctive word, as in `order:ord_17`, or else all of it. */
export function findId(value: string): string {
  const [word, other] = new Set(listDistinctive(value));
  return word !== undefined && other === undefined ? word : value;
}
