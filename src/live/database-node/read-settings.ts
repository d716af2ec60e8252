import { readFile } from "node:fs/promises";
import { settingsFromEnvironment } from "../../components/settings/from-environment.ts";
import { LiteFSConfigError } from "../../ports/errors.ts";

/** Settings by key, environment variables, or the path of a YAML or JSON file. */
export type SettingsSource = string | Readonly<Record<string, unknown>>;

/**
 * One dictionary of all sources; what a later one says counts.
 *
 * @throws {LiteFSConfigError} `LITEFS_SETTINGS` for a file that cannot be read, or an environment variable that is no setting.
 */
export async function readSettings(
  sources: SettingsSource | readonly SettingsSource[],
): Promise<Record<string, unknown>> {
  const given = await Promise.all((isList(sources) ? sources : [sources]).map(read));
  const settings: Record<string, unknown> = {};
  for (const one of given) {
    for (const [key, value] of Object.entries(one)) {
      const before = settings[key];
      // PROXY has keys of its own, and each may come from somewhere else.
      settings[key] = isDictionary(before) && isDictionary(value) ? { ...before, ...value } : value;
    }
  }
  return settings;
}

async function read(source: SettingsSource): Promise<Readonly<Record<string, unknown>>> {
  if (typeof source === "string") return readSettingsFile(source);
  if (!isDictionary(source)) throw refusal("Expected settings by key, environment variables, or a file's path.");
  return isEnvironment(source) ? settingsFromEnvironment(source) : source;
}

async function readSettingsFile(path: string): Promise<Readonly<Record<string, unknown>>> {
  let text: string;
  try {
    text = await readFile(path, "utf8");
  } catch (error) {
    throw refusal(`The file "${path}" cannot be read: ${(error as Error).message}.`, error);
  }
  const { parse } = await import("yaml");
  let value: unknown;
  try {
    // JSON is YAML.
    value = parse(text, { prettyErrors: true });
  } catch (error) {
    throw refusal(`The file "${path}" is not YAML or JSON: ${(error as Error).message}`, error);
  }
  if (isDictionary(value)) return value;
  throw refusal(`The file "${path}" has no settings; expected lines such as "LEADER_ELECTION: raft".`);
}

/** True for environment variables: those of this process, or any object with the prefixed names of settings. */
function isEnvironment(source: object): source is Readonly<Record<string, string | undefined>> {
  return source === process.env || Object.keys(source).some((name) => name.startsWith("LITEFS_"));
}

function isDictionary(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function isList(value: SettingsSource | readonly SettingsSource[]): value is readonly SettingsSource[] {
  return Array.isArray(value);
}

function refusal(text: string, cause?: unknown): LiteFSConfigError {
  return new LiteFSConfigError("LITEFS_SETTINGS", text, {}, { cause });
}
