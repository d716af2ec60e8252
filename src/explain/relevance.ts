// Rates how much a step or a request has to do with the damage.
import type { ObservedDamage } from "./damage.ts";
import type { LoggedRequest, RequestStep } from "./request-log.ts";
import { findIdsIn, listIds } from "./requests.ts";
import { findIn, isIdentifying, listChanged, type DataAccess, type AccessIndex } from "./accesses.ts";

export const RELEVANCE = {
  none: 0,
  /** It uses the damaged table or key. */
  sameTable: 1,
  /** It uses the damaged row, or has one of its ids. */
  sameRow: 2,
  /** The violation names it. */
  named: 3,
} as const;

export type Relevance = (typeof RELEVANCE)[keyof typeof RELEVANCE];

export function highestOf(levels: readonly Relevance[]): Relevance {
  return levels.reduce((most, level) => (level > most ? level : most), RELEVANCE.none);
}

export function lowerOf(one: Relevance, other: Relevance): Relevance {
  return one < other ? one : other;
}

/** True if an access is to a table, column, key or route that a comparison names. */
function isAt(access: DataAccess, place: string): boolean {
  const parts = place.split("*").map((text) => RegExp.escape(text));
  const pattern = new RegExp(`^${parts.join(".*")}(\\.|$)`);
  const columns = access.mode === "update" ? listChanged(access).map((column) => `${access.name}.${column}`) : [];
  const isNamed = [access.name, access.step.call.request.kind].some(
    (name) => place === name || (access.mode !== "update" && place.startsWith(`${name}.`)),
  );
  return isNamed || columns.includes(place) || (parts.length > 1 && pattern.test(access.name));
}

export class RelevanceRatings {
  readonly #damage: ObservedDamage;
  readonly #accesses: AccessIndex;
  readonly #ofRequests = new Map<LoggedRequest, Relevance>();

  constructor(damage: ObservedDamage, accesses: AccessIndex) {
    this.#damage = damage;
    this.#accesses = accesses;
  }

  hasId(step: RequestStep | undefined): boolean {
    const { ids } = this.#damage;
    return step !== undefined && ids.size > 0 && listIds(step).some((id) => ids.has(id));
  }

  ofAccess(access: DataAccess): Relevance {
    const { steps, places = [], badReads } = this.#damage;
    if (steps.includes(access.step)) return RELEVANCE.named;
    if (this.hasId(access.step)) return RELEVANCE.sameRow;
    if (access.mode !== "read" && places.some((place) => isAt(access, place))) return RELEVANCE.sameRow;
    return highestOf(badReads.map((badRead) => this.#compare(badRead, access)));
  }

  ofRequest(request: LoggedRequest): Relevance {
    return this.#ofRequests.getOrInsertComputed(request, () => this.#rateRequest(request));
  }

  #rateRequest(request: LoggedRequest): Relevance {
    const { requests, ids } = this.#damage;
    if (requests.includes(request)) return RELEVANCE.named;
    const hasIdInStep = [request.inbound, ...request.steps].some((step) => this.hasId(step));
    if (hasIdInStep || findIdsIn(request.name).some((id) => ids.has(id))) return RELEVANCE.sameRow;
    const writes = this.#accesses.of(request).filter(({ mode }) => mode !== "read");
    return highestOf(writes.map((write) => this.ofAccess(write)));
  }

  #compare(badRead: DataAccess, access: DataAccess): Relevance {
    const overlap = this.#accesses.compare(badRead, access);
    if (overlap === "none") return RELEVANCE.none;
    const row = this.#accesses.describeRow(access);
    const cells = badRead.rows
      .flatMap((one) => Object.entries(one))
      .filter(([column, value]) => isIdentifying(value) && findIn(row, column) !== undefined);
    if (cells.some(([column, value]) => findIn(row, column)?.includes(value as string))) return RELEVANCE.sameRow;
    if (this.#damage.listsOffenders && cells.length > 0) return RELEVANCE.none;
    const conditions = Object.entries(badRead.where ?? {}).filter(([, values]) => values.some(isIdentifying));
    const setsWanted = conditions.some(
      ([column, values]) => listChanged(access).includes(column) && values.includes(findIn(access.sets, column) ?? ""),
    );
    const isOwnKey = badRead.where === undefined && this.#damage.ids.size === 0;
    const isSelected = overlap === "proved" && (conditions.length > 0 || isOwnKey);
    return setsWanted || isSelected ? RELEVANCE.sameRow : RELEVANCE.sameTable;
  }
}
