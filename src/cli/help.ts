import type { Flag } from "./flags.ts";
import { isArgument, nameOf, VERB_GROUPS, type Verb } from "./verbs.ts";

/** Each exit code with a few words for the help, and a sentence for the manual. */
export const EXIT_CODES: readonly (readonly [code: string, short: string, meaning: string])[] = [
  ["0", "passed", "Every rule and expectation passed."],
  ["1", "failed", "A rule failed, or an expectation was not met."],
  ["2", "invalid input", "The command, the config file or a scenario is invalid. Nothing ran."],
  [
    "3",
    "inconclusive",
    "The run is inconclusive, because it gave too little evidence for a rule or expectation that you asked for.",
  ],
  ["4", "not deterministic", "A second run differed, or a program made a call that cannot be simulated."],
  [
    "5",
    "inconclusive: a fault had no effect",
    "The run is inconclusive, because one of its faults had no effect. The output names that fault.",
  ],
  ["70", "internal error", "The machine or Faultline itself failed, for example because the disk is full."],
  ["130, 143", "interrupted", "SIGINT or SIGTERM stopped the command. The results so far were written."],
];

/** Commands to try, each with its purpose. The help of a verb repeats its own. */
const EXAMPLES: readonly (readonly [command: string, purpose: string])[] = [
  ["init", "write a first scenario for this project"],
  ["record -- npm test", "take the requests from the project's tests"],
  ["run scenarios/shop.yaml --open", "run a scenario once, and open its timeline"],
  ["explore scenarios/shop.yaml --for 2m", "search two minutes for faults that break it"],
  ["sweep scenarios --seeds 1..500", "run every scenario of a folder with 500 seeds"],
];

/** Only the help of their verb shows these. */
const FURTHER_EXAMPLES: typeof EXAMPLES = [
  ["run scenarios", "run every scenario of a folder once"],
  ["run shop.yaml --seed 7 --logs", "repeat one run, and show what its programs print"],
  ["run shop.yaml --reporter verbose", "print the whole story, and a line for every rule"],
  ["run --last-failed", "repeat only the runs that failed last time"],
  ["explore shop.yaml --bail", "stop at the first finding"],
  ["explore shop.yaml --runs 1000", "search with a fixed number of runs, as in CI"],
  ["explore shop.yaml --resume", "continue a search that was interrupted"],
  ['corpus --fixed-by "sync the log"', "mark the saved cases that now pass as fixed"],
];

/** What a user must know of a verb before its options make sense. */
export const DETAILS: Readonly<Record<string, string>> = {
  explore:
    "It first makes a baseline run without faults, and then injects faults into further runs. If the scenario lists HTTP requests " +
    "that use the same data, it begins with races: it sends each such pair of requests at the same time.",
  corpus:
    "A case is a scenario that shrink --keep has saved. An open case must still fail as recorded, and a fixed case must pass.",
  doctor:
    "It prints the versions of Node.js that it finds, and whether live runs work on this machine. It then runs each scenario " +
    "that you name several times, and lists the calls that cannot be simulated and the first difference between the runs.",
};

/** The text of `faultline --help`. yargs cannot list commands in groups. */
export function formatHelp(): string {
  const groups = VERB_GROUPS.map(({ title, verbs }) => {
    const rows = verbs.map(([usage, about]) => formatRow(`faultline ${usage}`, about, 33));
    return [`${title}:`, ...rows].join("\n");
  });
  const blocks = [
    "Faultline runs a cluster or your own services on a simulated network, and injects faults.",
    ...groups,
    ["Examples:", ...EXAMPLES.map(([command, purpose]) => formatRow(`faultline ${command}`, purpose, 48))].join("\n"),
    ["Exit codes:", ...EXIT_CODES.map(([code, short]) => formatRow(code, short, 10))].join("\n"),
    [
      "More:",
      formatRow("faultline COMMAND --help", "show the options of a command", 33),
      formatRow("faultline completion", "print a shell script that completes commands and options", 33),
      formatRow("faultline --version", "show the version", 33),
    ].join("\n"),
    "The manual starts at node_modules/faultline/docs/README.md.",
  ];
  return `${blocks.join("\n\n")}\n`;
}

/** One argument or option of a verb, as the help and the manual show it. */
export interface FlagHelp {
  readonly isArgument: boolean;
  /** Such as `--for <duration>`. */
  readonly usage: string;
  readonly alias: string | undefined;
  readonly meaning: string;
  readonly fallback: string | undefined;
}

/** The arguments and options of a verb, in the order of its table. */
export function describeFlags(verb: Verb): FlagHelp[] {
  const [, , flags] = verb;
  return Object.entries(flags).map(([name, flag]) => ({
    isArgument: isArgument(verb, name),
    usage: isArgument(verb, name) ? name : spellOption(name, flag),
    alias: flag.alias === undefined ? undefined : `-${String(flag.alias)}`,
    meaning: flag.choices === undefined ? flag.describe : `${flag.describe}: ${flag.choices.join(", ")}`,
    fallback: flag.defaultDescription ?? (typeof flag.default === "string" ? flag.default : undefined),
  }));
}

function spellOption(name: string, { takes, isOnByDefault }: Flag): string {
  if (isOnByDefault === true) return `--${name}, --no-${name}`;
  return takes === undefined ? `--${name}` : `--${name} ${takes}`;
}

/** The text of `faultline VERB --help`. @param width  Columns at which lines wrap. */
export function formatVerbHelp(verb: Verb, width: number): string {
  const [usage, about] = verb;
  const name = nameOf(verb);
  const flags = describeFlags(verb);
  const toRow = (flag: FlagHelp): Row => [
    flag.alias === undefined ? flag.usage : `${flag.alias}, ${flag.usage}`,
    flag.fallback === undefined ? flag.meaning : `${flag.meaning} (default: ${flag.fallback})`,
  ];
  const options: Row[] = [
    ...flags.filter((flag) => !flag.isArgument).map(toRow),
    ["-h, --help", "show this help"],
    ["--version", "show the version"],
  ];
  const examples = [...EXAMPLES, ...FURTHER_EXAMPLES].filter(([command]) => command.split(" ")[0] === name);
  const sections: [title: string, rows: Row[]][] = [
    ["Arguments", flags.filter((flag) => flag.isArgument).map(toRow)],
    ["Options", options],
    ["Examples", examples.map(([command, purpose]) => [`faultline ${command}`, purpose])],
  ];
  const summary = `${about.charAt(0).toUpperCase()}${about.slice(1)}. ${DETAILS[name] ?? ""}`.trimEnd();
  const blocks = [
    `faultline ${usage}`,
    wrap(summary, width).join("\n"),
    ...sections
      .filter(([, rows]) => rows.length > 0)
      .map(([title, rows]) => `${title}:\n${formatColumns(rows, width)}`),
  ];
  return `${blocks.join("\n\n")}\n`;
}

type Row = readonly [first: string, second: string];

/** Columns that the second part of a row keeps in a narrow terminal. */
const TEXT_WIDTH_MIN = 30;

function formatColumns(rows: readonly Row[], width: number): string {
  const firstWidth = Math.max(...rows.map(([first]) => first.length)) + 2;
  const textWidth = Math.max(TEXT_WIDTH_MIN, width - firstWidth - 2);
  return rows
    .flatMap(([first, second]) =>
      wrap(second, textWidth).map((line, i) => formatRow(i === 0 ? first : "", line, firstWidth)),
    )
    .join("\n");
}

function wrap(text: string, width: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(" ")) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= width) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
}

function formatRow(first: string, second: string, width: number): string {
  return `  ${first.padEnd(width)}${second}`;
}
