import { isSecretName, isSecretParameter, LAST_WORDS, PASSWORD_WORDS, SECRET_WORDS } from "./names.ts";
import { looksLikeKey } from "./spelling-index.ts";

/** The parts of a run that a report may show. Pages are shared, so secrets are masked in any case. */
export interface Disclosure {
  /** Omits source code, bodies, parameters and the values of answers. */
  readonly isBare: boolean;
}

export const MASK = "•••";
/** A shorter text with letters and digits is as likely a name, such as `user12`. */
export const KEY_LENGTH_MIN = 8;

const NAME = String.raw`[\w-]{0,40}(?:${SECRET_WORDS})[\w-]{0,40}`;
/** These words also occur in prose, so they count only before a quoted value. */
const SHORT_NAME = String.raw`(?:[\w-]{0,40}[_-]|new|old|user)?(?:${LAST_WORDS})`;
const QUOTED = String.raw`"[^"\\]*(?:\\.[^"\\]*)*"?|'[^'\\]*(?:(?:\\.|'')[^'\\]*)*'?`;

/** Kinds of tokens that are secrets even if they are numbers. */
const CREDENTIAL_TOKEN = /access|auth|api|bearer|bot|csrf|otp|mfa|refresh|reset|secret|session|verif/i;
/** A stale token is a fencing token, and ends the name of a rule that precedes its warnings. */
const HEADER = `authorization|cookie|api-key|(?:${CREDENTIAL_TOKEN.source})[a-z]{0,10}-token|(?<!-stale)-token|-secret`;
const HINT = new RegExp(
  String.raw`${SECRET_WORDS}|(?:${LAST_WORDS})\\?["']?\s*[:=]|[?&][\w.-]+=|://|Bearer |Basic |IDENTIFIED `,
  "i",
);

/** Each pattern has two groups: the text before a secret, and the secret. These are safe in source code, too. */
const LITERALS = [
  new RegExp(
    String.raw`(\b(?:${NAME}|${SHORT_NAME})["']?(?:\s*[:=]\s*)|\bPASSWORD\s+|\bIDENTIFIED (?:WITH \w+ )?BY )(${QUOTED})`,
    "gi",
  ),
  /(:\/\/[^\s:/@]*:)([^\s/]+(?=@)|[^\s/@\d][^\s/@]*…)/g,
  /\b((?:Bearer|Basic) )((?![a-z]+\b)[\w.~+/=-]{8,})/g,
];
const TEMPLATE = new RegExp(String.raw`(\b${NAME}["']?\s*[:=]\s*\x60)([^\x60$]+)(?=\x60)`, "gi");
const PARAMETER = /([?&][\w.-]{1,80}=)([\w%.~+/-]+)/g;
const PATTERNS = [
  // JSON inside a JSON string, as loggers print it.
  new RegExp(String.raw`(\\"(?:${NAME}|${SHORT_NAME})\\":\s*\\")((?:(?!\\").)+)`, "gi"),
  ...LITERALS,
  // A header of STOMP: on its own line, and in a frame that is quoted on one line.
  /^(passcode:)(\S.*)/gm,
  /(passcode:)((?:(?!\\[nr])[^\s"])+)/g,
  new RegExp(String.raw`("${NAME}"\s*:\s*)(\[[^\]]*\]?|[^\s,}\]"{]+)`, "gi"),
  new RegExp(String.raw`((?:${HEADER}): )([^\s"'][^\r\n]*)`, "gi"),
  new RegExp(String.raw`(\b${NAME}(?:=| = )|(?:${PASSWORD_WORDS}): |\brequirepass )(?!\$\d)([^\s&;,)"'\x60]+)`, "gi"),
  PARAMETER,
];

/** Receives a value and the text before it. @returns true to mask the value. */
type SecretListener = (value: string, before: string) => boolean;

/** Masks values by the name before them, in headers, JSON, forms, SQL and URLs. */
export function maskSecrets(text: string, onSecret?: SecretListener): string {
  return maskMatches(text, PATTERNS, onSecret);
}

/** Masks only literals, so that `token = sign(user)` stays readable. */
export function maskSource(line: string, onSecret?: SecretListener): string {
  return maskMatches(line, [...LITERALS, TEMPLATE, PARAMETER], onSecret);
}

function maskMatches(text: string, patterns: readonly RegExp[], onSecret?: SecretListener): string {
  if (!HINT.test(text)) return text;
  const mask = (whole: string, before: string, secret: string): string => {
    const quote = /^["']/.exec(secret)?.[0] ?? "";
    const value = quote === "" ? secret : secret.slice(1, secret.endsWith(quote) ? -1 : undefined);
    if (value === "" || isPlainValue(before, value) || onSecret?.(value, before) === false) return whole;
    return `${before}${quote}${MASK}${quote}`;
  };
  const maskParameter = (whole: string, before: string, value: string): string =>
    isSecretInQuery(before.slice(1, -1), value) ? mask(whole, before, value) : whole;
  return patterns.reduce(
    (masked, pattern) => masked.replace(pattern, pattern === PARAMETER ? maskParameter : mask),
    text,
  );
}

/** `?key=colour` names an entry of a store, and `?key=Zk3f9Qx2` opens something. */
function isSecretInQuery(name: string, value: string): boolean {
  return isSecretName(name) || (isSecretParameter(name) && value.length >= KEY_LENGTH_MIN && looksLikeKey(value));
}

/** A fencing token, a lock's owner, a count of tokens or the working directory explains a run, and opens nothing. */
export function isPlainValue(name: string, value: string): boolean {
  if (/^\W*(OLD)?PWD\W*$/.test(name)) return value.startsWith("/");
  // As in `{ sig: "SIGTERM" }` and `auth: "basic"`.
  if (/(?:sig|signature|auth|pat|pin)\W*$/i.test(name) && /^(?:[a-z]{1,12}|[A-Z]{1,12})$/.test(value)) return true;
  const kind = /^\W*([\w-]*?)[_-]?tokens?\W*$/i.exec(name)?.[1];
  if (kind === undefined || CREDENTIAL_TOKEN.test(kind)) return false;
  if (/^[\d.]{1,21}$/.test(value) || /fenc(e|ing)$/i.test(kind)) return true;
  return /^(fenc\w+|max|rate|lock|lease)?$/i.test(kind) && value.length <= 7;
}

/** True if masks can have made one text from the other. */
export function fitsMasked(masked: string, original: string): boolean {
  const [first = "", ...parts] = masked.split(/•{3,}/);
  const last = parts.pop();
  if (last === undefined) return masked === original;
  let at = first.length;
  for (const part of parts) {
    at = original.indexOf(part, at);
    if (at < 0) return false;
    at += part.length;
  }
  return original.startsWith(first) && original.slice(at).endsWith(last);
}
