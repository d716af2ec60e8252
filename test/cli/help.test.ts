import { describe, expect, it } from "vitest";
import { CORPUS } from "../../src/cli/flags.ts";
import { formatHelp, formatVerbHelp } from "../../src/cli/help.ts";
import { isArgument, nameOf, VERBS } from "../../src/cli/verbs.ts";
import { CORPUS_FOLDER } from "../../src/search/findings/corpus.ts";

describe.each(VERBS.map((verb) => [nameOf(verb), verb] as const))("the help of %s", (_name, verb) => {
  const [, , flags] = verb;

  it("says what each option takes, and keeps defaults out of descriptions", () => {
    for (const [name, flag] of Object.entries(flags)) {
      if (!isArgument(verb, name)) expect(flag.takes === undefined, name).toBe(flag.type === "boolean");
      expect(flag.describe, name).not.toMatch(/\[|default[: ]/);
    }
  });

  it("is in the list of commands", () => {
    expect(formatHelp()).toContain(`  faultline ${verb[0]}  `);
  });

  it("fits a terminal of 80 columns", () => {
    const lengths = formatVerbHelp(verb, 80)
      .split("\n")
      .map((line) => line.length);
    expect(Math.max(...lengths)).toBeLessThanOrEqual(80);
  });
});

it("begins the options of explore with the limits of the search", () => {
  const help = formatVerbHelp(
    VERBS.find((verb) => nameOf(verb) === "explore")!,
    200,
  );
  expect(help).toMatch(
    /Options:\n {2}--for <duration> .*\n {2}--runs <number> .*\(default: up to 100 for each scenario\)/,
  );
});

it("names the folder that corpus reads", () => {
  expect(CORPUS.paths.defaultDescription).toBe(CORPUS_FOLDER);
});
