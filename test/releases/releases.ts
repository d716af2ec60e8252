import { readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { RedisLock } from "../../src/components/lock/index.ts";

/** The released versions. Each has a folder here with what it stored, and with the programs that this data needs. */
export const RELEASES = readdirSync(import.meta.dirname)
  .filter((name) => /^\d+\.\d+\.\d+$/.test(name))
  .sort((a, b) => a.localeCompare(b, "en", { numeric: true }));

/** The releases from this version on. */
export function releasesSince(version: string): string[] {
  return RELEASES.slice(RELEASES.indexOf(version));
}

/** The built checkout on which the live tests of released programs run: this one, or the one that CHECKOUT names. */
export const CHECKOUT = resolve(process.env["CHECKOUT"] ?? ".");

/** Imports the `RedisLock` of a module, whose path is given in parts. */
export async function loadLock(...path: string[]): Promise<typeof RedisLock> {
  return ((await import(pathToFileURL(join(...path)).href)) as { RedisLock: typeof RedisLock }).RedisLock;
}

/** The `RedisLock` of a release, as `bundle-lock.mjs` has stored it. */
export function loadReleasedLock(version: string): Promise<typeof RedisLock> {
  return loadLock(import.meta.dirname, version, "redis-lock.mjs");
}
