import { SEGMENT_MAX } from "./segment.ts";

/** Initial size of the send buffer (Linux's default, rounded). */
const BUFFER = 131_072;
/** Maximum size (`tcp_wmem`). */
const BUFFER_MAX = 4_194_304;
/** Duplicate ACKs that trigger a fast retransmit (RFC 5681, §3.2). */
const DUPLICATE_ACK_THRESHOLD = 3;

/** Content of an outgoing data segment. */
export interface OutgoingSegment {
  readonly seq: number;
  readonly data: string;
  readonly isFin: boolean;
}

interface InFlightSegment extends OutgoingSegment {
  /** The sequence number after it. */
  readonly end: number;
  /** Send time, ms; −1 after a retransmission, because an ACK may belong to either copy (Karn's algorithm). */
  sentAt: number;
}

export interface SendBufferHost {
  readonly now: () => number;
  /** Sends a segment. One without data and FIN is a zero-window probe. */
  readonly send: (segment: OutgoingSegment) => void;
  /** Sets the timer that calls {@link SendBuffer.onTimeout}; `undefined` cancels it. */
  readonly schedule: (delayMs: number | undefined) => void;
}

/** Send side of a connection: segments the data, keeps it until it is acknowledged, and retransmits it. */
export class SendBuffer {
  readonly #host: SendBufferHost;
  readonly #rto = new RetransmissionTimeout();
  #unsent: string[] = [];
  #unsentBytes = 0;
  readonly #inFlight: InFlightSegment[] = [];
  /** SND.UNA, SND.NXT, and the right edge of the peer's window. */
  #sndUna = 0;
  #sndNxt = 0;
  #windowEdge = 0;
  /** Largest window that the peer has advertised. */
  #windowMax = 0;
  #isFinQueued = false;
  #isFinSent = false;
  #duplicateAcks = 0;
  /**
   * Loss recovery as in NewReno (RFC 6582): the recovery point, the end of the retransmitted data, and the segments to
   * retransmit at the next partial ACK.
   */
  #recoveryPoint = 0;
  #retransmittedTo = 0;
  #retransmitBudget = 0;
  /** Number of consecutive timeouts. */
  timeouts = 0;
  /** `TCP_USER_TIMEOUT`: the longest time without progress after a timeout, ms; 0 for none. */
  userTimeoutMs = 0;
  /** Time of the first timeout since the peer last took data or opened its window, ms. */
  #stalledSince: number | undefined;
  #backoff = 0;
  #isTimerArmed = false;

  constructor(host: SendBufferHost) {
    this.#host = host;
  }

  /** True if all data and the FIN are acknowledged. */
  get isDone(): boolean {
    return this.#isFinSent && this.#inFlight.length === 0;
  }
  /** SND.UNA. */
  get sndUna(): number {
    return this.#sndUna;
  }
  get isFinQueued(): boolean {
    return this.#isFinQueued;
  }
  /** True if the process may write more. */
  get isWritable(): boolean {
    return this.#excess < 0;
  }
  /** Free bytes. */
  get room(): number {
    return Math.max(0, -this.#excess);
  }
  /** Time until {@link SendBuffer.userTimeoutMs} is reached, ms. */
  get userTimeoutLeftMs(): number {
    if (this.userTimeoutMs === 0 || this.#stalledSince === undefined) return Infinity;
    return Math.max(0, this.#stalledSince + this.userTimeoutMs - this.#host.now());
  }
  /** True if nothing waits to be sent or acknowledged. */
  get isEmpty(): boolean {
    return this.#unsentBytes === 0 && this.#inFlight.length === 0;
  }
  /** The capacity, which grows with the peer's window. */
  get size(): number {
    return Math.min(BUFFER_MAX, Math.max(BUFFER, 2 * this.#windowMax));
  }
  /** Bytes beyond the size of the buffer; negative while it has space. */
  get #excess(): number {
    return this.#unsentBytes + this.#sndNxt - this.#sndUna - this.size;
  }

  /** Removes the last unsent bytes that exceed the buffer, at most `bytesMax`. */
  dropExcess(bytesMax: number): void {
    const count = Math.min(bytesMax, this.#excess, this.#unsentBytes);
    if (count <= 0) return;
    this.#unsentBytes -= count;
    this.#unsent = this.#unsentBytes === 0 ? [] : [this.#unsent.join("").slice(0, this.#unsentBytes)];
  }

  /** Adds an RTT sample from the handshake. */
  addRttSample(roundTripMs: number): void {
    this.#rto.addRttSample(roundTripMs);
  }

  write(data: string): void {
    if (data === "") return;
    this.#unsent.push(data);
    this.#unsentBytes += data.length;
  }

  end(): void {
    this.#isFinQueued = true;
  }

  /** Sends as much as the peer's window allows. */
  transmit(): void {
    // RFC 5681, §3.1: after a timeout the congestion window is one segment, which the retransmission fills. A new write would otherwise
    // find a healed link before the timer does.
    const isBackingOff = this.timeouts > 0 && this.#inFlight.length > 0;
    // Linux holds a FIN back too. We send it, because rules and explanations learn only from its record that a process has closed.
    if (isBackingOff && !this.#isFinQueued) return;
    while (this.#unsentBytes > 0) {
      const length = Math.min(this.#unsentBytes, SEGMENT_MAX, this.#windowEdge - this.#sndNxt);
      if (length <= 0) break;
      const data = this.#take(length);
      this.#send(data, this.#isFinQueued && this.#unsentBytes === 0);
    }
    if (this.#isFinQueued && !this.#isFinSent && this.#unsentBytes === 0) this.#send("", true);
    // The window is closed. Start the persist timer, in case the window update is lost.
    if (this.#unsentBytes > 0 && !this.#isTimerArmed) this.#startTimer();
  }

  /**
   * Processes the ACK and window of a segment.
   *
   * @param isPureAck  True for a segment without data; only those count as duplicate ACKs.
   */
  acknowledge(ack: number, window: number, isPureAck: boolean): void {
    if (ack < this.#sndUna || ack > this.#sndNxt) return;
    const limit = ack + window;
    const isWider = limit > this.#windowEdge;
    if (isWider) this.#windowEdge = limit;
    this.#windowMax = Math.max(window, this.#windowMax);
    if (ack > this.#sndUna || (isWider && this.#inFlight.length === 0)) this.#stalledSince = undefined;
    if (ack > this.#sndUna) this.#onNewAck(ack);
    else if (this.#inFlight.length === 0) {
      this.timeouts = 0;
      if (isWider) this.#backoff = 0;
    } else if (isPureAck && !isWider && ++this.#duplicateAcks === DUPLICATE_ACK_THRESHOLD) this.#recover(1);
    this.transmit();
  }

  /** Handles a retransmission timeout: resends the first segment, or sends a zero-window probe. */
  onTimeout(): void {
    this.#stalledSince ??= this.#host.now();
    this.timeouts++;
    this.#backoff++;
    if (this.#inFlight.length > 0) this.#recover(2);
    else this.#host.send({ seq: this.#sndNxt, data: "", isFin: false });
    this.#startTimer();
  }

  #onNewAck(ack: number): void {
    this.#sndUna = ack;
    this.timeouts = 0;
    this.#duplicateAcks = 0;
    let last: InFlightSegment | undefined;
    while (this.#inFlight[0] !== undefined && this.#inFlight[0].end <= ack) last = this.#inFlight.shift();
    // Only an unambiguous RTT sample resets the backoff (Karn's algorithm), because the link may have become slow.
    if (last !== undefined && last.sentAt >= 0) {
      this.#rto.addRttSample(this.#host.now() - last.sentAt);
      this.#backoff = 0;
    }
    if (ack < this.#recoveryPoint) this.#retransmit();
    if (this.#inFlight.length > 0) this.#startTimer();
    else this.#stopTimer();
  }

  /**
   * Starts loss recovery, which lasts until all data now in flight is acknowledged.
   *
   * @param growth  1 for a fast retransmit: one segment for each partial ACK. 2 after a timeout: the number doubles, as
   * in slow start.
   */
  #recover(growth: 1 | 2): void {
    if (growth === 1 && this.#sndUna < this.#recoveryPoint) return;
    this.#recoveryPoint = this.#sndNxt;
    this.#retransmittedTo = this.#sndUna;
    this.#retransmitBudget = growth === 1 ? 0 : 1;
    this.#retransmit();
  }

  #retransmit(): void {
    let left = Math.max(1, this.#retransmitBudget);
    this.#retransmitBudget *= 2;
    for (const segment of this.#inFlight) {
      if (left === 0 || segment.end > this.#recoveryPoint) return;
      if (segment.seq < this.#retransmittedTo) continue;
      segment.sentAt = -1;
      this.#retransmittedTo = segment.end;
      this.#host.send(segment);
      left--;
    }
  }

  #send(data: string, isFin: boolean): void {
    const seq = this.#sndNxt;
    const segment = { seq, data, isFin, end: seq + data.length + (isFin ? 1 : 0), sentAt: this.#host.now() };
    this.#sndNxt = segment.end;
    if (isFin) this.#isFinSent = true;
    if (this.#inFlight.push(segment) === 1) this.#startTimer();
    this.#host.send(segment);
  }

  #startTimer(): void {
    this.#isTimerArmed = true;
    this.#host.schedule(Math.min(this.#rto.withBackoff(this.#backoff), this.userTimeoutLeftMs));
  }

  #stopTimer(): void {
    this.#isTimerArmed = false;
    this.#host.schedule(undefined);
  }

  /** Removes the next unsent bytes. Small writes are coalesced, as with Linux's `tcp_autocorking`. */
  #take(length: number): string {
    this.#unsentBytes -= length;
    const first = this.#unsent[0] as string;
    if (first.length === length) {
      this.#unsent.shift();
      return first;
    }
    const all = this.#unsent.length === 1 ? first : this.#unsent.join("");
    this.#unsent = all.length === length ? [] : [all.slice(length)];
    return all.slice(0, length);
  }
}

/** Linux's `TCP_RTO_MIN` and `TCP_RTO_MAX`, ms. */
const RTO_MIN_MS = 200;
const RTO_MAX_MS = 120_000;

/** RTO estimator of RFC 6298, in whole milliseconds. */
class RetransmissionTimeout {
  /** §2.1: one second before the first RTT sample. */
  #ms = 1_000;
  /** SRTT, in eighths of a millisecond; −1 before the first sample. */
  #srtt = -1;
  /** RTTVAR, in quarters of a millisecond. */
  #rttvar = 0;

  /** @param backoff  Number of timeouts; each doubles the time (§5.5). */
  withBackoff(backoff: number): number {
    return Math.min(RTO_MAX_MS, this.#ms * (1 << Math.min(backoff, 10)));
  }

  /** Adds the RTT of a segment that was not retransmitted (§3). */
  addRttSample(roundTripMs: number): void {
    if (this.#srtt < 0) {
      this.#srtt = roundTripMs * 8;
      this.#rttvar = roundTripMs * 2;
    } else {
      const error = roundTripMs - (this.#srtt >> 3);
      this.#srtt += error;
      this.#rttvar += Math.abs(error) - (this.#rttvar >> 2);
    }
    this.#ms = Math.min(RTO_MAX_MS, (this.#srtt >> 3) + Math.max(RTO_MIN_MS, this.#rttvar));
  }
}
