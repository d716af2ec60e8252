// The search for an installed server. Nothing is downloaded, and a running server is never used.
import type { SpawnSyncReturns } from "node:child_process";
import { delimiter, resolve } from "node:path";

/**
 * The folders in which to look, best first.
 *
 * @param named  The folder from the scenario or from a variable, or the empty string. It is then the only one.
 * @param usual  Further folders, after those of PATH.
 */
export function* listSearchFolders(named: string, usual: Iterable<string>): Generator<string> {
  if (named !== "") {
    yield* ["", "bin", "sbin"].map((below) => resolve(named, below));
    return;
  }
  yield* (process.env["PATH"] ?? "").split(delimiter).filter((folder) => folder !== "");
  yield* usual;
}

export function describeFailure({ error, stderr }: SpawnSyncReturns<string>): string {
  return error?.message ?? stderr.trim().slice(-600);
}
