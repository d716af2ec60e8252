import { dirname } from "node:path";
import { statSync } from "node:fs";
import "../catalog/all-packs.ts";
import { writeReport } from "../report/write-report.ts";
import { ednHistories } from "../report/exports/edn-history.ts";
import type { ExportSlice } from "../report/exports/export-format.ts";
import { EMPTY_OTLP, otlpTraces } from "../report/exports/otlp-traces.ts";
import { EXPORT_FORMATS } from "../report/exports/formats.ts";
import { writeWhole } from "../report/write-whole.ts";
import { nearest } from "../text/nearest.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { RESULT_VERSION, type RunResult } from "../results/result.ts";
import type { Trace } from "../trace/trace.ts";
import { parseDuration } from "../text/units.ts";
import { settingsFor } from "./config/settings.ts";
import { consoleReport } from "../output/console/console-report.ts";
import type { FlagsOf, REPORT_OF_RUN } from "./flags.ts";
import { forPeople, stderr, stdout } from "../output/console/output.ts";
import { makeFolder, writing } from "../output/reports-folder.ts";
import { readStored } from "./stored-run.ts";
import { join } from "../text/paths.ts";

/** The timeline as a page with its picture; every other format is an export. */
const PAGE = "html";
/** The histories of the clients, which may be several files. */
const EDN = "edn";
const FORMATS: readonly string[] = [PAGE, ...EXPORT_FORMATS.map(({ name }) => name), EDN];
const WHOLE_RECORDS = ["chrome-trace", "shiviz", "ndjson", EDN];

/** Writes the pages and exports of a stored run again. Exits with 0, whatever the run's own code was. */
export async function run(flags: FlagsOf<typeof REPORT_OF_RUN>): Promise<number> {
  const formats = flags.format.split(",").map(formatNamed);
  const { bare: isBare } = await settingsFor({ config: flags.config, bare: flags.bare });
  const whole = formats.find((name) => WHOLE_RECORDS.includes(name));
  if (isBare && whole !== undefined)
    throw new ScenarioError({
      code: "FORMAT",
      file: "--format",
      message: `The format ${whole} holds the contents of records, so it cannot be bare.`,
      expected: "html, text or otlp; or --no-bare",
    });
  if (formats.includes(EDN) && (flags.from ?? flags.to) !== undefined)
    throw new ScenarioError({
      code: "FORMAT",
      file: "--format",
      message: "A history cannot be cut, because a part of it has reads without their writes.",
      expected: "edn without --from and --to",
    });
  const slice = { from: moment(flags.from, "--from", 0), to: moment(flags.to, "--to", Infinity) };
  const { result, trace } = readStored(flags.path);
  if ((result.schema as number) !== RESULT_VERSION)
    throw new ScenarioError({
      code: "RESULT_VERSION",
      file: flags.path,
      message: `The result has format ${String(result.schema)}.`,
      expected: `format ${String(RESULT_VERSION)}, or the version of Faultline that wrote the result`,
    });
  if (trace === undefined)
    throw new ScenarioError({
      code: "TRACE_FILE",
      file: flags.path,
      message: "Found no trace.bin beside the result.",
      expected: "the records of the run; faultline replay creates them again",
    });
  const runFolder = folderOf(flags.path);
  const folder = flags.out ?? runFolder;
  await makeFolder(folder, "--out", "an existing or new folder");
  const written: string[] = [];
  for (const format of formats)
    written.push(
      ...(await writing(folder, () => write(format, { result, trace }, { folder, runFolder, slice, isBare }))),
    );
  const page = written.find((path) => path.endsWith(".html"));
  const text = `${consoleReport({ result, trace, reportPath: page })}${written.map((path) => `wrote ${path}\n`).join("")}`;
  forPeople(flags.json).write(text);
  if (flags.json) stdout.write(`${JSON.stringify({ written, result })}\n`);
  return 0;
}

interface Destination {
  readonly folder: string;
  /** Where the run is stored. */
  readonly runFolder: string;
  readonly slice: ExportSlice;
  readonly isBare: boolean;
}

async function write(
  format: string,
  { result, trace }: { readonly result: RunResult; readonly trace: Trace },
  { folder, runFolder, slice, isBare }: Destination,
): Promise<string[]> {
  if (format === PAGE) return [(await writeReport(folder, result, trace, { isBare, runFolder })).html];
  if (format === EDN) return writeHistories(folder, ednHistories(result, trace));
  const known = EXPORT_FORMATS.find(({ name }) => name === format);
  if (known === undefined) return [];
  const path = join(folder, `run.${known.extension}`);
  await writeWhole(path, known.pieces(result, trace, slice, { isBare }));
  if (known === otlpTraces && statSync(path).size === EMPTY_OTLP.length)
    stderr.write(
      `${path} has no spans, because no request over TCP lies in this run or slice. For other messages, use --format chrome-trace.\n`,
    );
  return [path];
}

async function writeHistories(folder: string, files: ReadonlyMap<string, Iterable<string>>): Promise<string[]> {
  if (files.size === 0)
    throw new ScenarioError({
      code: "FORMAT",
      file: "--format",
      message: "The run has no history to write as edn.",
      expected: "a run with a workload such as register or list-append, or with HTTP steps that have `as`",
    });
  for (const [name, pieces] of files) await writeWhole(join(folder, name), pieces);
  return [...files.keys()].map((name) => join(folder, name));
}

function folderOf(path: string): string {
  return statSync(path).isDirectory() ? path : dirname(path);
}

function formatNamed(name: string): string {
  if (FORMATS.includes(name)) return name;
  const near = nearest(name, FORMATS);
  throw new ScenarioError({
    code: "FORMAT",
    file: "--format",
    message: "Unknown format.",
    expected: `one of ${FORMATS.join(", ")}`,
    got: JSON.stringify(name),
    ...(near === undefined ? {} : { nearest: near }),
  });
}

function moment(text: string | undefined, option: string, otherwise: number): number {
  if (text === undefined) return otherwise;
  const time = parseDuration(text);
  if (time !== undefined && time >= 0) return time;
  throw new ScenarioError({
    code: "MOMENT",
    file: option,
    message: "Invalid time.",
    expected: 'a time with a unit, such as "12.5s"',
    got: JSON.stringify(text),
  });
}
