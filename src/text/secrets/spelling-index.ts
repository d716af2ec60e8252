/** A shorter value occurs by chance. */
export const LENGTH_MIN = 6;
/** A part of a secret of this length is masked even without a sign of a cut, if it looks like a key. */
export const PART_MIN = 12;
/** The same for any other part. */
const PLAIN_PART_MIN = 20;

/** `word`: only between other words. `base64`: together with the characters around it, which share its first and last bits. */
export type Reach = "exact" | "word" | "base64";

/** Start and end of a part of a text. */
export type Range = readonly [from: number, to: number];

/** The spellings that begin with the same characters. */
interface Bucket {
  readonly texts: string[];
  readonly lengths: Set<number>;
  isSorted: boolean;
}

/** The end of a text that was cut, perhaps inside an escape. */
const CUT = /(?:%\w?|\\\w{0,4}| )?(?:…|\.\.\.)/y;
const LETTER = /[A-Za-z\d]/;

/** True if a text has digits among letters, or capitals inside a word. */
export function looksLikeKey(text: string): boolean {
  return /[a-z][A-Z]|[A-Z]{2}[a-z]/.test(text) || (/\d/.test(text) && /[A-Za-z]/.test(text));
}

/** Finds any of many spellings in a text, whole or cut short, in a time that hardly depends on their number. */
export class SpellingIndex {
  readonly #reaches = new Map<string, Reach>();
  readonly #buckets = new Map<string, Bucket>();
  /** 1 at the hash of each bucket's characters. */
  #heads: Uint8Array | undefined;

  get isEmpty(): boolean {
    return this.#heads === undefined;
  }

  add(text: string, reach: Reach): void {
    if (text.length < LENGTH_MIN || this.#reaches.has(text)) return;
    this.#reaches.set(text, reach);
    (this.#heads ??= new Uint8Array(0x10000))[hashHead(text, 0)] = 1;
    const head = text.slice(0, LENGTH_MIN);
    const bucket = this.#buckets.get(head) ?? { texts: [], lengths: new Set(), isSorted: false };
    bucket.texts.push(text);
    bucket.lengths.add(text.length);
    bucket.isSorted = false;
    this.#buckets.set(head, bucket);
  }

  /** The ranges may overlap. */
  findAll(text: string): Range[] {
    const heads = this.#heads;
    const found: Range[] = [];
    for (let at = 0; heads !== undefined && at <= text.length - LENGTH_MIN; at++) {
      const range = heads[hashHead(text, at)] === 1 ? this.#matchAt(text, at) : undefined;
      if (range === undefined) continue;
      found.push(range);
      // Another secret may begin in the last characters of this one.
      at = Math.max(at, range[1] - PART_MIN);
    }
    return found;
  }

  #matchAt(text: string, at: number): Range | undefined {
    const bucket = this.#buckets.get(text.slice(at, at + LENGTH_MIN));
    if (bucket === undefined) return undefined;
    const common = measureCommonStart(bucket, text.slice(at));
    const part = text.slice(at, at + common);
    CUT.lastIndex = at + common;
    const isCut = CUT.test(text) || common >= (looksLikeKey(part) ? PART_MIN : PLAIN_PART_MIN);
    const lengths = [...bucket.lengths].filter((n) => n <= common && this.#reaches.has(part.slice(0, n)));
    let from = at;
    let to = at + (isCut ? common : Math.max(0, ...lengths));
    if (to === from) return undefined;
    const reach = this.#reaches.get(text.slice(from, to));
    if (reach === "word" && (LETTER.test(text[from - 1] ?? "") || LETTER.test(text[to] ?? ""))) return undefined;
    if (reach === "base64") {
      while (LETTER.test(text[from - 1] ?? "")) from--;
      while (/[A-Za-z\d=]/.test(text[to] ?? "")) to++;
    }
    return [from, to];
  }
}

/** The greatest number of first characters that a text shares with one of a bucket. Its neighbours in their order have it. */
function measureCommonStart(bucket: Bucket, text: string): number {
  const { texts } = bucket;
  if (!bucket.isSorted) texts.sort();
  bucket.isSorted = true;
  let low = 0;
  for (let high = texts.length; low < high;) {
    const middle = (low + high) >> 1;
    if ((texts[middle] as string) < text) low = middle + 1;
    else high = middle;
  }
  const measure = (other = ""): number => {
    let length = 0;
    while (length < other.length && other[length] === text[length]) length++;
    return length;
  };
  return Math.max(measure(texts[low - 1]), measure(texts[low]));
}

function hashHead(text: string, at: number): number {
  return (text.charCodeAt(at) * 1_021 + text.charCodeAt(at + 2) * 131 + text.charCodeAt(at + 5) * 7) & 0xffff;
}
