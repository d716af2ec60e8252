import type { RecordId } from "../../trace/record.ts";
import { WHY_RECORDS_MAX, type WhyRecord, type WhyRole } from "./why-slice.ts";

/** A record that belongs to a slice. */
export interface Found {
  readonly role: WhyRole;
  readonly because: string;
  readonly explains: RecordId;
  /** Lower ranks are kept first if the slice is full. */
  readonly rank: number;
}

/** Candidate records of a slice, each with its best-ranked reason. */
export class FoundRecords {
  readonly #found = new Map<RecordId, Found>();

  add(id: RecordId, found: Found): void {
    const known = this.#found.get(id);
    if (known === undefined || found.rank < known.rank) this.#found.set(id, found);
  }

  ids(): RecordId[] {
    return [...this.#found.keys()];
  }

  entries(): Iterable<[RecordId, Found]> {
    return this.#found.entries();
  }

  /**
   * Selects the best-ranked records, preferring later ones, in the order of the run. Each explains a selected record.
   */
  chosen(): { readonly records: WhyRecord[]; readonly left: number } {
    const ranked = [...this.#found].sort(([a, x], [b, y]) => x.rank - y.rank || b - a);
    const kept = ranked.slice(0, WHY_RECORDS_MAX).sort(([a], [b]) => a - b);
    const ids = new Set(kept.map(([id]) => id));
    const records = kept.map(([index, { role, because, explains }]) => ({
      index,
      role,
      because,
      explains: this.#nearestOf(ids, explains),
    }));
    return { records, left: ranked.length - kept.length };
  }

  /** Follows `explains` from a record to the nearest selected one. */
  #nearestOf(kept: ReadonlySet<RecordId>, explains: RecordId): RecordId {
    let id = explains;
    // The loop ends, because each record explains a later one or the violating record.
    while (id >= 0 && !kept.has(id)) id = this.#found.get(id)?.explains ?? -1;
    return id;
  }
}
