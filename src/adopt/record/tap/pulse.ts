// Shows `record` whether a process still works. Many test commands never end, because of a watcher or an open connection.
import { performance } from "node:perf_hooks";
import { isMainThread } from "node:worker_threads";
import { PULSE_MS } from "../events.ts";
import { beforeCall, touch } from "./log.ts";

/** The share of its time above which a process counts as working. Watchers and pollers stay below it. */
const BUSY_SHARE = 0.1;

const exit = process.exit.bind(process);

export function startPulse(): void {
  if (!isMainThread) return;
  const { pid } = process;
  const readUsage = process.cpuUsage.bind(process);
  const eventLoopUtilization = performance.eventLoopUtilization.bind(performance);
  let usage = readUsage();
  let loop = eventLoopUtilization();
  touch(`${pid}`);
  touch("busy");
  setInterval(() => {
    // The processor time includes other threads, and the event loop's share holds on a crowded machine too.
    const { user, system } = readUsage(usage);
    if (Math.max((user + system) / 1_000 / PULSE_MS, eventLoopUtilization(loop).utilization) > BUSY_SHARE)
      touch("busy");
    usage = readUsage();
    loop = eventLoopUtilization();
    touch(`${pid}`);
  }, PULSE_MS).unref();
}

/** Jest warns when only open handles keep it alive. It then ends as with `--forceExit`, and with its own exit code. */
export function endFinishedJest(): void {
  const later = setImmediate;
  beforeCall(console, "warn", (_, text) => {
    if (typeof text === "string" && text.includes("Jest did not exit")) later(() => exit());
  });
}
