import { openSync, readSync } from "node:fs";
import { sandbox } from "./sandbox.ts";

/** Captured before the patches are installed. */
const open = openSync;
const read = readSync;
export const realTimeMs = performance.now.bind(performance);
const processUsage = process.cpuUsage.bind(process);
const threadUsage = (process as { threadCpuUsage?: () => NodeJS.CpuUsage }).threadCpuUsage?.bind(process);

/**
 * CPU time of this thread so far, ms. The process's CPU time includes compiler, garbage collector and workers, so a
 * starved thread would look busy. It is only the fallback for older Node.js outside Linux.
 */
export function threadTimeMs(): number {
  return sandbox.cached(selectMeter)() + sandbox.childCpuMs;
}

function selectMeter(): () => number {
  return threadUsage === undefined ? (linuxMeter() ?? createMeter(processUsage)) : createMeter(threadUsage);
}

function createMeter(usage: () => NodeJS.CpuUsage): () => number {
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
