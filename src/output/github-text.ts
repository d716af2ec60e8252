import { existsSync, readFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import { fileKind } from "../lab/scenario/load-kinds.ts";
import { readYaml } from "../lab/scenario/load-yaml.ts";
import { shown } from "./console/output.ts";
import { didFail, type Case, type TestResult } from "./results/test-result.ts";

/** The entries of one table or list in the summary of a job. */
export const ENTRIES_SHOWN = 200;

/** GitHub cuts a longer annotation (`_maxIssueMessageLength` in actions/runner). */
const MESSAGE_LENGTH_MAX = 4_096;

export interface Annotation {
  readonly level: "error" | "warning";
  /** The workflow command, which must begin a line of the log. */
  readonly line: string;
}

/** One annotation for each failed case and each warning: on the line of code that failed, or of the scenario. */
export function listAnnotations(
  { scenario, file: scenarioFile, seeds, cases, run }: TestResult,
  root: string,
): Annotation[] {
  const facts = run?.identity ?? [];
  const annotate = (
    level: Annotation["level"],
    { name, path, place = "" }: Case,
    lines: readonly string[],
  ): Annotation => {
    const [, codeFile, codeLine] = /^(.+):(\d+):\d+$/.exec(place) ?? [];
    const file = codeFile ?? scenarioFile;
    const about = {
      file: file && findInRepository(root, file),
      line: codeLine ?? (file === undefined ? undefined : lineOf(file, path)?.toString()),
      title: name.startsWith(`${scenario} › `) ? name : `${scenario}: ${name} (${seeds})`,
    };
    return { level, line: formatAnnotation(level, about, [...lines, ...facts].join("\n")) };
  };
  const failures = cases.filter((judged) => didFail(judged) && judged.isRepeat !== true);
  const errors = [
    ...failures.map((failed) => annotate("error", failed, [failed.message, ...failed.details])),
    ...failures.flatMap(
      (failed) =>
        failed.otherPlaces?.map((place) =>
          annotate("error", { ...failed, place }, [failed.message, "This line is a part of the cause."]),
        ) ?? [],
    ),
  ];
  const warnings = cases.flatMap((warned) => warned.warnings?.map((text) => annotate("warning", warned, [text])) ?? []);
  return [...errors, ...warnings];
}

export function findInRepository(root: string, file: string): string {
  return relative(root, resolve(file)).replaceAll("\\", "/");
}

export function formatAnnotation(
  level: Annotation["level"],
  about: Readonly<Record<string, string | undefined>>,
  text: string,
): string {
  const properties = Object.entries(about).flatMap(([key, value]) =>
    value === undefined ? [] : [`${key}=${escapeProperty(value)}`],
  );
  return `::${level} ${properties.join(",")}::${escapeMessage(cutMiddle(text))}\n`;
}

/** Cuts the middle out of a long text, because its replay line is at the end. */
function cutMiddle(text: string): string {
  if (text.length <= MESSAGE_LENGTH_MAX) return text;
  const gap = "\n…\n";
  const half = Math.floor((MESSAGE_LENGTH_MAX - gap.length) / 2);
  return text.slice(0, half) + gap + text.slice(-half);
}

/** A row of a Markdown table that ends with the command for a replay. */
export function formatRow(cells: readonly string[], replay: string): string {
  return `| ${cells.map(cell).join(" | ")} | ${replay && `<code>${cell(replay)}</code>`} |\n`;
}

export function formatParagraphs(texts: readonly string[]): string {
  return texts.map((text) => `${cell(text)}\n\n`).join("");
}

/** Text that Markdown shows as it is, also in a table. */
export function cell(text: string): string {
  // GitHub finds formulas after it has read the Markdown, so a backslash does not protect a dollar sign.
  return escapeHtml(text)
    .replace(/[\\|`*_~[\]]/g, "\\$&")
    .replace(/\$/g, "<span>$&</span>");
}

/** One line of text for a block of HTML, in which Markdown has no meaning. */
export function escapeHtml(text: string): string {
  return shown(text)
    .replace(/[&<>]/g, (character) => (character === "&" ? "&amp;" : character === "<" ? "&lt;" : "&gt;"))
    .replace(/\s+/g, " ");
}

function escapeMessage(text: string): string {
  return text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");
}

function escapeProperty(text: string): string {
  return escapeMessage(text).replaceAll(":", "%3A").replaceAll(",", "%2C");
}

/**
 * The line of a scenario file on which something is asked for; of what is around it when it stands nowhere of its own.
 *
 * @returns `undefined` where the file is code, or has gone.
 */
function lineOf(file: string, path: readonly (string | number)[]): number | undefined {
  if (fileKind(file) !== "data" || !existsSync(file)) return undefined;
  const yaml = readYaml(readFileSync(file, "utf8"));
  const [first] = path;
  const isWritten = typeof first === "string" && Object.hasOwn(yaml.value ?? {}, first);
  return yaml.locate(isWritten ? path : ["name"], "value").line;
}
