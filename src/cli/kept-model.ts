// Keeps what the probes, baselines and controls of a scenario have shown in the cache folder, so that a later command need not repeat them.
//
// An entry is found by the digest of the command's first run, which also shows a change that no hash does, such as a new file in a
// folder. It is used only while every file that any of its runs has loaded or read is unchanged.
import { hash } from "node:crypto";
import { existsSync, readFileSync, statSync } from "node:fs";
import { openSealedStore } from "../cache/sealed-store.ts";
import { hashSource, hasSourceHash } from "../data/source-hash.ts";
import type { FirstRun } from "../examine/runs/first-runs.ts";
import { importSharedRuns, watchSharedRuns } from "../examine/runs/run-cache.ts";
import { FILES_OF_ALL_RUNS } from "../lab/run/files-of-run.ts";
import { toolVersion } from "../lab/run/tool-version.ts";
import { COVERAGE_VARIABLE } from "../suite/coverage/coverage.ts";

/** An entry takes from 10 kB to 1 MB, mostly for the names of the packages' files. */
const STORE_BYTES_MAX = 32 * 1_024 * 1_024;

interface Entry {
  /** Hash by absolute path. */
  readonly files: Readonly<Record<string, string>>;
  readonly sharedRuns: string;
}

export function useKeptModel({ loaded: { input, scenario }, files, digest }: FirstRun): void {
  const { FAULTLINE_MODEL_CACHE, [COVERAGE_VARIABLE]: coverage } = process.env;
  // Coverage counts the lines that the probes run. No hash covers the libraries and the data of a Linux program.
  if (FAULTLINE_MODEL_CACHE === "off" || coverage === "on" || scenario.nodes.some(({ command }) => command)) return;
  const store = openSealedStore("models", STORE_BYTES_MAX);
  if (store === undefined || files === undefined) return;

  // Two builds of a checkout have one version.
  const build = [toolVersion(), statSync(import.meta.filename).mtimeMs, process.version];
  const key = hash("sha256", JSON.stringify([build, process.cwd(), input, files, digest]), "buffer");
  const stored = JSON.parse(store.read(key)?.toString() ?? "null") as Entry | null;
  const isCurrent = stored !== null && Object.entries(stored.files).every(([path, own]) => hasSourceHash(path, own));
  if (isCurrent) importSharedRuns(scenario.catalog, stored.sharedRuns);

  watchSharedRuns(scenario.catalog, files, (sharedRuns) => {
    try {
      const entry: Entry = { files: { ...(isCurrent && stored.files), ...hashFilesOfAllRuns() }, sharedRuns };
      store.write(key, Buffer.from(JSON.stringify(entry)));
      store.trim();
    } catch {
      // With a full disk or a removed folder, the next command makes these runs again.
    }
  });
}

function hashFilesOfAllRuns(): Entry["files"] {
  const present = [...FILES_OF_ALL_RUNS].filter(([path]) => existsSync(path));
  return Object.fromEntries(present.map(([path, known]) => [path, known ?? hashSource(readFileSync(path))]));
}
