import { VERB_GROUPS } from "./verbs.ts";

/** Each exit code with a few words for the help, and a sentence for the manual. */
export const EXIT_CODES: readonly (readonly [code: string, short: string, meaning: string])[] = [
  ["0", "passed", "Every rule and expectation passed."],
  ["1", "failed", "A rule failed, or an expectation was not met."],
  ["2", "invalid input", "The command, the config file or a scenario is invalid. Nothing ran."],
  ["3", "inconclusive", "The run gave too little evidence for a rule or expectation that you asked for."],
  ["4", "not deterministic", "A second run differed, or a program made a call that cannot be simulated."],
  ["5", "a fault had no effect", "The run is inconclusive, because it did not test that fault."],
  ["70", "internal error", "The machine or Faultline itself failed, for example because the disk is full."],
  ["130, 143", "interrupted", "SIGINT or SIGTERM stopped the command. The results so far were written."],
];

/** Commands to try, each with its purpose. The help of a verb repeats its own. */
export const EXAMPLES: readonly (readonly [command: string, purpose: string])[] = [
  ["init", "write a first scenario for this project"],
  ["record -- npm test", "take the requests from the project's tests"],
  ["run scenarios/shop.yaml --open", "run a scenario once, and open its timeline"],
  ["explore scenarios/shop.yaml --for 2m", "search two minutes for faults that break it"],
  ["sweep scenarios --seeds 1..500", "run every scenario of a folder with 500 seeds"],
];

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

function formatRow(first: string, second: string, width: number): string {
  return `  ${first.padEnd(width)}${second}`;
}
