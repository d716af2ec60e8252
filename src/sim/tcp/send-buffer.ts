import { SEGMENT_MAX } from "./segment.ts";

/** Buffer for a process that writes faster than the other end reads (Linux's first send buffer, rounded). */
const BUFFER = 131_072;
/** Its largest (`tcp_wmem`). */
const BUFFER_MAX = 4_194_304;
/** Acknowledgements of the same byte after which the piece behind it is taken for lost (RFC 5681, §3.2). */
const DUPLICATES = 3;

/** A piece that was sent and is not yet acknowledged. */
export interface Piece {
  readonly seq: number;
  readonly data: string;
  readonly isEnd: boolean;
}

interface Flying extends Piece {
  /** The sequence number after it. */
  readonly end: number;
  /** Time of sending, ms; −1 after a repetition, because an acknowledgement may belong to either copy (Karn). */
  sentAt: number;
}

export interface OutboxHost {
  readonly now: () => number;
  /** Sends a piece; one without data asks for the present window. */
  readonly send: (piece: Piece) => void;
  /** Calls {@link Outbox.onTimeout} after this many ms; `undefined` when there is nothing to wait for. */
  readonly schedule: (delayMs: number | undefined) => void;
}

/** Sends the data of one end of a connection, keeps it until the acknowledgement, and repeats it after a timeout. */
export class Outbox {
  readonly #host: OutboxHost;
  readonly #timeout = new RetransmissionTimeout();
  #waiting: string[] = [];
  #waitingBytes = 0;
  readonly #flying: Flying[] = [];
  /** The first byte that is not acknowledged, the next to send, and the first that the other end has no room for. */
  #acknowledged = 0;
  #next = 0;
  #limit = 0;
  /** Largest window the other end ever had. */
  #windowMax = 0;
  #isEnded = false;
  #isEndSent = false;
  #duplicates = 0;
  /** After a loss: up to where everything was sent before it, what was sent again, and how many pieces the next progress sends again. */
  #recoverTo = 0;
  #sentAgainTo = 0;
  #allowance = 0;
  /** Number of timeouts in a row. */
  tries = 0;
  #backoff = 0;
  #isScheduled = false;

  constructor(host: OutboxHost) {
    this.#host = host;
  }

  /** True if everything was acknowledged, including the end. */
  get isDone(): boolean {
    return this.#isEndSent && this.#flying.length === 0;
  }
  get isEnded(): boolean {
    return this.#isEnded;
  }
  /** True if the process may write more. */
  get hasRoom(): boolean {
    const buffer = Math.min(BUFFER_MAX, Math.max(BUFFER, 2 * this.#windowMax));
    return this.#waitingBytes + this.#next - this.#acknowledged < buffer;
  }

  /** Takes a round trip that the handshake made. */
  measured(roundTripMs: number): void {
    this.#timeout.measured(roundTripMs);
  }

  write(data: string): void {
    if (data === "") return;
    this.#waiting.push(data);
    this.#waitingBytes += data.length;
  }

  end(): void {
    this.#isEnded = true;
  }

  /** Sends what the other end has room for. */
  pump(): void {
    while (this.#waitingBytes > 0) {
      const length = Math.min(this.#waitingBytes, SEGMENT_MAX, this.#limit - this.#next);
      if (length <= 0) break;
      const data = this.#take(length);
      this.#send(data, this.#isEnded && this.#waitingBytes === 0);
    }
    if (this.#isEnded && !this.#isEndSent && this.#waitingBytes === 0) this.#send("", true);
    // The other end has no room. Should it miss to tell when that changes, it is asked.
    if (this.#waitingBytes > 0 && !this.#isScheduled) this.#wait();
  }

  /**
   * Takes an acknowledgement.
   *
   * @param isBare  It came alone, so one that says nothing new tells of a piece that is missing.
   */
  acknowledge(ack: number, window: number, isBare: boolean): void {
    if (ack < this.#acknowledged || ack > this.#next) return;
    const limit = ack + window;
    const isWider = limit > this.#limit;
    if (isWider) this.#limit = limit;
    this.#windowMax = Math.max(window, this.#windowMax);
    if (ack > this.#acknowledged) this.#progress(ack);
    else if (this.#flying.length === 0) {
      this.tries = 0;
      if (isWider) this.#backoff = 0;
    } else if (isBare && !isWider && ++this.#duplicates === DUPLICATES) this.#recover(1);
    this.pump();
  }

  /** Nothing was heard in time: the first piece goes out again, or a question for the window. */
  onTimeout(): void {
    this.tries++;
    this.#backoff++;
    if (this.#flying.length > 0) this.#recover(2);
    else this.#host.send({ seq: this.#next, data: "", isEnd: false });
    this.#wait();
  }

  #progress(ack: number): void {
    this.#acknowledged = ack;
    this.tries = 0;
    this.#duplicates = 0;
    let last: Flying | undefined;
    while (this.#flying[0] !== undefined && this.#flying[0].end <= ack) last = this.#flying.shift();
    // Only a round trip that is certain ends the longer waits after a loss (Karn): the link may have become slow.
    if (last !== undefined && last.sentAt >= 0) {
      this.#timeout.measured(this.#host.now() - last.sentAt);
      this.#backoff = 0;
    }
    if (ack < this.#recoverTo) this.#sendAgain();
    if (this.#flying.length > 0) this.#wait();
    else this.#rest();
  }

  /**
   * A piece was lost: sends it again, and with each progress the next ones, until all that was on its way then has arrived.
   *
   * @param growth  1 when the others seem to have arrived; 2 when all may be lost, for twice as many with each progress.
   */
  #recover(growth: 1 | 2): void {
    if (growth === 1 && this.#acknowledged < this.#recoverTo) return;
    this.#recoverTo = this.#next;
    this.#sentAgainTo = this.#acknowledged;
    this.#allowance = growth === 1 ? 0 : 1;
    this.#sendAgain();
  }

  #sendAgain(): void {
    let left = Math.max(1, this.#allowance);
    this.#allowance *= 2;
    for (const piece of this.#flying) {
      if (left === 0 || piece.end > this.#recoverTo) return;
      if (piece.seq < this.#sentAgainTo) continue;
      piece.sentAt = -1;
      this.#sentAgainTo = piece.end;
      this.#host.send(piece);
      left--;
    }
  }

  #send(data: string, isEnd: boolean): void {
    const seq = this.#next;
    const piece = { seq, data, isEnd, end: seq + data.length + (isEnd ? 1 : 0), sentAt: this.#host.now() };
    this.#next = piece.end;
    if (isEnd) this.#isEndSent = true;
    if (this.#flying.push(piece) === 1) this.#wait();
    this.#host.send(piece);
  }

  #wait(): void {
    this.#isScheduled = true;
    this.#host.schedule(this.#timeout.after(this.#backoff));
  }

  #rest(): void {
    this.#isScheduled = false;
    this.#host.schedule(undefined);
  }

  /** Takes the next bytes that wait. Small writes go out together, as with Linux's `tcp_autocorking`. */
  #take(length: number): string {
    this.#waitingBytes -= length;
    const first = this.#waiting[0] as string;
    if (first.length === length) {
      this.#waiting.shift();
      return first;
    }
    const all = this.#waiting.length === 1 ? first : this.#waiting.join("");
    this.#waiting = all.length === length ? [] : [all.slice(length)];
    return all.slice(0, length);
  }
}

/** Bounds that Linux keeps (`TCP_RTO_MIN`, `TCP_RTO_MAX`), ms. */
const MIN_MS = 200;
const MAX_MS = 120_000;

/** Time after which a piece that was not acknowledged is sent again: RFC 6298, in whole milliseconds. */
class RetransmissionTimeout {
  /** §2.1: one second until a round trip was measured. */
  #ms = 1_000;
  /** The smoothed round trip, in eighths of a millisecond; −1 before the first. */
  #smooth = -1;
  /** Its deviation, in quarters. */
  #deviation = 0;

  /** @param backoff  Number of timeouts; each doubles the time (§5.5). */
  after(backoff: number): number {
    return Math.min(MAX_MS, this.#ms * (1 << Math.min(backoff, 10)));
  }

  /** Takes the round trip of a piece that was sent once (§3). */
  measured(roundTripMs: number): void {
    if (this.#smooth < 0) {
      this.#smooth = roundTripMs * 8;
      this.#deviation = roundTripMs * 2;
    } else {
      const error = roundTripMs - (this.#smooth >> 3);
      this.#smooth += error;
      this.#deviation += Math.abs(error) - (this.#deviation >> 2);
    }
    this.#ms = Math.min(MAX_MS, (this.#smooth >> 3) + Math.max(MIN_MS, this.#deviation));
  }
}
