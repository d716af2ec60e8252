import { createReadStream } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { basename, dirname, resolve } from "node:path";
import { checkHistory, detectModel, type HistoryOptions } from "../history/check-history.ts";
import { InvalidOperationError, type ClientHistory, type Datum } from "../history/client-operation.ts";
import { findModel, MODELS } from "../history/models/list.ts";
import type { ModelOptions } from "../history/models/model.ts";
import { readHistory } from "../history/files/read-history.ts";
import { HistoryFormatError } from "../history/files/history-format-error.ts";
import { historyText } from "../history/files/history-text.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import {
  describeAllowed,
  describeCounts,
  describeVerdict,
  suggestOption,
  type CheckedHistory,
} from "../report/history-words.ts";
import { historyPage } from "../report/page/history-page.ts";
import { writeWhole } from "../report/write-whole.ts";
import { formatCount, plural, sentence } from "../text/words.ts";
import { anomalyLines } from "../output/console/anomaly-lines.ts";
import { settingsFor } from "./config/settings.ts";
import { CHECK, type FlagsOf } from "./flags.ts";
import { forPeople, pc, stdout } from "../output/console/output.ts";
import { makeFolder, writing } from "../output/reports-folder.ts";
import { UsageError } from "./usage.ts";
import { join } from "../text/paths.ts";

type Flags = FlagsOf<typeof CHECK>;

/** The text of a file must fit into one string, and its operations into the default heap of Node.js. */
const MEGABYTES_MAX = 500;
const BYTES_MAX = MEGABYTES_MAX * 1_000_000;
/** Files that hold the history in the folder of a Jepsen test or of a run, the most complete first. */
const NAMES_IN_FOLDER = ["history.edn", "run.edn", "history.txt", "jepsen.log"];
const EXIT_CODES = { holds: 0, violated: 1, inconclusive: 3 } as const;

/** The option of a model that each flag sets. */
const OPTION_OF_FLAG = [
  ["level", "level"],
  ["initial", "initial"],
  ["total", "total"],
  ["allow-negative", "allowsNegative"],
] as const satisfies readonly (readonly [keyof Flags, keyof ModelOptions])[];

/** Judges a history that another tool has written. */
export async function run(flags: Flags): Promise<number> {
  const { report, reports } = await settingsFor(flags);
  const file = await findHistory(flags.file);
  const checked = await judgeFile(file, flags);
  const page = report ? await writePage(checked, reports) : undefined;
  const exitCode = EXIT_CODES[checked.verdict];
  forPeople(flags.json).write(`${consoleLines(checked, page).join("\n")}\n`);
  if (flags.json) stdout.write(`${JSON.stringify({ ...checked, report: page, exitCode })}\n`);
  return exitCode;
}

async function findHistory(path: string): Promise<string> {
  const isFolder = (await stat(path).catch(() => undefined))?.isDirectory() === true;
  if (!isFolder) return path;
  for (const name of NAMES_IN_FOLDER) if (await stat(join(path, name)).catch(() => false)) return join(path, name);
  const expected = `a file, or a folder with ${NAMES_IN_FOLDER.join(" or ")}; for a stored run, write one with faultline report --format edn`;
  throw new ScenarioError({ code: "HISTORY_FILE", file: path, message: "The folder has no history.", expected });
}

async function judgeFile(file: string, flags: Flags): Promise<CheckedHistory> {
  try {
    const { format, operations } = readHistory(await readText(file));
    const options = chooseOptions(operations, flags);
    const count = (outcome: string): number => operations.filter((one) => one.outcome === outcome).length;
    return {
      file,
      format,
      ...(options.level === undefined ? {} : { level: options.level }),
      operations: { ok: count("ok"), fail: count("fail"), info: count("info") },
      ...checkHistory(operations, options),
    };
  } catch (error) {
    if (!(error instanceof HistoryFormatError || error instanceof InvalidOperationError)) throw error;
    const isOfFormat = error instanceof HistoryFormatError;
    const line = isOfFormat ? error.line : (error.operation.line ?? 0);
    const problem = isOfFormat ? error.problem : error.message;
    const message = sentence(problem.charAt(0).toUpperCase() + problem.slice(1));
    throw new ScenarioError({ code: error.code, file, ...(line > 0 && { line }), message }, { cause: error });
  }
}

async function readText(file: string): Promise<string> {
  let bytes: Buffer | undefined;
  try {
    const status = await stat(file);
    if (!status.isFile()) bytes = await readPipe(file);
    else if (status.size <= BYTES_MAX) bytes = await readFile(file);
  } catch (error) {
    const { code = "?" } = error as NodeJS.ErrnoException;
    const message = code === "ENOENT" ? "File not found." : `The file cannot be read (${code}).`;
    throw new ScenarioError({ code: "HISTORY_FILE", file, message }, { cause: error });
  }
  if (bytes !== undefined) return historyText(bytes);
  const expected = `at most ${formatCount(MEGABYTES_MAX)} MB; check its beginning, or each key alone`;
  throw new ScenarioError({ code: "HISTORY_SIZE", file, message: "The history is too large.", expected });
}

/** The size of a pipe is known only at its end. @returns `undefined` if it is too large. */
async function readPipe(path: string): Promise<Buffer | undefined> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of createReadStream(path) as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > BYTES_MAX) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** An option that the model would ignore is refused, because its user expects another check than the one that would pass. */
function chooseOptions(history: ClientHistory, flags: Flags): HistoryOptions {
  const model = flags.model ?? detectModel(history);
  const { options = [] } = findModel(model);
  for (const [flag, option] of OPTION_OF_FLAG) {
    if (flags[flag] === undefined || options.includes(option)) continue;
    const models = MODELS.filter((one) => one.options?.includes(option) === true).map(({ name }) => name);
    throw new UsageError(`--${flag} applies to ${models.join(" and ")}, but the history has the model ${model}.`);
  }
  return {
    model,
    ...(options.includes("level") && { level: flags.level ?? CHECK.level.defaultDescription }),
    ...(flags.initial !== undefined && { initial: parseValue(flags.initial) }),
    ...(flags.total !== undefined && { total: parseTotal(flags.total) }),
    allowsNegative: flags["allow-negative"] === true,
  };
}

/** JSON, or else the text itself. */
function parseValue(text: string): Datum {
  try {
    return JSON.parse(text) as Datum;
  } catch {
    return text === "nil" ? null : text;
  }
}

function parseTotal(text: string): number {
  const total = parseValue(text);
  if (typeof total === "number") return total;
  throw new UsageError(`Invalid --total ${JSON.stringify(text)}; expected a number, such as 100.`);
}

/** Jepsen gives every history the same name, so the page is also named after the file's folder. */
async function writePage(checked: CheckedHistory, reports: string): Promise<string> {
  const name = basename(checked.file);
  const folder = join(reports, "check");
  const prefix = NAMES_IN_FOLDER.includes(name) ? `${basename(dirname(resolve(checked.file)))}-` : "";
  const path = join(folder, `${prefix}${name}.html`);
  await makeFolder(folder);
  await writing(folder, () => writeWhole(path, historyPage(checked)));
  return path;
}

function consoleLines(checked: CheckedHistory, page: string | undefined): string[] {
  const mark = { holds: pc.green("✓"), violated: pc.red("✗"), inconclusive: pc.yellow("?") }[checked.verdict];
  const lines = [`${pc.bold(checked.file)}  ${pc.dim(`${checked.model} · ${describeCounts(checked)}`)}`, ""];
  for (const anomaly of checked.anomalies) {
    const cases = anomaly.count > 1 ? pc.dim(`  (one of ${plural(anomaly.count, "case")})`) : "";
    lines.push(`${mark} ${anomaly.headline}${cases}`, ...anomalyLines(anomaly).map((line) => `    ${line}`), "");
  }
  const closing = [
    `${mark} ${sentence(describeVerdict(checked))}`,
    describeAllowed(checked),
    suggestOption(checked),
    page === undefined ? undefined : `page: ${page}`,
  ];
  return [...lines, closing.filter((line) => line !== undefined).join("\n  ")];
}
