// In a worker of `run --base`: does one job of a suite on another version of the project.
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { withStrict } from "../runner/files/load-file.ts";
import { createLocalJobs } from "../suite/suite-jobs.ts";
import { loadFile } from "./scenario-files.ts";
import type { SentJob } from "./suite-workers.ts";

export interface VersionJob extends Omit<SentJob, "scenario"> {
  readonly origin: Partial<LoadedScenario["source"]> & {
    /** The working directory of the version, at which `path` starts. */
    readonly folder: string;
    readonly path: string;
    readonly name: string;
  };
}

/** A problem continues the name of the version. */
export type VersionAnswer = { readonly answer: unknown } | { readonly problem: string };

const scenarios = new Map<string, LoadedScenario>();

export async function doVersionJob({ origin, type, job }: VersionJob, signal: AbortSignal): Promise<VersionAnswer> {
  const home = process.cwd();
  if (!existsSync(join(origin.folder, origin.path))) return { problem: `has no file ${origin.path}` };
  process.chdir(origin.folder);
  try {
    return { answer: await createLocalJobs(await load(origin), signal)(type, job) };
  } catch (error) {
    const [reason = ""] = (error instanceof Error ? error.message : String(error)).split("\n");
    return { problem: `cannot run: ${reason}` };
  } finally {
    // Windows cannot rename the working directory of a process.
    process.chdir(home);
  }
}

async function load(origin: VersionJob["origin"]): Promise<LoadedScenario> {
  const key = JSON.stringify(origin);
  const known = scenarios.get(key);
  if (known !== undefined) return known;
  const all = await loadFile(origin.path, origin.checks);
  const found = all.length === 1 ? all[0] : all.find(({ scenario }) => scenario.name === origin.name);
  if (found === undefined) throw new Error(`${origin.path} has no scenario "${origin.name}".`);
  // Further runs are cached by catalog and by the hashes of loaded code, but two versions may differ only in a migration.
  const scenario = { ...found.scenario, catalog: { ...found.scenario.catalog } };
  const loaded = withStrict({ ...found, scenario }, origin.strict);
  scenarios.set(key, loaded);
  return loaded;
}
