// `npm run bench:growth`: how the CPU time of a table grows with its own rows, and with the call sites of a service.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { listOwnRows, writeScenario, writeWorker } from "./cluster/scenarios.mjs";
import { openCommand } from "./loads.mjs";

const root = join(import.meta.dirname, "..");

/** The calls that the bank has got in the only timing of a table. */
function countCalls(folder, file) {
  const args = ["run", file, "--seed", "incident.each-call-to-bank-fails-once.1", "--no-report"];
  const { stdout } = spawnSync(process.execPath, [join(root, "dist/cli/start.js"), ...args], { cwd: folder });
  return Number(/bank POST \/rates +([\d,]+)/.exec(stdout)[1].replaceAll(",", ""));
}

function measureTable(worker) {
  const { folder, measure, close } = openCommand(root);
  const file = writeScenario(folder, writeWorker(folder, worker));
  const seconds = measure(["run", file, "--workers", "1"]).cpuMs / 1_000;
  const calls = worker.sites > 1 ? countCalls(folder, file) : undefined;
  close();
  return { seconds, calls };
}

function formatGrowth(from, to, digits) {
  return `${from.toFixed(digits)} → ${to.toFixed(digits)} (× ${(to / from).toFixed(1)})`;
}

const rows = [30, 300].map((count) => measureTable({ sites: 1, incidents: listOwnRows(count) }));
console.log(`30 → 300 rows: CPU seconds ${formatGrowth(rows[0].seconds, rows[1].seconds, 1)}`);
const [few, many] = [5, 50].map((sites) =>
  measureTable({ sites, incidents: { only: ["each call to bank fails once"] } }),
);
console.log(
  `5 → 50 call sites: CPU seconds ${formatGrowth(few.seconds, many.seconds, 1)}, calls ${formatGrowth(few.calls, many.calls, 0)}`,
);
