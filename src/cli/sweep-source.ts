import type { CarriedPlan } from "../integrations/bullmq/sweep-order.ts";
import { hashScenario, type SweepPlan, type SweptScenario } from "../search/sweep/plan.ts";
import type { SweepSource } from "../search/sweep/run-batch.ts";
import { describeSoftware } from "../lab/catalog/lookups.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import { loadFile, runUsedFiles, withStrict } from "./scenario-files.ts";
import { findCatalog } from "../lab/catalog/catalog.ts";

/**
 * Loads what a plan names, in the process that is to run it: from its files, or, where the plan carries them, without any.
 *
 * @throws {Error} when a scenario is not here, or it or its software is not what it was where the sweep began.
 */
export async function sweepSource(plan: SweepPlan | CarriedPlan): Promise<SweepSource> {
  const scenarios: LoadedScenario[] = [];
  for (const [i, swept] of plan.scenarios.entries()) {
    const carried = "carried" in plan ? (plan.carried[i] ?? null) : null;
    const loaded = carried === null ? await fromFile(swept) : await unpacked(swept, carried);
    const software = await describeSoftware(loaded.scenario);
    if (swept.software !== undefined && software !== swept.software)
      throw new Error(`The sweep of ${swept.path} was started with ${swept.software}; this machine has ${software}.`);
    scenarios.push(loaded);
  }
  return { plan, scenarios };
}

async function fromFile({ path, name, hash, checks, strict }: SweptScenario): Promise<LoadedScenario> {
  const written = (await loadFile(path, checks)).find(({ scenario }) => scenario.name === name);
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
