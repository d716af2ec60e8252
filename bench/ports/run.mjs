// `npm run bench:ports -- [--seconds 10] [--series 5] [MISTAKE …]`: Raft's core on Faultline's ports, beside a hand-written harness.
// Both play the same storms under the same invariants. Each search is a new process, and its start counts. `none` names the correct core.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { parseArgs } from "node:util";

const SIMULATORS = ["harness", "on-ports"];
const MISTAKES = [
  "match-from-length",
  "read-unconfirmed",
  "read-before-noop",
  "vote-counted-twice",
  "late-append-truncates",
  "stale-snapshot",
  "old-vote-counted",
];

const { values, positionals } = parseArgs({
  options: { seconds: { type: "string", default: "10" }, series: { type: "string", default: "5" } },
  allowPositionals: true,
});
const wanted = positionals.length > 0 ? positionals : ["none", ...MISTAKES];
const unknown = wanted.find((name) => name !== "none" && !MISTAKES.includes(name));
assert(unknown === undefined, `Unknown mistake "${unknown}"; expected none, ${MISTAKES.join(", ")}.`);

function search(simulator, mistake, series) {
  const args = [join(import.meta.dirname, "search.mjs"), simulator, String(series), values.seconds];
  return JSON.parse(execFileSync(process.execPath, args, { env: { ...process.env, MISTAKE: mistake } }));
}

function measureSteps() {
  const [harness, onPorts] = SIMULATORS.map((simulator) => {
    const { steps, seconds, failure } = search(simulator, "none", 1);
    assert(failure === undefined, `The correct core fails in ${simulator}: ${failure}`);
    return Math.round(steps / seconds);
  });
  console.log(
    `Steps in a CPU second: harness ${harness}, on ports ${onPorts}; ratio ${(harness / onPorts).toFixed(2)}`,
  );
}

/** The CPU seconds to the first failure in each series, in ascending order. */
function measureMistake(simulator, mistake) {
  const searches = Array.from({ length: Number(values.series) }, (_, i) => search(simulator, mistake, i + 1));
  return searches
    .map(({ seconds, failure }) => (failure === undefined ? Infinity : seconds))
    .sort((a, b) => a - b)
    .map((seconds) => (seconds === Infinity ? "miss" : seconds.toFixed(2)))
    .join(" ");
}

for (const mistake of wanted) {
  if (mistake === "none") measureSteps();
  else console.log(`${mistake}: ${SIMULATORS.map((name) => `${name} ${measureMistake(name, mistake)}`).join("; ")}`);
}
