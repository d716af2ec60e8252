// The secrets that are known before a run: those in its scenario and in the files of `envFile`.
import { maskSecrets, MASK } from "../../text/secrets/masks.ts";
import { isSecretName, isSecretVariable } from "../../text/secrets/names.ts";
import { maskKey, Secrets } from "../../text/secrets/secrets.ts";
import { looksLikeKey } from "../../text/secrets/spelling-index.ts";
import { findFileSecrets, findVariableSecrets } from "../../text/secrets/variables.ts";
import { readEnvFile } from "../scenario/env-file.ts";
import { ScenarioError } from "../scenario/problems.ts";
import { findScriptSecrets } from "./script-secrets.ts";

/** A text or number in a scenario, with its key and the key of the object around it. */
interface Entry {
  readonly name: string;
  readonly value: string;
  readonly parent: string;
  /** True for a variable of an `envFile`. */
  readonly isFromFile?: boolean;
}

/** Keys and variables whose values appear in ordinary output. */
const PUBLIC_NAME = /(^|_|PG)(name|user(name)?|database|db|alias(es)?|program|run|host)$/i;
const URL_NAMES = /\b([a-z]+):\/\/([^\s:/@]*):\S+@([^\s:/]*)[:\d]*\/?([\w-]*)/;
const NODE_PLACEHOLDER = /\{(?:id|index0?|peers|members)\}/;
const NAME_MAX = 20;

/** Collects the secrets of a scenario. A file of `envFile` that cannot be read adds none. */
export function findScenarioSecrets(scenario: unknown, secrets = new Secrets()): Secrets {
  const entries = listEntries(scenario).flatMap((entry) =>
    entry.name === "envFile" ? readEntries(entry.value) : entry,
  );
  for (const { name, value } of entries) {
    const names = PUBLIC_NAME.test(name)
      ? [value, ...value.split(/[^A-Za-z]+/)]
      : (URL_NAMES.exec(value)?.slice(1) ?? []);
    // A value that repeats a word of its variable's name is a default.
    if (name.toLowerCase().split("_").includes(value)) names.push(value);
    for (const one of names) if (one.length <= NAME_MAX && !looksLikeKey(one)) secrets.allow(one);
  }
  for (const entry of entries) {
    for (const secret of findOwnSecrets(entry)) secrets.declare(entry.name, secret);
    const written = withoutTemplates(entry);
    if (entry.parent !== "env" && isSecretName(entry.name)) secrets.addCredentials(written);
    if (entry.parent === "env") secrets.learn(written);
    else secrets.learnData({ [entry.parent]: { [entry.name]: written } });
    for (const secret of findScriptSecrets(written)) secrets.add(secret);
  }
  return secrets;
}

/** All values of an `envFile`, and those of `env` with the names of secrets. */
export function listPrivateValues(scenario: unknown): string[] {
  return listEntries(scenario)
    .flatMap((entry) => (entry.name === "envFile" ? readEntries(entry.value) : entry))
    .filter(({ name, parent, isFromFile }) => isFromFile ?? (parent === "env" && isSecretVariable(name)))
    .map(({ value }) => value);
}

/** The names of the states that `observe` reads off variables. */
export function listVariableStates(scenario: unknown): string[] {
  return listEntries(scenario).flatMap(({ name, parent }) =>
    name === "variable" || name === "expression" ? parent : [],
  );
}

/** The files of `envFile` in a scenario, by their paths from the working directory. */
export function listEnvFiles(scenario: unknown): string[] {
  return listEntries(scenario).flatMap(({ name, value }) => (name === "envFile" ? value : []));
}

/** Returns a scenario without its secrets. The values that {@link findScenarioSecrets} finds by name go at any length. */
export function maskScenario<Data>(scenario: Data, secrets = findScenarioSecrets(scenario)): Data {
  const mask = (data: unknown, name: string, parent: string): unknown => {
    if (Array.isArray(data)) return data.map((item, i) => mask(item, nameItem(name, data[i - 1]), parent));
    if (typeof data === "object" && data !== null) {
      const masked = new Map<string, unknown>();
      for (const [key, value] of Object.entries(data)) {
        let shown = maskKey(key, secrets.maskValues);
        while (masked.has(shown)) shown = shown.replace(MASK, `${MASK}•`);
        masked.set(shown, mask(value, key, name));
      }
      return Object.fromEntries(masked);
    }
    if (typeof data !== "string" && typeof data !== "number") return data;
    const value = String(data);
    if (!secrets.isAllowed(value) && findOwnSecrets({ name, value, parent }).includes(value)) return MASK;
    return typeof data === "string" ? secrets.maskValues(data) : data;
  };
  return secrets.isEmpty ? scenario : (mask(scenario, "", "") as Data);
}

function findOwnSecrets(entry: Entry): string[] {
  const { name, value, parent } = entry;
  if (entry.isFromFile === true) return findFileSecrets(name, value);
  if (parent === "env") return findVariableSecrets(name, value).flatMap((one) => [one, ...one.split(NODE_PLACEHOLDER)]);
  const written = withoutTemplates(entry);
  const isKey =
    (parent === "signedJwt" && name === "key") ||
    (name.startsWith("--") && isSecretVariable(name.replaceAll("-", "_")));
  if (isKey || (/pass(word)?$/i.test(name) && isSecretName(name))) return written === value ? [value] : [];
  const inUrls: string[] = [];
  if (/:\/\/|IDENTIFIED /i.test(written)) maskSecrets(written, (secret) => inUrls.push(secret) > 0);
  return inUrls;
}

/** Hides the parts that only say where a secret will come from, as in `Bearer {token}` and `keep: { token: json.token }`. */
function withoutTemplates({ value, parent }: Entry): string {
  return parent === "keep" ? "" : value.replace(/\{[\w.]+\}/g, MASK);
}

function listEntries(data: unknown, name = "", parent = "", entries: Entry[] = []): Entry[] {
  if (typeof data === "string") {
    const [, key, value = ""] = (name === "env" && /^([^=]+)=(.*)/s.exec(data)) || [];
    entries.push(key === undefined ? { name, value: data, parent } : { name: key, value, parent: name });
  } else if (typeof data === "number" && parent === "env") entries.push({ name, value: String(data), parent });
  else if (Array.isArray(data))
    for (const [i, item] of data.entries()) listEntries(item, nameItem(name, data[i - 1]), parent, entries);
  else if (typeof data === "object" && data !== null)
    for (const [key, value] of Object.entries(data))
      if (key === "eachPeer" || key === "eachMember") listEntries(value, name, parent, entries);
      else listEntries(value, key, name, entries);
  return entries;
}

/** An argument of a program is named by the option before it, as in `--password VALUE`. */
function nameItem(list: string, previous: unknown): string {
  return list === "args" && typeof previous === "string" && /^--[\w-]+$/.test(previous) ? previous : list;
}

function readEntries(path: string): Entry[] {
  try {
    return Object.entries(readEnvFile(path)).map(([name, value]) => ({ name, value, parent: "env", isFromFile: true }));
  } catch (error) {
    if (error instanceof ScenarioError) return [];
    throw error;
  }
}
