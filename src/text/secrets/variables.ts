// Recognises the secrets in environment variables, by their names and by their forms.
import { KEY_LENGTH_MIN, maskSource } from "./masks.ts";
import { isSecretVariable, isSettingName } from "./names.ts";
import { looksLikeKey } from "./spelling-index.ts";

/** A number or a duration is a setting, unless the name ends like this. */
const ENDS_AS_SECRET = /(PASS(WORD)?|PWD?|PIN|SECRET|TOKEN|KEY)$/i;
/** Keys with the prefixes of well-known providers, JSON Web Tokens, and long words of letters and digits. */
const KEY_FORM =
  /^([sr]k[_-]\w|whsec_|gh[opsur]_|github_pat_|glpat-|xox[a-z]-|AKIA|AIza|SG\.|eyJ).{8}|(?<![A-Za-z\d])(?=[A-Za-z]*\d)(?=\d*[A-Za-z])[A-Za-z\d]{20}/;
const SECRET_FORM =
  /\beyJ[\w-]+\.[\w-]+\.[\w-]+|\b(?:[sr]k_live_|sk-|whsec_|gh[opsur]_|github_pat_|glpat-|xox[a-z]-|AKIA|AIza|SG\.)(?=[\w.-]*\d)[\w.-]{16,}|(?<=PRIVATE KEY-----\s)[^-]{8,}(?=\s-----END)/g;
const URL_PARTS = /\b[a-z][a-z\d+.-]*:\/\/(?:([^\s:/@]*)(?::(\S*))?@)?[^\s/?#]*([^\s?#]*)(\S*)/gi;

/** Also a duration, a size or a version. */
const NUMBER = /^(?=.{1,15}$)[v+-]?\d[\d.]*(?:[A-Za-z]{1,3}|%)?$/;
const PLAIN_WORD = /^(?:[A-Za-z][a-z]{0,11}|[A-Z]{1,12})$/;
/** Two words with nothing but space between them, as in a passphrase. A list has commas. */
const PHRASE = /(?:^|\s)[A-Za-z]+\s+[A-Za-z]+(?:$|[\s,])/;
const PATH = /^(?:\.{0,2}|~)\/[\w./@-]*$/;
/** A name with a domain or a port, or an IP address. */
const HOST =
  /^(?:(?:[a-z\d-]+\.)+(?:[a-z]{2,12}|\d{1,3})(?::\d{1,5})?|[a-z\d-]*:\d{1,5}|\[?[a-f\d]*::[a-f\d:]*\]?(?::\d{1,5})?)$/;
const HOST_VARIABLE = /(?:HOST(?:NAME)?S?|REGION)$/i;
/** Variables whose value is a choice or the name of something, which reports must be able to show. */
const CHOICE_VARIABLE =
  /(?:ENV(?:IRONMENT)?|STAGE|LEVEL|MODE|FORMAT|DRIVER|CLIENT|DIALECT|ENGINE|BACKEND|PROVIDER|STRATEGY|PROTOCOL|CONNECTION|ROLE|QUEUE|TOPIC|CHANNEL|STREAM|TABLE|COLLECTION|SCHEMA|BUCKET|NAMESPACE|LOCALE|LANG(?:UAGE)?)$/i;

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
  return [
    value,
    value.trim(),
    ...inUrls,
    ...words.filter((word) => word.length >= KEY_LENGTH_MIN && looksLikeKey(word)),
  ];
}

/**
 * Lists the secrets in a variable of an `envFile`. Such a file is where a project keeps its secrets, so each value is one, together with
 * its parts, unless it plainly is not. Of a URL, the scheme and the host stay readable.
 */
export function findFileSecrets(name: string, value: string): string[] {
  const known = findVariableSecrets(name, value);
  const inUrls = [...value.matchAll(URL_PARTS)].flatMap(([, , , path = "", query = ""]) => [
    ...path.split("/").filter((segment) => !isPlainSegment(segment)),
    ...query
      .split(/[?&;#]/)
      .flatMap((parameter) => parameter.replace(/^[^=]*=/, ""))
      .filter((part) => !isPlainSegment(part)),
  ]);
  const rest = value.replace(URL_PARTS, " ");
  const isPlain = !PHRASE.test(rest) && rest.split(/[\s,]+/).every((item) => isPlainItem(name, item));
  const parts = isPlain ? [] : [value, value.trim(), ...listParts(rest)];
  return [...known, ...inUrls.flatMap((part) => [part, decodePercents(part)]), ...parts];
}

/** True if the value of a variable in an env file is one word, which its name does not explain. It may be a password. */
export function isUnexplainedWord(name: string, value: string): boolean {
  const isExplained =
    isSettingName(name) || HOST_VARIABLE.test(name) || CHOICE_VARIABLE.test(name) || /KEYS?$/i.test(name);
  return PLAIN_WORD.test(value) && !isExplained;
}

/** True for a number, a word, a host or a path. */
function isPlainItem(name: string, item: string): boolean {
  if (item === "" || NUMBER.test(item) || PLAIN_WORD.test(item)) return true;
  if (PATH.test(item)) return item.split("/").every(isPlainSegment);
  return (HOST.test(item) || (HOST_VARIABLE.test(name) && /^[a-z\d-]+$/.test(item))) && !KEY_FORM.test(item);
}

/** True for a part of a path or a query that reads as words, such as `v2`, `shop_dev` or `schema.sql`. */
function isPlainSegment(segment: string): boolean {
  if (segment.length < KEY_LENGTH_MIN) return true;
  return segment.split(/[_.-]/).every((word) => PLAIN_WORD.test(word) || /^[a-z]{0,12}\d{0,4}$/.test(word));
}

/** The parts that a program may use alone, as of `user:password` or `Name=shop;Key=…`. */
function listParts(text: string): string[] {
  const items = text.split(/\\n|[\s,;:|"'{}[\]]+/).map((item) => item.replace(/^[A-Za-z_]+=(?=[^=])/, ""));
  return items.filter((item) => item.length >= KEY_LENGTH_MIN && !PLAIN_WORD.test(item) && !HOST.test(item));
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
    isSecretVariable(name) || isKey(value) ? value : [],
  );
  const isUserKey = isKey(user) || (password === "" && user.length >= KEY_LENGTH_MIN && looksLikeKey(user));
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
