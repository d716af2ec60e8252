import { createHash } from "node:crypto";

/** The hash of a script as Redis shows it. Each character of the input is one byte. */
export function sha1(bytes: string): string {
  return createHash("sha1").update(bytes, "latin1").digest("hex");
}

/** The hash of a password as Redis shows it. Each character of the input is one byte. */
export function sha256(bytes: string): string {
  return createHash("sha256").update(bytes, "latin1").digest("hex");
}
