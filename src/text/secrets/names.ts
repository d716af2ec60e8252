// The one list of names whose values are secrets. Variables, fields, headers, query strings and the masks of text all read it.

export const PASSWORD_WORDS = "passw(?:or)?d|passphrase|requirepass";
/** These count anywhere in a name. */
export const SECRET_WORDS = `${PASSWORD_WORDS}|secret|token|api[_-]?key|authorization|cookie|credential`;
/** These also occur inside other words, so they count only as the last word of a name. */
export const LAST_WORDS =
  "pass(?:code)?|pwd?|pin|t?otp|pat|auth|creds|sig|signature|hmac|jwt|salt|pepper|dsn|" +
  "(?:access|account|app|client|encryption|licen[sc]e|master|private|signing)[_-]?keys?";
/** These are ordinary in data, where `key` names an entry of a store. They count in variables, headers and query strings. */
const CONTEXT_WORDS = "keys?|private|webhook";

/** Forms ask for a password twice: `pass1`, `pwd_confirm`, `user[pw]`. */
const REPEATED = String.raw`_?(?:\d|confirm\w*|again|repeat|new|old|code)?`;
const SECRET_NAME = new RegExp(
  `${SECRET_WORDS}|(?:^|_|new|old|user|confirm|repeat|current)(?:${LAST_WORDS})${REPEATED}$`,
  "i",
);
const CONTEXT_NAME = new RegExp(`(?:^|_)(?:${CONTEXT_WORDS})(?:_|$)`, "i");
/** The name of a variable may join its words, as `PGPASS` and `MYSQLPWD` do, or go on after them, as `SALT_2` does. */
const JOINED_NAME = /(?<!BY|COM)PASS(?!ENGER|PORT|IVE|ED|THROUGH)|.PWD|AUTH$|PRIVATE|SALT|PEPPER|DSN|WEBHOOK/i;
const SESSION_NAME = /^(x-)?session(-?id)?$|-session$/i;
/** The key of an entry in a store is a name. */
const ENTRY_KEY =
  /(LOCK|CACHE|QUEUE|STREAM|PARTITION|ROUTING|SORT|PRIMARY|FOREIGN|IDEMPOTENCY|LEADER|COUNTER)[_-]?KEYS?$/i;
const SETTING_NAME =
  /_(ttl|prefix|file|path|dir|name|header|rounds|length|enabled|required|expir\w*|algorithm|ms|seconds|type|status|at|count|limit|timeout|mode|ur[li]|endpoint|host|domain|issuer|audience|(?<!key_|secret_)id)$/i;
const PASSWORD_NAME = new RegExp(String.raw`(?:${PASSWORD_WORDS}|passcode|pwd|secret|api[_-]?key)\W*$`, "i");

/** True for a field, a column or a key whose value is a secret. */
export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(joinWords(name)) && !isSettingName(name);
}

/** True for a parameter of a query string whose value is a secret. */
export function isSecretParameter(name: string): boolean {
  return isSecretName(name) || (CONTEXT_NAME.test(joinWords(name)) && !isSettingName(name) && !ENTRY_KEY.test(name));
}

/** True if the name of a variable says that its value is a secret, or a URL with one. */
export function isSecretVariable(name: string): boolean {
  const subject = name.replace(/_?UR[LI]$/i, "");
  if (/^(OLD)?PWD$/.test(name) || isSettingName(subject) || ENTRY_KEY.test(name)) return false;
  return SECRET_NAME.test(joinWords(name)) || CONTEXT_NAME.test(joinWords(name)) || JOINED_NAME.test(name);
}

/** True for a header, a parameter or a field of a recorded request whose value opens something. */
export function isSecretField(name: string): boolean {
  return isSecretName(name) || /(^|-)key$/i.test(name) || SESSION_NAME.test(name);
}

/** True for a name that describes a secret or its use, such as `TOKEN_TTL`, `token_type` or `passwordChangedAt`. */
export function isSettingName(name: string): boolean {
  return SETTING_NAME.test(joinWords(name));
}

/** True for a name whose value is a secret in any form, also as a number or a plain word. */
export function isPasswordName(name: string): boolean {
  return PASSWORD_NAME.test(name);
}

/** Joins the words of `oldPin`, `old-pin` and `old[pin]` by underscores. */
function joinWords(name: string): string {
  return name
    .replace(/([a-z])([A-Z])/g, "$1_$2")
    .replace(/[.[-]/g, "_")
    .replace(/\]$/, "");
}
