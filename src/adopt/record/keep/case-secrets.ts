// Finds the secrets of a case, and replaces each by the same made-up value in its variables, accounts, rows and steps.
import { createHmac } from "node:crypto";
import { unescape } from "node:querystring";
import type { ScenarioInput } from "../../../lab/scenario/model.ts";
import type { Plain } from "../../../data/plain.ts";
import { findTextSecrets, findVariableSecrets } from "../../../text/secrets/variables.ts";
import { isSecretField } from "../../../text/secrets/names.ts";
import { isRecordedFile } from "../recording-folder.ts";
import { isDistinct, mapParts } from "../secrets.ts";
import { mapTexts, type Keys } from "../step-keys.ts";
import type { CaseContent } from "./case-files.ts";

export interface Secret {
  readonly value: string;
  /** Such as `JWT_SECRET` or `users.password`. */
  readonly place: string;
  /** True if it is a variable or a store's password, and so may open something outside of the tests. */
  readonly isSetting: boolean;
}

interface Site extends Omit<Secret, "value"> {
  /** The parts of the text that its name or its form shows to be secrets. */
  readonly secrets: readonly string[];
}

/** Values under a secret's name that are none: short ones, flags, dates, and the placeholders of steps. */
const HARMLESS = /^(.{0,3}|true|false|null|\d{4}-\d\d-\d\d.*|.*\{\w+\}.*)$/;
/** The password in the `user` of Redis. */
const ACL_PASSWORD = /(?<= >)\S+/g;
const JWT = /\b(eyJ[\w-]+\.[\w-]+)\.([\w-]+)/g;
/** A cookie of express-session, cookie-parser or Fastify. */
const SIGNED_COOKIE = /^(s:)?(.+)\.([A-Za-z\d+/]{43})$/;

/** @param settings  The secrets of all recorded variables. A row or a step may have one of them under any name. */
export function findSecrets(content: CaseContent, settings: readonly Secret[] = []): Secret[] {
  const found = new Map<string, Secret>();
  mapCase(content, (text, { secrets, ...site }) => {
    for (const setting of settings)
      if (!site.isSetting && !found.has(setting.value) && isDistinct(setting.value) && text.includes(setting.value))
        found.set(setting.value, setting);
    // The words of a secret go with it.
    for (const value of secrets.includes(text) ? [text] : secrets)
      if (value !== "" && !found.has(value)) found.set(value, { value, ...site });
    return text;
  });
  return [...found.values()];
}

/** True for a token or a cookie that one of these keys has signed. It changes when its key does. */
export function isSigned(text: string, keys: readonly Secret[]): boolean {
  return keys.some(({ value }) => signAgain(text, { key: value, newKey: `${value}.` }) !== text);
}

export function replaceSecrets(content: CaseContent, secrets: readonly Secret[]): CaseContent {
  // A password in a URL is encoded, and must get the same replacement as that of its account.
  const plain = secrets.map(({ value }) => unescape(value));
  const replacements = secrets
    .map(({ value }) => ({
      key: value,
      newKey: createReplacement(unescape(value), plain.indexOf(unescape(value)) + 1),
    }))
    .sort((a, b) => b.key.length - a.key.length);
  return mapCase(content, (given, site) => {
    let text = given;
    for (const { key, newKey } of replacements) {
      if (isDistinct(key)) text = text.replaceAll(key, newKey);
      else if (site.secrets.includes(key)) text = replaceWord(text, { key, newKey });
    }
    // A token whose key is replaced must get a new signature.
    return replacements.reduce(signAgain, text);
  });
}

interface Replacement {
  readonly key: string;
  readonly newKey: string;
}

/** A plain password may also be the name of its account or database, which comes before it or in another part of a URL. */
function replaceWord(text: string, { key, newKey }: Replacement): string {
  if (text.includes(`:${key}@`)) return text.replaceAll(`:${key}@`, `:${newKey}@`);
  const at = text.lastIndexOf(key);
  return at < 0 ? text : text.slice(0, at) + newKey + text.slice(at + key.length);
}

/** It has the length and the alphabet of the secret, since columns, ciphers and the rules for passwords depend on those. */
function createReplacement(secret: string, number: number): string {
  const digits = `${number}`;
  if (/^\d+$/.test(secret)) return digits.padStart(secret.length, "9");
  if (/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(secret))
    return `00000000-0000-4000-8000-${digits.padStart(12, "0")}`;
  if (/^[\da-f]{16,}$/i.test(secret)) return digits.padStart(secret.length, "0");
  const [padding = ""] = /=*$/.exec(secret) ?? [];
  const length = secret.length - padding.length;
  const words = `Not-a-secret-${digits}`;
  return (words.length <= length ? words : `No-${digits}`).padEnd(length, "x") + padding;
}

function signAgain(text: string, { key, newKey }: Replacement): string {
  const sign = (hash: string, secret: string, content: string): Buffer =>
    createHmac(hash, secret).update(content).digest();
  return text
    .replace(JWT, (token, content: string, signature: string) => {
      const hash = ["sha256", "sha384", "sha512"].find(
        (one) => sign(one, key, content).toString("base64url") === signature,
      );
      return hash === undefined ? token : `${content}.${sign(hash, newKey, content).toString("base64url")}`;
    })
    .replace(SIGNED_COOKIE, (cookie, ...[prefix = "", content = "", signature]: (string | undefined)[]) => {
      const encode = (secret: string): string => sign("sha256", secret, content).toString("base64").slice(0, -1);
      return encode(key) === signature ? `${prefix}${content}.${encode(newKey)}` : cookie;
    });
}

/** Visits the settings first, so that a secret is named after its variable. */
function mapCase({ input, rows, variables }: CaseContent, change: (text: string, site: Site) => string): CaseContent {
  const inField = (text: string, key: string, place: string): string => {
    const secrets = [...(isSecretField(key) ? [text] : []), ...findTextSecrets(text)];
    return change(text, { place, isSetting: false, secrets: secrets.filter((secret) => !HARMLESS.test(secret)) });
  };
  const newVariables = variables.map(({ node, name, value }) => {
    const secrets = findVariableSecrets(name, value).filter((secret) => !/^(true|false|.)$/.test(secret));
    return { node, name, value: change(value, { place: name, isSetting: true, secrets }) };
  });
  const nodes = input.nodes.map((node) => {
    const inConfig = (text: string, key: string): string => {
      const inner = key === "user" ? (text.match(ACL_PASSWORD) ?? []) : findTextSecrets(text);
      const secrets = /pass(word)?$/i.test(key) ? [text] : inner;
      return isRecordedFile(text)
        ? text
        : change(text, { place: `the password of ${node.name ?? "a store"}`, isSetting: true, secrets });
    };
    return node.config === undefined ? node : { ...node, config: mapTexts(node.config as Plain, inConfig) };
  });
  const newRows = rows.map((row) => {
    // A key of Redis may itself hold a secret, and its place is printed.
    const name = (key: string): string => `${row.table}.${key.replace(/[^a-z_].*/is, "…")}`;
    return { ...row, values: mapFields(row.values, (text, key) => inField(text, key, name(key))) as Keys };
  });
  const workload = mapSent((input.workload ?? []) as Plain, (text, key) =>
    mapParts(text, key, (part, name) => inField(part, name, `${name || key} in a step`)),
  );
  // The story of a finding quotes its paths.
  const about = change(input.about ?? "", { place: "about", isSetting: false, secrets: [] });
  return { input: { ...input, about, nodes, workload } as ScenarioInput, rows: newRows, variables: newVariables };
}

/** As `mapTexts`, but all texts below the key of a secret stand under that key. The types of BSON, such as `$oid`, do not. */
function mapFields(value: Plain, change: (text: string, key: string) => string, key = ""): Plain {
  if (typeof value === "string") return change(value, key);
  if (Array.isArray(value)) return (value as readonly Plain[]).map((item) => mapFields(item, change, key));
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).map(([name, part]) => {
    const isInherited = isSecretField(key) && !name.startsWith("$") && name !== "signedJwt";
    return [name, mapFields(part, change, isInherited ? key : name)];
  });
  return Object.fromEntries(entries) as Keys;
}

/** Changes the texts of steps, apart from the names and paths under `keep`. */
function mapSent(value: Plain, change: (text: string, key: string) => string): Plain {
  if (Array.isArray(value)) return (value as readonly Plain[]).map((item) => mapSent(item, change));
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).map(([key, part]) => {
    if (key === "keep") return [key, part];
    return [key, "request" in value ? mapFields(part, change, key) : mapSent(part, change)];
  });
  return Object.fromEntries(entries) as Keys;
}
