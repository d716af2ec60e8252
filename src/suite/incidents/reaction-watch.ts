// A member's fault is meant to last until the others have given up on that member. Its length is a guess, so each run checks it.
import { maskNumbers } from "../../examine/failure/failure.ts";
import { REACTION_MIN } from "../../examine/reactions.ts";
import { faultLog } from "../../lab/checkers/faults/fault-log.ts";
import type { RunHooks } from "../../lab/run/extension.ts";

/** A member *reacts* if it prints a kind of line, or sends a member a kind of message, for the first time during another's fault. */
export class ReactionWatch {
  hasReacted = false;
  readonly #peers: readonly string[];
  readonly #victim: string | undefined;

  /** @param peers  The members of the cluster, with their controllers. */
  constructor(peers: readonly string[], victim: string | undefined) {
    this.#peers = peers;
    this.#victim = victim;
  }

  readonly extension = (): RunHooks => ({
    views: [faultLog],
    connect: ({ cluster, faults, readView }) => {
      const seen = new Set<string>();
      this.hasReacted = false;
      faults.observe(({ type, from, to, kind, operation }) => {
        if (from === this.#victim || !this.#peers.includes(from) || !this.#peers.includes(to)) return;
        const step = `${from} ${maskNumbers(type === "print" ? operation : kind)}`;
        if (seen.has(step)) return;
        seen.add(step);
        const { now } = cluster.kernel;
        // A fault that only orders the start begins with the run.
        const fault = readView(faultLog).started.findLast((started) => started.from > 0);
        this.hasReacted ||= fault !== undefined && now >= fault.from + REACTION_MIN && now < fault.to;
      });
    },
  });
}
