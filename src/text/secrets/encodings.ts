// The spellings in which a secret can occur. Escapes vary between libraries, so texts are unescaped; base64 and hex do not
// vary, so secrets are encoded.

/** Other spellings of a value in text. */
export function listSpellings(value: string): string[] {
  const bytes = Buffer.from(value);
  const hex = bytes.toString("hex");
  return [
    bytes.toString("latin1"),
    JSON.stringify(value).slice(1, -1),
    value.replaceAll("'", "''"),
    value.replaceAll(" ", "+"),
    bytes.toString("latin1").replaceAll(" ", "+"),
    value.replace(/\s+/g, " "),
    hex,
    hex.toUpperCase(),
    hex.replace(/..(?!$)/g, "$& "),
  ];
}

/** The characters of base64 that the value alone decides, at each of its three positions in longer data. */
export function listBase64(value: string): string[] {
  return [0, 1, 2].flatMap((shift) => {
    const bytes = Buffer.from(" ".repeat(shift) + value);
    const from = Math.ceil((shift * 4) / 3);
    const to = Math.floor((bytes.length * 4) / 3);
    return [bytes.toString("base64").slice(from, to), bytes.toString("base64url").slice(from, to)];
  });
}

const ESCAPE = /%[\da-f]{2}|\\(?:u[\da-f]{4}|x[\da-f]{2}|[^a-z\d]|[bfnrt])|&(?:#x?[\da-f]{1,4}|amp|lt|gt|quot|apos);/gi;
const NAMED: Readonly<Record<string, string>> = {
  "\\b": "\b",
  "\\f": "\f",
  "\\n": "\n",
  "\\r": "\r",
  "\\t": "\t",
  "&amp;": "&",
  "&lt;": "<",
  "&gt;": ">",
  "&quot;": '"',
  "&apos;": "'",
};

export interface Unescaped {
  readonly text: string;
  /** For each index of the text, and for its end: the index in the escaped text. */
  readonly sources: Int32Array;
}

/** Removes one level of the escapes of URLs, JSON and HTML. @returns `undefined` for a text without any. */
export function unescapeOnce(escaped: string): Unescaped | undefined {
  if (escaped.search(ESCAPE) < 0) return undefined;
  const sources = new Int32Array(escaped.length + 1);
  let from = 0;
  let to = 0;
  const text = escaped.replace(ESCAPE, (escape: string, at: number) => {
    while (from <= at) sources[to++] = from++;
    from = at + escape.length;
    const digits = /^(?:%|\\[ux]|&#x?)([\da-f]+)/i.exec(escape)?.[1];
    if (digits === undefined) return NAMED[escape] ?? escape.slice(-1);
    return String.fromCharCode(parseInt(digits, /^&#\d/.test(escape) ? 10 : 16));
  });
  while (from <= escaped.length) sources[to++] = from++;
  return { text, sources };
}
