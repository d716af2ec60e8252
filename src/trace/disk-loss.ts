import type { Fields } from "../data/plain.ts";

const VERBS: Readonly<Record<string, string>> = { create: "created", rename: "renamed", remove: "removed" };

/**
 * The step that a program left out, from the fields of a record `disk.lost`: "state.json was renamed, but its folder was not synced".
 *
 * @returns `undefined` for a wipe. The records of SQLite files and of earlier releases may have no words of their own, so those are derived.
 */
export function describeMissingStep({ path, what, torn, missing, needs }: Fields): string | undefined {
  const caveat = needs === "posix" ? " (POSIX permits this loss, but ext4 with its defaults does not)" : "";
  if (typeof missing === "string") return missing + caveat;
  const name = String(path);
  const verb = VERBS[String(what)];
  if (verb !== undefined) return `${name} was ${verb}, but its folder was not synced`;
  if (what !== "bytes") return undefined;
  return torn === true ? `a write to ${name} was torn before it was synced` : `${name} was written, but not synced`;
}
