import * as flags from "./flags.ts";

type Values = Readonly<Record<string, unknown>>;

export type Verb = readonly [
  usage: string,
  about: string,
  flags: Readonly<Record<string, flags.Flag>>,
  load: () => Promise<{ readonly run: (flags: never) => Promise<number> }>,
];

/** A parsed command line. */
export interface Command {
  readonly verb: Verb;
  readonly values: Values;
}

interface VerbGroup {
  readonly title: string;
  readonly verbs: readonly Verb[];
}

/**
 * The verbs in the groups of the help. Each has its arguments, description and flags, and the file whose `run` does it.
 * The last group has the verbs that most users never need.
 */
export const VERB_GROUPS: readonly VerbGroup[] = [
  {
    title: "Start",
    verbs: [
      [
        "init [folder]",
        "write a first scenario, a test, a config file and a CI workflow",
        flags.INIT,
        () => import("./init.ts"),
      ],
      [
        "record [command..]",
        "turn the requests and the data of your tests into scenarios",
        flags.RECORD,
        () => import("./record.ts"),
      ],
      [
        "validate [paths..]",
        "find errors in scenarios without running them",
        flags.VALIDATE,
        () => import("./validate.ts"),
      ],
      ["list [paths..]", "list the scenarios of a folder", flags.LIST, () => import("./list.ts")],
    ],
  },
  {
    title: "Test",
    verbs: [
      ["run [paths..]", "run scenarios and their incidents, and write timelines", flags.RUN, () => import("./run.ts")],
      ["sweep [paths..]", "run scenarios with many seeds, on all CPU cores", flags.SWEEP, () => import("./sweep.ts")],
      [
        "explore [paths..]",
        "search for faults that break scenarios, and shrink the failures",
        flags.EXPLORE,
        () => import("./explore.ts"),
      ],
      [
        "merge <paths..>",
        "join the shards of a run or a sweep from several machines",
        flags.MERGE,
        () => import("./merge.ts"),
      ],
    ],
  },
  {
    title: "Investigate",
    verbs: [
      [
        "replay <path>",
        "repeat a stored run, and check that it is the same",
        flags.REPLAY,
        () => import("./replay.ts"),
      ],
      ["shrink <path>", "reduce a failure to the faults that it needs", flags.SHRINK, () => import("./shrink.ts")],
      ["shell <path>", "replay a run to a moment, and open a shell on a node", flags.SHELL, () => import("./shell.ts")],
      ["confirm <path>", "try a finding on real processes, in real time", flags.CONFIRM, () => import("./confirm.ts")],
      ["show [paths..]", "print the nodes, faults and cut links of scenarios", flags.SHOW, () => import("./show.ts")],
      [
        "report <path>",
        "write the timeline of a stored run again, or export the run",
        flags.REPORT_OF_RUN,
        () => import("./report.ts"),
      ],
      [
        "diff <first> <second>",
        "compare two stored runs, or two tables of incidents",
        flags.DIFF,
        () => import("./diff.ts"),
      ],
      [
        "doctor [paths..]",
        "check this machine, and find out why runs of one seed differ",
        flags.DOCTOR,
        () => import("./doctor.ts"),
      ],
      [
        "check <file>",
        "check a history from Jepsen, Maelstrom, Elle or Porcupine",
        flags.CHECK,
        () => import("./check.ts"),
      ],
    ],
  },
  {
    title: "Other commands",
    verbs: [
      [
        "corpus [paths..]",
        "run the saved regression cases, or mark them as fixed",
        flags.CORPUS,
        () => import("./corpus.ts"),
      ],
      ["env [command..]", "set variables in any shell, and run a test again", flags.ENV, () => import("./env.ts")],
      [
        "schema [files..]",
        "print the JSON Schema of scenario files, for editors",
        flags.SCHEMA,
        () => import("./schema.ts"),
      ],
      ["worker", "take work for sweeps from a queue in Redis", flags.WORKER, () => import("./worker.ts")],
      [
        "backup <file>",
        "copy the replicated database of a running node to a file",
        flags.BACKUP,
        () => import("./backup.ts"),
      ],
      [
        "restore <file>",
        "replace the replicated database of a stopped node with a file",
        flags.RESTORE,
        () => import("./restore.ts"),
      ],
    ],
  },
];

export const VERBS: readonly Verb[] = VERB_GROUPS.flatMap(({ verbs }) => verbs);

/** The word that is typed for a verb, such as `run`. */
export function nameOf([usage]: Verb): string {
  return usage.split(" ")[0] ?? "";
}

/** True if an entry of a verb's flags is a positional argument, and not an option. */
export function isArgument([usage]: Verb, name: string): boolean {
  return new RegExp(`[<[]${name}\\b`).test(usage);
}
