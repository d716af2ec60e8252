// The rows of a suite as test cases.
import { describeRow } from "../../suite/suite-table.ts";
import { isUnfinished, nameTest, type RowResult, type SuiteResult } from "../../suite/suite.ts";
import type { RunResult } from "../../results/result.ts";
import { casesOf } from "./run-cases.ts";
import { didFail, PASSED, type Case } from "./test-result.ts";
import { formatCause } from "../../report/suite/suite-model.ts";

const PATH = ["incidents"];

export function listSuiteCases(suite: SuiteResult, explained: readonly RunResult[]): Case[] {
  const cases = suite.rows.map((row) => createCase(row, suite, explained));
  if (suite.exitCode === 0 || cases.some(didFail)) return cases;
  const [message = "A signal ended the command.", ...details] = suite.doubts;
  return [...cases, { name: suite.scenario, state: "error", kind: "inconclusive", message, details, path: PATH }];
}

function createCase(row: RowResult, suite: SuiteResult, explained: readonly RunResult[]): Case {
  const { state, verdictText, reason = verdictText, change, run } = describeRow(row, suite);
  const base = { name: nameTest(suite.scenario, row.name), path: PATH };
  if (row.exitCode === 0) {
    if (state === "untested" || isUnfinished(row))
      return { ...base, state: "skipped", kind: row.verdict, message: reason, details: [] };
    const warnings =
      row.warnings === undefined ? state === "warned" && row.change !== "same" && [reason] : change?.details;
    return { ...base, ...PASSED, ...(warnings && { warnings }) };
  }
  const shown = explained.find(({ seed }) => seed === run?.seed);
  const { details = [], place: failedAt } = (shown && casesOf(shown).find(didFail)) ?? {};
  const [place = failedAt, ...otherPlaces] =
    change?.cause?.blame?.hunks.map(({ file, line }) => `${file}:${line}:1`) ?? [];
  return {
    ...base,
    state: state === "failed" ? "failed" : "error",
    kind: change === undefined ? row.verdict : (row.change ?? ""),
    message: change?.details.join("; ") ?? reason,
    details: [
      ...(change === undefined ? [] : formatCause(change)),
      ...details,
      ...(row.sameFailureAs === undefined ? [] : [`The same failure is explained for "${row.sameFailureAs}".`]),
      ...(run === undefined ? [] : [`replay ${run.command}`]),
    ],
    ...(place !== undefined && { place, otherPlaces }),
    isRepeat: change?.isRepeat === true,
  };
}
