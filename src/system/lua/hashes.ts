// The hashes that Redis shows, in hexadecimal. Each character of the input is one byte.

import { createHash } from "node:crypto";

/** Of a script. */
export function sha1(bytes: string): string {
  return createHash("sha1").update(bytes, "latin1").digest("hex");
}

/** Of a password. */
export function sha256(bytes: string): string {
  return createHash("sha256").update(bytes, "latin1").digest("hex");
}
