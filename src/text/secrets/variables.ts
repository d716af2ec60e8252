// Recognises the secrets in environment variables, by their names and by their forms.
import { isSecretName, isSettingName, maskSource } from "./masks.ts";
import { looksLikeKey } from "./spelling-index.ts";

const SECRET_NAME =
  /(?<!BY|COM)PASS(?!ENGER|PORT|IVE|ED|THROUGH)|.PWD|(^|_)(PW|PAT|PIN)$|AUTH(ORIZATION)?$|SECRET|TOKEN|(^|_|API|ACCESS|APP)KEY(S?$|_)|CREDENTIAL|PRIVATE|SALT|PEPPER|DSN|WEBHOOK/i;
/** The key of an entry in a store is a name. */
const ENTRY_KEY =
  /(LOCK|CACHE|QUEUE|STREAM|PARTITION|ROUTING|SORT|PRIMARY|FOREIGN|IDEMPOTENCY|LEADER|COUNTER)_?KEYS?$/i;
/** A number or a duration is a setting, unless the name ends like this. */
const ENDS_AS_SECRET = /(PASS(WORD)?|PWD?|PIN|SECRET|TOKEN|KEY)$/i;
/** Keys with the prefixes of well-known providers, JSON Web Tokens, and long words of letters and digits. */
const KEY_FORM =
  /^([sr]k[_-]\w|whsec_|gh[opsur]_|github_pat_|glpat-|xox[a-z]-|AKIA|AIza|SG\.|eyJ).{8}|(?<![A-Za-z\d])(?=[A-Za-z]*\d)(?=\d*[A-Za-z])[A-Za-z\d]{20}/;
const FIELD_NAME =
  /^(x-)?(auth|key|pin|otp|sig|signature|session(-?id)?|jwt)$|(access|private|client)[_-]?key$|-(auth|key|session)$/i;
/** The fields of forms that ask for a password twice, or in short: `pass1`, `pwd_confirm`, `user[pw]`, `oldPin`. */
const SHORT_PASSWORD =
  /(^|[_.[-]|new|old|user|confirm|repeat|current)(pass(code|wd)?|pwd?|pin|t?otp)[_-]?(\d|confirm\w*|again|repeat|new|old|code)?\]?$/i;
const SECRET_FORM =
  /\beyJ[\w-]+\.[\w-]+\.[\w-]+|\b(?:[sr]k_live_|sk-|whsec_|gh[opsur]_|github_pat_|glpat-|xox[a-z]-|AKIA|AIza|SG\.)(?=[\w.-]*\d)[\w.-]{16,}|(?<=PRIVATE KEY-----\s)[^-]{8,}(?=\s-----END)/g;
const URL_PARTS = /\b[a-z][a-z\d+.-]*:\/\/(?:([^\s:/@]*)(?::(\S*))?@)?[^\s/?#]*([^\s?#]*)(\S*)/gi;

/** True if the name of a variable says that its value is a secret, or a URL with one. */
export function isSecretVariable(name: string): boolean {
  return SECRET_NAME.test(name) && !isSettingName(name.replace(/_?UR[LI]$/i, "")) && !ENTRY_KEY.test(name);
}

/** True for a header, a parameter or a field of a request whose value opens something. */
export function isSecretField(name: string): boolean {
  return isSecretName(name) || FIELD_NAME.test(name) || SHORT_PASSWORD.test(name);
}

/** Lists the secrets that any text may hold: tokens, the keys of providers, private keys, and values that follow their names. */
export function findTextSecrets(text: string): string[] {
  const secrets = [...text.matchAll(SECRET_FORM)].map(([secret]) => secret);
  maskSource(text, (secret) => secrets.push(secret) > 0);
  return secrets;
}

/** Lists the secrets in a variable: its whole value, or the parts of it that are keys and passwords. */
export function findVariableSecrets(name: string, value: string): string[] {
  const isNamed = isSecretVariable(name) || value.includes("PRIVATE KEY-----");
  const urls = [...value.matchAll(URL_PARTS)];
  const inUrls = urls.flatMap((parts) => findUrlSecrets(parts, isNamed));
  if (urls[0]?.index === 0) return inUrls;
  if (/^[\d.]+[a-z]{0,2}$/.test(value) && value.length < 16 && !ENDS_AS_SECRET.test(name)) return [];
  const words = value.replace(URL_PARTS, " ").split(/\\n|[\s,;:|"']+/);
  if (!isNamed) return [...inUrls, ...words.filter((word) => KEY_FORM.test(word) && !/^[./]/.test(word))];
  // A list of keys, the lines of a PEM file, or the fields of JSON.
  return [value, value.trim(), ...inUrls, ...words.filter((word) => word.length >= 8 && looksLikeKey(word))];
}

/** @param isNamed  True for the URL of a webhook or the like, in which any part that is no plain word opens it. */
function findUrlSecrets(
  [, user = "", password = "", path = "", query = ""]: RegExpMatchArray,
  isNamed: boolean,
): string[] {
  const isKey = (part: string): boolean =>
    KEY_FORM.test(part) ||
    (isNamed &&
      part.length >= 6 &&
      (looksLikeKey(part) || /secret|token|[a-z]{15}|\d{8}/i.test(part)) &&
      !/^(tokens?|secrets?|oauth2)$/.test(part));
  const parameters = [...query.matchAll(/[?&;]([^=&;]+)=([^&;#]*)/g)].flatMap(([, name = "", value = ""]) =>
    isSecretVariable(name) || /^sig(nature)?$/i.test(name) || isKey(value) ? value : [],
  );
  const isUserKey = isKey(user) || (password === "" && user.length >= 8 && looksLikeKey(user));
  const found = [password, ...(isUserKey ? [user] : []), ...path.split("/").filter(isKey), ...parameters];
  return found.flatMap((part) => [part, decodePercents(part)]);
}

function decodePercents(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
