import { RoundTripTime } from "./round-trip-time.ts";
import { Scoreboard, type SentSegment } from "./scoreboard.ts";
import { HEADER, SEGMENT_MAX, type Timestamp, type WireSegment } from "./segment.ts";

/** Initial size of the send buffer (Linux's default, rounded). */
const BUFFER = 131_072;
/** Maximum size (`tcp_wmem`). */
const BUFFER_MAX = 4_194_304;

/** Content of an outgoing data segment. */
export interface OutgoingSegment {
  readonly seq: number;
  readonly data: string;
  readonly isFin: boolean;
  readonly timestamp?: Timestamp;
}

/**
 * As in Linux, one timer has three purposes:
 *
 * - `probe` repeats the last segment, so that its ACK shows what is missing (RFC 8985, §7). It precedes the first timeout.
 * - `reordering` ends the wait for a segment that another has overtaken.
 * - `timeout` repeats the first segment, or probes a closed window. It doubles each time.
 */
type TimerPurpose = "probe" | "reordering" | "timeout";

export interface SendBufferHost {
  readonly now: () => number;
  /** Sends a segment. One without data and FIN is a zero-window probe. */
  readonly send: (segment: OutgoingSegment) => void;
  /** Sets the timer that calls {@link SendBuffer.onTimer}; `undefined` cancels it. */
  readonly schedule: (delayMs: number | undefined) => void;
}

/** Send side of a connection: segments the data, keeps it until it is acknowledged, and retransmits it. */
export class SendBuffer {
  readonly #host: SendBufferHost;
  readonly #roundTrip = new RoundTripTime();
  #unsent: string[] = [];
  #unsentBytes = 0;
  readonly #inFlight = new Scoreboard();
  /** SND.UNA, SND.NXT, and the right edge of the peer's window. */
  #sndUna = 0;
  #sndNxt = 0;
  #windowEdge = 0;
  /** Largest window that the peer has advertised. */
  #windowMax = 0;
  #isFinQueued = false;
  #isFinSent = false;
  /** SND.NXT when a loss was last noticed. Loss recovery lasts until all data before it is acknowledged. */
  #recoveryPoint = 0;
  #transmissions = 0;
  /** Number of consecutive timeouts. */
  timeouts = 0;
  /** `TCP_USER_TIMEOUT`: the longest time without progress after a timeout, ms; 0 for none. */
  userTimeoutMs = 0;
  /** Time of the first timeout since the peer last took data or opened its window, ms. */
  #stalledSince: number | undefined;
  #backoff = 0;
  #timer: TimerPurpose | undefined;

  constructor(host: SendBufferHost) {
    this.#host = host;
  }

  /** True if all data and the FIN are acknowledged. */
  get isDone(): boolean {
    return this.#isFinSent && this.#inFlight.count === 0;
  }
  /** True if the timer runs for a retransmission timeout, which counts towards the limits of the connection. */
  get isAwaitingTimeout(): boolean {
    return this.#timer === "timeout";
  }
  /** SND.NXT. */
  get sndNxt(): number {
    return this.#sndNxt;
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
    return this.#unsentBytes === 0 && this.#inFlight.count === 0;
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
    this.#roundTrip.addSample(roundTripMs);
  }

  write(data: string): void {
    if (data === "") return;
    this.#unsent.push(data);
    this.#unsentBytes += data.length;
  }

  end(): void {
    this.#isFinQueued = true;
  }

  /** Sends as much as the peer's window allows. @param isAtAck  True if a segment of the peer has just arrived. */
  transmit(isAtAck = false): void {
    // RFC 5681, §3.1: after a timeout the congestion window is one segment, which the retransmission fills. A new write would otherwise
    // find a healed link before the timer does. In the rest of a recovery, only an ACK makes room (RFC 6937).
    const isHeld = this.#sndUna < this.#recoveryPoint && (this.timeouts > 0 || !isAtAck);
    // Linux holds a FIN back too. We send it, because rules and explanations learn only from its record that a process has closed.
    if (isHeld && !this.#isFinQueued) return;
    while (this.#unsentBytes > 0) {
      const length = Math.min(this.#unsentBytes, SEGMENT_MAX, this.#windowEdge - this.#sndNxt);
      if (length <= 0) break;
      const data = this.#take(length);
      this.#send(data, this.#isFinQueued && this.#unsentBytes === 0);
    }
    if (this.#isFinQueued && !this.#isFinSent && this.#unsentBytes === 0) this.#send("", true);
    // The window is closed. Start the persist timer, in case the window update is lost.
    if (this.#unsentBytes > 0 && this.#timer === undefined) this.#startTimeout();
  }

  /** Processes the ACK, the window and the options of a segment. */
  acknowledge({ ack, win, [HEADER]: { sack = [], echo } }: WireSegment): void {
    if (ack < this.#sndUna || ack > this.#sndNxt) return;
    const limit = ack + win;
    const isWider = limit > this.#windowEdge;
    if (isWider) this.#windowEdge = limit;
    this.#windowMax = Math.max(win, this.#windowMax);
    if (ack > this.#sndUna || (isWider && this.#inFlight.count === 0)) this.#stalledSince = undefined;
    this.#inFlight.acknowledge(ack, sack, echo);
    if (ack > this.#sndUna) this.#onNewAck(ack, echo);
    else if (this.#inFlight.count === 0) {
      this.timeouts = 0;
      if (isWider) this.#backoff = 0;
    }
    if (this.#inFlight.count > 0) this.#repair();
    this.transmit(true);
  }

  onTimer(): void {
    const purpose = this.#timer;
    const { first, last } = this.#inFlight;
    if (purpose === "timeout") {
      this.#stalledSince ??= this.#host.now();
      this.timeouts++;
      this.#backoff++;
      this.#recoveryPoint = this.#sndNxt;
    }
    if (first === undefined || last === undefined) this.#host.send({ seq: this.#sndNxt, data: "", isFin: false });
    else if (purpose !== "reordering") this.#retransmit(purpose === "probe" ? last : first);
    if (purpose === "probe" && first !== last) this.#startTimer("timeout", this.#roundTrip.timeoutAfterProbeMs);
    else this.#startTimeout();
    if (purpose === "reordering") this.#repair();
  }

  #onNewAck(ack: number, echo: Timestamp | undefined): void {
    this.#sndUna = ack;
    this.timeouts = 0;
    // RFC 7323, §4.1: the echo says which copy has arrived. So the ACK of a retransmission is a valid sample too, and ends the backoff.
    if (echo !== undefined) this.#roundTrip.addSample(this.#host.now() - echo.atMs);
    this.#backoff = 0;
    if (this.#inFlight.count > 0) this.#awaitAck();
    else this.#stopTimer();
  }

  /** Sends again what the ACKs have shown to be lost. */
  #repair(): void {
    const lostBeforeMs = this.#host.now() - this.#roundTrip.overdueMs;
    const { lost, suspectSentAtMs } = this.#inFlight.findRepair(lostBeforeMs);
    for (const segment of lost) this.#retransmit(segment);
    if (lost.length > 0) this.#recoveryPoint = this.#sndNxt;
    if (suspectSentAtMs !== undefined) this.#startTimer("reordering", suspectSentAtMs - lostBeforeMs);
    else if (lost.length > 0 && (lost[0] === this.#inFlight.first || this.#timer !== "timeout")) this.#startTimeout();
  }

  #retransmit(segment: SentSegment): void {
    segment.timestamp = this.#stamp();
    segment.isRetransmitted = true;
    this.#host.send(segment);
  }

  #send(data: string, isFin: boolean): void {
    const seq = this.#sndNxt;
    const end = seq + data.length + (isFin ? 1 : 0);
    const segment = { seq, data, isFin, end, timestamp: this.#stamp(), isRetransmitted: false, isSacked: false };
    this.#sndNxt = end;
    if (isFin) this.#isFinSent = true;
    this.#inFlight.add(segment);
    const { count } = this.#inFlight;
    if (count === 1 || (count === 2 && this.#timer === "probe")) this.#awaitAck();
    else if (this.#timer === "timeout" && this.timeouts === 0) this.#advanceTimeout();
    this.#host.send(segment);
  }

  #stamp(): Timestamp {
    return { atMs: this.#host.now(), serial: ++this.#transmissions };
  }

  /** Starts the timer for the segments in flight. */
  #awaitAck(): void {
    const isRecovering = this.#sndUna < this.#recoveryPoint || this.#inFlight.hasGap;
    if (isRecovering) return this.#startTimeout();
    const roundTrip = this.#roundTrip;
    this.#startTimer("probe", this.#inFlight.count === 1 ? roundTrip.findTimeoutMs(0) : roundTrip.overdueMs);
  }

  /** A probe postpones the timeout. New data takes that back, so it counts from the first segment again (tcp_rearm_rto). */
  #advanceTimeout(): void {
    const first = this.#inFlight.first as SentSegment;
    if (first.isRetransmitted || this.#inFlight.hasGap) return;
    this.#startTimer(
      "timeout",
      Math.max(0, first.timestamp.atMs + this.#roundTrip.findTimeoutMs(0) - this.#host.now()),
    );
  }

  #startTimeout(): void {
    this.#startTimer("timeout", Math.min(this.#roundTrip.findTimeoutMs(this.#backoff), this.userTimeoutLeftMs));
  }

  #startTimer(purpose: TimerPurpose, delayMs: number): void {
    this.#timer = purpose;
    this.#host.schedule(delayMs);
  }

  #stopTimer(): void {
    this.#timer = undefined;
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
