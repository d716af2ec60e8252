// Clients that collide: they wait for each other, so that their requests reach the service at one moment.
import type { Workload } from "../../../lab/pack/workload.ts";
import type { Random } from "../../../ports/random.ts";
import type { Timer } from "../../../ports/timers.ts";
import { hashText } from "../../../data/hash.ts";

export const COLLISIONS = ["same-step", "same-values", "neighbours"] as const;

/** More clients than the usual pools have connections. */
const CROWD = 24;

export const httpCollisions: NonNullable<Workload["collisions"]> = {
  list({ steps, collide }, given) {
    const clients = Math.max(2, given);
    if (collide !== undefined) return [];
    return [
      { collide: "same-values", clients },
      ...((steps as readonly unknown[]).length > 1 ? [{ collide: "neighbours", clients }] : []),
      { collide: "same-step", clients },
      { collide: "same-step", clients: Math.max(CROWD, given), rounds: 1 },
    ];
  },
  inTurn: ({ collide, inTurn }) => (collide === undefined || inTurn === true ? undefined : { inTurn: true }),
};

/** A client goes on alone after this time, since a fault may have ended another one. */
const PATIENCE_MS = 120_000;

/** Orders the steps of a workload's clients by slots: all send those of one slot at once, or else in the order of the clients. */
export class Lockstep {
  /** Decides the values that the clients share. */
  readonly seed: number;
  readonly #isInTurn: boolean;
  /** The slot that each client is in or waits for. */
  readonly #slots: number[];
  readonly #waiting = new Map<number, Timer>();

  constructor({ clients, seed, isInTurn }: { clients: number; seed: number; isInTurn: boolean }) {
    this.seed = seed;
    this.#isInTurn = isInTurn;
    this.#slots = Array.from({ length: clients }, () => 0);
  }

  /** Fires the timer when the slot has come. */
  await(client: number, slot: number, timer: Timer): void {
    timer.arm(PATIENCE_MS);
    this.#waiting.set(client, timer);
    this.#move(client, slot);
  }

  /** Call it when the timer has fired. */
  enter(client: number): void {
    this.#waiting.delete(client);
  }

  leave(client: number): void {
    this.#move(client, Infinity);
  }

  #move(client: number, slot: number): void {
    this.#slots[client] = slot;
    const least = Math.min(...this.#slots);
    const due = this.#slots.flatMap((one, i) => (one === least ? i : []));
    for (const next of this.#isInTurn ? due.slice(0, 1) : due) {
      this.#waiting.get(next)?.arm(0);
      this.#waiting.delete(next);
    }
  }
}

/** Equal names give equal draws, whichever client draws first. */
export function createSharedRandom(name: string): Random {
  let drawn = 0;
  const uint32 = (): number => hashText(`${name} ${drawn++}`)[0] >>> 0;
  return { uint32, integer: (min, max) => min + (uint32() % (max - min + 1)) };
}
