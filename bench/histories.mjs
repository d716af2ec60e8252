// Measures `faultline check` on list-append histories of two sizes: node bench/histories.mjs [TRANSACTIONS]
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { writeHistory } from "./list-append-history.mjs";

const CLI = fileURLToPath(new URL("../dist/cli/main.js", import.meta.url));
const PRINT_USAGE = `data:text/javascript,process.on("exit", () => console.error(JSON.stringify(process.resourceUsage())))`;
const CASES = [
  { store: "serializable", level: "serializable", exitCode: 0 },
  { store: "serializable", level: "strict-serializable", exitCode: 0 },
  { store: "snapshot-isolation", level: "snapshot-isolation", exitCode: 0 },
  { store: "snapshot-isolation", level: "serializable", exitCode: 1 },
];

/** The processor time of all threads, and the peak of the resident memory. As on one core, the collector has no helpers. */
function measure(path, { level, exitCode }) {
  const args = ["--single-threaded-gc", "--import", PRINT_USAGE, CLI, "check", path, "--level", level, "--no-report"];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  if (status !== exitCode) throw new Error(`check exited with ${status}, and not ${exitCode}:\n${stdout}${stderr}`);
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(stderr);
  return { seconds: (userCPUTime + systemCPUTime) / 1e6, megabytes: Math.round(maxRSS / 1_000) };
}

const large = Number(process.argv[2] ?? 1_000_000);
const folder = mkdtempSync(join(tmpdir(), "faultline-histories-"));
try {
  for (const store of new Set(CASES.map((one) => one.store))) {
    const [smallPath, largePath] = [large / 10, large].map((transactions) => {
      const path = join(folder, `${transactions}.edn`);
      writeHistory({ path, transactions, store });
      return path;
    });
    console.log(`${store} store: ${large} transactions in ${Math.round(statSync(largePath).size / 1e6)} MB`);
    for (const one of CASES.filter((each) => each.store === store)) {
      const tenth = measure(smallPath, one);
      const { seconds, megabytes } = measure(largePath, one);
      const ratio = (seconds / tenth.seconds).toFixed(1);
      console.log(`  --level ${one.level}: ${seconds.toFixed(1)} s, ${megabytes} MB, ${ratio} times a tenth of it`);
    }
  }
} finally {
  rmSync(folder, { recursive: true });
}
