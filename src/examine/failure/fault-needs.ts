// Which kinds of fault does a failure need? A team that accepts lost writes at a power loss has not accepted them at every restart.
//
// The kinds are coarse, because luck decides whether a bug shows under a cut link or under a slow one. A harsher kind includes the milder
// ones: a power loss also restarts a process, and that is also an outage for its peers.
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { isStartOrder } from "../../lab/scenario/start-order.ts";
import { withFaultIds } from "../../sim/faults/registry.ts";
import { listViolationsWithout, openControlCache, type FailedScenario } from "../without.ts";

/** From the harshest, each with those that it includes. */
const INCLUDED = {
  wipe: ["power-loss", "restart", "outage"],
  "power-loss": ["restart", "outage"],
  disk: ["outage"],
  restart: ["outage"],
  clock: [],
  outage: [],
} as const;

export type FaultClass = keyof typeof INCLUDED;
export const FAULT_CLASSES = Object.keys(INCLUDED) as FaultClass[];

const RESTARTS = [
  "kill",
  "stop",
  "restart",
  "restart-loop",
  "rolling-restart",
  "upgrade",
  "new-address",
  "join",
  "leave",
];

/** What a run shows about the faults behind one of its failures. */
export interface FaultNeeds {
  /** Each set of kinds causes it without the others. */
  readonly causes: readonly (readonly FaultClass[])[];
  /** The number of the run's faults that have one of those kinds. */
  readonly faults: number;
}

/** True if each cause has a fault under which the failure is accepted. @param under  Absent if any fault excuses it. */
export function isExcusedBy({ causes }: FaultNeeds, under: readonly FaultClass[] | undefined): boolean {
  return (
    under === undefined || causes.every((cause) => cause.length === 0 || cause.some((own) => includes(own, under)))
  );
}

function includes(own: FaultClass, wanted: readonly FaultClass[]): boolean {
  return [own, ...INCLUDED[own]].some((part) => wanted.includes(part));
}

interface Subject {
  readonly identity?: string;
  /** The known ids that mean it. */
  readonly known: readonly string[];
}

export interface NeedsOptions {
  readonly known: readonly { readonly id: string; readonly under?: readonly FaultClass[] | undefined }[];
  /** `all` finds the causes of each failure, and `known` only checks the accepted ones. `none` takes all faults for one cause. */
  readonly trials: "all" | "known" | "none";
  readonly signal?: AbortSignal | undefined;
}

/** Repeats a run with several kinds of fault without some of them. A known failure that behaves as accepted costs one such run. */
export async function addFaultNeeds<Failure extends Subject>(
  failed: FailedScenario,
  failures: readonly Failure[],
  { known, trials, signal }: NeedsOptions,
): Promise<(Failure & { readonly needs: FaultNeeds })[]> {
  const faults = classifyFaults(failed.written);
  const present = FAULT_CLASSES.filter((own) => faults.some((fault) => fault.class === own));
  const control = { signal, cache: openControlCache(failed, signal) };

  const findCauses = async ({ identity, known: ids }: Subject): Promise<FaultClass[][]> => {
    const failsWith = async (kept: readonly FaultClass[]): Promise<boolean> => {
      if (kept.length === 0 || identity === undefined) return false;
      const removed = faults.flatMap((fault) => (kept.includes(fault.class) ? [] : fault.id));
      return removed.length === 0 || (await listViolationsWithout(failed, removed, control)).includes(identity);
    };
    if (trials === "none" || identity === undefined) return [present];
    if (trials === "known") {
      const under = known.find(({ id }) => ids.includes(id))?.under;
      if (under === undefined) return [present];
      const others = present.filter((own) => !includes(own, under));
      if (!(await failsWith(others))) return [present.filter((own) => !others.includes(own))];
    }
    const causes: FaultClass[][] = [];
    for (let rest = present; await failsWith(rest);) {
      let cause = rest;
      for (const own of rest) {
        const milder = cause.filter((other) => other !== own);
        if (await failsWith(milder)) cause = milder;
      }
      causes.push(cause);
      rest = rest.filter((own) => !cause.includes(own));
    }
    return causes;
  };

  const judged = [];
  for (const failure of failures) {
    const causes = await findCauses(failure);
    const { length } = faults.filter((fault) => includes(fault.class, causes.flat()));
    judged.push({ ...failure, needs: { causes, faults: length } });
  }
  return judged;
}

function classifyFaults({ input, scenario }: LoadedScenario): { readonly id: string; readonly class: FaultClass }[] {
  return withFaultIds(scenario.faults).flatMap((fault, i) => {
    const written = input.faults?.[i];
    if (written === undefined || isStartOrder(written)) return [];
    return { id: fault.id, class: classify(fault, scenario.catalog.faultKinds.of(fault).family) };
  });
}

function classify({ kind, how }: { readonly kind: string; readonly how?: unknown }, family: string): FaultClass {
  if (kind === "wipe") return "wipe";
  if (kind === "crash" || how === "crash") return "power-loss";
  if (RESTARTS.includes(kind)) return "restart";
  if (family === "disks") return "disk";
  return family === "clocks" ? "clock" : "outage";
}
