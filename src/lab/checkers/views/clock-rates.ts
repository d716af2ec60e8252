import type { Micros, StateRecord } from "../../../trace/record.ts";

interface Rate {
  ppm: number;
  offsetUs: number;
  /** Gain or loss of the wall clock beside `ppm`. */
  smearPpm: number;
  isFrozen: boolean;
  since: Micros;
}

/** Steps smaller than this are rounding. */
const STEP_US = 1_000;
const RIGHT: Rate = { ppm: 0, offsetUs: 0, smearPpm: 0, isFrozen: false, since: 0 };

/** Tracks the rate of each node's clock, its extremes and its reading, from the states `clock` of a run. */
export class ClockRates {
  readonly #rates = new Map<string, Rate>();
  /** Wrong rates that have ended, in the order of their ends. */
  readonly #past: { readonly node: string; readonly ppm: number; readonly until: Micros }[] = [];

  ppm(node: string): number {
    return this.#of(node).ppm;
  }
  /**
   * The slowest rate of the node's clock in ppm; never above 0.
   *
   * @param since  The start of the interval that is measured, so that an older drift widens no limit. Default: the whole run.
   */
  slowest(node: string, since: Micros = 0): number {
    return this.#findExtreme(node, since, Math.min);
  }
  /** The same for the fastest rate; never below 0. */
  fastest(node: string, since: Micros = 0): number {
    return this.#findExtreme(node, since, Math.max);
  }
  /** True time in which the node's clock, at its present rate, goes on by so much. */
  trueTime(node: string, own: Micros): Micros {
    return Math.floor((own * 1_000_000) / (1_000_000 + this.ppm(node)));
  }
  /** Time on the node's clock, at its current rate, for a span of true time. */
  ownTime(node: string, time: Micros): Micros {
    return Math.floor((time * (1_000_000 + this.ppm(node))) / 1_000_000);
  }

  /** Reading of the node's wall clock at `time`, on the scale of true time. */
  wall(node: string, time: Micros): Micros {
    return time + offsetAt(this.#of(node), time);
  }
  /** When the node's wall clock will show `wall`, unless it is stepped; `Infinity` while it is frozen. */
  whenWall(node: string, wall: Micros, now: Micros): Micros {
    const { isFrozen, ppm, smearPpm } = this.#of(node);
    const left = wall - this.wall(node, now);
    if (left > 0 && isFrozen) return Infinity;
    return now + Math.floor((left * 1_000_000) / (1_000_000 + ppm + smearPpm));
  }

  /** @returns whether the wall clock was stepped, or froze or thawed, beside any change of its rate. */
  change(record: StateRecord): boolean {
    const { node, time, fields } = record;
    const ppm = Number(fields["ppm"] ?? 0);
    const offsetUs = Number(fields["offsetUs"] ?? 0);
    // A clock is right until something is said of it; what is said at the beginning is how it was set.
    const old = this.#rates.get(node) ?? (time > 0 ? RIGHT : undefined);
    const isStepped = old !== undefined && Math.abs(offsetUs - offsetAt(old, time)) > STEP_US;
    const isFrozen = fields["frozen"] === true;
    if (old !== undefined && old.ppm !== 0 && old.ppm !== ppm) this.#past.push({ node, ppm: old.ppm, until: time });
    this.#rates.set(node, {
      ppm,
      offsetUs,
      smearPpm: Number(fields["smearPpm"] ?? 0),
      isFrozen,
      since: time,
    });
    return isStepped || isFrozen || old?.isFrozen === true;
  }

  #findExtreme(node: string, since: Micros, pick: (a: number, b: number) => number): number {
    let extreme = pick(0, this.ppm(node));
    for (let i = this.#past.length - 1; i >= 0; i--) {
      const rate = this.#past[i];
      if (rate === undefined || rate.until < since) break;
      if (rate.node === node) extreme = pick(extreme, rate.ppm);
    }
    return extreme;
  }

  #of(node: string): Rate {
    return this.#rates.get(node) ?? RIGHT;
  }
}

function offsetAt({ offsetUs, ppm, smearPpm, isFrozen, since }: Rate, time: Micros): number {
  const gain = isFrozen ? -1_000_000 : ppm + smearPpm;
  return offsetUs + Math.round(((time - since) * gain) / 1_000_000);
}
