import type { Lease } from "../../sim/drivers.ts";
import type { LeaseOrigin, Origin, WaitOrigin } from "../../trace/origins.ts";
import type { TraceWriter } from "../../trace/trace-writer.ts";
import type { StepNote } from "./scope.ts";

type Open<Type> = { -readonly [Key in Exclude<keyof Type, keyof Origin>]?: Type[Key] };

/** Shorter ones explain no hang, µs. */
const WAIT_MIN = 1_000_000;
/** A shorter hold explains no wait of another task. */
const LEASE_MIN = 100_000;

/** The long waits of a run: at an `await`, and for the connections of pools. A short one is forgotten when it ends. */
export class WaitLog {
  readonly #trace: TraceWriter;
  readonly #waits = new Map<Open<WaitOrigin>, StepNote>();
  readonly #leases = new Map<Open<LeaseOrigin>, StepNote>();
  readonly #pools = new WeakMap<object, number>();
  #poolCount = 0;

  constructor(trace: TraceWriter) {
    this.#trace = trace;
  }

  get hasPools(): boolean {
    return this.#poolCount > 0;
  }

  /** @returns the function that ends the wait. */
  begin(note: StepNote): () => void {
    const wait: Open<WaitOrigin> = { since: note.time };
    this.#waits.set(wait, note);
    return () => {
      wait.until ??= this.#trace.time;
      if (wait.until - note.time < WAIT_MIN) this.#waits.delete(wait);
    };
  }

  lease(note: StepNote, pool: object, size: number): Lease {
    if (!this.#pools.has(pool)) this.#pools.set(pool, this.#poolCount++);
    const askedAt = this.#trace.time;
    const lease: Open<LeaseOrigin> = { pool: this.#pools.get(pool) as number, size, askedAt };
    this.#leases.set(lease, note);
    return {
      take: () => {
        lease.takenAt = this.#trace.time;
      },
      release: () => {
        lease.releasedAt = this.#trace.time;
        if (lease.releasedAt - askedAt < LEASE_MIN) this.#leases.delete(lease);
      },
    };
  }

  listWaits(): (readonly [StepNote, Omit<WaitOrigin, keyof Origin>])[] {
    return [...this.#waits].map(([wait, note]) => [note, wait as WaitOrigin]);
  }

  listLeases(): (readonly [StepNote, Omit<LeaseOrigin, keyof Origin>])[] {
    return [...this.#leases].map(([lease, note]) => [note, lease as LeaseOrigin]);
  }
}
