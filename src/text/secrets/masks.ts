/** The parts of a run that a report may show. Pages are shared, so secrets are masked in any case. */
export interface Disclosure {
  /** Omits source code, bodies, parameters and the values of answers. */
  readonly isBare: boolean;
}

export const MASK = "•••";

const PASSWORD = "passw(?:or)?d|passphrase|requirepass";
const WORDS = `${PASSWORD}|secret|token|api[_-]?key|authorization|cookie|credential`;
const NAME = String.raw`[\w-]{0,40}(?:${WORDS})[\w-]{0,40}`;
/** These also occur inside other words and in prose, so they count only as a name's last word, and before a quoted value. */
const SHORT_NAME = String.raw`(?:[\w-]{0,40}[_-]|new|old|user)?(?:pass|pwd)`;
const QUOTED = String.raw`"[^"\\]*(?:\\.[^"\\]*)*"?|'[^'\\]*(?:(?:\\.|'')[^'\\]*)*'?`;

const SECRET_NAME = new RegExp(`${WORDS}|(?:^|_|new|old|user)(?:pass|pwd)$`, "i");
const PASSWORD_NAME = new RegExp(String.raw`(?:${PASSWORD}|passcode|pwd|secret|api[_-]?key)\W*$`, "i");
/** Kinds of tokens that are secrets even if they are numbers. */
const CREDENTIAL_TOKEN = /access|auth|api|bearer|bot|csrf|otp|mfa|refresh|reset|secret|session|verif/i;
/** A stale token is a fencing token, and ends the name of a rule that precedes its warnings. */
const HEADER = `authorization|cookie|api-key|(?:${CREDENTIAL_TOKEN.source})[a-z]{0,10}-token|(?<!-stale)-token|-secret`;
const SETTING_NAME =
  /[_-](ttl|prefix|file|path|dir|name|header|rounds|length|enabled|required|expir\w*|algorithm|ms|seconds|type|status|at|count|limit|timeout|mode|ur[li]|endpoint|host|domain|issuer|audience|(?<!key_|secret_)id)$/i;
const HINT = new RegExp(`${WORDS}|(?:pass|passcode|pwd)["']?\\s*[:=]|://|Bearer |Basic |IDENTIFIED `, "i");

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
const PARAMETER = new RegExp(String.raw`([?&]${NAME}=)([\w%.~+/-]+)`, "gi");
const PATTERNS = [
  // JSON inside a JSON string, as loggers print it.
  new RegExp(String.raw`(\\"${NAME}\\":\s*\\")((?:(?!\\").)+)`, "gi"),
  ...LITERALS,
  // A header of STOMP: on its own line, and in a frame that is quoted on one line.
  /^(passcode:)(\S.*)/gm,
  /(passcode:)((?:(?!\\[nr])[^\s"])+)/g,
  new RegExp(String.raw`("${NAME}"\s*:\s*)(\[[^\]]*\]?|[^\s,}\]"{]+)`, "gi"),
  new RegExp(String.raw`((?:${HEADER}): )([^\s"'][^\r\n]*)`, "gi"),
  new RegExp(String.raw`(\b${NAME}(?:=| = )|(?:${PASSWORD}): |\brequirepass )(?!\$\d)([^\s&;,)"'\x60]+)`, "gi"),
];

/** True for a field, a column or a key whose value is a secret. */
export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name) && !isSettingName(name);
}

/** True for a name that describes a secret or its use, such as `TOKEN_TTL`, `token_type` or `passwordChangedAt`. */
export function isSettingName(name: string): boolean {
  return SETTING_NAME.test(name.replace(/([a-z])([A-Z])/g, "$1_$2"));
}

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
  return patterns.reduce((masked, pattern) => masked.replace(pattern, mask), text);
}

/** True for a name whose value is a secret in any form, also as a number or a plain word. */
export function isPasswordName(name: string): boolean {
  return PASSWORD_NAME.test(name);
}

/** A fencing token, a lock's owner, a count of tokens or the working directory explains a run, and opens nothing. */
export function isPlainValue(name: string, value: string): boolean {
  if (/^\W*(OLD)?PWD\W*$/.test(name)) return value.startsWith("/");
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
