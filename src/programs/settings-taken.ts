import { LiteFSConfigError } from "../ports/errors.ts";
import { parseDuration } from "../components/settings/durations.ts";

/**
 * Definition of a program's settings: integer milliseconds, one of these words, nested settings, or an existing
 * setting of any type.
 */
export type SettingKinds<Config> = {
  readonly [Key in keyof Required<Config>]: "ms" | "known" | readonly string[] | SettingKinds<NonNullable<Config[Key]>>;
};

type Kinds = Readonly<Record<string, "ms" | "known" | readonly string[] | object>>;

/**
 * Settings as a program takes them. `leaseTtl: "2s"`, as scenarios write it, is `leaseTtlMs: 2000`: so both take the same.
 *
 * @throws {LiteFSConfigError} `PROGRAM_CONFIG` for a setting that the program does not know, or a value that it cannot be.
 */
export function settingsTaken<Config extends object>(
  program: string,
  given: Config,
  kinds: SettingKinds<Config>,
): Config {
  return taken(program, given, kinds) as Config;
}

function taken(owner: string, given: object, kinds: Kinds): object {
  const settings: Record<string, unknown> = {};
  for (const [written, value] of Object.entries(given) as [string, unknown][]) {
    if (value === undefined) continue;
    const key = written in kinds ? written : `${written}Ms`;
    const kind = kinds[key];
    if (kind === undefined)
      throw refusal(`Unknown setting "${written}" of ${owner}`, Object.keys(kinds).join(", "), written);
    settings[key] = valueTaken(`"${written}" of ${owner}`, value, kind);
  }
  return settings;
}

function valueTaken(name: string, value: unknown, kind: Kinds[string]): unknown {
  if (kind === "known") return value;
  if (kind === "ms") {
    const ms = typeof value === "string" ? parseDuration(value) : value;
    if (typeof ms === "number" && Number.isSafeInteger(ms) && ms >= 0) return ms;
    throw refusal(
      `Invalid value ${JSON.stringify(value)} of ${name}`,
      `integer ms, or a text such as "500ms" or "10s"`,
      value,
    );
  }
  if (Array.isArray(kind)) {
    if (kind.includes(value)) return value;
    throw refusal(`Invalid value ${JSON.stringify(value)} of ${name}`, kind.join(", "), value);
  }
  if (typeof value === "object" && value !== null) return taken(name, value, kind as Kinds);
  throw refusal(
    `Invalid value ${JSON.stringify(value)} of ${name}`,
    `settings: ${Object.keys(kind).join(", ")}`,
    value,
  );
}

function refusal(what: string, expected: string, got: unknown): LiteFSConfigError {
  return new LiteFSConfigError("PROGRAM_CONFIG", `${what}; expected ${expected}.`, { got });
}
