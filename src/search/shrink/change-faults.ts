// Steps of shrinking that change the remaining faults: they move them to other calls, or weaken them.
import type { FaultInput } from "../../lab/scenario/model.ts";
import { isStartOrder, listTestedFaults } from "../../lab/scenario/start-order.ts";
import { isAtCall, readAtCall } from "../../sim/faults/trigger.ts";
import type { Plain } from "../../data/plain.ts";
import { inheritGenerated } from "../../plans/generated-faults.ts";
import {
  atNthCall,
  isRepetition,
  nameRepeatable,
  REPEATS_MIN,
  withFaults,
  withOnlyFaults,
  type Reducer,
} from "./candidates.ts";
import { listWeakerFaults, withCallShifted } from "./weaken.ts";

const CALLS_TRIED = 8;
const FAULTS_TRIED = 5;
/** About as long as the first retries of a client take together. */
const HOLD = "1s";
/** Numbers of the calls at which a pair of faults is tried. The second fault often hits the retry that the first one causes. */
const FIRST_CALLS = [
  [1, 2],
  [1, 1],
  [2, 1],
];

/** A leak needs many equal faults at one site. Tries those of each site alone, and then only the first of them. @returns true if that many remain. */
export async function keepOneSite(shrinker: Reducer): Promise<boolean> {
  const whole = shrinker.best;
  for (const [site, faults] of Map.groupBy(whole.faults ?? [], nameRepeatable)) {
    if (site === "" || faults.length < REPEATS_MIN) continue;
    const failsWith = (count: number): Promise<boolean> =>
      shrinker.tryChanged(withOnlyFaults(whole, faults.slice(0, count)), "one injection point");
    if (!(await failsWith(faults.length))) continue;
    let tooFew = 0;
    let enough = faults.length;
    while (enough - tooFew > 1) {
      const middle = Math.floor((tooFew + enough) / 2);
      if (await failsWith(middle)) enough = middle;
      else tooFew = middle;
    }
    return isRepetition(shrinker.best) && !(await holdOnce(shrinker));
  }
  return false;
}

/** The retries after many errors may only add up to a delay, which one hold of that call gives too. @returns true if it does. */
async function holdOnce(shrinker: Reducer): Promise<boolean> {
  const { best } = shrinker;
  const [first] = listTestedFaults(best);
  if (first === undefined || best.explore?.without?.includes("delays") === true) return false;
  const { at, optional } = first;
  const hold = { id: "hold", kind: "hold", at, for: HOLD, ...(optional !== undefined && { optional }) } as FaultInput;
  return shrinker.tryChanged(inheritGenerated(withOnlyFaults(best, [hold]), [[first.id, hold.id]]), "one delay");
}

/** A fault that causes a retry moves the numbers of later calls, so it can only go with that shift. */
export async function dropShifting(shrinker: Reducer): Promise<void> {
  for (let i = 0; i < (shrinker.best.faults?.length ?? 0) - 1; i++) {
    const faults = shrinker.best.faults ?? [];
    if (isStartOrder(faults[i] as FaultInput)) continue;
    for (const shift of faults.length > 3 ? [1, 2, -1, 3] : [1]) {
      const later = faults.slice(i + 1).map((fault) => withCallShifted(fault, -shift));
      const kept = withFaults(shrinker.best, faults.toSpliced(i, 1));
      if (!(await shrinker.tryChanged({ ...kept, faults: [...faults.slice(0, i), ...later] }, "fewer faults")))
        continue;
      i--;
      break;
    }
  }
}

/** Several faults often only bring one of them to the right call. Tries each alone, at the first calls that it matches. */
export async function aimAlone(shrinker: Reducer): Promise<void> {
  const faults = shrinker.best.faults ?? [];
  if (faults.length < 3) return;
  for (let nth = 1; nth <= CALLS_TRIED; nth++) {
    for (const fault of faults.slice(-FAULTS_TRIED).reverse()) {
      if (!isAtCall(fault.at)) continue;
      if (await shrinker.tryChanged(withOnlyFaults(shrinker.best, [atNthCall(fault, nth)]), "one fault")) return;
    }
  }
}

/** The same for a failure that needs two faults. */
export async function aimPairs(shrinker: Reducer): Promise<void> {
  const faults = shrinker.best.faults ?? [];
  if (faults.length < 4) return;
  const last = faults.filter(({ at }) => isAtCall(at)).slice(-FAULTS_TRIED);
  const pairs = last.flatMap((second, i) => last.slice(0, i).map((first) => [first, second])).reverse();
  for (const numbers of FIRST_CALLS) {
    for (const pair of pairs) {
      const moved = pair.map((fault, i) => atNthCall(fault, numbers[i] ?? 1));
      if (await shrinker.tryChanged(withOnlyFaults(shrinker.best, moved), "two faults")) return;
    }
  }
}

/** A fault in a recovery needs one earlier fault that leaves work open. Tries it at each other call of the same caller. */
export async function aimAtRecovery(shrinker: Reducer, allSites: readonly string[]): Promise<void> {
  const faults = shrinker.best.faults ?? [];
  if (faults.length < 4) return;
  const onCaller = faults.filter((fault) => ["kill", "restart", "crash"].includes(fault.kind) && !("node" in fault));
  for (const last of onCaller.slice(-3).reverse()) {
    if (!isAtCall(last.at)) continue;
    const [caller] = readAtCall(last.at).text.split(" -> ");
    const sites = allSites.filter((site) => site.startsWith(`${caller ?? ""} -> `));
    for (const site of sites.slice(0, CALLS_TRIED)) {
      const pair = [{ ...last, id: `${last.kind}-0`, at: { before: site } }, atNthCall(last, 2)] as FaultInput[];
      const candidate = inheritGenerated(withOnlyFaults(shrinker.best, pair), [[last.id, pair[0]?.id]]);
      if (await shrinker.tryChanged(candidate, "two faults")) return;
    }
  }
}

export async function weakenFaults(shrinker: Reducer): Promise<void> {
  for (let i = 0; i < (shrinker.best.faults?.length ?? 0); i++) {
    let isWeaker = !isStartOrder(shrinker.best.faults?.[i] as FaultInput);
    while (isWeaker) {
      isWeaker = false;
      const faults = shrinker.best.faults ?? [];
      const fault = faults[i] as Readonly<Record<string, Plain>>;
      for (const weaker of listWeakerFaults(fault)) {
        const changed = faults.with(i, weaker as unknown as FaultInput);
        isWeaker = await shrinker.tryChanged(
          { ...shrinker.best, faults: changed },
          `a weaker ${faults[i]?.id ?? "fault"}`,
        );
        if (isWeaker) break;
      }
    }
  }
}
