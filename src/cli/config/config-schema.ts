import { z } from "zod";
import { parseSeeds } from "../../runner/seeds.ts";
import { SEED_PATTERN } from "../../sim/kernel/rng.ts";
import { REPORTER_NAMES, type ReporterName } from "../../output/names.ts";

const path = z.string().min(1);
const fileOfEach = Object.fromEntries(REPORTER_NAMES.map((name) => [name, path.optional()])) as Record<
  ReporterName,
  z.ZodOptional<z.ZodString>
>;

function areSeeds(text: string): boolean {
  try {
    parseSeeds(text);
    return true;
  } catch {
    return false;
  }
}

/** Settings of a config file and of the environment. Paths are relative to the folder of the file. */
export const configSchema = z.strictObject({
  /** Files, folders and globs of the scenarios that a command takes when none is named. */
  scenarios: z.array(path).min(1).optional(),
  /** The seed for `run`. */
  seed: z
    .string()
    .regex(SEED_PATTERN, "a seed in quotes: 1 to 64 characters of [0-9A-Za-z._-], starting with a letter or digit")
    .optional(),
  /** The seeds for `sweep`. */
  seeds: z.string().refine(areSeeds, 'seeds in quotes, such as "1..2000" or "7,nightly-3"').optional(),
  /** Random faults in `sweep`: `random` adds them to every scenario, `written` to none, and `scenario` to those with a `plan`. */
  plans: z.enum(["scenario", "written", "random"]).optional(),
  /** `all`, or a list of rules, to check in place of the scenarios' own. */
  checks: z.union([z.literal("all"), z.array(z.string().min(1)).min(1)]).optional(),
  /** Makes a run with a warning inconclusive. */
  strict: z.boolean().optional(),
  /** The shell command that builds the project, such as `npm run build`. `run --base` runs it in a copy of the base. */
  build: z.string().min(1).optional(),
  /** The folder for reports. */
  reports: path.optional(),
  /** With `false`, no reports are written. */
  report: z.boolean().optional(),
  /** Leaves source code, bodies and parameters out of report pages. */
  bare: z.boolean().optional(),
  /** The output formats of `run` and `corpus`. */
  reporters: z.array(z.enum(REPORTER_NAMES)).min(1).optional(),
  /** The file of each reporter, such as `{ junit: "junit.xml" }`. In the variable, write `junit=a.xml,jsonl=b.jsonl`. */
  outputFiles: z.strictObject(fileOfEach).optional(),
  /** The number of processes for `sweep`, `explore` and `worker`. */
  workers: z.int().min(1).optional(),
  /** Stops after this number of failed runs. */
  bail: z.int().min(1).optional(),
  /** Makes `run` repeat each run in another process, and compare the two. */
  verify: z.boolean().optional(),
  /** Opens the first timeline in a browser after `run`, or with `on-failure` the first that shows a failure. It is ignored if `CI` is set. */
  open: z.literal([true, false, "on-failure"]).optional(),
  /** The Redis server with the queue of `sweep`, `explore` and `worker`, as `redis://host:6379`. */
  queue: z
    .string()
    .regex(/^rediss?:\/\/\S+$/, "the address of a Redis server, such as redis://host:6379")
    .optional(),
});

/** The settings of a project. */
export type Config = z.input<typeof configSchema>;
