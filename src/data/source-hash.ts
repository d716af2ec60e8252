// The hashes by which a result knows its files. Git for Windows checks text out with CRLF, which must not count as a change.
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";

function withLineEnds(bytes: Buffer, end: string): Buffer {
  return Buffer.from(bytes.toString("latin1").replace(/\r?\n/g, end), "latin1");
}

/** SHA-256 of a file's content with LF as its line end, in hexadecimal. */
export function hashSource(content: Buffer | string): string {
  const bytes = typeof content === "string" ? Buffer.from(content) : content;
  return hash("sha256", bytes.includes("\r\n") ? withLineEnds(bytes, "\n") : bytes);
}

/** True if a file exists and still has a stored hash. Up to version 0.7.0, that was of the bytes as they were checked out. */
export function hasSourceHash(path: string, stored: string | undefined): boolean {
  try {
    const bytes = readFileSync(path);
    return (
      hashSource(bytes) === stored ||
      hash("sha256", bytes) === stored ||
      hash("sha256", withLineEnds(bytes, "\r\n")) === stored
    );
  } catch {
    return false;
  }
}

/** Names a line of code wherever it moves. A formatter may change white space, quotes and semicolons. */
export function hashLine(text: string): string {
  return hash("sha256", text.replace(/[\s;'"`]/g, "")).slice(0, 8);
}
