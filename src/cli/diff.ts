import { parse, resolve } from "node:path";
import "../catalog/all-packs.ts";
import { compareRuns } from "../runner/replay.ts";
import type { DiffFact } from "../report/diff/diff-model.ts";
import { writeDiff } from "../report/diff/html-diff.ts";
import { canonicalJson } from "../data/plain.ts";
import { RESULT_VERSION, type RunResult } from "../results/result.ts";
import { createMask } from "../catalog/find-secrets.ts";
import { maskTexts } from "../text/secrets/secrets.ts";
import { hashWholeScenario } from "../lab/secrets/mask-result.ts";
import { settingsFor } from "./config/settings.ts";
import { diffFacts, listChangedCode } from "./diff-facts.ts";
import { diffTables } from "./diff-tables.ts";
import type { FlagsOf, DIFF } from "./flags.ts";
import { forPeople, pc, stdout } from "../output/console/output.ts";
import { makeFolder, writing } from "../output/reports-folder.ts";
import { readStored, refuseLiveResult } from "./stored-run.ts";
import { join } from "../text/paths.ts";

/**
 * Says where two stored runs part, and in what they ended differently, and draws both beside each other. Exits with 0
 * for one and the same run, 4 for two of one scenario, code, seed and version that differ, 1 for any other two.
 */
export async function run(flags: FlagsOf<typeof DIFF>): Promise<number> {
  const { report, reports } = await settingsFor(flags);
  const ofTables = diffTables(flags);
  if (ofTables !== undefined) return ofTables;
  const first = readStored(flags.first);
  const second = readStored(flags.second);
  refuseLiveResult(first.result, flags.first);
  refuseLiveResult(second.result, flags.second);
  const { isSame, divergence, contradiction } = maskTexts(compareRuns(first, second), createMask(first, second));
  // An edit that leaves every record as it was makes no other run.
  const facts = [
    ...(isSame ? [] : listChangedCode(first.result, second.result)),
    ...diffFacts(first.result, second.result),
  ];
  const lines = facts.map(({ name, first: was, second: is }) => `${name}: ${pc.red(was)} → ${pc.green(is)}`);
  if (divergence !== undefined)
    lines.push(
      `first divergence: record ${String(divergence.record)}`,
      `  ${pc.red("-")} ${divergence.first}`,
      `  ${pc.green("+")} ${divergence.second}`,
    );
  else if (contradiction !== undefined) {
    const path = flags[contradiction];
    lines.push(`${path}: the digest does not match the records beside it.`);
  } else if (!isSame) {
    const missing = [first.trace === undefined ? flags.first : "", second.trace === undefined ? flags.second : ""];
    lines.push(`No records to compare beside ${missing.filter((path) => path !== "").join(" and ")}.`);
  }
  const isSameRun = isSame && lines.length === 0;
  const page =
    divergence !== undefined && report
      ? await writePage({ ...flags, reports }, { first, second }, { record: divergence.record, facts })
      : undefined;
  if (page !== undefined) lines.push(page.words);
  const exitCode = isSameRun ? 0 : areTwins(first.result, second.result) ? 4 : 1;
  const text = isSameRun
    ? `${pc.green("✓")} the same run  ${pc.dim(`digest ${first.result.digest}`)}`
    : lines.join("\n");
  forPeople(flags.json).write(`${text}\n`);
  if (flags.json)
    stdout.write(`${JSON.stringify({ isSame: isSameRun, divergence, contradiction, report: page?.path, exitCode })}\n`);
  return exitCode;
}

type Stored = ReturnType<typeof readStored>;

interface PageOptions {
  readonly first: string;
  readonly second: string;
  readonly reports: string;
  /** Folder of the page itself. */
  readonly out?: string | undefined;
}

/** The page of both runs; without it, why there is none. */
async function writePage(
  args: PageOptions,
  { first, second }: { readonly first: Stored; readonly second: Stored },
  difference: { readonly record: number; readonly facts: readonly DiffFact[] },
): Promise<{ readonly path?: string; readonly words: string } | undefined> {
  if (first.trace === undefined || second.trace === undefined) return undefined;
  for (const { result } of [first, second])
    if ((result.schema as number) !== RESULT_VERSION)
      return {
        words: `No page written: a result has format ${String(result.schema)}; this version supports ${String(RESULT_VERSION)}.`,
      };
  const folder = args.out ?? join(args.reports, "diff", `${nameOf(args.first)}--${nameOf(args.second)}`);
  await makeFolder(folder, args.out === undefined ? "--reports" : "--out");
  const runs = {
    first: { result: first.result, trace: first.trace, label: args.first },
    second: { result: second.result, trace: second.trace, label: args.second },
  };
  const path = await writing(folder, () => writeDiff(folder, runs, difference));
  return { path, words: `both runs, side by side: ${path}` };
}

/** The folder a result is in, which is named after its scenario and seed. */
function nameOf(path: string): string {
  const { dir, base, ext, name } = parse(resolve(path));
  return ext !== ".json" ? base : base === "result.json" ? parse(dir).base : name;
}

/** True if both results should be of the same run. */
function areTwins(a: RunResult, b: RunResult): boolean {
  const key = (result: RunResult): string => canonicalJson([hashWholeScenario(result), result.seed, result.tool]);
  return key(a) === key(b) && listChangedCode(a, b).length === 0;
}
