import type { NamedLife } from "./lock-server.ts";

/** A client meets few primaries. One that it forgets is met anew, with the epoch of its life. */
const PRIMARIES_MAX = 2_000;

/** One process of Redis, for as long as it keeps its replication id. */
export interface Primary extends Omit<NamedLife, "id"> {
  /**
   * The highest epoch that this client has for it. That is safe in its present life too: an epoch above that life's own was given after
   * the life had begun.
   */
  epoch: number;
}

/** A time in which the fences of a primary have only grown. */
export interface Life {
  readonly id: string;
  readonly primary: Primary;
}

/** What a client has learned about the primaries behind its address: the life that serves each slot, and which primary is the latest. */
export class KnownPrimaries {
  readonly #primaries = new Map<string, Primary>();
  readonly #lives = new Map<number, Life>();
  readonly #replaced = new Set<string>();
  #grantedEpoch = 0;
  /** By replication id, the epochs above `#grantedEpoch` in which a primary has answered that a lock is busy. */
  readonly #busyEpochs = new Map<string, number>();

  /**
   * The highest epoch in which a server has answered. An answer of `epochOf` alone does not count: a life that is over may get its
   * number after its successor.
   *
   * Nor does a "busy" of the primary that `asked` has replaced. That answer writes nothing, so the old primary can rejoin by a partial
   * sync, which begins no new life.
   */
  findLatestEpoch(asked: Primary | undefined): number {
    let latest = this.#grantedEpoch;
    for (const [replid, epoch] of this.#busyEpochs) if (replid !== asked?.predecessor) latest = Math.max(latest, epoch);
    return latest;
  }

  /** The life that probably serves a slot. A primary has ranges of slots, so a new slot is taken to be with its nearest neighbour. */
  guessLife(slot: number): Life | undefined {
    const known = this.#lives.get(slot);
    if (known !== undefined) return known;
    let nearest: number | undefined;
    for (const other of this.#lives.keys())
      if (nearest === undefined || Math.abs(other - slot) < Math.abs(nearest - slot)) nearest = other;
    return nearest === undefined ? undefined : this.#lives.get(nearest);
  }

  /** Notes the life that a server has named for a slot. */
  meet(slot: number, { id, replid, predecessor }: NamedLife, epoch: number): Life {
    const primary = this.#primaries.get(replid) ?? { replid, predecessor, epoch };
    primary.epoch = Math.max(primary.epoch, epoch);
    if (this.#primaries.size >= PRIMARIES_MAX) this.#primaries.clear();
    this.#primaries.set(replid, primary);

    // The life that served this slot has probably ended for its other slots too.
    const former = this.#lives.get(slot)?.id;
    if (former !== undefined && former !== id)
      for (const [other, life] of this.#lives) if (life.id === former) this.#lives.delete(other);
    const life = { id, primary };
    this.#lives.set(slot, life);
    return life;
  }

  /** Notes that a primary has answered a request in this epoch. */
  noteAnswer({ replid, predecessor }: Primary, epoch: number, isGrant: boolean): void {
    if (isGrant) this.#grantedEpoch = Math.max(this.#grantedEpoch, epoch);
    else this.#busyEpochs.set(replid, Math.max(this.#busyEpochs.get(replid) ?? 0, epoch));
    for (const [other, busyEpoch] of this.#busyEpochs)
      if (busyEpoch <= this.#grantedEpoch || this.#busyEpochs.size > PRIMARIES_MAX) this.#busyEpochs.delete(other);
    if (this.#replaced.size >= PRIMARIES_MAX) this.#replaced.clear();
    this.#replaced.add(predecessor);
  }

  /** True if a replica of this primary was promoted, and has answered. */
  isReplaced({ replid }: Primary): boolean {
    return this.#replaced.has(replid);
  }
}
