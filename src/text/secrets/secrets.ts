// The secrets of one run, by value. A password that a variable, a call or the scenario names is also masked where nothing names
// it, as in a printed line or a parameter. `mask` is for text, and `maskData` for nested data such as the body of a message.
import { listBase64, listSpellings, unescapeOnce } from "./encodings.ts";
import { isSecretKey, isSecretValue } from "./fields.ts";
import { MASK, maskSecrets } from "./masks.ts";
import { isPasswordName, isSettingName } from "./names.ts";
import { LENGTH_MIN, looksLikeKey, PART_MIN, SpellingIndex, type Range } from "./spelling-index.ts";

/** Default passwords, placeholders and words of reports. They open nothing, and masks in their place would hide ordinary text. */
const COMMON = new RegExp(
  `^(${[
    "root|admin|guest|user|app|api|db|dev(elopment)?|test(ing)?|local(host)?|docker",
    "pass(word)?|secret|token|not-a-secret|changeme|default|example|dummy|production|staging|faultline|bearer",
    "true|false|yes|no|on|off|none|null|undefined|[01]|(en|dis)abled|required|invalid|expired|missing|unknown|redacted",
    "database|server|service|client|worker|leader|primary|replica|master|request|timeout|connect(ion)?|failed|public",
  ].join("|")})$`,
  "i",
);
/** A value that can be a part of another word or number. */
const WORD = /^([A-Za-z][a-z]{0,14}|[A-Z]{1,15}|\d{1,11})$/;
/** Limit on the values whose other spellings are masked too. A long run can have a session for each request. */
const ENCODED_MAX = 2_000;
/** Limit on the length of a value whose ends are masked without its start. */
const SPLIT_MAX = 200;
/** Levels of escapes, as in a URL in JSON that a logger prints as JSON. */
const ESCAPES_MAX = 3;

/** True for a value that is no secret even under the name of one. */
function isCommonValue(value: string): boolean {
  return value === "" || COMMON.test(value);
}

export class Secrets {
  readonly #index = new SpellingIndex();
  readonly #values = new Set<string>();
  readonly #names = new Set<string>();
  readonly #lockTokens = new Set<string>();
  /** Values that are too short for the index. They are masked only after the name of a secret. */
  readonly #short = new Set<string>();
  readonly #words = new Set<string>();
  /** Patterns for the short values after the names of their variables, and for the words. */
  readonly #shortPatterns: RegExp[] = [];

  get isEmpty(): boolean {
    return this.#index.isEmpty && this.#short.size === 0;
  }

  /** Keeps a name readable that also serves as a password, such as that of a database. Call it before {@link add}. */
  allow(name: string): void {
    this.#names.add(name);
  }

  /** Keeps the token of a lock readable, also in a field named `token`. Call it before {@link add}. */
  allowToken(token: string): void {
    this.#lockTokens.add(token);
  }

  isAllowed(value: string): boolean {
    return this.#names.has(value) || this.#lockTokens.has(value) || isCommonValue(value);
  }

  add(given: string): void {
    // The value may have been cut for display.
    const value = given.replace(/…$/, "");
    if (value.length < LENGTH_MIN || this.#values.has(value) || this.isAllowed(value) || value.includes(MASK)) return;
    this.#values.add(value);
    const reach = WORD.test(value) ? "word" : "exact";
    this.#index.add(value, reach);
    if (this.#values.size > ENCODED_MAX) return;
    for (const spelling of listSpellings(value)) this.#index.add(spelling, "exact");
    for (const spelling of listBase64(value)) this.#index.add(spelling, "base64");
  }

  /** Adds the secret of a variable. A short one is masked after its name, and a long one also if its start is cut off. */
  declare(name: string, value: string): void {
    if (this.isAllowed(value) || value.includes(MASK)) return;
    if (value.length < LENGTH_MIN) {
      const pattern = String.raw`(?<=\b${RegExp.escape(name)}\W{1,6})${RegExp.escape(value)}(?![A-Za-z\d])`;
      this.#shortPatterns.push(new RegExp(pattern, "g"));
      this.#short.add(value);
    }
    this.add(value);
    for (let at = 1; value.length <= SPLIT_MAX && at <= value.length - PART_MIN; at++)
      if (looksLikeKey(value.slice(at, at + PART_MIN))) this.#index.add(value.slice(at), "exact");
  }

  /** Adds a value that is masked at any length, and a short one wherever it is no part of a word or a number. */
  addWord(value: string): void {
    if (value.length >= LENGTH_MIN || this.isAllowed(value)) return this.add(value);
    if (this.#words.has(value)) return;
    this.#words.add(value);
    this.#short.add(value);
    this.#shortPatterns.push(
      new RegExp(String.raw`(?<![A-Za-z\d]|\d\.)${RegExp.escape(value)}(?![A-Za-z\d]|\.\d)`, "g"),
    );
  }

  /** Adds the values that a text names as secrets. */
  learn(text: string): void {
    maskSecrets(text, (value, before) => {
      // A sentence follows a name, as in "password: too short".
      const isProse = /\w: $/.test(before) && /^[A-Z]?[a-z ]*[.!]?$/.test(value);
      const isScheme = WORD.test(value) && text.includes(`${value}://`);
      if (isProse || isScheme || isSettingName(before.replace(/\W+$/, ""))) return true;
      this.addCredentials(value);
      // Without quotes, `password = x` may compare two columns.
      const isLiteral = /\w[=:]$/.test(before) || text.includes(`${before}'`) || text.includes(`${before}"`);
      if (isLiteral && isPasswordName(before) && /^\w/.test(value)) this.#addShort(value);
      return true;
    });
  }

  /**
   * Adds the values that nested data names as secrets, by its fields or in its texts.
   *
   * @param name  Of the field that holds the data.
   */
  learnData(data: unknown, name = ""): void {
    this.#learnFields(data, name, undefined);
  }

  /** @param outer  The nearest name of a secret around the data, as in `credentials: { id: … }`. */
  #learnFields(data: unknown, name: string, outer: string | undefined): void {
    const secretName = isSecretKey(name) ? name : outer;
    if (typeof data === "object" && data !== null) {
      if (Array.isArray(data)) for (const item of data) this.#learnFields(item, name, outer);
      else {
        const fields = data as Readonly<Record<string, unknown>>;
        if (isLockCommand(fields)) this.allowToken(fields["token"] as string);
        for (const key in fields) this.#learnFields(fields[key], key, secretName);
      }
      return;
    }
    if (typeof data === "string" && data.length >= LENGTH_MIN) this.learn(data);
    if (secretName === undefined || !isSecretValue(secretName, data)) return;
    // A plain word under `token`, or a user under `credentials`, is masked there. Elsewhere it is ordinary text.
    const value = String(data);
    const isDistinct = isPasswordName(name) || !WORD.test(value) || (/token$/i.test(name) && /\d/.test(value));
    if (!(secretName === name ? isDistinct : looksLikeKey(value))) return;
    this.addCredentials(value);
    this.#addShort(value);
  }

  #addShort(value: string): void {
    if (value.length < LENGTH_MIN && !this.isAllowed(value) && !value.includes(MASK)) this.#short.add(value);
  }

  /** Adds a value with its parts: the key after a scheme, the password in it, or the values of `a=b; c=d`. */
  addCredentials(value: string): void {
    this.add(value);
    for (const [, own = ""] of value.matchAll(/(?:^|; )(?!expires|path|domain|max-age|samesite)[\w.-]+=([^;]+)/gi))
      if (!WORD.test(own)) this.add(own);
    if (/[%+]/.test(value)) this.add(new URLSearchParams(`v=${value}`).get("v") ?? "");
    const key = /^(?:\w+ )?([\w.~+/-]{8,}=*)$/.exec(value)?.[1];
    if (key === undefined || !looksLikeKey(key)) return;
    this.add(key);
    const [, user = "", password = ""] = /^([ -9;-~]*):([ -~]*)$/.exec(Buffer.from(key, "base64").toString()) ?? [];
    this.add(password === "" ? user : password);
  }

  /** Masks secrets by value, and any value after the name of a secret. */
  readonly mask = (text: string): string => maskSecrets(this.maskValues(text), (value) => !this.#lockTokens.has(value));

  /**
   * Masks nested data, such as the body of a message: first each field with the name of a secret, then the known secrets in every
   * other text. Fencing tokens and the tokens of locks stay. Parts without a secret are shared with the original.
   */
  readonly maskData = <Data>(data: Data): Data => this.#maskFields(data, undefined) as Data;

  #maskFields(data: unknown, secretName: string | undefined): unknown {
    if (typeof data !== "object" || data === null) {
      const isSecret = secretName !== undefined && isSecretValue(secretName, data);
      if (isSecret && !this.#lockTokens.has(String(data))) return MASK;
      return typeof data === "string" ? this.maskValues(data) : data;
    }
    if (Array.isArray(data)) {
      const items = data.map((item) => this.#maskFields(item, secretName));
      return items.every((item, i) => item === data[i]) ? data : items;
    }
    let isChanged = false;
    const entries: [string, unknown][] = [];
    for (const [key, value] of Object.entries(data)) {
      const shownKey = maskKey(key, this.maskValues);
      const shown = this.#maskFields(value, isSecretKey(key) ? key : secretName);
      isChanged ||= shownKey !== key || shown !== value;
      entries.push([shownKey, shown]);
    }
    return isChanged ? Object.fromEntries(entries) : data;
  }

  /** Masks the known secrets and nothing else. */
  readonly maskValues = (text: string): string => {
    const masked = this.replace(text, () => MASK);
    if (this.#short.size === 0) return masked;
    const named = this.#shortPatterns.reduce((rest, pattern) => rest.replace(pattern, MASK), masked);
    return maskSecrets(named, (value) => this.#short.has(value));
  };

  /** Replaces each secret of six or more characters. */
  replace(text: string, replacement: (secret: string) => string): string {
    if (this.#index.isEmpty) return text;
    let masked = "";
    let done = 0;
    for (const [from, to] of joinRanges(this.#find(text, ESCAPES_MAX))) {
      masked += text.slice(done, from) + replacement(text.slice(from, to));
      done = to;
    }
    return masked + text.slice(done);
  }

  #find(text: string, levels: number): Range[] {
    const found = this.#index.findAll(text);
    const plain = levels === 0 ? undefined : unescapeOnce(text);
    if (plain === undefined) return found;
    const { sources } = plain;
    return found.concat(
      this.#find(plain.text, levels - 1).map(([from, to]) => [sources[from] as number, sources[to] as number]),
    );
  }
}

/** A command in the log of a replicated lock, which may be lost before any member records its grant. */
function isLockCommand(fields: Readonly<Record<string, unknown>>): boolean {
  return typeof fields["token"] === "string" && String(fields["operation"]).startsWith("lock.");
}

function joinRanges(ranges: Range[]): Range[] {
  const joined: Range[] = [];
  for (const [from, to] of ranges.sort((a, b) => a[0] - b[0])) {
    const last = joined.at(-1);
    if (last === undefined || last[1] < from) joined.push([from, to]);
    else joined[joined.length - 1] = [last[0], Math.max(last[1], to)];
  }
  return joined;
}

/** Applies a mask to every text in plain data, also to keys. Columns of numbers stay as they are. */
export function maskTexts<Data>(data: Data, mask: (text: string) => string): Data {
  if (typeof data === "string") return mask(data) as Data;
  if (typeof data !== "object" || data === null || ArrayBuffer.isView(data)) return data;
  if (Array.isArray(data))
    return (
      data.every((item) => typeof item === "number") ? data : data.map((item: unknown) => maskTexts(item, mask))
    ) as Data;
  return Object.fromEntries(
    Object.entries(data).map(([key, value]) => [maskKey(key, mask), maskTexts(value, mask)]),
  ) as Data;
}

/** A plain word is the name of a field, even if a password equals it. */
export function maskKey(key: string, mask: (text: string) => string): string {
  return WORD.test(key) ? key : mask(key);
}
