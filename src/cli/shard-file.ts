// `reports/shard-2-of-4.json`: what one shard of `faultline run` has reported, for `faultline merge`. Its results are masked like
// `result.json`, so a CI job may upload it.
import { readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { basename, dirname } from "node:path";
import { toolVersion } from "../lab/run/tool-version.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { writeWhole } from "../report/write-whole.ts";
import type { ReportedRun, ReportedTest } from "../output/reporter.ts";
import { writing } from "../output/reports-folder.ts";
import { maskTest } from "../output/run-reporters.ts";
import type { TestsEnd } from "../suite/run-tests.ts";
import { nameShard, parseShard, type Split } from "../suite/shard.ts";
import type { EndedSuite } from "../suite/tests.ts";
import type { RunResult } from "../results/result.ts";
import { join, relative } from "../text/paths.ts";
import { hashFiles, readCheckout, type Checkout, type FileHashes } from "./shard-source.ts";

const FILE_NAME = /^shard-\d+-of-\d+\.json$/;
/** The exit code of a signal is 128 plus its number. */
const SIGNAL_EXIT_MIN = 128;

export type StoredSuite = Omit<EndedSuite, "result" | "outcome" | "table" | "page">;
export type StoredTest = StoredSuite | Omit<ReportedRun, "trace">;

export interface ShardSource {
  /** Absent without git. */
  readonly checkout?: Checkout | undefined;
  /** The scenario files, and the files that their programs have read as data. Results have the hashes of the code. */
  readonly files: FileHashes;
  /** The folder of its reports, from the working directory. */
  readonly reports: string;
}

export interface ShardFile {
  readonly kind: "shard";
  readonly version: string;
  readonly source?: ShardSource;
  /** From 1. */
  readonly index: number;
  readonly of: number;
  readonly split: Split;
  readonly tests: readonly StoredTest[];
  /** The number of scenarios that it was to report. `--bail` may have left some out. */
  readonly planned: number;
  readonly exitCode: number;
}

export class ShardRecorder {
  readonly #shard: Pick<ShardFile, "index" | "of">;
  readonly #file: string;
  readonly #tests: StoredTest[] = [];
  readonly #checkout = readCheckout();

  /** Removes the file of an earlier command, which must not stand in for this one if it fails. */
  constructor(shard: string, reports: string) {
    this.#shard = parseShard(shard);
    this.#file = join(reports, `${nameShard(shard)}.json`);
    rmSync(this.#file, { force: true });
  }

  add(test: ReportedTest): void {
    this.#tests.push(mapReports(toStored(maskTest(test)), (path) => relative(dirname(this.#file), path)));
  }

  /** A shard that a signal has ended writes nothing, and so counts as missing. */
  async write({ split, planned, exitCode }: TestsEnd): Promise<void> {
    if (exitCode >= SIGNAL_EXIT_MIN) return;
    const head = { kind: "shard", version: toolVersion(), ...this.#shard } as const;
    const read = this.#tests
      .flatMap(listResults)
      .flatMap(({ source, dataFiles = [] }) => [
        ...(source === undefined ? [] : [relative(".", source.path)]),
        ...dataFiles,
      ]);
    const files = hashFiles([...new Set(read)]);
    const source = { checkout: this.#checkout, files, reports: relative(".", dirname(this.#file)) };
    const stored: ShardFile = { ...head, source, split, tests: this.#tests, planned, exitCode };
    await writing(this.#file, () => writeWhole(this.#file, `${JSON.stringify(stored)}\n`));
  }
}

/** The runs that a shard has stored of a test. */
export function listResults(test: StoredTest): RunResult[] {
  return test.kind === "suite" ? [test.sample, ...test.explained] : [test.result];
}

function toStored(test: ReportedTest): StoredTest {
  if (test.kind !== "suite") {
    const { trace: _, ...run } = test;
    return run;
  }
  const { kind, parts, folder, explained, sample, startedAt, wallMs } = test;
  return { kind, parts, folder, explained, sample, startedAt, wallMs };
}

/** In the file, the paths of timelines start at its folder, so that the folder can move to another machine. */
export function mapReports(test: StoredTest, map: (path: string) => string | undefined): StoredTest {
  if (test.kind !== "suite") return { ...test, reportPath: test.reportPath && map(test.reportPath) };
  const rows = test.parts.rows.map(({ result, ...row }) => ({
    ...row,
    result: { ...result, report: result.report && map(result.report) },
  }));
  return { ...test, parts: { ...test.parts, rows } };
}

/** The files of shards at a path: that file itself, or those in a folder and in its direct subfolders, as CI downloads them. */
export function findShardFiles(path: string): string[] {
  const list = (folder: string): string[] =>
    statSync(folder, { throwIfNoEntry: false })?.isDirectory() === true
      ? readdirSync(folder)
          .sort()
          .map((name) => join(folder, name))
      : [];
  const entries = list(path);
  return [path, ...entries, ...entries.flatMap(list)].filter((file) => FILE_NAME.test(basename(file)));
}

/** @throws {ScenarioError} `SHARD_FILE` or `MERGE_VERSION` */
export function readShardFile(file: string): ShardFile {
  const expected = "a file that faultline run --shard has written";
  let stored: Partial<ShardFile> | null;
  try {
    stored = JSON.parse(readFileSync(file, "utf8")) as typeof stored;
  } catch (error) {
    const message = `The file cannot be read (${(error as NodeJS.ErrnoException).code ?? "invalid JSON"}). Run its shard again.`;
    throw new ScenarioError({ code: "SHARD_FILE", file, message, expected }, { cause: error });
  }
  if (stored?.kind === "shard" && stored.version !== toolVersion()) {
    const message = "Another version of Faultline ran this shard. Merge it with that version.";
    throw new ScenarioError({
      code: "MERGE_VERSION",
      file,
      message,
      expected: toolVersion(),
      got: String(stored.version),
    });
  }
  if (!isShardFile(stored))
    throw new ScenarioError({
      code: "SHARD_FILE",
      file,
      message: "The file is damaged. Run its shard again.",
      expected,
    });
  return { ...stored, tests: stored.tests.map((test) => mapReports(test, (path) => join(dirname(file), path))) };
}

function isShardFile(stored: Partial<ShardFile> | null): stored is ShardFile {
  const { kind, index, of, split, tests, planned, exitCode } = stored ?? {};
  const hasLists = [split?.names, split?.chosen, tests].every((list) => Array.isArray(list));
  return kind === "shard" && hasLists && [index, of, planned, exitCode].every(Number.isInteger);
}
