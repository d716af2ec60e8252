// What do the accepted results say about the failures of a row? A known failure excuses only its own id, under the kinds of fault that it
// needs, and up to about its amount.
//
// Any change of the code moves the events of a run, so luck must be allowed for. In a storm, it decides which of the known failures show,
// and how often. A bug that needs luck also shows in other rows, so at one timing a failure that another row has accepted only warns. At
// two timings it is no luck: a client that used to give up only in a long outage may have begun to do so at every reset.
import {
  findAmountLimit,
  findStormLimit,
  type IdentifiedFailure,
  type KnownFailure,
} from "../examine/failure/failure-ids.ts";
import { isExcusedBy } from "../examine/failure/fault-needs.ts";
import { findDamageMetric } from "../results/damage.ts";
import { commandLine } from "../results/replay-line.ts";
import { listAllKnownFailures, listKnownFailures } from "./known-failures.ts";
import type { Accepted, Cost, FailureScope, PlannedRow, TimingOutcome } from "./suite.ts";

export interface SortedFailures {
  readonly all: readonly IdentifiedFailure[];
  readonly fresh: readonly IdentifiedFailure[];
  /** Those that only another row has accepted, and that only one timing has. */
  readonly strays: readonly IdentifiedFailure[];
  /** Known ones that go beyond what was accepted, each id once. */
  readonly grown: readonly { readonly failure: IdentifiedFailure; readonly text: string }[];
  /** Those that the rough ids of an older release may or may not have stood for. */
  readonly uncertain: readonly IdentifiedFailure[];
}

export function sortFailures(
  { name, isStorm }: PlannedRow,
  outcomes: readonly TimingOutcome[],
  accepted: Accepted | undefined,
): SortedFailures {
  const all = outcomes.flatMap(({ failures }) => failures);
  if (all.length === 0) return { all, fresh: [], strays: [], grown: [], uncertain: [] };
  const old = accepted?.get(name);
  const ofRow = listKnownFailures(old);
  const anywhere = listAllKnownFailures(accepted);
  const findKnown = ({ known }: IdentifiedFailure): KnownFailure | undefined =>
    anywhere.find(({ id }) => known.includes(id));

  const isOwn = ({ known }: IdentifiedFailure): boolean => known.some((id) => isStorm === true || ofRow.includes(id));
  const strays = all.filter((failure) => {
    if (isOwn(failure) || old === undefined || countTimings(outcomes, failure.known) !== 1) return false;
    return failure.needs === undefined || isExcusedBy(failure.needs, findKnown(failure)?.under);
  });
  const others = all.filter((failure) => !isOwn(failure) && !strays.includes(failure));

  // A storm may show what any row has accepted.
  const rows = isStorm ? [...(accepted?.values() ?? [])] : [old ?? []].flat();
  const isBesideKnown = (failure: IdentifiedFailure): boolean =>
    outcomes.some(({ failures }) => failures.includes(failure) && failures.some(({ known }) => known.length > 0));
  const mayBeOld = (failure: IdentifiedFailure): boolean =>
    rows
      .flatMap(({ rough }) => rough ?? [])
      .some(
        ({ rules, eagerRules }) =>
          rules.includes(failure.rule) || (!eagerRules.includes(failure.rule) && isBesideKnown(failure)),
      );
  const isAmbiguous = (failure: IdentifiedFailure): boolean =>
    anywhere.some(
      ({ id, isRough }) =>
        isRough === true &&
        failure.known.includes(id) &&
        all.some(
          (other) =>
            other.id !== failure.id &&
            other.identity !== failure.identity &&
            fitsOnly(other, id) &&
            fitsOnly(failure, id),
        ),
    );
  const uncertain = all.filter((failure) => (others.includes(failure) ? mayBeOld(failure) : isAmbiguous(failure)));

  const excused = all.filter((failure) => !others.includes(failure) && !uncertain.includes(failure));
  const grown = excused
    .toSorted((a, b) => (b.amount ?? 1) - (a.amount ?? 1))
    .flatMap((failure) => {
      const isOfRow = isStorm !== true && !strays.includes(failure);
      const text = isOfRow ? describeGrowth(failure, old) : describeExcess(failure, findKnown(failure));
      return text === undefined ? [] : { failure, text };
    });
  return {
    all,
    fresh: others.filter((failure) => !uncertain.includes(failure)),
    strays: strays.filter((failure) => grown.every((own) => own.failure !== failure)),
    grown: [...Map.groupBy(grown, ({ failure }) => failure.id).values()].flatMap(([first]) => first ?? []),
    uncertain,
  };
}

function fitsOnly({ known }: IdentifiedFailure, id: string): boolean {
  return known.length === 1 && known[0] === id;
}

/** In the row that has accepted it. The metrics of lost and repeated work have margins of their own. */
function describeGrowth(failure: IdentifiedFailure, old: Cost | undefined): string | undefined {
  const [scope] = failure.known.flatMap((id) => old?.failureScopes?.[id] ?? []);
  if (findDamageMetric(failure.rule) !== undefined || scope === undefined || !hasOutgrown(failure, scope))
    return undefined;
  return `known failure with an amount of ${failure.amount ?? 1}, and of ${scope.amount ?? 1} before: ${failure.id}`;
}

/** @param before  Absent if the failure did not happen. */
export function hasOutgrown({ amount = 1 }: FailureScope = {}, before: FailureScope | undefined): boolean {
  return before === undefined || amount > findAmountLimit(before.amount ?? Infinity);
}

/** In a storm, or in another row. */
function describeExcess(failure: IdentifiedFailure, known: KnownFailure | undefined): string | undefined {
  const { id, amount = 1, needs } = failure;
  if (known === undefined) return undefined;
  const cause = needs?.causes.find((own) => !isExcusedBy({ ...needs, causes: [own] }, known.under));
  if (cause !== undefined)
    return `known failure under ${cause.join(" and ")}, and accepted only under ${known.under?.join(" or ") ?? ""}: ${id}`;
  const limit = findStormLimit(known, failure) ?? Infinity;
  return amount > limit
    ? `known failure with an amount of ${amount}, where up to ${limit} is accepted: ${id}`
    : undefined;
}

export function describeUncertain({ uncertain }: SortedFailures): string[] {
  const ids = [...new Set(uncertain.map(({ id }) => id))];
  if (ids.length === 0) return [];
  return [
    ...ids.map((id) => `failure that may be new: ${id}`),
    `an older release accepted this row without telling its failures apart; check them, and run ${commandLine("run --update")}`,
  ];
}

/** The timings that have a failure with one of these accepted ids. */
export function countTimings(outcomes: readonly TimingOutcome[], ids: readonly string[]): number {
  return outcomes.filter(({ failures }) => failures.some(({ known }) => known.some((id) => ids.includes(id)))).length;
}
