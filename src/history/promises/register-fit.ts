// Finds what the writes of a workload mean to one of its reads: which set a value, which clear it, and which replace each other.
import type { Audit, Scope, Write } from "./audit.ts";
import {
  countLosses,
  countSurplus,
  listStaleReads,
  type Effect,
  type Evidence,
  type RegisterModel,
} from "./registers.ts";

/** From the finest, which demands most. */
const SCOPES: readonly Scope[] = ["round", "key", "all"];
/** One wrong final read weighs more than any number of stale reads on the way, which a correct store may have. */
const FINAL_WEIGHT = 1_000_000;

interface Fit {
  readonly model: RegisterModel;
  readonly losses: number;
}

interface Candidates {
  /** The steps whose values the read shows. */
  readonly origins: readonly number[];
  readonly listEffects: (step: number) => readonly Effect[];
}

/** The meanings that explain the answers of a step best; none if those show no marks. A list of two kinds of entries has two. */
export function fitRegisters(step: number, runs: readonly Evidence[]): RegisterModel[] {
  const seen = runs.flatMap((run) => listShownWrites(step, run));
  if (seen.length === 0) return [];
  // A later step of a round may repeat a mark only to name what it deletes. A key alone is a mark only where no value is.
  const valued = seen.filter(({ marks, key }) => marks.some((mark) => mark !== key));
  const firsts = valued.filter((write) => !valued.some((other) => isRepeatedBy(other, write)));
  const origins =
    firsts.length > 0
      ? [...new Set(firsts.map((write) => write.step))]
      : [Math.min(...seen.map((write) => write.step))];
  const fitOrigins = (own: readonly number[]): Fit => {
    const listEffects = (index: number): readonly Effect[] => {
      if (own.includes(index)) return ["none", "sets"];
      if (origins.includes(index)) return [];
      return valued.some((write) => write.step === index) ? ["none", "clears", "sets"] : ["none", "clears"];
    };
    return fit(step, runs, { origins: own, listEffects });
  };
  // Steps that each explain the answers alone do not overwrite each other.
  const apart = origins.map((origin) => {
    // If two steps of a round send one mark, the read may as well show that of the later step.
    const own = firsts.filter((write) => write.step === origin);
    const repeaters = valued.filter((write) => own.some((first) => isRepeatedBy(first, write)));
    const alternatives = new Set([origin, ...repeaters.map((write) => write.step)]);
    return chooseFit([...alternatives].map((index) => fitOrigins([index])));
  });
  const fits = apart.length === 1 || apart.every(({ losses }) => losses === 0) ? apart : [fitOrigins(origins)];
  return fits.map(({ model }) => model);
}

function fit(step: number, runs: readonly Evidence[], { origins, listEffects }: Candidates): Fit {
  const { steps } = (runs[0] as Evidence).audit;
  const { scope } = steps[step] as Audit["steps"][number];
  const rateRun = (model: RegisterModel, run: Evidence): number =>
    FINAL_WEIGHT * (countLosses(model, run) + countSurplus(model, run)) + listStaleReads(model, run).length;
  const rate = (model: RegisterModel): number => runs.reduce((sum, run) => sum + rateRun(model, run), 0);

  const hasKey = scope === "key" || origins.some((origin) => steps[origin]?.hasKey);
  const cells = SCOPES.slice(0, SCOPES.indexOf(scope) + 1).filter((cell) => cell !== "key" || hasKey);
  const fits = cells.map((cell): Fit => {
    let model: RegisterModel = {
      step,
      scope,
      cell,
      effects: steps.map((_, i) => (origins.includes(i) ? "sets" : "none")),
    };
    let errors = rate(model);
    for (let before = Infinity; errors > 0 && errors < before;) {
      before = errors;
      for (const effects of listNeighbours(model.effects, (i) => (steps[i]?.isWrite ? listEffects(i) : []))) {
        const otherErrors = rate({ ...model, effects });
        if (otherErrors >= errors) continue;
        model = { ...model, effects };
        errors = otherErrors;
      }
    }
    return { model, losses: Math.floor(errors / FINAL_WEIGHT) };
  });
  return chooseFit(fits);
}

/**
 * One step gets another effect, or takes over that of a second step. A step that always comes just before a DELETE explains most
 * missing values too, and no single change would then lead away from it.
 */
function listNeighbours(effects: readonly Effect[], listEffects: Candidates["listEffects"]): (readonly Effect[])[] {
  const changes = effects.flatMap((own, step) =>
    listEffects(step).flatMap((effect) => (effect === own ? [] : { step, effect })),
  );
  const releases = changes.filter(({ effect }) => effect === "none");
  const moves = changes.flatMap(({ step, effect }) =>
    releases.flatMap((from) =>
      effects[from.step] === effect ? [effects.with(step, effect).with(from.step, "none")] : [],
    ),
  );
  return [...changes.map(({ step, effect }) => effects.with(step, effect)), ...moves].filter((own) =>
    own.includes("sets"),
  );
}

/** A coarser cell excuses stale reads that a finer one shows, so only the final reads may prefer it. */
function chooseFit(fits: readonly Fit[]): Fit {
  const coarseness = ({ model }: Fit): number => SCOPES.indexOf(model.cell);
  return fits.toSorted((a, b) => a.losses - b.losses || coarseness(a) - coarseness(b))[0] as Fit;
}

function isRepeatedBy(earlier: Write, later: Write): boolean {
  return (
    earlier.round === later.round &&
    earlier.step < later.step &&
    later.marks.every((mark) => earlier.marks.includes(mark))
  );
}

function listShownWrites(step: number, { audit, writes }: Evidence): Write[] {
  const shown = new Set(audit.exchanges.flatMap((read) => (read.step === step ? read.marks : [])));
  return writes.filter(({ marks }) => marks.some((mark) => shown.has(mark)));
}
