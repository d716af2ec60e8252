// Runs the live cases of some rules, or of all: node test/hosts/live/try-rules.mjs [RULE...]
import { ruleCases } from "./rule-cases.mjs";
import { buildWithBugs, tryCase } from "./rule-trials.mjs";

const wanted = process.argv.slice(2);
const api = await buildWithBugs();
try {
  for (const ruleCase of ruleCases) {
    if (wanted.length > 0 && !ruleCase.rules.some((rule) => wanted.includes(rule))) continue;
    const problems = await tryCase(ruleCase, api).catch((error) => [error.message]);
    console.log(
      `${problems.length === 0 ? "✓" : "✗"} ${ruleCase.rules.join(", ")}${problems.map((text) => `\n  ${text}`).join("")}`,
    );
    if (problems.length > 0) process.exitCode = 1;
  }
} finally {
  api.remove();
}
