import { readFileSync } from "node:fs";

/** USER_HZ, the unit of the times in /proc. */
const TICKS_PER_SECOND = 100;

/** The CPU seconds of this process. On Linux they include those of the children that have ended. */
export function readCpuSeconds() {
  const { user, system } = process.cpuUsage();
  const own = (user + system) / 1e6;
  if (process.platform !== "linux") return own;
  // proc_pid_stat(5): the name in parentheses is field 2, and `cutime` and `cstime` are fields 16 and 17.
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1).split(" ");
  return own + (Number(fields[13]) + Number(fields[14])) / TICKS_PER_SECOND;
}
