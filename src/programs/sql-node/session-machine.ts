import type { Position } from "../../components/replication/position.ts";
import { IMAGE, isImage, type MachineImages, type Transaction } from "../../components/replication/transaction.ts";
import type { NodeId } from "../../ports/node.ts";
import type { Plain } from "../../ports/transport.ts";
import type { DatabaseMachine } from "../ha-node/async-store.ts";
import type { CopyChanges, FetchedImage } from "./copy-changes.ts";
import type { LocalCopy } from "./local-copy.ts";
import { baseOf, type Origin } from "./origin.ts";

export interface SessionMachineOptions {
  readonly copy: LocalCopy;
  readonly changes: CopyChanges;
  readonly origin: Origin;
  isServingPeer(): boolean;
  onApplied(): void;
  onReplaced(): void;
  onBehind(txid: bigint): void;
  onFetchFailed(error: unknown): void;
}

/** A node's {@link LocalCopy} as the state machine of one session. */
export class SessionMachine implements DatabaseMachine, MachineImages {
  readonly isDurable = true;
  readonly images: MachineImages = this;
  readonly base: Position;
  readonly hasLostDisk: boolean | undefined;
  readonly #options: SessionMachineOptions;
  #fetched: FetchedImage | undefined;
  #isOver = false;

  constructor(options: SessionMachineOptions) {
    this.#options = options;
    this.base = baseOf(options.origin);
    this.hasLostDisk = options.copy.record.hasLostDisk;
  }

  get position(): Position {
    return this.#options.copy.position;
  }
  get mayLead(): boolean {
    return this.#options.copy.record.isCatchingUp !== true;
  }
  get isLogHeld(): boolean {
    return this.#options.isServingPeer();
  }

  refusal(changes: Plain): string | undefined {
    return this.#options.copy.machine.refusal(changes);
  }

  apply(transaction: Transaction): Plain {
    if (this.#isOver) return null;
    const result = this.#options.copy.apply(transaction);
    this.#options.onApplied();
    return result;
  }

  /** Peers fetch an image of the file instead. */
  snapshot(): Plain {
    return null;
  }

  restore(snapshot: Plain, position: Position): void {
    const { copy, changes } = this.#options;
    if (this.#isOver) return;
    if (isImage(snapshot)) {
      const fetched = this.#fetched as FetchedImage;
      this.#fetched = undefined;
      copy.replace(fetched.image);
      changes.adopt(fetched);
    } else copy.restore(snapshot, position);
    this.#options.onReplaced();
  }

  async fetch(from: NodeId): ReturnType<MachineImages["fetch"]> {
    const { copy, changes, origin } = this.#options;
    this.#discard();
    try {
      const fetched = await changes.fetch(from, origin);
      if (copy.record.isUnverified === true && !this.#isOver)
        await changes.keepFile(fetched, `the database of ${from}`);
      this.#fetched = fetched;
      if (!this.#isOver) return { position: fetched.position, marks: fetched.marks, state: IMAGE };
      this.#discard();
    } catch (error) {
      if (!this.#isOver) this.#options.onFetchFailed(error);
    }
    return undefined;
  }

  onBehind(txid: bigint): void {
    this.#options.onBehind(txid);
  }

  /** Ignores all later changes. */
  end(): void {
    this.#isOver = true;
    this.#discard();
  }

  #discard(): void {
    void this.#fetched?.image.remove();
    this.#fetched = undefined;
  }
}
