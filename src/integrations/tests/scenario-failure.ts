import { findTitle, readAccount } from "../../results/account.ts";
import { stripVTControlCharacters } from "node:util";
import { addAccount } from "../../explain/add-account.ts";
import { listFailureParts } from "../../output/console/failure-block.ts";
import { joinParts } from "../../output/console/line-budget.ts";
import { formatStory } from "../../output/console/failure-lines.ts";
import { findReason } from "../../examine/failure/failure.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { RunResult } from "../../results/result.ts";
import { formatSeconds } from "../../text/units.ts";
import { createMask, maskRun } from "../../catalog/find-secrets.ts";
import { formatWarning, listRemarks, listWarnings } from "../../results/warnings.ts";

export interface FailureNotes {
  /** Instead of what the run says of itself. */
  readonly title?: string;
  /** After the seed: `the 3rd of 20`. */
  readonly place?: string;
  /** Lines at the end: where the report is, how to run it again. */
  readonly foot?: readonly string[];
}

/** Thrown in a test if a run fails or is inconclusive. Its message explains the run, and `run` has the result. */
export class ScenarioFailure extends Error {
  override name = "ScenarioFailure";
  // Private, so that no test runner prints the whole result beside the message.
  readonly #run: FinishedRun;

  constructor(run: FinishedRun, notes: FailureNotes = {}) {
    super(createMask(run)(messageOf(run, notes)));
    this.#run = run;
  }

  get run(): FinishedRun {
    return this.#run;
  }

  /** The verbose reporter of vitest would otherwise print `run`, whose scenario has its secrets. */
  toJSON(): Pick<Error, "name" | "message" | "stack"> {
    return { name: this.name, message: this.message, stack: this.stack ?? "" };
  }
}

function messageOf(run: FinishedRun, { title, place, foot = [] }: FailureNotes): string {
  const { result } = run;
  const head = `${result.scenarioName}: ${title ?? failureTitle(result)}  seed=${result.seed}${place === undefined ? "" : ` (${place})`}`;
  return [head, failureText(run), foot.map((line) => `  ${line}`).join("\n")]
    .filter((part) => part !== "")
    .join("\n\n");
}

/** Formats a failed run: its account as on the console, or else its story. No colours: it also goes to files. */
export function failureText(given: FinishedRun): string {
  const run = maskRun(addAccount(given));
  const { result } = run;
  const story = findTitle(result) === undefined ? formatStory(result) : [];
  return [[...joinParts(listFailureParts({ ...run, keepsMessage: true })), ...listOtherReasons(result)], story]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.map(stripVTControlCharacters).join("\n"))
    .join("\n\n");
}

/** `one-leader failed at 2.300 s`: the main failure. */
export function failureTitle(result: RunResult): string {
  const { rule, what, time: reasonTime } = findReason(result);
  const { time = reasonTime } = readAccount(result)?.moment ?? {};
  const first = rule === "" ? result.outcome : rule;
  const more = what.length > 1 ? ` and ${String(what.length - 1)} more` : "";
  switch (result.outcome) {
    case "violated":
      return first.startsWith("expect ")
        ? `expected ${first.slice("expect ".length)}${more}: it did not happen until ${formatSeconds(time)}`
        : `${first}${more} failed at ${formatSeconds(time)}`;
    case "holds":
      return "every rule passed";
    case "inert-fault":
      return `${first}${more} had no effect`;
    case "inconclusive":
      return first.startsWith("warning ")
        ? `inconclusive, because it is strict and has a ${first}${more}`
        : `${first}${more} inconclusive`;
    case "non-deterministic":
    case "internal-error":
    case "interrupted":
      return `${result.outcome} (${first}) at ${formatSeconds(time)}`;
  }
}

/** What a run has against it beside its failed rules. */
function listOtherReasons(result: RunResult): string[] {
  const lines: string[] = [];
  for (const { text, held, reason } of result.expects)
    if (!held) lines.push(`  expected ${text}: ${reason ?? "it did not happen"}`);
  const reason =
    lines.length === 0 && result.account === undefined && result.exitCode !== 0
      ? findReason(result).message
      : undefined;
  if (reason !== undefined) lines.push(`  ${reason}`);
  for (const warning of listWarnings(result)) if (warning.text !== reason) lines.push(`  ! ${formatWarning(warning)}`);
  for (const note of listRemarks(result)) lines.push(`  ! ${note}`);
  if (result.outcome === "inert-fault") lines.push("  For a fault that may have no effect, set `optional: true`.");
  return lines;
}
