// The clocks, errors and log that all programs on native/core have in common.
import type { Request } from "./channel.ts";

/** The monotonic clock at a boot. Servers subtract intervals from it, and expect no negative result. */
export const BOOT_US = 1_000_000_000_000;
/** The errors of a connection, by their names in Node.js. */
export const ERRNO: Readonly<Record<string, number>> = {
  ECONNRESET: 104,
  ETIMEDOUT: 110,
  ECONNREFUSED: 111,
  EHOSTUNREACH: 113,
};
/** `1` prints the logs of servers, and `calls` also their system calls. */
export const LOG_LEVEL = process.env["FAULTLINE_SERVER_LOG"] ?? "";

/** Starts a process from the fork server. `cpuLimitMs` limits the CPU time of each of its turns. */
export function createForkRequest(seeds: readonly [number, number], cpuLimitMs: number, hostName = ""): Request {
  const limitMs = Math.min(Math.ceil(cpuLimitMs), 0xffff_ffff);
  return { type: "fork", a: limitMs, x: BigInt(seeds[0]), y: BigInt(seeds[1]), bytes: hostName };
}

export function decodeLog(bytes: string): string {
  return Buffer.from(bytes, "latin1").toString("utf8");
}

/** Rounds up, so that the deadline has passed at that time. */
export function toMicros(ns: bigint): number {
  return ns >= 1n << 62n ? Infinity : Number((ns + 999n) / 1_000n);
}

/** Prints a part of a server's log, for `FAULTLINE_SERVER_LOG`. */
export function printLog(node: string, bytes: string): void {
  process.stderr.write(Buffer.from(`${node} ${bytes}`, "latin1"));
}
