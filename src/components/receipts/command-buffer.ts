import { type Observer, silentObserver } from "../../ports/observer.ts";
import type { ClaimRequest, ReceiptBuffer, ReceiptBufferSettings, Settlement } from "./receipt-buffer.ts";
import {
  checkCapacity,
  claimCommand,
  epochCommand,
  expectAnswer,
  insertCommand,
  type ReceiptAnswer,
  type ReceiptCommand,
  settleCommand,
} from "./receipt-command.ts";
import { observeChange, ReceiptTable } from "./receipt-table.ts";
import type { NewReceipt, Receipt, ReceiptCounts } from "./receipt.ts";

/** A {@link ReceiptBuffer} whose every change is a {@link ReceiptCommand}: what is left to a subclass is how it becomes durable. */
export abstract class CommandBuffer implements ReceiptBuffer {
  readonly #capacity: number;

  /** @throws {FaultlineError} `BUFFER_CONFIG` */
  constructor({ capacity }: ReceiptBufferSettings) {
    this.#capacity = checkCapacity(capacity);
  }

  async insert(receipt: NewReceipt): Promise<{ readonly receipt: Receipt; readonly isNew: boolean }> {
    const answer = expectAnswer(await this.submit(insertCommand(receipt, this.#capacity)), "inserted");
    return { receipt: answer.receipt, isNew: answer.isNew };
  }

  async claim(request: ClaimRequest): Promise<readonly Receipt[]> {
    return expectAnswer(await this.submit(claimCommand(request)), "claimed").receipts;
  }

  async settle(id: string, claim: bigint, how: Settlement): Promise<boolean> {
    return expectAnswer(await this.submit(settleCommand(id, claim, how)), "settled").isDone;
  }

  /** The epoch of a lock server: 1 for the first one ever named, one more for each new one, the same from then on. Durable when it resolves. */
  async epochOf(serverId: string): Promise<number> {
    return expectAnswer(await this.submit(epochCommand(serverId)), "epoch").epoch;
  }

  abstract counts(): Promise<ReceiptCounts>;
  abstract list(): Promise<readonly Receipt[]>;

  /** Has a command take effect; resolves when it is durable. */
  protected abstract submit(command: ReceiptCommand): Promise<ReceiptAnswer>;
}

/** A {@link CommandBuffer} whose state is a {@link ReceiptTable} in memory. */
export abstract class TableBuffer extends CommandBuffer {
  async counts(): Promise<ReceiptCounts> {
    return this.read((table) => table.counts());
  }

  async list(): Promise<readonly Receipt[]> {
    return this.read((table) => table.list());
  }

  /** Looks at the table when it holds nothing that could still be lost. */
  protected abstract read<T>(look: (table: ReceiptTable) => T): Promise<T>;
}

/** A {@link ReceiptBuffer} without a disk, for tests and for simulations without restarts. A crash loses all its receipts. */
export class MemoryReceiptBuffer extends TableBuffer {
  readonly #table: ReceiptTable;

  constructor(options: ReceiptBufferSettings & { readonly observer?: Observer } = {}) {
    super(options);
    const { observer = silentObserver } = options;
    this.#table = new ReceiptTable({
      onChange: (change) => {
        observeChange(observer, change);
      },
    });
  }

  protected submit(command: ReceiptCommand): Promise<ReceiptAnswer> {
    return Promise.resolve(this.#table.step(command));
  }

  protected read<T>(look: (table: ReceiptTable) => T): Promise<T> {
    return Promise.resolve(look(this.#table));
  }
}
