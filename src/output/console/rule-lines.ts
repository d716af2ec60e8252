// The rules of a run or a sweep in the terminal. Those that passed share one line, unless the reporter is `verbose`.
import { plural } from "../../text/words.ts";
import { pc } from "./output.ts";

export interface RuleRow {
  readonly name: string;
  readonly state: "held" | "violated" | "undecided" | "idle";
  /** The facts after its name, such as `checked 12 times`. */
  readonly detail: string;
  readonly warnings?: readonly string[];
  /** The parts of its promise that it could not check. */
  readonly unchecked?: readonly string[];
  /** What it has inferred about the programs. */
  readonly learned?: readonly string[];
}

/** More rules than this are only counted. */
const NAMED_MAX = 4;

const MARKS: Readonly<Record<RuleRow["state"], () => string>> = {
  held: () => pc.green("✓"),
  violated: () => pc.red("✗"),
  undecided: () => pc.yellow("?"),
  idle: () => pc.dim("–"),
};

interface RuleLineOptions {
  readonly isVerbose: boolean;
  /** Counts the rules that have no line of their own. Default true. */
  readonly hasSummary?: boolean;
}

export function formatRuleLines(rows: readonly RuleRow[], { isVerbose, hasSummary = true }: RuleLineOptions): string[] {
  const listed = isVerbose ? rows : rows.filter(({ state }) => state === "violated" || state === "undecided");
  const width = Math.max(0, ...listed.map(({ name }) => name.length));
  const lines = listed.map(
    ({ name, state, detail, warnings = [] }) =>
      `  ${state === "held" && warnings.length > 0 ? pc.yellow("!") : MARKS[state]()} ${name.padEnd(width)}  ${pc.dim(detail)}`,
  );
  const warnings = rows.flatMap(({ name, warnings = [] }) =>
    warnings.map((warning) => formatWarningLine(name, warning)),
  );
  if (isVerbose) return [...lines, ...formatScope(rows), ...warnings];
  return [...lines, ...(hasSummary ? summarize(rows) : []), ...warnings];
}

/** @param label  The name of its rule, or its kind. */
export function formatWarningLine(label: string, text: string): string {
  return `  ${pc.yellow("! warning")} ${label}: ${text}`;
}

export function describeLearned(rule: string, fact: string): string {
  return `${rule} learned that ${fact}`;
}

export function describeUnchecked(rule: string, part: string): string {
  return `${rule} did not check ${part}`;
}

/** What the rules have learned, and what they have left out. Whatever a user must act on is a warning instead. */
function formatScope(rows: readonly RuleRow[]): string[] {
  return [
    ...rows.flatMap(({ name, learned = [] }) => learned.map((fact) => describeLearned(name, fact))),
    ...rows.flatMap(({ name, unchecked = [] }) => unchecked.map((part) => describeUnchecked(name, part))),
  ].map((line) => `  ${MARKS.idle()} ${pc.dim(line)}`);
}

/** `✓ 42 rules passed, and 6 had nothing to check`, with the names where they are few. */
function summarize(rows: readonly RuleRow[]): string[] {
  // A rule with a warning has its own line, and has not simply passed.
  const quiet = rows.filter(({ warnings = [] }) => warnings.length === 0);
  const held = quiet.filter(({ state }) => state === "held");
  const idle = quiet.filter(({ state }) => state === "idle");
  const parts: string[] = [];
  if (held.length > 0) parts.push(`${plural(held.length, "rule")} passed${listNames(held)}`);
  if (idle.length > 0) {
    const count = held.length > 0 ? String(idle.length) : plural(idle.length, "rule");
    parts.push(`${count} had nothing to check${listNames(idle)}`);
  }
  if (parts.length === 0) return [];
  const hasUnnamed = held.length > NAMED_MAX || idle.length > NAMED_MAX;
  const hint = hasUnnamed ? `  ${pc.dim("--reporter verbose lists them")}` : "";
  return [`  ${MARKS[held.length > 0 ? "held" : "idle"]()} ${parts.join(", and ")}${hint}`];
}

function listNames(rows: readonly RuleRow[]): string {
  return rows.length > NAMED_MAX ? "" : ` (${rows.map(({ name }) => name).join(", ")})`;
}
