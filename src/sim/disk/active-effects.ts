import type { Micros } from "../../trace/record.ts";
import type { RngStream } from "../kernel/rng.ts";
import type { DiskEffect } from "./disk-effect.ts";
import type { DiskLimits } from "./node-files.ts";
import type { PowerLossRules } from "./power-loss/changes.ts";
import type { Loss } from "./power-loss/losses.ts";

/** Active fault effects on one disk. Each query also counts a hit for the effects that apply. */
export class ActiveEffects {
  #effects: readonly DiskEffect[] = [];
  /** Remaining capacity of each effect that fills the disk. */
  readonly #capacities = new Map<DiskEffect, number>();

  /** @param used Current total size of the disk's files. */
  add(effect: DiskEffect, used: number): void {
    this.#effects = [...this.#effects, effect];
    if (effect.full === true) this.#capacities.set(effect, used);
  }

  remove(effect: DiskEffect): void {
    this.#effects = this.#effects.filter((other) => other !== effect);
    this.#capacities.delete(effect);
  }

  /** Total capacity of all files, at most `own`. */
  capacity(own: number): number {
    return Math.min(own, ...this.#capacities.values());
  }
  get isStuck(): boolean {
    return this.#effects.some((effect) => effect.stuck === true);
  }

  /** Deleting the files frees no space, because another program uses it at once. */
  emptied(): void {
    for (const effect of this.#capacities.keys()) this.#capacities.set(effect, 0);
  }

  /** End of the wait of an operation that begins `at`; `at` itself unless the disk is stuck. */
  stuckUntil(at: Micros): Micros {
    let until = at;
    for (const effect of this.#effects) {
      const { stuck = false, endsAt = Infinity } = effect;
      if (!stuck || endsAt <= at) continue;
      until = Math.max(until, endsAt);
      effect.touch();
    }
    return until;
  }

  /** @param at  Time of a process that is ahead of the world; faults that have ended by then do not count. */
  extraLatency(isSync: boolean, at = 0): Micros {
    let latency = 0;
    for (const effect of this.#effects) {
      const extra = (isSync ? effect.slowSyncBy : effect.slowOpBy) ?? 0;
      if (extra === 0 || (effect.endsAt ?? Infinity) <= at) continue;
      latency += extra;
      effect.touch();
    }
    return latency;
  }

  /** True if an operation that begins now must wait for a stuck disk. */
  holds(): boolean {
    return this.#effects.length > 0 && this.#countHits((effect) => effect.stuck === true);
  }
  /** True if a change that is requested now fails. */
  rejectsChange(): boolean {
    return this.#effects.length > 0 && this.#countHits((effect) => effect.readOnly === true);
  }
  /** True if a read of this file that is requested now fails. */
  rejectsRead(path: string): boolean {
    return this.#effects.length > 0 && this.#countHits((effect) => effect.unreadable === path);
  }
  /** The calls that fail now, for a real process. It counts no hit. */
  listLimits(ownCapacity: number): DiskLimits {
    const effects = this.#effects;
    return {
      capacityBytes: this.capacity(ownCapacity),
      isReadOnly: effects.some((effect) => effect.readOnly === true),
      failsSyncs: effects.some((effect) => effect.failingSyncs !== undefined),
      unreadable: effects.flatMap((effect) => effect.unreadable ?? []),
    };
  }
  /** Counts a hit, because a write did not fit. */
  countFullHit(): void {
    this.#countHits((effect) => effect.full === true);
  }
  /** Random stream that decides which pages a failing sync still persists; `undefined` while syncs succeed. */
  failingSync(): RngStream | undefined {
    if (this.#effects.length === 0) return undefined;
    this.#countHits((effect) => effect.failingSyncs !== undefined);
    return this.#effects.find((effect) => effect.failingSyncs !== undefined)?.failingSyncs;
  }

  powerLossRules(own: PowerLossRules): PowerLossRules {
    const effects = this.#effects;
    return {
      loseUnsynced: own.loseUnsynced || effects.some((effect) => effect.loseUnsynced === true),
      tornWrites: own.tornWrites || effects.some((effect) => effect.tornWrites === true),
      orderFree: own.orderFree || effects.some((effect) => effect.orderFree === true),
      isWorstCase: own.isWorstCase === true && !effects.some(losesUnsynced),
      loses: effects.findLast((effect) => effect.loses !== undefined)?.loses,
    };
  }
  countLoss({ fields: { torn }, changeCount }: Loss): void {
    for (const effect of this.#effects) {
      if (changeCount > 0 && losesUnsynced(effect)) effect.touch();
      if (torn && effect.tornWrites === true) effect.touch();
    }
  }

  #countHits(does: (effect: DiskEffect) => boolean): boolean {
    let isAny = false;
    for (const effect of this.#effects) {
      if (!does(effect)) continue;
      effect.touch();
      isAny = true;
    }
    return isAny;
  }
}

function losesUnsynced(effect: DiskEffect): boolean {
  return effect.loseUnsynced === true || effect.orderFree === true;
}
