import type { MachineEnv } from "../../ports/machine.ts";
import type { NodeId } from "../../ports/node-id.ts";
import type { Timer } from "../../ports/timers.ts";
import { KeepAlive } from "./keep-alive.ts";
import type { Neighbours } from "./neighbours.ts";
import { ReceiveBuffer } from "./receive-buffer.ts";
import { SendBuffer } from "./send-buffer.ts";
import { hasData, type DataSegment, type Segment } from "./segment.ts";

/** Delayed ACK timeout, so that an ACK can be piggybacked on data, ms (Linux: `TCP_DELACK_MIN`). */
const ACK_DELAY_MS = 40;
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

  constructor(host: ConnectionHost, { peer, port, peerPort }: Endpoint, state: "SYN_SENT" | "SYN_RECEIVED") {
    this.peer = peer;
    this.port = port;
    this.peerPort = peerPort;
    this.state = state;
    this.isClient = state === "SYN_SENT";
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
      send: ({ seq, data, isFin: isEnd }) => {
        this.#sendData(isEnd ? "tcp.end" : "tcp.data", seq, data);
      },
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
      sendProbe: () => this.#sendData("tcp.data", this.#sendBuffer.sndUna, ""),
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

  receive(segment: Segment): void {
    this.#keepAlive?.onSegment();
    this.#timeoutFailure = "ETIMEDOUT";
    if (segment.type === "tcp.reset") this.#fail(this.#resetErrno());
    else if (this.state === "SYN_SENT") this.#onSynAck(segment);
    else if (segment.type === "tcp.connect")
      this.#sendControl(this.state === "SYN_RECEIVED" ? "tcp.accept" : "tcp.ack");
    else if (this.state === "SYN_RECEIVED" && !this.#establish()) return;
    else if (segment.type === "tcp.accept") this.#sendControl("tcp.ack");
    else this.#onSegment(segment);
  }

  /** Handles a segment in SYN_SENT. Anything but a SYN-ACK belongs to an earlier connection, and gets an RST. */
  #onSynAck({ type, ack, win }: Segment): void {
    if (type !== "tcp.accept") {
      this.#sendControl("tcp.reset");
      return;
    }
    this.#enterEstablished();
    this.wake();
    // The final ACK of the handshake is piggybacked on data that the process writes at once.
    this.#ackTimer.arm(0);
    this.#sendBuffer.acknowledge(ack, win, false);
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

  #onSegment(segment: Segment): void {
    const isData = hasData(segment);
    this.#sendBuffer.acknowledge(segment.ack, segment.win, !isData);
    if (isData) this.#onData(segment);
    if (this.wantsWritable && this.isWritable) this.wake();
    this.#closeIfDone();
  }

  #onData(segment: DataSegment): void {
    if (!this.#receiveBuffer.put(segment)) {
      // A duplicate or out-of-order segment gets an immediate ACK.
      this.#sendControl("tcp.ack");
      return;
    }
    if (this.#isOrphan && this.#receiveBuffer.unread > 0) {
      this.#reset();
      return;
    }
    if (!this.#ackTimer.isArmed) this.#ackTimer.arm(ACK_DELAY_MS);
    if (this.#wantsData) this.wake();
    if (this.#isMute && this.hasFin) for (const close of this.#deferredCloses?.splice(0) ?? []) close();
    if (this.#isMute) this.flush();
  }

  #onRetransmitTimeout(): void {
    const { state } = this;
    if (state === "CLOSED") return;
    if (state === "ESTABLISHED") {
      this.#host.neighbours.use(this.neighbour);
      const { timeouts, userTimeoutMs, userTimeoutLeftMs } = this.#sendBuffer;
      const retries = this.#isOrphan ? RETRIES.orphan : RETRIES.ESTABLISHED;
      if (userTimeoutMs === 0 ? timeouts >= retries : userTimeoutLeftMs === 0) this.#fail(this.#timeoutFailure);
      else this.#sendBuffer.onTimeout();
    } else if (++this.#synRetries > RETRIES[state] + this.#linearTimeouts) this.#fail("ETIMEDOUT");
    else this.#sendSyn();
  }

  #sendSyn(): void {
    if (this.#synRetries === 0) this.#synSentAt = this.#host.env.clock.monotonic();
    this.#host.neighbours.use(this.neighbour);
    this.#sendControl(this.state === "SYN_SENT" ? "tcp.connect" : "tcp.accept");
    this.#retransmitTimer.arm(SYN_TIMEOUT_MS << Math.max(0, this.#synRetries - this.#linearTimeouts));
  }

  #resetErrno(): Failure {
    if (this.state === "SYN_SENT") return "ECONNREFUSED";
    return this.#receiveBuffer.hasFin ? "EPIPE" : "ECONNRESET";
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

  #sendControl(type: "tcp.connect" | "tcp.accept" | "tcp.ack" | "tcp.reset"): void {
    this.#ackTimer.cancel();
    const { port: sport, peerPort: dport } = this;
    const win = this.#receiveBuffer.advertiseWindow();
    this.#send({ type, sport, dport, ack: this.#receiveBuffer.rcvNxt, win });
  }

  #sendData(type: "tcp.data" | "tcp.end", seq: number, data: string): void {
    this.#ackTimer.cancel();
    const { port: sport, peerPort: dport } = this;
    const win = this.#receiveBuffer.advertiseWindow();
    this.#send({ type, sport, dport, seq, ack: this.#receiveBuffer.rcvNxt, win, data });
  }

  #send(segment: Segment): void {
    const { env } = this.#host;
    this.#lastSentAt = env.clock.monotonic();
    if (this.divert === undefined) env.send(this.peer, segment);
    else this.divert(segment);
  }
}
