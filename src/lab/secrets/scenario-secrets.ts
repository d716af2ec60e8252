// The secrets that are known before a run: those in its scenario, in the files of `envFile`, and in the env files beside its programs.
import { dirname, resolve } from "node:path";
import { findPackageFolder } from "../../sim/node/loader/entry-file.ts";
import { maskSecrets, MASK } from "../../text/secrets/masks.ts";
import { isSecretName, isSecretVariable } from "../../text/secrets/names.ts";
import { maskKey, Secrets } from "../../text/secrets/secrets.ts";
import { looksLikeKey } from "../../text/secrets/spelling-index.ts";
import { findFileSecrets, findVariableSecrets, isUnexplainedWord } from "../../text/secrets/variables.ts";
import { isEnvFile, listEnvFilesIn, readVariables } from "./env-files.ts";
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
  const own = listEntries(scenario);
  const entries = [...own.flatMap(expandEntry), ...listNearbyEntries(own)];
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
  // A word that the scenario has too is the name of something in the run.
  for (const { name, value, isFromFile } of entries)
    if (isFromFile === true && isUnexplainedWord(name, value) && !own.some((entry) => entry.value.includes(value)))
      secrets.add(value);
  return secrets;
}

/** Joins a scenario with the files that its programs have read. The functions here treat the env files among them like an `envFile`. */
export function withReadFiles(scenario: unknown, files: readonly string[] = []): unknown {
  return [scenario, { envFile: files.filter(isEnvFile) }];
}

/** Replaces the path of an env file by its variables. The key `files` names the place on the node, and then the real file. */
function expandEntry(entry: Entry): Entry | Entry[] {
  if (entry.name === "envFile") return readEntries(entry.value);
  return entry.parent === "files" && isEnvFile(entry.name) ? [entry, ...readEntries(entry.value)] : entry;
}

/**
 * The secrets in the env files of the programs' working directories, for whatever is named before any run has shown which files a program
 * reads. Nothing may read them, so only their names and forms count.
 */
function listNearbyEntries(entries: readonly Entry[]): Entry[] {
  const folders = entries.flatMap(({ name, value, parent }) => {
    if (parent === "env") return [];
    return name === "cwd" ? value : name === "run" ? findPackageFolder(dirname(resolve(value))) : [];
  });
  return [...new Set(folders)]
    .flatMap(listEnvFilesIn)
    .flatMap(readVariables)
    .map(([name, value]) => ({ name, value, parent: "env" }));
}

/** All values of an `envFile`, and those of `env` with the names of secrets. */
export function listPrivateValues(scenario: unknown): string[] {
  return listEntries(scenario)
    .flatMap(expandEntry)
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
  return readVariables(path).map(([name, value]) => ({ name, value, parent: "env", isFromFile: true }));
}
