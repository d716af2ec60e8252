import { readdirSync } from "node:fs";
import { resolve } from "node:path";

/** The released versions. Each has a folder here with what it stored, and with programs that were written against it. */
export const RELEASES = readdirSync(import.meta.dirname)
  .filter((name) => /^\d+\.\d+\.\d+$/.test(name))
  .sort((a, b) => a.localeCompare(b, "en", { numeric: true }));

/** The releases from this version on. */
export function releasesSince(version: string): string[] {
  return RELEASES.slice(RELEASES.indexOf(version));
}

/** The built checkout on which the live tests of released programs run: this one, or the one that CHECKOUT names. */
export const CHECKOUT = resolve(process.env["CHECKOUT"] ?? ".");
