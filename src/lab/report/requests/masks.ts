/** The parts of a run that a report may show. Pages are shared, so secrets are masked in any case. */
export interface Disclosure {
  /** Omits source code, bodies, parameters and the values of answers. */
  readonly isBare: boolean;
}

export const MASK = "•••";

const SECRET = String.raw`[\w-]*(?:passw(?:or)?d|passphrase|secret|token|api[_-]?key|authorization|cookie|credential)s?[\w-]*`;
const IN_JSON = new RegExp(String.raw`("${SECRET}"\s*:\s*)(?:"(?:[^"\\]|\\.)*"?|[^\s,}\]]+)`, "gi");
const ASSIGNED = new RegExp(String.raw`(\b${SECRET}(?:=| = ))(?:'(?:[^']|'')*'?|[^\s&;,)]+)`, "gi");
const IN_URL = /(:\/\/[^\s:/@]*:)[^\s@/]+(?=@)/g;
const SCHEME = /\b(Bearer|Basic) [\w.~+/=-]{8,}/g;

/** Masks values by the name before them, in JSON, forms, SQL and URLs. */
export function maskSecrets(text: string): string {
  return text
    .replace(IN_JSON, `$1"${MASK}"`)
    .replace(ASSIGNED, `$1${MASK}`)
    .replace(IN_URL, `$1${MASK}`)
    .replace(SCHEME, `$1 ${MASK}`);
}
