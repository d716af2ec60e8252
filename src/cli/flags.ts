// Arguments and flags of each verb, in the order of its help: the common ones first.
//
// A flag that is also a setting has no `default` here, only a `defaultDescription`: without the flag, the environment, a
// config file or the scenario decides (`config/settings.ts`).
import type { InferredOptionTypes, Options } from "yargs";
import { ISOLATION_LEVELS } from "../history/isolation-levels.ts";
import { MODEL_NAMES } from "../history/models/list.ts";
import { DEFAULTS } from "./config/defaults.ts";
import { OPENINGS } from "./open-page.ts";
import { REPORTER_NAMES, SWEEP_REPORTERS } from "../output/names.ts";
import { oneSeed, parseRealTime, wholeNumber } from "./usage.ts";

/** An option of yargs, with what our own help needs. */
export interface Flag extends Options {
  readonly describe: string;
  /** Placeholder for its value, such as `<duration>`. Square brackets mark a value that may be left out. */
  readonly takes?: string;
  /** True for a switch whose `--no-` form is the one to know. */
  readonly isOnByDefault?: boolean;
}

type Table = Readonly<Record<string, Flag>>;

/** Values of a verb's flags, as its function receives them. */
export type FlagsOf<Flags extends Table> = MayLack<InferredOptionTypes<Flags>>;
type MayLack<T> = { [K in keyof T as undefined extends T[K] ? never : K]: T[K] } & Partial<T>;

/** Keeps the types of a table's literals. */
function table<Flags extends Table>(flags: Flags): Flags {
  return flags;
}

type Valued = Pick<Flag, "describe" | "takes"> & { readonly type: "string"; readonly requiresArg: true };
type Numeric = Valued & { readonly coerce: (given: unknown) => number };

/** An option with one value. */
function text(takes: string, describe: string): Valued {
  return { type: "string", requiresArg: true, takes, describe };
}

/** An option whose value is an integer from 1. */
function count(name: string, describe: string): Numeric {
  return { ...text("<number>", describe), coerce: (given) => wholeNumber(name, given) };
}

const DAY_MS = 86_400_000;

/** An option whose value is a duration of real time. The verb receives milliseconds. */
function realTime(name: string, describe: string, minMs = 1): Numeric {
  return {
    ...text("<duration>", describe),
    coerce: (given) => parseRealTime(name, String(given), { min: minMs, max: DAY_MS }),
  };
}

const SWITCH = { type: "boolean", default: false } as const;
/** An option that may be repeated, with one value each time. */
const REPEATABLE = { type: "string", array: true, nargs: 1 } as const;

const PATHS = {
  type: "string" as const,
  array: true as const,
  default: [] as string[],
  describe: "scenario files, folders or globs",
  defaultDescription: "the scenarios of the config file",
};
const CONFIG = {
  ...text("<file>", "config file"),
  defaultDescription: "the nearest faultline.config.{ts,js,yaml,json}",
};
const SEED = { ...text("<seed>", "seed of all random decisions"), coerce: oneSeed, defaultDescription: DEFAULTS.seed };
const CHECKS = text("<rules>", "rules to check instead of those of the scenarios: all, or names separated by commas");
const VARIANT = text("<name>", "run one variant of the scenario's matrix, such as electionTimeout=300ms");
const METRICS = text("<names>", "metrics to show on the console and the page, separated by commas");
const STRICT = { type: "boolean", describe: "exit with 3 (inconclusive) if a run has a warning" } as const;
const BAIL = {
  type: "string",
  takes: "[number]",
  describe: "stop after this number of failed runs; without a number, after the first",
} as const;
const REPORT = { type: "boolean", isOnByDefault: true, describe: "write a report", defaultDescription: "on" } as const;
const BARE = { type: "boolean", describe: "omit source code, bodies and parameters from report pages" } as const;
const REPORTS = { ...text("<folder>", "folder for reports"), defaultDescription: DEFAULTS.reports };
const REPORTER = {
  ...text("<names>", `output formats, separated by commas: ${REPORTER_NAMES.join(", ")}`),
  defaultDescription: DEFAULTS.reporters.join(),
};
const OUTPUT_FILE = {
  requiresArg: true,
  takes: "<file>",
  describe: "file for the output of a reporter; name the reporter as in --output-file.junit=junit.xml",
} as const;
const JSON_RESULT = { ...SWITCH, describe: "print the result as JSON to stdout, and text to stderr" };
const WORKERS = { ...count("--workers", "number of processes"), defaultDescription: "one for each CPU core" };

export const RUN = table({
  paths: PATHS,
  seed: SEED,
  open: {
    choices: OPENINGS,
    takes: "[when]",
    describe: "open the first timeline in a browser, unless CI is set",
  },
  watch: { ...SWITCH, alias: "w", describe: "run again after changes to a scenario or its imports" },
  grep: { ...text("<pattern>", "run only scenarios and incidents whose names match this pattern"), alias: "t" },
  update: {
    ...SWITCH,
    alias: "u",
    describe: "accept the results of incidents and faults, in a file beside each scenario",
  },
  quick: {
    ...SWITCH,
    describe: "run two timings of each incident, and all timings only if those two fail or cost more",
  },
  coverage: { ...SWITCH, describe: "list the error handlers that never ran, and write lcov.info beside the reports" },
  "require-coverage": {
    ...SWITCH,
    describe: "exit with 3 if no run reaches a `sometimes` of a scenario or its programs",
  },
  "require-accepted": { ...SWITCH, describe: "exit with 3 if a scenario or an incident has no accepted result" },
  base: text(
    "<ref>",
    "if an incident got worse, find the lines that caused it among the changes since this git branch",
  ),
  "base-timeout": { ...text("<duration>", "time limit for the search of --base"), default: "10m" },
  logs: {
    type: "boolean",
    describe: "print the output of programs to stderr",
    defaultDescription: "on if the path is a program",
  },
  variant: VARIANT,
  checks: CHECKS,
  strict: STRICT,
  "last-failed": { ...SWITCH, describe: "repeat the failed runs of the last command, with their seeds" },
  bail: BAIL,
  workers: { ...WORKERS, describe: "number of processes for incidents" },
  shard: text("<index/count>", "run one part of the scenarios and incidents, such as 2/4; merge combines the parts"),
  verify: { type: "boolean", describe: "repeat each run in another process, and check that it is the same" },
  live: { ...SWITCH, describe: "run each node as a real process, in real time" },
  json: JSON_RESULT,
  reporter: REPORTER,
  "output-file": OUTPUT_FILE,
  report: REPORT,
  reports: REPORTS,
  bare: BARE,
  config: CONFIG,
});

/** Flags of verbs that report many runs as a whole. */
const SUMMARY_FLAGS = {
  "require-coverage": {
    ...SWITCH,
    describe:
      "exit with 3 (inconclusive) if a fault, or a `sometimes` of the scenario or its programs, occurred in no run",
  },
  json: JSON_RESULT,
  reporter: {
    ...text("<names>", `output formats, separated by commas: ${SWEEP_REPORTERS.join(", ")}`),
    default: DEFAULTS.reporters.join(),
  },
  "output-file": OUTPUT_FILE,
};

/** Flags that `sweep` and `explore` share. */
const MANY_RUNS = {
  workers: { ...WORKERS, conflicts: "queue" },
  bail: BAIL,
  checks: CHECKS,
  strict: STRICT,
  "last-failed": { ...SWITCH, describe: "repeat the scenarios and seeds that failed last time" },
  resume: { ...SWITCH, describe: "continue after an interruption" },
  ...SUMMARY_FLAGS,
  report: REPORT,
  reports: REPORTS,
  bare: BARE,
  shard: text("<index/count>", "run one part of the seeds, such as 2/4; merge combines the parts"),
  queue: text("<url>", "hand the runs to `faultline worker` processes through this Redis, such as redis://host:6379"),
  config: CONFIG,
};

const PLANS = {
  choices: ["scenario", "written", "random"] as const,
  takes: "<mode>",
  describe: "add random faults to the scenarios with a `plan`, to none, or to all",
  defaultDescription: DEFAULTS.plans,
} as const;

export const SWEEP = table({
  paths: PATHS,
  seeds: { ...text("<seeds>", "ranges and seeds, such as 1..2000 or 7,nightly-3"), defaultDescription: DEFAULTS.seeds },
  plans: PLANS,
  metrics: METRICS,
  variant: VARIANT,
  ...MANY_RUNS,
});

/** Runs of `explore` for each scenario, if no flag limits the search. */
export const EXPLORE_RUNS = 100;

export const EXPLORE = table({
  paths: { ...PATHS, defaultDescription: "the latest recording, and the scenarios of the config file" },
  for: { ...realTime("--for", "keep searching for this long, such as 5m"), conflicts: "shard" },
  runs: {
    ...text("<number>", "number of runs with faults, shared among the scenarios; 0 tries only the races"),
    conflicts: "seeds",
    coerce: (given: unknown): number => (given === "0" ? 0 : wholeNumber("--runs", given)),
    defaultDescription: `up to ${EXPLORE_RUNS} for each scenario`,
  },
  seeds: text("<seeds>", "instead of --runs: ranges and seeds, such as 101..200"),
  "shrink-for": {
    ...realTime("--shrink-for", "time limit for shrinking one finding"),
    defaultDescription: "a fixed number of runs",
  },
  ...MANY_RUNS,
});

export const LIST = table({ paths: PATHS, json: JSON_RESULT, config: CONFIG });

export const VALIDATE = table({ paths: PATHS, checks: CHECKS, json: JSON_RESULT, config: CONFIG });

export const SHOW = table({
  paths: PATHS,
  seed: { ...SEED, describe: "seed of the random faults" },
  plans: PLANS,
  json: JSON_RESULT,
  config: CONFIG,
});

export const MERGE = table({
  paths: { type: "string", array: true, demandOption: true, describe: "results of shards, or their folders" },
  out: text("<file>", "file for the merged result of a sweep"),
  metrics: METRICS,
  ...SUMMARY_FLAGS,
  reports: { ...REPORTS, describe: "folder for the joined pages of run" },
  bare: BARE,
  config: CONFIG,
});

/** The argument of verbs that repeat a run. */
const RUN_PATH = { type: "string", demandOption: true, describe: "a result.json, its folder, or a scenario" } as const;
const RUN_SEED = { ...SEED, describe: "seed to use if the scenario file records none" };

export const REPLAY = table({
  path: RUN_PATH,
  logs: { type: "boolean", describe: "print the output of programs to stderr" },
  once: { ...SWITCH, describe: "simulate only this run, for a debugger; it gets no verdict and no report" },
  seed: RUN_SEED,
  json: JSON_RESULT,
  report: REPORT,
  reports: { ...REPORTS, defaultDescription: `${DEFAULTS.reports}/replay` },
  bare: BARE,
  config: CONFIG,
});

export const SHELL = table({
  path: RUN_PATH,
  on: { ...text("<node>", "node on which the shell runs"), defaultDescription: "one that the failure names" },
  at: {
    ...REPEATABLE,
    takes: "<time>",
    describe: "simulated time at which the run stops, such as 10.4s; with -c it may be repeated",
    defaultDescription: "just before the failure",
  },
  command: {
    ...REPEATABLE,
    alias: "c",
    takes: "<line>",
    describe: "run this line without a terminal, as JavaScript on a Node.js node; may be repeated",
  },
  core: text("<file>", "write a core file of the node's program, for gdb"),
  seed: RUN_SEED,
  config: CONFIG,
});

/** Scripts pass the same `--workers` to every verb. */
const ONE_WORKER = { ...count("--workers", "no effect: this command uses one process"), defaultDescription: "1" };

export const SHRINK = table({
  path: RUN_PATH,
  keep: { ...SWITCH, describe: "save the scenario as a regression case in scenarios/corpus" },
  grep: {
    ...text("<pattern>", "shrink the first failing incident whose name matches this pattern"),
    alias: "t",
    conflicts: "seed",
  },
  out: text("<file>", "file for the shrunk scenario"),
  runs: { ...count("--runs", "maximum number of runs"), default: "500" },
  "measure-for": {
    ...realTime("--measure-for", "with --keep: time limit for trying the case on new seeds", 0),
    default: "60s",
  },
  workers: ONE_WORKER,
  seed: RUN_SEED,
  json: JSON_RESULT,
  reports: REPORTS,
  config: CONFIG,
});

export const CONFIRM = table({
  path: RUN_PATH,
  for: { ...realTime("--for", "time limit for all live runs"), default: "10m" },
  tries: { ...count("--tries", "maximum number of live runs"), defaultDescription: "as many as the time allows" },
  seed: RUN_SEED,
  json: JSON_RESULT,
  report: REPORT,
  reports: REPORTS,
  bare: BARE,
  config: CONFIG,
});

export const CORPUS = table({
  paths: { type: "string", array: true, describe: "cases, or folders of them", defaultDescription: "scenarios/corpus" },
  "fixed-by": text("<text>", "mark the open cases that now pass as fixed, and store this description of the fix"),
  update: {
    ...SWITCH,
    describe:
      "renew the cases after an upgrade: write the current version, and find a new seed for each inconclusive one",
  },
  workers: ONE_WORKER,
  strict: STRICT,
  json: JSON_RESULT,
  reporter: REPORTER,
  "output-file": OUTPUT_FILE,
  report: { ...REPORT, describe: "write a report of each bug that has returned" },
  reports: REPORTS,
  bare: BARE,
  config: CONFIG,
});

export const DIFF = table({
  first: {
    type: "string",
    demandOption: true,
    describe: "a result.json, suite.json or sweep.json, its folder, or accepted results",
  },
  second: { type: "string", demandOption: true, describe: "the result to compare it with" },
  out: { ...text("<folder>", "folder for the page"), defaultDescription: `a subfolder of ${DEFAULTS.reports}/diff` },
  json: JSON_RESULT,
  report: { ...REPORT, describe: "write a page with both runs" },
  reports: REPORTS,
  config: CONFIG,
});

export const REPORT_OF_RUN = table({
  path: { type: "string", demandOption: true, describe: "a result.json, or its folder" },
  format: {
    ...text("<names>", "formats, separated by commas: html, text, chrome-trace, shiviz, ndjson, otlp, edn"),
    default: "html",
  },
  out: { ...text("<folder>", "folder for the files"), defaultDescription: "the folder of the result" },
  from: text("<time>", "simulated time at which exports start, such as 10s"),
  to: text("<time>", "simulated time at which exports end"),
  bare: BARE,
  json: JSON_RESULT,
  config: CONFIG,
});

export const CHECK = table({
  file: { type: "string", demandOption: true, describe: "a history as EDN, JSON or a log, or a Jepsen test's folder" },
  model: {
    choices: MODEL_NAMES,
    takes: "<model>",
    describe: "kind of data",
    defaultDescription: "detected from the operations",
  },
  level: {
    choices: ISOLATION_LEVELS,
    takes: "<level>",
    describe: "isolation level that transactions must have",
    defaultDescription: "serializable" as const,
  },
  initial: { ...text("<value>", "value of registers before their first write"), defaultDescription: "nil" },
  total: { ...text("<number>", "sum of a bank's balances"), defaultDescription: "the sum that most reads have" },
  "allow-negative": { type: "boolean", describe: "allow negative balances in a bank" },
  json: JSON_RESULT,
  report: REPORT,
  reports: REPORTS,
  config: CONFIG,
});

export const WORKER = table({
  queue: text("<url>", "Redis server with the queue, such as redis://host:6379"),
  workers: WORKERS,
  idle: text("<duration>", "exit after this time without work, such as 60s"),
  lock: { ...text("<duration>", "time after which another worker takes over from an unreachable one"), default: "15s" },
  config: CONFIG,
});

export const DOCTOR = table({
  paths: { ...PATHS, defaultDescription: "none, to check only this machine" },
  seed: { ...SEED, default: DEFAULTS.seed, describe: "seed of the compared runs" },
  node: {
    ...REPEATABLE,
    default: [] as string[],
    requiresArg: true,
    takes: "<path>",
    describe: "another Node.js binary to compare with; may be repeated",
  },
  json: JSON_RESULT,
});

export const INIT = table({
  folder: { type: "string", default: ".", describe: "target folder; existing files are kept" },
  from: {
    ...REPEATABLE,
    takes: "<file>",
    describe: "Compose file; repeat the option for overrides",
    defaultDescription: "the one that Compose finds",
  },
  "dry-run": { ...SWITCH, describe: "list the files without writing them" },
  deploy: { ...SWITCH, describe: "also write a scenario for a rolling deployment" },
  boot: {
    type: "boolean",
    default: true,
    isOnByDefault: true,
    describe: "start the services once in the simulator, to check the scenario",
    defaultDescription: "on",
  },
});

export const ENV = table({
  command: {
    type: "string",
    array: true,
    default: [] as string[],
    describe: "NAME=VALUE…, then node or npx PACKAGE with its arguments",
  },
});

export const RECORD = table({
  command: { type: "string", array: true, default: [] as string[], describe: "command that runs your tests, after --" },
  entry: { ...text("<file>", "file that starts your service"), defaultDescription: "that of the start script" },
  scenario: text("<file>", "add the requests to this scenario as steps, and copy no data"),
  har: text("<file>", "read the requests from this HAR file, instead of running a command"),
  host: text("<host>", "host of a service that the command does not start, or of the service in the HAR file"),
  "store-host": {
    ...REPEATABLE,
    takes: "<host>",
    describe: "also copy the data of databases on this other host; may be repeated",
  },
  idle: {
    ...realTime("--idle", "end the command after this time without work or requests", 1_000),
    default: "30s",
  },
  replay: { ...SWITCH, describe: "write the scenarios of the latest recording again, without running the tests" },
  config: CONFIG,
});

export const SCHEMA = table({
  files: { type: "string", array: true, default: [], describe: "code files with fault kinds to include in the schema" },
  out: { ...text("<file>", "file for the schema"), defaultDescription: "stdout" },
});

const NODE_SETTINGS = {
  ...text("<file>", "settings file of the node; without it, only the LITEFS_ variables are read"),
  conflicts: "data",
};

export const BACKUP = table({
  file: { type: "string", demandOption: true, describe: "the file to write" },
  settings: NODE_SETTINGS,
  data: text("<folder>", "data folder of a node on this machine, instead of its settings"),
  from: { ...text("<name=host:port>", "a node on any machine"), conflicts: ["settings", "data"] },
});

export const RESTORE = table({
  file: { type: "string", demandOption: true, describe: "a backup, or any SQLite database" },
  settings: NODE_SETTINGS,
  data: { ...text("<folder>", "data folder of the node, instead of its settings"), implies: "database" },
  database: { ...text("<file>", "database file of the node, with --data"), implies: "data" },
});
