// `faultline merge` for the shards of `faultline run`: it reports their tests as one command would have.
import { existsSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { worstExitCode } from "../lab/run/outcome.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { OUTPUT } from "../output/console/output.ts";
import type { ReporterChoice } from "../output/names.ts";
import type { ReportedTest } from "../output/reporter.ts";
import { Reporters } from "../output/reporters.ts";
import { makeReportsFolder } from "../output/reports-folder.ts";
import { RUN_FORMATS } from "../output/run-reporters.ts";
import { judgeSuite } from "../suite/judge-suite.ts";
import { nameTest } from "../suite/suite.ts";
import type { EndedSuite } from "../suite/tests.ts";
import { join } from "../text/paths.ts";
import type { RunResult } from "../results/result.ts";
import { listWords } from "../text/words.ts";
import type { VerbSettings } from "./config/settings.ts";
import { gatherReports } from "./gather-reports.ts";
import { listResults, readShardFile, type ShardFile, type StoredSuite, type StoredTest } from "./shard-file.ts";
import { describeDifference, findChangedFile, readCheckout } from "./shard-source.ts";
import { endSuite } from "./suite-files.ts";

type Settings = Pick<VerbSettings, "report" | "reports" | "bare">;

interface Shard extends ShardFile {
  readonly file: string;
}

const OWN_CHECKOUT = "that of the working directory";
const SAME_COMMAND = "shards of one command at one commit; delete the files of earlier commands";

export async function mergeRuns(files: readonly string[], choice: ReporterChoice, settings: Settings): Promise<number> {
  const shards = files.map((file): Shard => ({ ...readShardFile(file), file })).sort((a, b) => a.index - b.index);
  checkCompleteness(shards);
  checkCode(shards);
  checkCheckouts(shards);
  checkOwnFiles(shards);
  if (settings.report) await makeReportsFolder(settings.reports);

  const stored: StoredTest[] = [];
  for (const shard of shards)
    stored.push(...(settings.report ? await gatherReports(shard, settings.reports) : shard.tests));
  const tests: ReportedTest[] = stored.filter((test) => test.kind !== "suite");
  const suites = Map.groupBy(
    stored.filter((test) => test.kind === "suite"),
    ({ folder }) => folder,
  );
  for (const own of suites.values()) tests.push(await joinSuite(own as [StoredSuite], settings));

  const unreported = shards.reduce((sum, shard) => sum + Math.max(0, shard.planned - shard.tests.length), 0);
  const planned = tests.length + unreported;
  const page = settings.report && planned > 1 ? join(settings.reports, "index.html") : undefined;
  const output = { choice, streams: OUTPUT, env: process.env, page, isBare: settings.bare };
  const reporters = await Reporters.open(RUN_FORMATS, output);
  for (const test of sortTests(tests, shards[0]?.split.names ?? [])) await reporters.report(test);
  // Only the whole table shows some doubts, such as a listed rule that no row has exercised.
  const exitCode = worstExitCode([...shards, ...tests.map(({ result }) => result)].map((own) => own.exitCode));
  await reporters.end({ exitCode, planned });
  return exitCode;
}

/** @throws {ScenarioError} unless every test of the command is in exactly one shard. */
function checkCompleteness(shards: readonly Shard[]): void {
  const [first] = shards as [Shard];
  for (const [i, { file, version, index, of, split }] of shards.entries()) {
    const earlier = shards[i - 1];
    if (version !== first.version) {
      const message = `Another version of Faultline ran this shard than ${first.file}. Run all shards again.`;
      throw new ScenarioError({ code: "MERGE_VERSION", file, message, expected: first.version, got: version });
    }
    if (of !== first.of || !isDeepStrictEqual(split.names, first.split.names)) {
      const message = `This shard has other tests or another number of shards than ${first.file}.`;
      throw new ScenarioError({ code: "MERGE_SCENARIO", file, message, expected: SAME_COMMAND });
    }
    if (earlier?.index === index) {
      const message = `Shard ${index}/${of} is also in ${earlier.file}.`;
      throw new ScenarioError({ code: "MERGE_OVERLAP", file, message, expected: "each shard once" });
    }
  }
  const missing = Array.from({ length: first.of }, (_, i) => i + 1)
    .filter((index) => shards.every((shard) => shard.index !== index))
    .map((index) => `${index}/${first.of}`);
  if (missing.length > 0) {
    const which = missing.length === 1 ? `Shard ${missing[0]} has` : `The shards ${listWords(missing)} have`;
    const message = `${which} no result, so the command has no verdict. Look at the log of that job, and run it again.`;
    throw new ScenarioError({
      code: "MERGE_MISSING",
      file: "merge",
      message,
      expected: `${first.of} shards`,
      got: String(shards.length),
    });
  }
  const chosen = shards.flatMap(({ split }) => split.chosen).sort((a, b) => a - b);
  if (!isDeepStrictEqual(chosen, [...first.split.names.keys()])) {
    const message = "The shards have divided the tests in different ways, so some tests did not run.";
    throw new ScenarioError({ code: "MERGE_SCENARIO", file: "merge", message, expected: SAME_COMMAND });
  }
}

/** @throws {ScenarioError} `MERGE_CODE` if two shards have loaded different versions of a file, or of a suite's scenario. */
function checkCode(shards: readonly Shard[]): void {
  const seen = new Map<string, { readonly version: string; readonly file: string }>();
  for (const { file, tests, source } of shards)
    for (const [name, version] of [...tests.flatMap(listVersions), ...Object.entries(source?.files ?? {})]) {
      const earlier = seen.get(name) ?? { version, file };
      seen.set(name, earlier);
      if (earlier.version === version) continue;
      const message = `This shard ran other code or settings than ${earlier.file}: ${name} differs.`;
      throw new ScenarioError({ code: "MERGE_CODE", file, message, expected: SAME_COMMAND });
    }
}

/** @throws {ScenarioError} `MERGE_CODE` if git has shown two shards different sources, or shows another one here. */
function checkCheckouts(shards: readonly Shard[]): void {
  const known = shards.flatMap(({ file, source }) => (source?.checkout ? { file, checkout: source.checkout } : []));
  const [first] = known;
  if (first === undefined) return;
  const outputs = {
    folders: shards.flatMap(({ source }) => source?.reports ?? []),
    isUpdate: shards.some(({ tests }) => tests.some((test) => test.kind === "suite" && test.parts.facts.update)),
  };
  const own = readCheckout();
  const expected = own ?? first.checkout;
  for (const { file, checkout } of known) {
    const difference = describeDifference([checkout, expected], outputs);
    if (difference !== undefined) throw refuseSource(file, { other: own ? OWN_CHECKOUT : first.file, difference });
  }
}

/** @throws {ScenarioError} `MERGE_CODE` if the working directory has a shard's scenario, but another version of a file that it used. */
function checkOwnFiles(shards: readonly Shard[]): void {
  for (const { file, tests, source } of shards) {
    const results = tests.flatMap(listResults);
    if (!results.some((result) => result.source !== undefined && existsSync(result.source.path))) continue;
    const used = [...results.map(({ files }) => files), source?.files].flatMap((own) => Object.entries(own ?? {}));
    const changed = findChangedFile(Object.fromEntries(used));
    if (changed !== undefined) throw refuseSource(file, { other: OWN_CHECKOUT, difference: `${changed} differs` });
  }
}

function refuseSource(file: string, { other, difference }: Record<"other" | "difference", string>): ScenarioError {
  const message = `This shard tested another source than ${other}: ${difference}. Run its job again.`;
  return new ScenarioError({ code: "MERGE_CODE", file, message, expected: SAME_COMMAND });
}

function listVersions(test: StoredTest): [name: string, version: string][] {
  const listFiles = ({ files = {} }: RunResult): [string, string][] => Object.entries(files);
  if (test.kind !== "suite") return listFiles(test.result);
  const { scenario, path, flags, margins, incidents } = test.parts.facts;
  // Without incidents, the sample is any of the timings.
  const input = incidents === undefined ? undefined : test.sample.scenario;
  return [[`${scenario} in ${path}`, JSON.stringify([flags, margins, input])], ...listFiles(test.sample)];
}

function joinSuite(shards: readonly [StoredSuite, ...StoredSuite[]], settings: Settings): Promise<EndedSuite> {
  const [{ folder, sample }] = shards;
  const { facts } = (shards.find(({ parts }) => parts.facts.update === "written") ?? shards[0]).parts;
  const rows = shards.flatMap(({ parts }) => parts.rows).sort((a, b) => a.place - b.place);
  const note = `Each shard has updated its own copy of ${facts.accepted ?? ""}, and merge does not write that file. Run --update without --shard, or merge those copies.`;
  const parts = {
    facts:
      facts.update === "written" ? { ...facts, update: "in shards" as const, notes: [...facts.notes, note] } : facts,
    rows,
  };
  const result = judgeSuite(parts, { isShard: false });
  const all = shards.flatMap((shard) => shard.explained);
  const explained = result.rows.flatMap(({ worst, sameFailureAs }) =>
    sameFailureAs === undefined ? (all.find(({ seed }) => seed === worst?.seed) ?? []) : [],
  );
  const [startedAt = ""] = shards.map((shard) => shard.startedAt).sort();
  const wallMs = Math.max(...shards.map((shard) => shard.wallMs));
  return endSuite({ result, parts, folder, explained, sample, startedAt, wallMs }, settings);
}

/** The order of one command: first the suites that do not pass, and then the order of the files. */
function sortTests(tests: readonly ReportedTest[], names: readonly string[]): ReportedTest[] {
  const rank = (test: ReportedTest): number => (test.kind === "suite" && test.result.exitCode !== 0 ? 0 : 1);
  const findPlace = (test: ReportedTest): number => {
    const scenario = test.kind === "suite" ? test.result.scenario : test.result.scenarioName;
    return names.findIndex((name) => name === scenario || name.startsWith(nameTest(scenario, "")));
  };
  return tests.toSorted((a, b) => rank(a) - rank(b) || findPlace(a) - findPlace(b));
}
