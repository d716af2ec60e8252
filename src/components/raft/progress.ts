import type { NodeId } from "../../ports/node.ts";
import type { Identity } from "./quorum-policy.ts";
import type { SnapshotSender } from "./snapshot-sender.ts";

/** A leader's knowledge about one other member. */
export class Progress {
  readonly id: NodeId;
  /** The disk it answers from; with another one, nothing known before holds. */
  readonly disk: string;
  /** True once an answer came from that disk. */
  hasAnswered = false;
  /** Highest index known to be durable there. */
  matchIndex = 0;
  /** Next index to send. */
  nextIndex: number;
  /** Newest send time (leader's clock) of a message it answered; −1 before the first. */
  ackedSentAtMs = -1;
  /** Newest round of reads it answered. */
  ackedRound = 0;
  /** Appends sent and not yet answered. */
  inFlight = 0;
  /** When the last append was sent. */
  appendSentAtMs = 0;
  /** True while the common part of the logs is unknown. Then one append is sent at a time, until one fits. */
  isProbing = true;
  /** When the present probe was sent; rejections of anything older say nothing new. */
  probeSentAtMs = 0;
  #probedIndex = 1;
  /** Snapshot for a member that needs entries which are no longer in the log. */
  snapshot: SnapshotSender | undefined;

  constructor({ id, disk }: Identity, nextIndex: number) {
    this.id = id;
    this.nextIndex = nextIndex;
    this.disk = disk;
  }

  /** Everything up to `index` is durable there. @returns whether that is news. */
  matched(index: number): boolean {
    if (index <= this.matchIndex) return false;
    this.matchIndex = index;
    if (this.nextIndex <= index) this.nextIndex = index + 1;
    return true;
  }

  /** The append that is about to be sent is a probe. */
  probeSent(sentAtMs: number): void {
    this.probeSentAtMs = sentAtMs;
    this.#probedIndex = this.nextIndex;
  }

  /**
   * Where to go on when what is under way is lost: after what is known to be there, or, while nothing is known since this leadership
   * began, with the same probe. A member that has not answered yet has most of the log all the same.
   */
  get resumeIndex(): number {
    return this.isProbing ? this.#probedIndex : this.matchIndex + 1;
  }

  /** Takes everything under way for lost and goes on from `nextIndex`, carefully. */
  probe(nextIndex: number): void {
    this.nextIndex = nextIndex;
    this.inFlight = 0;
    this.isProbing = true;
  }
}
