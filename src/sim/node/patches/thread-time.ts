import { openSync, readSync } from "node:fs";

/** Taken before they are trapped. */
const [open, read] = [openSync, readSync];
const processUsage = process.cpuUsage.bind(process);
const threadUsage = (process as { threadCpuUsage?: () => NodeJS.CpuUsage }).threadCpuUsage?.bind(process);

let meter: (() => number) | undefined;

/**
 * Processor time of this thread so far, ms. That of the process would also count the compiler, the garbage collector
 * and worker threads, so a thread that stood still would look busy. It is used only where nothing better exists: on
 * an older Node outside Linux.
 */
export function threadTimeMs(): number {
  meter ??= threadUsage === undefined ? (linuxMeter() ?? meterOf(processUsage)) : meterOf(threadUsage);
  return meter();
}

function meterOf(usage: () => NodeJS.CpuUsage): () => number {
  return () => {
    const { user, system } = usage();
    return (user + system) / 1_000;
  };
}

/** The first field of `schedstat` is in ns. A kernel that keeps no statistics has no such file, or zeros in it. */
function linuxMeter(): (() => number) | undefined {
  try {
    const file = open("/proc/thread-self/schedstat", "r");
    const bytes = Buffer.alloc(64);
    const readMs = (): number => parseInt(bytes.toString("latin1", 0, read(file, bytes, 0, bytes.length, 0)), 10) / 1e6;
    return readMs() > 0 ? readMs : undefined;
  } catch {
    return undefined;
  }
}
