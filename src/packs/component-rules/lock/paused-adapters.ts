import { disturbanceLog } from "../../../lab/checkers/views/disturbance-log.ts";
import type { Views } from "../../../lab/checkers/views/views.ts";
import type { Micros } from "../../../trace/record.ts";
import { LOCK_CLIENTS } from "./lock-clients.ts";
import type { LockClaim } from "./lock-view.ts";

/**
 * An adapter claims its lock until the work has ended. If its process is paused, the lock expires and passes on, and the work still
 * finishes its step. Correct code does that too, so only its further writes show a bug, and `no-stale-token` judges those.
 */
export class PausedAdapters {
  readonly #clients;
  readonly #disturbances;

  constructor(views: Views) {
    this.#clients = views.of(LOCK_CLIENTS);
    this.#disturbances = views.of(disturbanceLog);
  }

  /** True for the claim of an adapter whose process was paused in this time. */
  has({ node, end }: LockClaim, from: Micros, until: Micros): boolean {
    if (end < Infinity && this.#clients.has(node)) return false;
    return this.#disturbances.find({ kinds: ["pause"], nodes: [node], from, until }) !== undefined;
  }
}
