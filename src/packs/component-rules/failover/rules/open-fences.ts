// Follows the fences that would pass a write. A split brain must not depend on whether a client happens to ask the old leader.
import { intOf } from "../../../../lab/checkers/views/fields.ts";
import type { Micros, RecordId, TraceRecord } from "../../../../trace/record.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { WORLD } from "../../group/views/views.ts";

/** The time in which a process that was paused catches up with its timers and messages. */
export const WAKING: Micros = 250_000;
/** A detector notices a lost leadership at its next poll, and a timer may be late. */
const POLLS_MAX = 2;

export interface Opening {
  readonly node: string;
  readonly epoch: number;
  readonly record: RecordId;
  readonly time: Micros;
}

/** A time in which a running node would have passed a write, although its successor's fence had opened. */
export interface StaleSpell {
  readonly own: Opening;
  readonly successor: Opening;
  readonly from: Micros;
  readonly to: Micros;
  /** The moment by which its detector had polled, and had still not closed the fence. */
  readonly overdueAt: Micros;
}

interface OpenFence {
  readonly opening: Opening;
  /** True while the conditions of its gate refuse writes. */
  isHeld: boolean;
  stale: Pick<StaleSpell, "successor" | "from" | "overdueAt"> | undefined;
}

/** Only for fences under `SplitBrainDetector.watch`, which publishes `fence.gate` if an open fence would refuse a write. */
export class OpenFences {
  readonly #context: ClusterContext;
  readonly #world;
  readonly #onStale: (spell: StaleSpell) => void;
  readonly #open = new Map<string, OpenFence>();

  constructor(context: ClusterContext, onStale: (spell: StaleSpell) => void) {
    this.#context = context;
    this.#world = context.views.of(WORLD);
    this.#onStale = onStale;
  }

  /** @param newest  The opening with the highest epoch, this record included. */
  on(record: TraceRecord, newest: Opening | undefined): void {
    const { node, time, id } = record;
    const fence = this.#open.get(node);
    if (record.kind === "point" && record.name === "fence.gate" && fence !== undefined)
      fence.isHeld = intOf(record.fields["epoch"]) !== fence.opening.epoch;
    if (record.kind === "state" && (record.key === "fence" || (record.key === "process" && record.value === "down"))) {
      if (fence !== undefined) this.#endSpell(fence, time);
      this.#open.delete(node);
      const epoch = record.value === "open" ? intOf(record.fields["epoch"]) : 0;
      if (epoch > 0)
        this.#open.set(node, { opening: { node, epoch, record: id, time }, isHeld: false, stale: undefined });
    }
    for (const open of this.#open.values()) this.#update(open, newest, time);
  }

  end(time: Micros): void {
    for (const fence of this.#open.values()) this.#endSpell(fence, time);
  }

  #update(fence: OpenFence, successor: Opening | undefined, time: Micros): void {
    const { cluster } = this.#context;
    const { node, epoch } = fence.opening;
    const runningSince = this.#world.runningSince(cluster.number(node));
    if (fence.isHeld || runningSince === Infinity) return this.#endSpell(fence, time);
    if (successor === undefined || successor.epoch <= epoch || successor.node === node) return;
    const awakeAt = runningSince > fence.opening.time ? runningSince + WAKING : 0;
    fence.stale ??= { successor, from: time, overdueAt: Math.max(time, awakeAt) + POLLS_MAX * cluster.poll };
  }

  #endSpell(fence: OpenFence, to: Micros): void {
    const { opening, stale } = fence;
    fence.stale = undefined;
    if (stale !== undefined && to > stale.overdueAt) this.#onStale({ ...stale, own: opening, to });
  }
}
