// `node .ci/tests.mjs PHASE REPORT FOLDER TIMES`: reads Vitest's JSON report and prints "PASSED FAILED". It appends the seconds of each test file
// to TIMES. In FOLDER, it appends each failure to `failures`, each test that passed only at a retry to `flaky`, and each file's skips to `skipped`.
import { appendFileSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";

const [phase, reportFile, folder, timesFile] = process.argv.slice(2);
const [failuresFile, flakyFile, skippedFile] = ["failures", "flaky", "skipped"].map((name) => join(folder, name));
/** Vitest reports the tests that its filter of tags left to another phase as skipped. */
const isOfPhase = ({ tags = [] }) => tags.includes("release") === ["searches", "live-runs"].includes(phase);
const { testResults, numPassedTests } = JSON.parse(readFileSync(reportFile, "utf8"));
let failed = 0;
for (const { name, status, message, assertionResults, startTime, endTime } of testResults) {
  const file = relative(".", name);
  const describe = ({ fullName, failureMessages }) => {
    const text = (failureMessages ?? []).join("\n").slice(0, 1_500);
    return `${file} > ${fullName}\n  ${text.replaceAll("\n", "\n  ")}\n`;
  };
  const failures = assertionResults.filter((test) => test.status === "failed").map(describe);
  // Vitest keeps the errors of earlier attempts on a test that passed in the end.
  const flaky = assertionResults.filter((test) => test.status === "passed" && test.failureMessages?.length > 0);
  appendFileSync(flakyFile, flaky.map(describe).join(""));
  const skipped = assertionResults.filter(
    (test) => test.status !== "passed" && test.status !== "failed" && isOfPhase(test),
  );
  if (skipped.length > 0) appendFileSync(skippedFile, `${skipped.length}\t${file}\n`);
  if (status === "failed" && failures.length === 0) failures.push(`${file}: ${message}\n`);
  failed += failures.length;
  appendFileSync(failuresFile, failures.join(""));
  appendFileSync(timesFile, `${((endTime - startTime) / 1_000).toFixed(1)}\t${file}\n`);
}
console.log(numPassedTests, failed);
