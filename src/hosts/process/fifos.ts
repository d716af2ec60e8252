// Named pipes, because Node.js can read and write only those without its event loop.
import { execFileSync } from "node:child_process";
import { closeSync, openSync } from "node:fs";

export function createFifos(paths: readonly string[]): void {
  execFileSync("mkfifo", paths, { env: { PATH: `${process.env["PATH"] ?? ""}:/usr/bin:/bin` } });
}

/** Opens a FIFO without waiting for its other end. */
export function openEnd(path: string, flags: "r" | "w" | "r+"): number {
  const both = openSync(path, "r+");
  if (flags === "r+") return both;
  const end = openSync(path, flags);
  closeSync(both);
  return end;
}
