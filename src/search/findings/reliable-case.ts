// Chooses the form in which a finding is kept, and the number of seeds that `corpus` runs it with.
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import { countSeedsNeeded, estimateChance, listNewSeeds, measureRecurrence, type Recurrence } from "./recurrence.ts";
import type { FindingOrigin } from "./shrunk-file.ts";
import { listLongerVariants, listRepeatedVariants, listRoleVariants, type Variant } from "./variants.ts";

/** The seeds of one measurement, at most. */
const SEEDS_MEASURED = 20;
/** After so many seeds, a measurement ends if all of them failed, or if a variant is no better than the best one. */
const SEEDS_FIRST = 8;
/** No variant is tried for a case that fails with this chance. */
const CHANCE_RELIABLE = 0.7;
/** A variant is larger, so its chance must be higher by this much. */
const GAIN_MIN = 0.1;
/** One measurement may use this share of the time that is left. */
const TIME_SHARE = 1 / 3;
/** The bounds on the seeds that `corpus` runs. Between them, it gets as much time as the measurement had. */
const CORPUS_SEEDS = { min: 3, max: 100 };

export interface ReliableCaseOptions {
  readonly found: FindingOrigin;
  /** Real time for all runs. */
  readonly limitMs: number;
  /** The finding before it was shrunk. Without it, the case is only measured, and not changed. */
  readonly unshrunk?: ScenarioInput | undefined;
  readonly signal?: AbortSignal;
  /** Called after each run, with the changes that are being tried. */
  readonly onRun?: (sofar: Recurrence, changes: readonly string[]) => void;
}

interface MeasuredCase {
  readonly loaded: LoadedScenario;
  /** How it differs from the shrunk scenario. */
  readonly changes: readonly string[];
  readonly recurrence: Recurrence;
}

export interface ReliableCase extends Omit<MeasuredCase, "loaded"> {
  /** Its `found` has the measurement. */
  readonly input: ScenarioInput;
  /** `5 of 20`. */
  readonly recurs: string;
  readonly newSeeds: number;
  /** Of the shrunk scenario. */
  readonly before: Recurrence;
}

/**
 * Measures a shrunk finding on new seeds. While it fails on too few of them, variants are tried, and each better one is the base of
 * the next. A variant must fail at the finding's own seed too.
 *
 * @returns `undefined` if no run ended in time.
 */
export async function findReliableCase(
  shrunk: LoadedScenario,
  options: ReliableCaseOptions,
): Promise<ReliableCase | undefined> {
  const { found, limitMs, unshrunk, onRun } = options;
  const { fingerprint } = found;
  const endMs = performance.now() + limitMs;
  const signal = AbortSignal.any([
    AbortSignal.timeout(Math.ceil(limitMs)),
    ...(options.signal ? [options.signal] : []),
  ]);

  const measure = async (loaded: LoadedScenario, changes: readonly string[], toBeat = 0): Promise<MeasuredCase> => {
    const shareMs = (endMs - performance.now()) * (unshrunk === undefined ? 1 : TIME_SHARE);
    const isEnough = (sofar: Recurrence): boolean => {
      onRun?.(sofar, changes);
      const isClear = sofar.failures === sofar.runs || estimateChance(sofar) < toBeat;
      return (sofar.runs >= SEEDS_FIRST && isClear) || (sofar.runs >= CORPUS_SEEDS.min && sofar.elapsedMs > shareMs);
    };
    const seeds = listNewSeeds(SEEDS_MEASURED);
    return { loaded, changes, recurrence: await measureRecurrence(loaded, { fingerprint, seeds, signal, isEnough }) };
  };

  const first = await measure(shrunk, []);
  if (first.recurrence.runs === 0) return undefined;
  let best = first;
  for (const listVariants of unshrunk === undefined ? [] : listSteps(shrunk, unshrunk)) {
    const base = best;
    for (const { change, input, isFresh } of listVariants(base.loaded)) {
      const chance = estimateChance(best.recurrence);
      if (chance >= CHANCE_RELIABLE) break;
      const { loaded } = checkScenario(input, shrunk.scenario.catalog);
      const own = loaded && (await measureRecurrence(loaded, { fingerprint, seeds: [found.seed], signal }));
      if (loaded === undefined || own?.failures !== 1) continue;
      const changes = isFresh === true ? [change] : [...new Set([...base.changes, change])];
      const tried = await measure(loaded, changes, chance + GAIN_MIN);
      const { recurrence } = tried;
      if (recurrence.failures > 0 && estimateChance(recurrence) >= chance + GAIN_MIN) best = tried;
    }
  }
  return { ...describeCase(best, options), before: first.recurrence };
}

/** `isFresh`: the variant has none of the changes of its base. */
type Step = (base: LoadedScenario) => readonly (Variant & { readonly isFresh?: boolean })[];

/** The changes that keep a case easiest to read come first. @param input  The finding before it was shrunk. */
function listSteps(shrunk: LoadedScenario, input: ScenarioInput): Step[] {
  const isSame = JSON.stringify(input.faults) === JSON.stringify(shrunk.input.faults);
  const restore: Step = () => (isSame ? [] : [{ change: "the faults from before shrinking", input, isFresh: true }]);
  return [listRoleVariants, restore, listRoleVariants, listLongerVariants, listRepeatedVariants, listRepeatedVariants];
}

function describeCase(
  { loaded, changes, recurrence }: MeasuredCase,
  { found, limitMs }: ReliableCaseOptions,
): Omit<ReliableCase, "before"> {
  const { runs, failures, elapsedMs } = recurrence;
  const affordable = Math.floor(limitMs / (elapsedMs / runs));
  const newSeeds = countSeedsNeeded(recurrence, Math.min(CORPUS_SEEDS.max, Math.max(CORPUS_SEEDS.min, affordable)));
  const { about = "" } = loaded.input;
  const recurs = `${failures} of ${runs}`;
  // The shrinker's trials say nothing about the faults of a variant.
  const { needs: _, ...origin } = found;
  const input = {
    ...loaded.input,
    ...(changes.length > 0 && { about: `${about} Kept with ${changes.join(", and ")}.`.trim() }),
    found: { ...(changes.length > 0 ? origin : found), recurs, newSeeds },
  };
  return { input, changes, recurrence, recurs, newSeeds };
}
