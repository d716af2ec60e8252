import type { CarriedPlan } from "../integrations/bullmq/sweep-order.ts";
import { hashScenario, type SweepPlan, type SweptScenario } from "../search/sweep/plan.ts";
import type { SweepSource } from "../search/sweep/run-batch.ts";
import { describeSoftware } from "../lab/pack/lookups.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import { loadFile } from "./scenario-files.ts";
import { runUsedFiles, withStrict } from "../runner/files/load-file.ts";
import { findCatalog } from "../catalog/catalog.ts";
import { findByName } from "../plans/matrix-variants.ts";

/**
 * Loads what a plan names, in the process that is to run it: from its files, or, where the plan carries them, without any.
 *
 * @throws {Error} when a scenario is not here, or it or its software is not what it was where the sweep began.
 */
export async function sweepSource(plan: SweepPlan | CarriedPlan): Promise<SweepSource> {
  const scenarios: LoadedScenario[] = [];
  const files = new Map<string, Promise<LoadedScenario[]>>();
  const load = ({ path, checks }: SweptScenario): Promise<LoadedScenario[]> =>
    files.getOrInsertComputed(JSON.stringify([path, checks]), () => loadFile(path, checks));
  for (const [i, swept] of plan.scenarios.entries()) {
    const carried = "carried" in plan ? (plan.carried[i] ?? null) : null;
    const loaded = carried === null ? fromFile(swept, await load(swept)) : await unpacked(swept, carried);
    const software = await describeSoftware(loaded.scenario);
    if (swept.software !== undefined && software !== swept.software)
      throw new Error(`The sweep of ${swept.path} was started with ${swept.software}; this machine has ${software}.`);
    scenarios.push(swept.variant === undefined ? loaded : { ...loaded, variant: swept.variant });
  }
  return { plan, scenarios };
}

function fromFile({ path, name, hash, strict }: SweptScenario, inFile: readonly LoadedScenario[]): LoadedScenario {
  const written = findByName(inFile, name);
  if (written === undefined) throw new Error(`${path} no longer contains the scenario "${name}".`);
  const loaded = withStrict(written, strict);
  if (hashScenario(loaded) !== hash) throw new Error(`${path} has changed since the start of the sweep.`);
  return loaded;
}

async function unpacked(
  { path, hash }: SweptScenario,
  carried: NonNullable<CarriedPlan["carried"][number]>,
): Promise<LoadedScenario> {
  await runUsedFiles(carried.input);
  const { loaded, problems } = checkScenario(carried.input, findCatalog(carried.input));
  if (loaded === undefined) throw new Error(`${path} cannot be read on this machine: ${problems[0]?.message ?? "?"}`);
  const { source } = carried;
  if (hashScenario({ ...loaded, source }) !== hash)
    throw new Error(`${path} differs from the file on the machine that started the sweep.`);
  return { ...loaded, source };
}
