// A row that breaks every call finds that something is wrong, and damage may show long after its cause. So the suspected breaks are
// repeated without the others, and a line is named only if its break alone gives the finding.
import { nameSite } from "./incidents/call-sweep.ts";
import { isDamage } from "../results/damage.ts";
import type { BrokenCall } from "../runner/failures/incident-outcome.ts";
import type { RowResult, TimingOutcome } from "./suite.ts";
import { readMove } from "./worst-timing.ts";

/** Runs the row with only these breaks. @returns `undefined` after an interruption. */
type Play = (ids: readonly string[]) => Promise<TimingOutcome | undefined>;

/** @returns a sentence; `undefined` for a row that breaks no single calls. */
export async function findCulprit(row: RowResult, play: Play): Promise<string | undefined> {
  const { worst, regressions: [move] = [] } = row;
  const all = worst?.breaks?.shown ?? worst?.breaks?.done ?? [];
  const failures = worst?.failureIds;
  if (all.length === 0 || (failures ?? move) === undefined) return undefined;
  const rules = failures?.map((id) => id.split(":")[0] ?? "");
  /** By how much some breaks give the finding. */
  const weigh = async (breaks: readonly BrokenCall[]): Promise<number> => {
    const outcome = await play(breaks.map(({ id }) => id));
    if (outcome === undefined) return 0;
    if (rules !== undefined) return Number(outcome.failures.some(({ rule }) => rules.includes(rule)));
    return move === undefined ? 0 : (readMove(outcome, move) ?? 0);
  };
  const usual = rules === undefined ? (move?.before.most ?? 0) : 0;
  // A failure ends the sweep, so its cause is most often the last break. Damage shows only at the end of the run.
  const last = all.slice(-1);
  let suspects = rules?.every(isDamage) === false && (await weigh(last)) > 0 ? last : all;
  let weight = suspects === last ? 1 : undefined;
  while (suspects.length > 1 && weight !== 0) {
    const first = suspects.slice(0, suspects.length / 2);
    const second = suspects.slice(suspects.length / 2);
    const ofFirst = await weigh(first);
    const ofSecond = ofFirst > usual ? 0 : await weigh(second);
    suspects = ofFirst >= ofSecond ? first : second;
    weight = Math.max(ofFirst, ofSecond);
  }
  const [culprit] = suspects;
  if (culprit === undefined || (weight ?? Infinity) <= usual)
    return `None of the ${all.length} breaks gives this alone, so no line is named.`;
  return `This happens if one call ${culprit.way}: ${nameSite(culprit)}`;
}
