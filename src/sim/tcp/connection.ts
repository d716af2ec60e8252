import type { MachineEnv } from "../../ports/machine.ts";
import type { NodeId } from "../../ports/node-id.ts";
import type { Timer } from "../../ports/timers.ts";
import { KeepAlive } from "./keep-alive.ts";
import type { Neighbours } from "./neighbours.ts";
import { ReceiveBuffer } from "./receive-buffer.ts";
import { SendBuffer, type OutgoingSegment } from "./send-buffer.ts";
import {
  ACK_DELAY_MS,
  createReset,
  hasData,
  HEADER,
  type ControlSegment,
  type DataSegment,
  type Header,
  type Isn,
  type Segment,
  type Timestamp,
  type WireSegment,
} from "./segment.ts";

/** Linux's defaults of `tcp_syn_retries`, `tcp_synack_retries`, `tcp_retries2` and `tcp_orphan_retries`. */
const RETRIES = { SYN_SENT: 6, SYN_RECEIVED: 5, ESTABLISHED: 15, orphan: 8 } as const;
/** Initial timeout of a SYN or a SYN-ACK, which doubles. */
const SYN_TIMEOUT_MS = 1_000;
/**
 * `tcp_syn_linear_timeouts`: further retransmissions of a SYN, before its timeout begins to double. So a client repeats it at 1, 2, 3, 4,
 * 5, 7, 11, 19, 35 and 67 s, and gets ETIMEDOUT at 131 s.
 */
const SYN_LINEAR_TIMEOUTS = 4;

/** The errno that ended a connection. */
export type Failure = "ECONNREFUSED" | "ECONNRESET" | "EPIPE" | "ETIMEDOUT" | "EHOSTUNREACH";

export interface Endpoint {
  readonly peer: NodeId;
  /** Local and remote port. */
  readonly port: number;
  readonly peerPort: number;
}

/** Callbacks from a connection to its TCP stack. */
export interface ConnectionHost {
  readonly env: MachineEnv;
  /** Present in runs with a fault that starts at a call. */
  readonly barrier?:
    | {
        write(connection: Connection, data: string, append: (data: string) => void): void;
        run(operation: () => void): void;
      }
    | undefined;
  readonly neighbours: Neighbours;
  /** A passive open completed its handshake. @returns false if the accept queue did not take it. */
  onEstablished(connection: Connection): boolean;
  /** The connection entered CLOSED or TIME_WAIT. */
  onClosed(connection: Connection, isTimeWait: boolean): void;
}

const SETTLED = Promise.resolve();

/**
 * One end of a TCP connection: the transmission control block. It keeps working while its process is paused, and sends
 * the remaining data after the process has ended. The process uses it like a non-blocking socket, with
 * {@link Connection.onReady} as its readiness notification.
 */
export class Connection implements Endpoint {
  readonly peer: NodeId;
  readonly port: number;
  readonly peerPort: number;
  state: "SYN_SENT" | "SYN_RECEIVED" | "ESTABLISHED" | "CLOSED";
  /** Pending error. The process sees it after it has read the earlier data. */
  failure: Failure | undefined;
  /** Readiness notification; called in an event of the process. */
  onReady: (() => void) | undefined;
  /** True if the process waits for space in the send buffer. */
  wantsWritable = false;
  /** True for the end that opened the connection. */
  readonly isClient: boolean;
  readonly isn: Isn = Symbol("isn");
  /** Absent until the peer's SYN has arrived. */
  peerIsn: Isn | undefined;
  bytesWritten = 0;
  /** For a connection within one machine: the address that its client named, if any. */
  address: string | undefined;
  /** Set by a fault; takes this end's segments in place of the network. */
  divert: ((segment: Segment) => void) | undefined;
  /** The address that the peer had when the connection was made, once it has another one. */
  oldPeerAddress: string | undefined;
  /** The error of the last retransmission. ARP changes it until the peer is heard again, as Linux's `sk_err_soft` does. */
  #timeoutFailure: Failure = "ETIMEDOUT";
  #keepAlive: KeepAlive | undefined;
  /** TS.Recent: the latest timestamp of the peer. */
  #echo: Timestamp | undefined;
  #lastSentAt = 0;
  #wantsData = false;
  readonly #host: ConnectionHost;
  readonly #receiveBuffer = new ReceiveBuffer();
  readonly #sendBuffer: SendBuffer;
  readonly #retransmitTimer: Timer;
  readonly #ackTimer: Timer;
  /** Retransmissions of the SYN or SYN-ACK, and the start of the handshake in ms. */
  #synRetries = 0;
  #synSentAt = 0;
  readonly #linearTimeouts: number;
  /** True if no process holds the socket any more. */
  #isOrphan = false;
  #isMute = false;
  #findCut: ((data: string) => number) | undefined;
  /** Of a mute end: the calls of `shutdown` and `close` that wait for the peer's FIN. */
  #deferredCloses: (() => void)[] | undefined;
  #isWakeScheduled = false;
  #isFlushScheduled = false;

  /** @param peerIsn  That of the SYN which a listener has received; absent for an active open. */
  constructor(host: ConnectionHost, { peer, port, peerPort }: Endpoint, peerIsn?: Isn) {
    this.peer = peer;
    this.port = port;
    this.peerPort = peerPort;
    this.peerIsn = peerIsn;
    this.isClient = peerIsn === undefined;
    this.state = this.isClient ? "SYN_SENT" : "SYN_RECEIVED";
    this.#host = host;
    const { timers, clock } = host.env;
    this.#linearTimeouts = this.isClient ? SYN_LINEAR_TIMEOUTS : 0;
    this.#retransmitTimer = timers.create("tcp retransmission", () => {
      this.#onRetransmitTimeout();
    });
    this.#ackTimer = timers.create("tcp acknowledgement", () => {
      this.#sendControl("tcp.ack");
    });
    this.#sendBuffer = new SendBuffer({
      now: () => clock.monotonic(),
      send: (segment) => this.#sendData(segment),
      schedule: (delayMs) => {
        if (delayMs === undefined) this.#retransmitTimer.cancel();
        else this.#retransmitTimer.arm(delayMs);
      },
    });
    if (this.isClient) this.#whenDue(() => this.#sendSyn());
    else this.#sendSyn();
  }

  // Called by the process.

  get keepAlive(): KeepAlive {
    return (this.#keepAlive ??= new KeepAlive(this.#host.env, {
      isIdle: () => this.state === "ESTABLISHED" && this.#sendBuffer.isEmpty,
      userTimeoutMs: () => this.#sendBuffer.userTimeoutMs,
      sendProbe: () => this.#sendData({ seq: this.#sendBuffer.sndUna, data: "", isFin: false }),
      // Linux ignores an ICMP error for a probe, whose sequence number lies outside the window.
      onTimeout: () => this.abort("ETIMEDOUT"),
    }));
  }
  /** Sets `TCP_USER_TIMEOUT`, which replaces the limits on retransmissions and keepalive probes; 0 for none. */
  set userTimeoutMs(ms: number) {
    this.#sendBuffer.userTimeoutMs = ms;
  }
  /** Number of bytes that {@link Connection.read} can return. */
  get unread(): number {
    return this.#receiveBuffer.unread;
  }

  /** True if {@link Connection.read} would return data, or the FIN has arrived. */
  get isReadable(): boolean {
    return this.#receiveBuffer.isReadable;
  }
  /** True if all data before the FIN was read. */
  get isAtEnd(): boolean {
    return this.#receiveBuffer.hasFin && this.#receiveBuffer.unread === 0;
  }
  /** True if the FIN has arrived, possibly behind unread data. */
  get hasFin(): boolean {
    return this.#receiveBuffer.hasFin;
  }
  /** Free bytes of the send buffer. */
  get room(): number {
    return this.#sendBuffer.room;
  }
  get sendBufferBytes(): number {
    return this.#sendBuffer.size;
  }
  /** True if the send buffer has space. */
  get isWritable(): boolean {
    return this.#sendBuffer.isWritable;
  }
  /** Number of written bytes that the peer has acknowledged. */
  get bytesAcknowledged(): number {
    return this.#sendBuffer.sndUna;
  }
  /** RCV.NXT. */
  get rcvNxt(): number {
    return this.#receiveBuffer.rcvNxt;
  }

  /** True if the process waits for data; it is then woken on arrival. */
  get wantsData(): boolean {
    return this.#wantsData;
  }
  set wantsData(isWanted: boolean) {
    this.#wantsData = isWanted;
    if (isWanted && (this.isReadable || this.failure !== undefined)) this.wake();
  }

  /** Schedules {@link Connection.onReady} in an event of the process. Repeated calls are coalesced. */
  wake(): void {
    if (this.#isWakeScheduled || this.onReady === undefined) return;
    this.#isWakeScheduled = true;
    this.#host.env.wake(() => {
      this.#isWakeScheduled = false;
      this.onReady?.();
    });
  }

  /** Reads at most `bytesMax` bytes, and sends a window update if one is due. */
  read(bytesMax: number): string {
    const data = this.#receiveBuffer.read(bytesMax);
    if (this.state === "ESTABLISHED" && this.#receiveBuffer.needsWindowUpdate) this.#sendControl("tcp.ack");
    return data;
  }

  /** Appends to the send buffer. The data is sent at the end of the process's event. */
  write(data: string): void {
    // Code of an ended process may run to the end of its event.
    if (this.#isOrphan) return;
    this.#whenDue(() => {
      const { barrier } = this.#host;
      if (barrier === undefined) this.#append(data);
      else barrier.write(this, data, (part) => this.#append(part));
      this.bytesWritten += data.length;
    });
  }

  /** Takes back the last written bytes that exceed the send buffer, at most `bytesMax`. */
  dropExcess(bytesMax: number): void {
    this.#sendBuffer.dropExcess(bytesMax);
  }

  /** Half-closes the connection: queues a FIN, and continues to receive. */
  shutdown(): void {
    this.#inTurn(() => this.#sendBuffer.end());
  }

  /** Closes the process's end. Written data is still sent. Unread data resets the connection, as on Linux. */
  close(): void {
    this.onReady = undefined;
    this.#inTurn(() => this.orphan());
  }

  /** Aborts the connection with an RST. */
  reset(): void {
    this.#whenDue(() => this.#reset());
  }

  #reset(): void {
    if (this.state === "CLOSED") return;
    // The peer may still wait for the final ACK of the handshake.
    if (this.#ackTimer.isArmed) this.#sendControl("tcp.ack");
    this.#sendControl("tcp.reset");
    this.#enterClosed();
  }

  flush(): void {
    if (this.state !== "ESTABLISHED") return;
    this.#sendBuffer.transmit();
    this.#closeIfDone();
  }

  // Called by faults.

  /** Time since this end sent its last segment, ms. */
  get idleMs(): number {
    return this.#host.env.clock.monotonic() - this.#lastSentAt;
  }

  /** Ends the connection from outside: the process gets the error, and the peer an RST. */
  abort(failure: Failure): void {
    if (this.state === "CLOSED") return;
    this.#sendControl("tcp.reset");
    this.#fail(failure);
  }

  /** Discards all later writes of this end, and hides its close until the peer has closed too. Segments are still acknowledged. */
  mute(): void {
    this.#isMute = true;
  }

  /** Sends only so many bytes of the next write as `findLength` says, and is then mute. @returns a function that spares that write. */
  cutNextWrite(findLength: (data: string) => number): () => void {
    this.#findCut = findLength;
    return () => (this.#findCut = undefined);
  }

  /** Withholds the segments of this end. @returns a function that sends them. */
  hold(onSegment: () => void): () => void {
    const before = this.divert;
    const held: Segment[] = [];
    let isHeld = true;
    const pass = before ?? ((segment: Segment): void => this.#host.env.send(this.peer, segment));
    this.divert = (segment) => {
      if (!isHeld) return pass(segment);
      held.push(segment);
      onSegment();
    };
    return () => {
      isHeld = false;
      for (const segment of held.splice(0)) pass(segment);
    };
  }

  // Called by the machine.

  /** The key of its peer in the ARP cache. */
  get neighbour(): string {
    return this.oldPeerAddress ?? this.peer;
  }

  /** ARP has found nobody at the peer's address. That ends only a connect at once. */
  onUnreachable(): void {
    if (this.state === "SYN_SENT") this.#fail("EHOSTUNREACH");
    else this.#timeoutFailure = "EHOSTUNREACH";
  }

  /** Detaches the socket from its process, which makes it an orphan. */
  orphan(): void {
    this.onReady = undefined;
    this.#isOrphan = true;
    if (this.state === "SYN_SENT") this.#enterClosed();
    else if (this.#receiveBuffer.unread > 0) this.#reset();
    else this.#sendBuffer.end();
  }

  /** Follows RFC 9293, §3.10.7, with the challenge ACKs of RFC 5961. */
  receive(segment: WireSegment): void {
    if (this.state === "SYN_SENT") return this.#receiveInSynSent(segment);
    if (!this.#accepts(segment)) return this.#answerStray(segment);
    this.#keepAlive?.onSegment();
    this.#timeoutFailure = "ETIMEDOUT";
    if (segment.type === "tcp.reset") this.#fail(this.#receiveBuffer.hasFin ? "EPIPE" : "ECONNRESET");
    else if (segment.type === "tcp.connect")
      this.#sendControl(this.state === "SYN_RECEIVED" ? "tcp.accept" : "tcp.ack");
    else if (this.state === "SYN_RECEIVED" && !this.#establish()) return;
    else if (segment.type === "tcp.accept") this.#sendControl("tcp.ack");
    else this.#onSegment(segment);
  }

  /** False for a segment of another connection with the same ports, and for an RST that later data has outdated. */
  #accepts({ [HEADER]: { isn, peerIsn = this.isn, resetSeq } }: WireSegment): boolean {
    if (isn !== this.peerIsn) return false;
    if (resetSeq === undefined) return peerIsn === this.isn;
    // Linux also accepts the number of the FIN.
    return resetSeq >= this.rcvNxt - (this.hasFin ? 1 : 0);
  }

  /** If the sender has no such connection as this one, it answers the challenge ACK with an RST that is valid. */
  #answerStray(segment: WireSegment): void {
    const { type } = segment;
    if (type === "tcp.reset") return;
    if (this.state === "SYN_RECEIVED" && type !== "tcp.connect") this.#send(createReset(segment));
    // Two ends must not answer each other's ACKs for ever.
    else if (type !== "tcp.ack") this.#sendControl("tcp.ack");
  }

  #receiveInSynSent(segment: WireSegment): void {
    const { type, [HEADER]: header } = segment;
    if (header.peerIsn !== this.isn) {
      if (type !== "tcp.reset") this.#send(createReset(segment));
    } else if (type === "tcp.reset") this.#fail("ECONNREFUSED");
    else if (type === "tcp.accept") this.#onSynAck(segment);
  }

  #onSynAck(segment: WireSegment): void {
    this.peerIsn = segment[HEADER].isn;
    this.#enterEstablished();
    this.wake();
    // The final ACK of the handshake is piggybacked on data that the process writes at once.
    this.#ackTimer.arm(0);
    this.#sendBuffer.acknowledge(segment);
  }

  #establish(): boolean {
    if (!this.#host.onEstablished(this)) return false;
    this.#enterEstablished();
    return true;
  }

  #enterEstablished(): void {
    this.state = "ESTABLISHED";
    this.#retransmitTimer.cancel();
    if (this.#synRetries === 0) this.#sendBuffer.addRttSample(this.#host.env.clock.monotonic() - this.#synSentAt);
  }

  #onSegment(segment: WireSegment): void {
    const { timestamp } = segment[HEADER];
    if (timestamp !== undefined && timestamp.serial > (this.#echo?.serial ?? 0)) this.#echo = timestamp;
    this.#sendBuffer.acknowledge(segment);
    if (hasData(segment)) this.#onData(segment);
    if (this.wantsWritable && this.isWritable) this.wake();
    this.#closeIfDone();
  }

  #onData(segment: DataSegment & WireSegment): void {
    // RFC 5681, §4.2: the repair of a gap is acknowledged at once. A segment that was only overtaken has an older timestamp.
    const isRepair = this.#receiveBuffer.sack.length > 0 && segment[HEADER].timestamp === this.#echo;
    if (!this.#receiveBuffer.put(segment)) {
      // A duplicate or out-of-order segment gets an immediate ACK.
      this.#sendControl("tcp.ack");
      return;
    }
    if (this.#isOrphan && this.#receiveBuffer.unread > 0) {
      this.#reset();
      return;
    }
    if (isRepair) this.#ackTimer.arm(0);
    else if (!this.#ackTimer.isArmed) this.#ackTimer.arm(ACK_DELAY_MS);
    if (this.#wantsData) this.wake();
    if (this.#isMute && this.hasFin) for (const close of this.#deferredCloses?.splice(0) ?? []) close();
    if (this.#isMute) this.flush();
  }

  #onRetransmitTimeout(): void {
    const { state } = this;
    if (state === "CLOSED") return;
    if (state === "ESTABLISHED") {
      this.#host.neighbours.use(this.neighbour);
      const { timeouts, userTimeoutMs, userTimeoutLeftMs, isAwaitingTimeout } = this.#sendBuffer;
      const retries = this.#isOrphan ? RETRIES.orphan : RETRIES.ESTABLISHED;
      const isExhausted = userTimeoutMs === 0 ? timeouts >= retries : userTimeoutLeftMs === 0;
      if (isAwaitingTimeout && isExhausted) this.#fail(this.#timeoutFailure);
      else this.#sendBuffer.onTimer();
    } else if (++this.#synRetries > RETRIES[state] + this.#linearTimeouts) this.#fail("ETIMEDOUT");
    else this.#sendSyn();
  }

  #sendSyn(): void {
    if (this.#synRetries === 0) this.#synSentAt = this.#host.env.clock.monotonic();
    this.#host.neighbours.use(this.neighbour);
    this.#sendControl(this.state === "SYN_SENT" ? "tcp.connect" : "tcp.accept");
    this.#retransmitTimer.arm(SYN_TIMEOUT_MS << Math.max(0, this.#synRetries - this.#linearTimeouts));
  }

  #fail(failure: Failure): void {
    this.failure = failure;
    this.#enterClosed();
    this.wake();
  }

  /** Closes the connection once its FIN is acknowledged, and the peer's FIN has arrived or the socket is an orphan. */
  #closeIfDone(): void {
    if (this.state !== "ESTABLISHED" || !this.#sendBuffer.isDone) return;
    if (!this.#receiveBuffer.hasFin && !this.#isOrphan) return;
    // The sender of the last ACK cannot know if it arrives, so it enters TIME_WAIT.
    const isLast = this.#ackTimer.isArmed;
    if (isLast) this.#sendControl("tcp.ack");
    this.#enterClosed(isLast || !this.#receiveBuffer.hasFin);
  }

  #enterClosed(isTimeWait = false): void {
    if (this.state === "CLOSED") return;
    this.state = "CLOSED";
    this.#retransmitTimer.cancel();
    this.#ackTimer.cancel();
    this.#keepAlive?.close();
    this.#host.onClosed(this, isTimeWait);
  }

  #append(data: string): void {
    const findCut = data === "" ? undefined : this.#findCut;
    if (findCut !== undefined) {
      this.#findCut = undefined;
      this.#append(data.slice(0, findCut(data)));
      return this.mute();
    }
    if (this.#isMute) return;
    this.#sendBuffer.write(data);
    this.#scheduleFlush();
  }

  /** Performs a `shutdown` or a `close` of the process after its withheld writes. */
  #inTurn(operation: () => void): void {
    const run = (): void => {
      if (this.#isMute && !this.hasFin) (this.#deferredCloses ??= []).push(operation);
      else operation();
      this.#scheduleFlush();
    };
    this.#whenDue(() => (this.#host.barrier === undefined ? run() : this.#host.barrier.run(run)));
  }

  /** Performs a system call of a busy process when the world has caught up with it. */
  #whenDue(call: () => void): void {
    const { env } = this.#host;
    if (env.inTurn === undefined) call();
    else env.inTurn(call);
  }

  /** Coalesces all writes of one event. */
  #scheduleFlush(): void {
    if (this.#isFlushScheduled || this.state !== "ESTABLISHED") return;
    this.#isFlushScheduled = true;
    void SETTLED.then(() => {
      this.#isFlushScheduled = false;
      this.flush();
    });
  }

  #sendControl(type: ControlSegment["type"]): void {
    this.#ackTimer.cancel();
    const { port: sport, peerPort: dport, rcvNxt: ack } = this;
    const win = this.#receiveBuffer.advertiseWindow();
    const header = this.#createHeader(undefined, type === "tcp.reset" ? this.#sendBuffer.sndNxt : undefined);
    this.#send({ type, sport, dport, ack, win, [HEADER]: header });
  }

  #sendData({ seq, data, isFin, timestamp }: OutgoingSegment): void {
    this.#ackTimer.cancel();
    const { port: sport, peerPort: dport, rcvNxt: ack } = this;
    const type = isFin ? "tcp.end" : "tcp.data";
    const win = this.#receiveBuffer.advertiseWindow();
    this.#send({ type, sport, dport, seq, ack, win, data, [HEADER]: this.#createHeader(timestamp, undefined) });
  }

  #createHeader(timestamp: Timestamp | undefined, resetSeq: number | undefined): Header {
    const { isn, peerIsn } = this;
    return { isn, peerIsn, resetSeq, timestamp, echo: this.#echo, sack: this.#receiveBuffer.sack };
  }

  #send(segment: WireSegment): void {
    const { env } = this.#host;
    this.#lastSentAt = env.clock.monotonic();
    if (this.divert === undefined) env.send(this.peer, segment);
    else this.divert(segment);
  }
}
