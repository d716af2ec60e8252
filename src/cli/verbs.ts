import type { Options } from "yargs";
import * as flags from "./flags.ts";

type Values = Readonly<Record<string, unknown>>;

type Verb = readonly [
  usage: string,
  about: string,
  flags: Readonly<Record<string, Options>>,
  load: (values: Values) => Promise<{ readonly run: (flags: never) => Promise<number> }>,
];

/** A parsed command line. */
export interface Command {
  readonly verb: Verb;
  readonly values: Values;
}

/** Each verb with its arguments, description and flags, and the file whose `run` does it. */
export const VERBS: readonly Verb[] = [
  ["run [paths..]", "run scenarios and check their rules", flags.RUN, loadRun],
  ["sweep [paths..]", "run scenarios with many seeds, on all processors", flags.SWEEP, () => import("./sweep.ts")],
  [
    "explore [paths..]",
    "search for faults that break scenarios, and shrink what it finds",
    flags.EXPLORE,
    () => import("./explore.ts"),
  ],
  ["list [paths..]", "list scenarios", flags.LIST, () => import("./list.ts")],
  ["validate [paths..]", "check scenarios without running them", flags.VALIDATE, () => import("./validate.ts")],
  [
    "show [paths..]",
    "print the cluster, faults and cut links of scenarios, without running them",
    flags.SHOW,
    () => import("./show.ts"),
  ],
  ["merge <paths..>", "merge the results of a sweep's shards", flags.MERGE, () => import("./merge.ts")],
  ["replay <path>", "repeat a stored run and compare the two", flags.REPLAY, () => import("./replay.ts")],
  ["shrink <path>", "reduce a failure to a small scenario", flags.SHRINK, () => import("./shrink.ts")],
  [
    "corpus [paths..]",
    "run all kept failures: open ones must still fail in the same way, fixed ones must pass",
    flags.CORPUS,
    () => import("./corpus.ts"),
  ],
  ["diff <first> <second>", "show the first difference between two stored runs", flags.DIFF, () => import("./diff.ts")],
  [
    "report <path>",
    "write timeline, picture and exports of a stored run, without repeating it",
    flags.REPORT_OF_RUN,
    () => import("./report.ts"),
  ],
  ["worker", "run parts of the sweeps in a fleet's queue", flags.WORKER, () => import("./worker.ts")],
  [
    "doctor <paths..>",
    "find the causes of runs that depend on more than their seed",
    flags.DOCTOR,
    () => import("./doctor.ts"),
  ],
  [
    "init [folder]",
    "create a scenario, a test, a config file and a CI workflow",
    flags.INIT,
    () => import("./init/init.ts"),
  ],
  [
    "backup <file>",
    "write the replicated database of a running node to a file",
    flags.BACKUP,
    () => import("./backup.ts"),
  ],
  [
    "restore <file>",
    "set a replicated database to a file, on a stopped node",
    flags.RESTORE,
    () => import("./restore.ts"),
  ],
  ["schema [files..]", "write the JSON Schema of scenario files", flags.SCHEMA, () => import("./schema.ts")],
];

/** The modules of a report load on another processor, while this one loads those of the run. */
async function loadRun({ report, watch }: Values): Promise<typeof import("./run.ts")> {
  if (report !== false && watch !== true) (await import("../lab/report/picture/overview-thread.ts")).prepareOverviews();
  return import("./run.ts");
}
