import type { MachineEnv } from "../../system/ports/machine.ts";
import type { NodeId } from "../../system/ports/node-id.ts";
import type { Timer } from "../../system/ports/timers.ts";
import { Inbox } from "./receive-buffer.ts";
import { Outbox } from "./send-buffer.ts";
import { hasData, type DataSegment, type Segment } from "./segment.ts";

/** Delay of an acknowledgement, so that it can travel with data, ms (Linux: `TCP_DELACK_MIN`). */
const ACK_DELAY_MS = 40;
/** Linux's defaults: `tcp_syn_retries`, `tcp_synack_retries`, `tcp_retries2`, and of `tcp_orphan_retries` for one that no process holds. */
const RETRIES = { connecting: 6, accepting: 5, open: 15, orphan: 8 } as const;
/** After the first second without an answer, two, four and so on: at 1, 3, 7, 15, 31 and 63 s; given up at 127 s. */
const HANDSHAKE_MS = 1_000;

/** Why a connection is no more, by the name that the operating system has for it. */
export type Failure = "ECONNREFUSED" | "ECONNRESET" | "EPIPE" | "ETIMEDOUT";

export interface Endpoint {
  readonly peer: NodeId;
  /** Port here, and there. */
  readonly port: number;
  readonly peerPort: number;
}

/** The machine's part of a connection's life. */
export interface ConnectionHost {
  readonly env: MachineEnv;
  /** The handshake of a connection from outside is through. @returns whether there is room for it. */
  onEstablished(connection: Connection): boolean;
  /** Nothing is heard or said any more. @param isLingering  The other end may still repeat its last words. */
  onClosed(connection: Connection, isLingering: boolean): void;
}

const SETTLED = Promise.resolve();

/**
 * One end of a TCP connection as the operating system keeps it. It works on for a process that is paused, and sends what is left for one
 * that has ended. The process calls it like a non-blocking socket, and hears by {@link Connection.onReady} when to look again.
 */
export class Connection implements Endpoint {
  readonly peer: NodeId;
  readonly port: number;
  readonly peerPort: number;
  phase: "connecting" | "accepting" | "open" | "closed";
  /** Why it was lost; the process sees it once it has read what came before. */
  failure: Failure | undefined;
  /** Something that the process waits for has happened; called in an event of the process's own. */
  onReady: (() => void) | undefined;
  /** True if the process waits for room to write more. */
  wantsRoom = false;
  #wantsData = false;
  readonly #host: ConnectionHost;
  readonly #inbox = new Inbox();
  readonly #outbox: Outbox;
  readonly #again: Timer;
  readonly #ack: Timer;
  /** Of the handshake: how often the time ran out, and when it began, in ms. */
  #tries = 0;
  readonly #begunAt: number;
  /** No process has it any more. */
  #isOrphan = false;
  #isWoken = false;
  #isFlushing = false;

  constructor(host: ConnectionHost, { peer, port, peerPort }: Endpoint, phase: "connecting" | "accepting") {
    this.peer = peer;
    this.port = port;
    this.peerPort = peerPort;
    this.phase = phase;
    this.#host = host;
    const { timers, clock } = host.env;
    this.#again = timers.create("tcp retransmission", () => {
      this.#onSilence();
    });
    this.#ack = timers.create("tcp acknowledgement", () => {
      this.#control("tcp.ack");
    });
    this.#outbox = new Outbox({
      now: () => clock.monotonic(),
      send: ({ seq, data, isEnd }) => {
        this.#send(isEnd ? "tcp.end" : "tcp.data", seq, data);
      },
      schedule: (delayMs) => {
        if (delayMs === undefined) this.#again.cancel();
        else this.#again.arm(delayMs);
      },
    });
    this.#begunAt = clock.monotonic();
    this.#greet();
  }

  // Called by the process.

  /** True if {@link Connection.read} returns something: bytes, or the end. */
  get isReadable(): boolean {
    return this.#inbox.isReadable;
  }
  /** True if everything was read and nothing will follow. */
  get isAtEnd(): boolean {
    return this.#inbox.isEnded && this.#inbox.unread === 0;
  }
  /** True if the machine accepts more data. */
  get hasRoom(): boolean {
    return this.#outbox.hasRoom;
  }
  /** The next byte that is expected of the other end. */
  get expected(): number {
    return this.#inbox.expected;
  }

  /** True if the process waits for data; it is then woken on arrival. */
  get wantsData(): boolean {
    return this.#wantsData;
  }
  set wantsData(isWanted: boolean) {
    this.#wantsData = isWanted;
    if (isWanted && (this.isReadable || this.failure !== undefined)) this.wake();
  }

  /** Calls {@link Connection.onReady} in an event of the process's own, once however often it is asked for until then. */
  wake(): void {
    if (this.#isWoken || this.onReady === undefined) return;
    this.#isWoken = true;
    this.#host.env.wake(() => {
      this.#isWoken = false;
      this.onReady?.();
    });
  }

  /** Takes up to this many bytes of what has arrived. */
  read(bytesMax: number): string {
    const data = this.#inbox.read(bytesMax);
    if (this.phase === "open" && this.#inbox.isNarrow) this.#control("tcp.ack");
    return data;
  }

  /** Hands bytes to the machine, which sends them when the process's event is through. */
  write(data: string): void {
    this.#outbox.write(data);
    this.#flushSoon();
  }

  /** Ends what it sends; the other direction goes on. */
  shutdown(): void {
    this.#outbox.end();
    this.#flushSoon();
  }

  /** Closes the process's end. Written data is still sent. Unread data resets the connection, as on Linux. */
  close(): void {
    this.abandon();
    this.#flushSoon();
  }

  /** Ends it at once, and tells the other end. */
  reset(): void {
    if (this.phase === "closed") return;
    // The other end may still wait for the final acknowledgement of the handshake.
    if (this.#ack.isArmed) this.#control("tcp.ack");
    this.#control("tcp.reset");
    this.#end();
  }

  flush(): void {
    if (this.phase !== "open") return;
    this.#outbox.pump();
    this.#settle();
  }

  // Called by the machine.

  /** No process has it from now on. */
  abandon(): void {
    this.onReady = undefined;
    this.#isOrphan = true;
    if (this.phase === "connecting") this.#end();
    else if (this.#inbox.unread > 0) this.reset();
    else this.#outbox.end();
  }

  receive(segment: Segment): void {
    if (segment.type === "tcp.reset") this.#fail(this.#reasonOfReset());
    else if (this.phase === "connecting") this.#onAnswer(segment);
    else if (segment.type === "tcp.connect") this.#control(this.phase === "accepting" ? "tcp.accept" : "tcp.ack");
    else if (this.phase === "accepting" && !this.#establish()) return;
    else if (segment.type === "tcp.accept") this.#control("tcp.ack");
    else this.#onSegment(segment);
  }

  /** The answer to `tcp.connect`. Anything else means a connection that had these ports before: its other end is told. */
  #onAnswer({ type, ack, win }: Segment): void {
    if (type !== "tcp.accept") {
      this.#control("tcp.reset");
      return;
    }
    this.#open();
    this.wake();
    // The other end waits for an acknowledgement; what the process has written, or writes at once, takes it along.
    this.#ack.arm(0);
    this.#outbox.acknowledge(ack, win, false);
  }

  #establish(): boolean {
    if (!this.#host.onEstablished(this)) return false;
    this.#open();
    return true;
  }

  #open(): void {
    this.phase = "open";
    this.#again.cancel();
    if (this.#tries === 0) this.#outbox.measured(this.#host.env.clock.monotonic() - this.#begunAt);
  }

  #onSegment(segment: Segment): void {
    const isData = hasData(segment);
    this.#outbox.acknowledge(segment.ack, segment.win, !isData);
    if (isData) this.#onData(segment);
    if (this.wantsRoom && this.hasRoom) this.wake();
    this.#settle();
  }

  #onData(segment: DataSegment): void {
    if (!this.#inbox.put(segment)) {
      // It was here before, or one before it is missing: the other end is told at once.
      this.#control("tcp.ack");
      return;
    }
    if (this.#isOrphan && this.#inbox.unread > 0) {
      this.reset();
      return;
    }
    if (!this.#ack.isArmed) this.#ack.arm(ACK_DELAY_MS);
    if (this.#wantsData) this.wake();
  }

  /** The time ran out in which an answer should have come. */
  #onSilence(): void {
    const { phase } = this;
    if (phase === "closed") return;
    if (phase === "open") {
      if (this.#outbox.tries >= (this.#isOrphan ? RETRIES.orphan : RETRIES.open)) this.#fail("ETIMEDOUT");
      else this.#outbox.onTimeout();
    } else if (++this.#tries > RETRIES[phase]) this.#fail("ETIMEDOUT");
    else this.#greet();
  }

  #greet(): void {
    this.#control(this.phase === "connecting" ? "tcp.connect" : "tcp.accept");
    this.#again.arm(HANDSHAKE_MS << this.#tries);
  }

  #reasonOfReset(): Failure {
    if (this.phase === "connecting") return "ECONNREFUSED";
    return this.#inbox.isEnded ? "EPIPE" : "ECONNRESET";
  }

  #fail(failure: Failure): void {
    this.failure = failure;
    this.#end();
    this.wake();
  }

  /** Both ends have said everything, and know it of each other. */
  #settle(): void {
    if (this.phase !== "open" || !this.#outbox.isDone) return;
    if (!this.#inbox.isEnded && !this.#isOrphan) return;
    // The sender of the last acknowledgement cannot know if it arrives.
    const isLast = this.#ack.isArmed;
    if (isLast) this.#control("tcp.ack");
    this.#end(isLast || !this.#inbox.isEnded);
  }

  #end(isLingering = false): void {
    if (this.phase === "closed") return;
    this.phase = "closed";
    this.#again.cancel();
    this.#ack.cancel();
    this.#host.onClosed(this, isLingering);
  }

  /** Everything that the process writes in one event goes out together. */
  #flushSoon(): void {
    if (this.#isFlushing || this.phase !== "open") return;
    this.#isFlushing = true;
    void SETTLED.then(() => {
      this.#isFlushing = false;
      this.flush();
    });
  }

  #control(type: "tcp.connect" | "tcp.accept" | "tcp.ack" | "tcp.reset"): void {
    this.#ack.cancel();
    const { port: sport, peerPort: dport } = this;
    const win = this.#inbox.promise();
    this.#host.env.send(this.peer, { type, sport, dport, ack: this.#inbox.expected, win });
  }

  #send(type: "tcp.data" | "tcp.end", seq: number, data: string): void {
    this.#ack.cancel();
    const { port: sport, peerPort: dport } = this;
    const win = this.#inbox.promise();
    this.#host.env.send(this.peer, { type, sport, dport, seq, ack: this.#inbox.expected, win, data });
  }
}
