// The failures that accepted results excuse. Damage that is accepted as a cost is one of them, even if its row lists no such failure:
// version 0.12 stored only the cost, and a row stores the costs of more timings than its failures.
import { PROMISES, type PromiseName } from "../history/promises/names.ts";
import { DAMAGE_RULES } from "../results/damage.ts";
import { STORM_ROW } from "../lab/scenario/suite-schema.ts";
import { formatFailureId, type KnownFailure } from "../examine/failure/failure-ids.ts";
import type { Accepted, Cost } from "./suite.ts";

export function listKnownFailures(cost: Cost | undefined): string[] {
  if (cost === undefined) return [];
  const ofCosts = Object.entries(DAMAGE_RULES).flatMap(([metric, rule]) => {
    const hasDamage = ({ metrics }: Pick<Cost, "metrics">): boolean => (metrics[metric]?.most ?? 0) > 0;
    const works = Object.entries(cost.byWork ?? {}).flatMap(([work, own]) => (hasDamage(own) ? work : []));
    return (works.length === 0 && hasDamage(cost) ? [""] : works).map((work) => formatFailureId(rule, work));
  });
  return [...new Set([...cost.fails, ...ofCosts])];
}

/** Those of any row, each as far as all rows together excuse it. */
export function listAllKnownFailures(accepted: Accepted | undefined): KnownFailure[] {
  const entries = [...(accepted ?? [])].flatMap(([row, cost]) =>
    listKnownFailures(cost).map((id) => ({ id, row, cost, scope: cost.failureScopes?.[id] })),
  );
  return [...Map.groupBy(entries, ({ id }) => id)].map(([id, own]): KnownFailure => {
    const findMost = (isStorm: boolean): number | undefined =>
      Math.max(0, ...own.map(({ row, scope }) => ((row === STORM_ROW) === isStorm && scope?.amount) || 0)) || undefined;
    const hasScopes = own.every(({ scope }) => scope?.under !== undefined);
    return {
      id,
      ...(hasScopes && {
        under: [...new Set(own.flatMap(({ scope }) => scope?.under ?? []))],
        amount: findMost(false),
        stormAmount: findMost(true),
      }),
      ...(own.some(({ cost }) => cost.rough !== undefined && cost.fails.includes(id)) && { isRough: true }),
    };
  });
}

/** The promises that any row has stored. */
export function listAcceptedPromises(accepted: Accepted | undefined): PromiseName[] {
  return PROMISES.filter((name) => [...(accepted?.values() ?? [])].some(({ promises }) => promises?.includes(name)));
}

/** The groups for which any row has stored one writer. */
export function listAcceptedLeaders(accepted: Accepted): string[] {
  return [...new Set([...accepted.values()].flatMap(({ writers = {} }) => Object.keys(writers)))];
}
