// `node .ci/tests.mjs PHASE REPORT WORK KEPT`: reads Vitest's JSON report and prints "PASSED FAILED".
//
// In the folder WORK, it appends each failure to `failures` and its file to `failed-files`, each test that passed only at a retry to `flaky`,
// and each file's skips to `skipped`. In KEPT, it appends the seconds of each file to `files.tsv`, and keeps the list `flaky` from run to run.
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";

const [phase, reportFile, work, kept] = process.argv.slice(2);
const append = (name, text) => appendFileSync(join(work, name), text);
/** Vitest reports the tests that its filter of tags left to another phase as skipped. */
const isOfPhase = ({ tags = [] }) =>
  phase === "oldest" || tags.includes("release") === ["searches", "live-runs"].includes(phase);

const flakyFile = join(kept, "flaky");
const flakyBefore = new Set(existsSync(flakyFile) ? readFileSync(flakyFile, "utf8").split("\n").filter(Boolean) : []);

const { testResults, numPassedTests } = JSON.parse(readFileSync(reportFile, "utf8"));
let passed = numPassedTests;
let failed = 0;
for (const { name, status, message, assertionResults, startTime, endTime } of testResults) {
  const file = relative(".", name);
  const titleOf = ({ fullName }) => `${file} > ${fullName.replaceAll("\n", " ")}`;
  const describe = (test) => {
    const text = (test.failureMessages ?? []).join("\n").slice(0, 1_500);
    return `${titleOf(test)}\n  ${text.replaceAll("\n", "\n  ")}\n`;
  };
  const failures = assertionResults.filter((test) => test.status === "failed").map(describe);
  if (status === "failed" && failures.length === 0) failures.push(`${file}: ${message}\n`);

  // Vitest keeps the errors of earlier attempts on a test that passed in the end.
  for (const test of assertionResults.filter((one) => one.status === "passed" && one.failureMessages?.length > 0)) {
    // The second time is a failure. It clears the entry, so a fixed test starts afresh.
    if (flakyBefore.delete(titleOf(test))) {
      failures.push(`Needed a retry in an earlier run too: ${describe(test)}`);
      passed--;
    } else {
      flakyBefore.add(titleOf(test));
      append("flaky", describe(test));
    }
  }

  const skipped = assertionResults.filter(
    (test) => test.status !== "passed" && test.status !== "failed" && isOfPhase(test),
  );
  if (skipped.length > 0) append("skipped", `${skipped.length}\t${file}\n`);
  if (failures.length > 0) append("failed-files", `${file}\n`);
  failed += failures.length;
  append("failures", failures.join(""));
  appendFileSync(join(kept, "files.tsv"), `${((endTime - startTime) / 1_000).toFixed(1)}\t${file}\n`);
}
writeFileSync(flakyFile, [...flakyBefore].map((title) => `${title}\n`).join(""));
console.log(passed, failed);
