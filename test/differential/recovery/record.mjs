// Renews linux.json with the times of this machine's TCP. It needs root, python3 and iproute2, and takes about ten minutes.
//
//   node test/differential/recovery/record.mjs > test/differential/recovery/linux.json
//
// Further arguments choose another seed for the patterns, and another congestion control than the default of this kernel.
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { release } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { drawPatterns } from "./patterns.ts";

/** A median jumps if half of the connections retransmit just before a cut ends. So each pattern gets the middle one of three runs. */
const RUNS = 3;
const usual = readFileSync("/proc/sys/net/ipv4/tcp_congestion_control", "utf8").trim();
const [seed = "1", congestionControl = usual] = process.argv.slice(2);

async function measure(outages) {
  const relay = [join(import.meta.dirname, "relay.py"), process.execPath, congestionControl, JSON.stringify(outages)];
  // On a busy machine, only a real-time priority keeps the round trips short.
  const { stdout } = await promisify(execFile)("chrt", ["--rr", "1", "unshare", "--net", "python3", ...relay]);
  return JSON.parse(stdout);
}

const patterns = [];
for (const outages of drawPatterns(Number(seed))) {
  const runs = await Promise.all(Array.from({ length: RUNS }, () => measure(outages)));
  patterns.push({ outages, styles: runs.toSorted((a, b) => a.all.recoveryMs - b.all.recoveryMs)[RUNS >> 1] });
}
console.log(JSON.stringify({ kernel: release().split("-")[0], congestionControl, patterns }, undefined, 2));
