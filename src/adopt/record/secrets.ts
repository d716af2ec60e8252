// Keeps real secrets out of recorded steps. A value that stands in the project's code is test data, and stays.
import { createHmac } from "node:crypto";
import { unescape } from "node:querystring";
import type { Plain } from "../../data/plain.ts";
import { findTextSecrets, findVariableSecrets } from "../../text/secrets/variables.ts";
import { isSecretField } from "../../text/secrets/names.ts";
import { findToken, splitPair } from "./parse-request.ts";
import { mapTexts, type Keys } from "./step-keys.ts";

const PASSWORD_HASH = /^\$(2[abxy]|argon2\w*|scrypt|pbkdf2[\w-]*)\$/;
/** The keys of a field that is sent as a pair, such as `{ "name": "password", "value": "…" }`. */
const LABEL_KEY = /^(name|field(_?name)?|key|id|label|type)$/i;
const VALUE_KEY = /^(values?|val|text|content|data|answer)$/i;

function findSecretLabel(labels: readonly Plain[]): string | undefined {
  return labels.find(
    (label): label is string => typeof label === "string" && /^[\w .[\]-]{1,40}$/.test(label) && isSecretField(label),
  );
}

/** A short secret or a plain word occurs by chance, so it is replaced only where it is a whole value. */
export const isDistinct = (secret: string): boolean => secret.length >= 8 && !/^[a-z]{8,15}$/.test(secret);

export interface SecretSources {
  /** The variables of the shell, of the project's env files and of its Compose file. */
  readonly variables: readonly (readonly [name: string, value: string])[];
  /** Names of the variables that the stack's processes have. */
  readonly stackNames: ReadonlySet<string>;
  readonly readCode: () => string;
}

export class SecretFilter {
  /** New values for the variables of the stack, so that the service accepts the replacements. */
  readonly env = new Map<string, string>();
  /** The places whose values were replaced. */
  readonly places = new Set<string>();
  readonly #sources: SecretSources;
  /** Names of the variables that hold each secret. */
  readonly #inVariables = new Map<string, string[]>();
  readonly #replacements = new Map<string, string>();
  #code: string | undefined;
  #keysInCode: string[] | undefined;

  constructor(sources: SecretSources) {
    this.#sources = sources;
    for (const [name, value] of sources.variables)
      for (const secret of findVariableSecrets(name, value).filter(({ length }) => length > 3))
        this.#inVariables.set(secret, [...(this.#inVariables.get(secret) ?? []), ...(secret === value ? [name] : [])]);
  }

  protect(steps: readonly Keys[]): Keys[] {
    const change = (keys: Keys, work: (text: string, key: string) => string): Keys => {
      const { keep: _keep, user: _user, ...sent } = keys;
      return { ...keys, ...(mapTexts(sent, (text, key) => this.#inParts(text, key, work)) as Keys) };
    };
    // A secret that one step shows by its name is replaced in all others too.
    for (const keys of steps)
      change(keys, (text, key) => {
        this.#learn(text, key);
        return text;
      });
    const withJson = steps.map((keys) =>
      keys["json"] === undefined ? keys : { ...keys, json: this.#inJson(keys["json"], "") },
    );
    return withJson.map((keys) => change(keys, (text) => this.#replace(text)));
  }

  /**
   * Replaces the numbers that are secrets, and learns the texts below a secret's key.
   *
   * @param place  The nearest key around the value that names a secret; empty if none does.
   */
  #inJson(value: Plain, place: string): Plain {
    if (typeof value === "string" && place !== "") this.#learn(value, place);
    if (typeof value === "number" && /pass|pw|pin|otp/i.test(place)) {
      this.places.add(place);
      return Number("1".repeat(`${value}`.length));
    }
    if (Array.isArray(value)) {
      const items = value as readonly Plain[];
      const label = items.length === 2 ? findSecretLabel(items.slice(0, 1)) : undefined;
      return items.map((item, i) => this.#inJson(item, i === 1 ? (label ?? place) : place));
    }
    if (typeof value !== "object" || value === null) return value;
    const entries = Object.entries(value);
    const label = findSecretLabel(entries.flatMap(([key, part]) => (LABEL_KEY.test(key) ? [part] : [])));
    const isPair = label !== undefined && entries.some(([key]) => VALUE_KEY.test(key));
    const parts = entries.map(([key, part]) => {
      if (isPair && LABEL_KEY.test(key)) return [key, part];
      if (isPair && VALUE_KEY.test(key)) return [key, this.#inJson(part, label)];
      return [key, this.#inJson(part, isSecretField(key) ? key : place)];
    });
    return Object.fromEntries(parts) as Keys;
  }

  #inParts(text: string, key: string, work: (text: string, key: string) => string): string {
    if (key === "key" && findToken(text)?.token === text) return this.#findKey(text);
    return mapParts(text, key, work);
  }

  #learn(text: string, key: string): void {
    // In `{ "key": "password" }`, the text only names a field.
    const isSecret = isSecretField(key) && !(LABEL_KEY.test(key) && /^[a-z_]+$/i.test(text) && isSecretField(text));
    for (const secret of findTextSecrets(text))
      if (!/[{}]|^Not-a-secret/.test(secret) && !this.#isInCode(secret)) this.#add(secret, key);
    for (const [secret, names] of this.#inVariables)
      if (isDistinct(secret) ? text.includes(secret) : text === secret && isSecret)
        if (names.some((name) => this.#sources.stackNames.has(name)) || !this.#isInCode(secret)) this.#add(secret, key);
    const isOwn = PASSWORD_HASH.test(text);
    const isNamed = isSecret && text !== "" && !/^\{\w+\}$/.test(text) && !isOwn;
    if (isNamed && !this.#replacements.has(text) && !this.#isInCode(text)) this.#add(text, key);
  }

  /** The replacement passes the usual rules for a password. */
  #add(secret: string, place: string): string {
    const replacement =
      this.#replacements.get(secret) ??
      `Not-a-secret-${this.#replacements.size + 1}`.padEnd(secret.length < 32 ? 0 : Math.min(64, secret.length), "x");
    this.#replacements.set(secret, replacement);
    const names = this.#inVariables.get(secret) ?? [];
    for (const name of names) if (this.#sources.stackNames.has(name)) this.env.set(name, replacement);
    this.places.add(names[0] ?? (place || "a path"));
    return replacement;
  }

  #replace(text: string): string {
    const whole = this.#replacements.get(text);
    if (whole !== undefined) return whole;
    const parts = [...this.#replacements]
      .filter(([secret]) => isDistinct(secret))
      .sort((a, b) => b[0].length - a[0].length);
    return parts.reduce((left, [secret, replacement]) => left.replaceAll(secret, () => replacement), text);
  }

  /** The key with which a test signed a token, or the one that the simulated service gets in its place. */
  #findKey(token: string): string {
    const [content = "", signature] = token.split(/\.(?=[^.]*$)/);
    const fits = (key: string): boolean => createHmac("sha256", key).update(content).digest("base64url") === signature;
    const key = [...this.#inVariables.keys()].find(fits);
    if (key !== undefined) {
      const replacement = this.#add(key, "");
      // The service needs the key, even if only the tests' own variables name it.
      for (const name of this.#inVariables.get(key) ?? []) this.env.set(name, replacement);
      return replacement;
    }
    this.#keysInCode ??= this.#readCode()
      .split("\n")
      .filter((line) => /secret|key|sign/i.test(line))
      .flatMap((line) => line.split(/["'`]/).filter((_, i) => i % 2 === 1));
    const literal = this.#keysInCode.find(fits);
    if (literal === undefined) this.places.add("the unknown key of a JSON Web Token");
    // The example of a `.env` may give the service another key than the default that the tests used.
    else for (const name of this.#sources.stackNames) if (this.#isDefaultOf(name, literal)) this.env.set(name, literal);
    return literal ?? "Not-a-secret";
  }

  #isDefaultOf(name: string, literal: string): boolean {
    return ["||", "??"].some((sign) =>
      ['"', "'"].some((quote) => this.#readCode().includes(`${name} ${sign} ${quote}${literal}${quote}`)),
    );
  }

  #isInCode(text: string): boolean {
    return isInCode(text, this.#readCode());
  }

  #readCode(): string {
    return (this.#code ??= this.#sources.readCode());
  }
}

/** Applies some work to each value in a text that has a syntax of its own. */
export function mapParts(text: string, key: string, work: (text: string, key: string) => string): string {
  const inPair = (pair: string, usual?: string): string => {
    const [name, value] = splitPair(pair);
    const changed = work(unescape(value), usual ?? name);
    return changed === unescape(value) ? pair : `${name}=${encodeURIComponent(changed)}`;
  };
  if (key === "request")
    return text.replace(/(?<=[?&])[^&]*|(?<=\/)[^/?]+/g, (part) =>
      part.includes("=") ? inPair(part) : work(part, ""),
    );
  if (key === "cookie")
    return text
      .split("; ")
      .map((pair) => inPair(pair, "cookie"))
      .join("; ");
  if (key === "body" || key === "query")
    return work(
      work(text, "").replace(
        /(\w+)("?\s*[:=>]\s*"?)([^"<&\s,)]+)/g,
        (_, name: string, sign: string, value: string) => name + sign + work(value, name),
      ),
      "",
    );
  const [, scheme, credentials] = (/authorization$/.test(key) && /^(\w+) (\S+)$/.exec(text)) || [];
  if (scheme === undefined || credentials === undefined) return work(text, key);
  if (!/^basic$/i.test(scheme) || credentials.includes("{")) return `${scheme} ${work(credentials, key)}`;
  const [user = "", password = ""] = Buffer.from(credentials, "base64").toString().split(/:(.*)/s);
  return `${scheme} ${Buffer.from(`${work(user, password === "" ? key : "")}:${work(password, key)}`).toString("base64")}`;
}

export function isInCode(text: string, code: string): boolean {
  return ['"', "'", "`", " "].some((before) => ['"', "'", "`"].some((after) => code.includes(before + text + after)));
}
