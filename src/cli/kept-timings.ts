// The worst timing of each row of a table, and its runs without faults, in the cache folder. `run --seed` then need not plan that table.
//
// An entry is found by the scenario and its accepted results, and is used only while the files of its programs are unchanged. Hashes do
// not cover all that a program reads, so its replay must also end with the same digest. Otherwise the table is planned as without it.
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { openSealedStore } from "../cache/sealed-store.ts";
import { forgetRuns, importSharedRuns } from "../examine/runs/run-cache.ts";
import { hashSource, hasSourceHash } from "../data/source-hash.ts";
import { parseControlSeed } from "../history/promises/control-seeds.ts";
import { toolVersion } from "../lab/run/tool-version.ts";
import { findAcceptedPath } from "../lab/scenario/accepted-path.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import { describeTiming, readLimits, type PlayedTiming, type ResolvedTiming } from "../suite/suite-jobs.ts";
import { shortenSeed } from "../suite/incidents/timings.ts";
import type { SuiteRun } from "../suite/suite-run.ts";

/** An entry takes a few kB. */
const STORE_BYTES_MAX = 4 * 1_024 * 1_024;
/** In place of a seed, for what the runs without faults have shown. */
const SHARED_RUNS = "shared runs";

type Entry = Pick<ResolvedTiming, "seed" | "row" | "doubt"> & Pick<PlayedTiming, "written" | "identity">;

export function keepWorstTimings({ loaded, chosen, sharedRuns }: SuiteRun): void {
  const store = openSealedStore("timings", STORE_BYTES_MAX);
  if (store === undefined) return;
  try {
    const createKey = createKeys(loaded);
    const limits = readLimits(loaded);
    if (sharedRuns !== undefined) store.write(createKey(SHARED_RUNS), Buffer.from(sharedRuns));
    for (const run of chosen) {
      const { worst } = run.judge();
      const played = run.played.find(({ outcome }) => outcome.seed === worst?.seed);
      if (played === undefined) continue;
      const { outcome, written, identity } = played;
      const isControl = parseControlSeed(outcome.seed) !== undefined;
      const entry: Entry = {
        seed: outcome.seed,
        written,
        identity,
        ...(!isControl && describeTiming(run.planned, outcome, limits)),
      };
      store.write(createKey(outcome.seed), Buffer.from(JSON.stringify(entry)));
    }
    store.trim();
  } catch {
    // With a full disk or a removed folder, a replay plans the table.
  }
}

export function findKeptTiming(loaded: LoadedScenario, seed: string): ResolvedTiming | undefined {
  const { catalog } = loaded.scenario;
  const store = openSealedStore("timings", STORE_BYTES_MAX);
  const createKey = createKeys(loaded);
  const text = store?.read(createKey(seed))?.toString();
  if (text === undefined) return undefined;
  const { written, identity, ...judged } = JSON.parse(text) as Entry;
  if (seed !== judged.seed && seed !== shortenSeed(judged.seed)) return undefined;
  if (Object.entries(identity.files ?? {}).some(([path, hash]) => !hasSourceHash(path, hash))) return undefined;
  const checked = checkScenario(written, catalog).loaded;
  if (checked === undefined) return undefined;
  const sharedRuns = store?.read(createKey(SHARED_RUNS));
  if (sharedRuns !== undefined) importSharedRuns(catalog, sharedRuns.toString());
  return {
    ...judged,
    loaded: { ...checked, ...(loaded.source && { source: loaded.source }) },
    confirm({ digest, outcome }) {
      const isSame = digest === identity.digest && outcome === identity.outcome;
      if (!isSame) forgetRuns(catalog);
      return isSame;
    },
  };
}

/** The key also encrypts the entry, which has the secrets of its scenario. Both forms of a seed have the same key. */
function createKeys(loaded: LoadedScenario): (seed: string) => Buffer {
  const path = findAcceptedPath(loaded);
  const accepted = path !== undefined && existsSync(path) ? hashSource(readFileSync(path)) : undefined;
  const table = JSON.stringify([toolVersion(), process.version, process.cwd(), loaded.input, loaded.source, accepted]);
  return (seed) =>
    createHash("sha256")
      .update(`${shortenSeed(seed)} ${table}`)
      .digest();
}
