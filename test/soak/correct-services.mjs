// Searches a correct service on each real server, so every finding is a fault of Faultline.
// `node test/soak/correct-services.mjs [--runs 200] [--batch 25] [--first 1] [--workers 1] [NAME...]`
//
// The scenarios in `servers` take turns with a batch of seeds each, so that an early end leaves a result for all of them. The script
// fails if a run is a finding, or if more than 2 % of a scenario's runs are not decided.
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";

const UNDECIDED_SHARE_MAX = 0.02;
const CLI = join(import.meta.dirname, "../../dist/cli/main.js");
const FOLDER = join(import.meta.dirname, "servers");

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    runs: { type: "string", default: "200" },
    batch: { type: "string", default: "25" },
    first: { type: "string", default: "1" },
    workers: { type: "string", default: "1" },
  },
});
const all = readdirSync(FOLDER).flatMap((file) => /^(.*)\.yaml$/.exec(file)?.[1] ?? []);
const tallies = (positionals.length > 0 ? positionals : all).map((name) => ({
  name,
  runs: 0,
  findings: 0,
  undecided: 0,
}));

const end = Number(values.first) + Number(values.runs);
for (let first = Number(values.first); first < end; first += Number(values.batch)) {
  const last = Math.min(first + Number(values.batch), end) - 1;
  for (const tally of tallies) explore(tally, `${first}..${last}`);
}
console.table(tallies);
if (tallies.some(({ runs, findings, undecided }) => findings > 0 || undecided > runs * UNDECIDED_SHARE_MAX))
  process.exitCode = 1;

function explore(tally, seeds) {
  const flags = ["--seeds", seeds, "--workers", values.workers, "--shrink-for", "1s", "--no-report", "--json"];
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [CLI, "explore", join(FOLDER, `${tally.name}.yaml`), ...flags],
    { encoding: "utf8", maxBuffer: 1 << 28 },
  );
  const counts = stdout === "" ? undefined : JSON.parse(stdout).tallies?.[0];
  if (counts === undefined) throw new Error(`${tally.name} could not be searched:\n${stderr}`);
  const { holds = 0, violated = 0 } = counts.outcomes;
  tally.runs += counts.runs;
  tally.findings += violated;
  tally.undecided += counts.runs - holds - violated;
  console.log(`${tally.name}: ${tally.runs} runs, ${tally.findings} findings, ${tally.undecided} undecided`);
  if (status !== 0 || holds < counts.runs) console.log(stderr);
}
