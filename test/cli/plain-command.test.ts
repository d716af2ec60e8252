import * as fc from "fast-check";
import { expect, it, vi } from "vitest";
import { parseWithYargs } from "../../src/cli/parser.ts";
import { parsePlainCommand } from "../../src/cli/plain-command.ts";
import { VERBS } from "../../src/cli/verbs.ts";

const WORDS = [
  "a.yaml",
  "./b",
  "007",
  "1e3",
  "2",
  "1..3",
  "true",
  "help",
  "",
  "-",
  "--",
  "-t",
  "'q'",
  "a b",
  "--seed=1",
];

const commands = fc.constantFrom(...VERBS).chain(([usage, , flags]) => {
  const word = fc.oneof(fc.constantFrom(...WORDS.slice(0, 5)), fc.constantFrom(...WORDS));
  const flag = fc.tuple(fc.constantFrom("--", "--", "--no-"), fc.constantFrom(...Object.keys(flags)), word);
  return fc
    .tuple(fc.array(word, { maxLength: 2 }), fc.array(flag, { maxLength: 3 }))
    .map(([paths, list]) => [
      usage.split(" ")[0]!,
      ...paths,
      ...list.flatMap(([dashes, key, value]) =>
        flags[key]?.type === "boolean" ? [dashes + key] : [dashes + key, value],
      ),
    ]);
});

it("reads every command that it accepts as yargs does", async () => {
  vi.spyOn(console, "log").mockImplementation(() => undefined);
  let compared = 0;
  for (const args of await fc.sample(commands, { numRuns: 2_000 })) {
    const plain = await Promise.resolve()
      .then(() => parsePlainCommand(args))
      .catch((error: unknown) => error as Error);
    if (plain === undefined) continue;
    compared++;
    if (plain instanceof Error) {
      await expect(parseWithYargs(args), args.join(" ")).rejects.toThrow(plain.message);
      continue;
    }
    const { verb, values } = (await parseWithYargs(args))!;
    const own = Object.entries(values).filter(([key, value]) => key in verb[2] && value !== undefined);
    expect(plain, args.join(" ")).toEqual({ verb, values: Object.fromEntries(own) });
  }
  vi.restoreAllMocks();
  expect(compared).toBeGreaterThan(100);
});

it.each(["run a.yaml --seed 7 --no-report --json", "sweep a.yaml --seeds 1..9 --reports out --no-report"])(
  "reads %s without loading yargs",
  (line) => expect(parsePlainCommand(line.split(" "))).toBeDefined(),
);
