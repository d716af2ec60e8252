import { DatabaseError, NotPrimaryError, SplitBrainError, StaleEpochError } from "../../ports/database-errors.ts";
import { FaultlineError } from "../../ports/errors.ts";
import type { Plain } from "../../ports/transport.ts";
import type { WriteRefusal } from "../../components/failover/write-gate.ts";
import type { Committed, StoreBackend } from "./store-backend.ts";
import type { WriteAccess } from "./write-access.ts";

export interface TransactionsOptions {
  readonly store: StoreBackend;
  readonly access: WriteAccess;
  readonly id: string;
}

/**
 * Transactions of an application on this very node, which pass the gate twice as a client's writes do: when they are let in, and
 * when they are done.
 */
export class Transactions {
  readonly #options: TransactionsOptions;

  constructor(options: TransactionsOptions) {
    this.#options = options;
  }

  /**
   * Makes a transaction of these changes.
   *
   * @returns when it is done, as the store's durability has it.
   * @throws {DatabaseError} when this node may not write: nothing was changed.
   * @throws {ChangesRefusedError} when they can never be a transaction.
   * @throws {FaultlineError} `WRITE_UNCONFIRMED` when the leadership ended meanwhile: it may have taken effect.
   */
  async commit(changes: Plain): Promise<Committed> {
    const { store, access } = this.#options;
    const { epoch } = access;
    const refusal = access.refusal();
    if (refusal !== undefined) throw this.#errorOf(refusal);
    access.inFlight.begin();
    try {
      const committed = await store.commit(epoch, changes);
      const ended = access.refusalSince(epoch);
      // A disk that is full by now says nothing of what is on it.
      if (ended !== undefined && ended !== "unhealthy")
        throw new FaultlineError(
          "WRITE_UNCONFIRMED",
          `this node may not write any more (${ended}); the transaction may be lost.`,
          { reason: ended },
        );
      return committed;
    } finally {
      access.inFlight.end();
    }
  }

  #errorOf(refusal: WriteRefusal): DatabaseError {
    const { id, store, access } = this.#options;
    const { leader, epoch } = access;
    switch (refusal) {
      case "fenced":
      case "coordinator":
        return new SplitBrainError(`this node is not to write (${refusal})`, { nodeId: id, refusal });
      case "unhealthy":
        return new DatabaseError("EUNHEALTHY", "This node has no room for a write; nothing was changed.", {
          nodeId: id,
        });
      case "old-epoch":
        return new StaleEpochError(epoch, store.maxEpoch);
      default:
        return new NotPrimaryError(leader === "" || leader === id ? undefined : leader, { nodeId: id, refusal });
    }
  }
}
