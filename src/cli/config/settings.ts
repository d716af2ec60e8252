import { openingOf, type OPENINGS } from "../open-page.ts";
import { stderr } from "../../output/console/output.ts";
import { bailOf, NAME_FILES, UsageError } from "../usage.ts";
import type { Config } from "./config-schema.ts";
import { DEFAULTS, type Settings } from "./defaults.ts";
import { misspeltVariables, settingsInEnv, variableOf } from "./env.ts";
import { findConfig } from "./find-config.ts";
import { checkConfig, loadConfig } from "./load-config.ts";

type Given<T> = { readonly [Key in keyof T]?: T[Key] | undefined };

/** Sources from which settings are resolved. */
export interface SettingsSource {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** Values of flags; `undefined` for a missing flag. */
  readonly flags: Given<Settings>;
  /** `--config`. */
  readonly config?: string | undefined;
  /** Receives warnings about variables whose names resemble a setting. */
  readonly warn: (line: string) => void;
}

/**
 * Puts flags, environment and config file together.
 *
 * @throws {ScenarioError} for a variable or a config file that is not right, with the key.
 */
export async function settingsOf({ cwd, env, flags, config, warn }: SettingsSource): Promise<Settings> {
  const file = config ?? (env["FAULTLINE_CONFIG"] === "" ? undefined : env["FAULTLINE_CONFIG"]) ?? findConfig(cwd);
  const inFile: Config = file === undefined ? {} : await loadConfig(file, cwd);
  for (const line of misspeltVariables(env)) warn(line);
  const inEnv = checkConfig(settingsInEnv(env), (problem) => {
    const [key, ...path] = problem.path;
    return { ...problem, file: variableOf(String(key)), path };
  });
  return { ...DEFAULTS, ...defined(inFile), ...defined(inEnv), ...defined(flags), ...defined({ configFile: file }) };
}

function defined(values: object): object {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined));
}

/** Flags of a verb that are settings too. */
type SettingFlags = Given<
  Pick<Settings, "seed" | "seeds" | "plans" | "strict" | "reports" | "report" | "bare" | "workers" | "verify" | "queue">
> & {
  readonly config?: string | undefined;
  readonly checks?: string | undefined;
  readonly reporter?: string | readonly string[] | undefined;
  readonly "output-file"?: unknown;
  readonly bail?: string | undefined;
  readonly open?: (typeof OPENINGS)[number] | undefined;
};

/** Settings of a verb, with `checks` as one text. */
export type VerbSettings = Omit<Settings, "checks"> & { readonly checks?: string | undefined };

/** Resolves the settings of a verb from its flags, the environment and the nearest config file. */
export async function settingsFor(given: SettingFlags): Promise<VerbSettings> {
  const { checks, reporter, bail } = given;
  const settings = await settingsOf({
    cwd: process.cwd(),
    env: process.env,
    config: given.config,
    flags: {
      seed: given.seed,
      seeds: given.seeds,
      plans: given.plans,
      checks: checks === undefined || checks === "all" ? checks : checks.split(","),
      strict: given.strict,
      reporters: reporter === undefined ? undefined : [reporter].flat(),
      outputFiles: given["output-file"],
      reports: given.reports,
      report: given.report,
      bare: given.bare,
      workers: given.workers,
      bail: bail === undefined ? undefined : bailOf(bail),
      verify: given.verify,
      open: openingOf(given.open),
      queue: given.queue,
    },
    warn: (line) => {
      stderr.write(`${line}\n`);
    },
  });
  return { ...settings, checks: settings.checks === undefined ? undefined : [settings.checks].flat().join(",") };
}

/**
 * Resolves the files of a verb: its arguments, or the scenarios of the settings.
 *
 * @param isRepeat  With `--last-failed`, no files mean all.
 * @throws {UsageError} when there are none.
 */
export function pathsOf(
  given: readonly (string | number)[],
  { scenarios }: Pick<Settings, "scenarios">,
  isRepeat = false,
): readonly string[] {
  if (given.length > 0 || isRepeat) return given.map(String);
  if (scenarios !== undefined) return scenarios;
  throw new UsageError(NAME_FILES);
}
