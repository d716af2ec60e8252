// Measures a whole `faultline explore` with its shrinking, on the small clusters of this folder.
//
//   node test/clusters/whole-search.mjs [NAME or FILE …]   the CPU seconds of each search, and the faults of its findings
//
//   --base FOLDER   also measures that built checkout, and compares      --only-base   measures only that one
//   --runs N        the runs of a search; default: as `explore` chooses
//
// Each search is noted in .soak/whole-searches.jsonl, and not repeated. After a change, delete the lines of this checkout.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { parse } from "yaml";
import { readProcessorSeconds } from "../../bench/tree-seconds.mjs";

const FOLDER = dirname(fileURLToPath(import.meta.url));
const ROOT = resolve(FOLDER, "../..");
const JOURNAL = join(ROOT, ".soak/whole-searches.jsonl");
const SAMPLE_MS = 250;

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: { base: { type: "string" }, "only-base": { type: "boolean" }, runs: { type: "string" } },
});

const names = positionals.length > 0 ? positionals : readdirSync(FOLDER).filter((file) => file.endsWith(".yaml"));
const files = names.map((name) => (existsSync(name) ? resolve(name) : join(FOLDER, `${basename(name, ".yaml")}.yaml`)));
const checkouts = [...(flags["only-base"] ? [] : [ROOT]), ...(flags.base === undefined ? [] : [resolve(flags.base)])];
const totals = checkouts.map(() => 0);
for (const file of files)
  for (const [side, checkout] of checkouts.entries())
    totals[side] += (await measure({ checkout, file, runs: flags.runs })).seconds;
if (checkouts.length === 2) {
  const [own, base] = totals;
  console.log(`${own.toFixed(0)} and ${base.toFixed(0)} CPU seconds: a ratio of ${(own / base).toFixed(2)}.`);
}

async function measure(task) {
  const lines = existsSync(JOURNAL) ? readFileSync(JOURNAL, "utf8").split("\n").slice(0, -1) : [];
  const known = lines.map((line) => JSON.parse(line)).find((one) => JSON.stringify(one.task) === JSON.stringify(task));
  const measured = known ?? { task, ...(await search(task)) };
  mkdirSync(dirname(JOURNAL), { recursive: true });
  if (known === undefined) appendFileSync(JOURNAL, `${JSON.stringify(measured)}\n`);
  const findings = measured.findings.map(({ fingerprint, faults }) => `${fingerprint} [${faults.join(", ")}]`);
  const side = task.checkout === ROOT ? "this" : "base";
  const seconds = `${measured.seconds.toFixed(0)} s`.padStart(6);
  console.log(`${basename(task.file, ".yaml").padEnd(18)} ${side} ${seconds}  ${findings.join("  ") || "no finding"}`);
  return measured;
}

async function search({ checkout, file, runs }) {
  const cwd = mkdtempSync(join(tmpdir(), "faultline-search-"));
  const command = [join(checkout, "dist/cli/main.js"), "explore", file, "--workers", "1"];
  const child = spawn(process.execPath, [...command, ...(runs ? ["--runs", runs] : [])], { cwd });
  // Nobody waits for the processes that host nodes with a `command`, so their time can only be read while they run.
  let seconds = 0;
  const sampler = setInterval(() => (seconds = Math.max(seconds, readProcessorSeconds(child.pid))), SAMPLE_MS);
  const [[status], stdout, stderr] = await Promise.all([once(child, "exit"), text(child.stdout), text(child.stderr)]);
  clearInterval(sampler);
  if (status !== 0 && status !== 1) throw new Error(`The search of ${file} ended with ${status}.\n${stdout}${stderr}`);
  const findings = [...stdout.matchAll(/^ {2}scenario (.*)$/gm)].map(([, path]) => {
    const { found, faults = [] } = parse(readFileSync(join(cwd, path), "utf8"));
    return { fingerprint: found.fingerprint, faults: faults.map(({ kind }) => kind), needs: found.needs ?? [] };
  });
  rmSync(cwd, { recursive: true });
  return { seconds, findings, stdout };
}
