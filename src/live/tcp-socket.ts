import type { Socket } from "node:net";
import type { Message } from "../ports/transport.ts";
import { encodeFrame, FrameReader } from "./frames.ts";
import { type TcpCounters, TcpDeadline, type TcpLimits } from "./tcp-limits.ts";
import type { Challenge, PeerProof, ProofFailure, ProofStep } from "./tcp-proof.ts";

/** Pause between two acknowledgements of one connection. */
const ACKNOWLEDGE_MS = 100;

/** The first frame in each direction: who speaks, and whom it believes it speaks to. */
export interface Hello extends Challenge {
  readonly faultline: 1;
  readonly from: string;
  readonly to: string;
  /** Says that it acknowledges what it reads. A peer of 0.12.0 takes acknowledgements only after this. */
  readonly acknowledges: true;
  /** Longest message that it takes. */
  readonly frameBytesMax: number;
  readonly cluster?: string;
}

/** Number of bytes of this connection that the receiver has read. */
interface Acknowledgement {
  readonly read: number;
}

function isAcknowledgement(value: unknown): value is Acknowledgement {
  return typeof (value as Partial<Acknowledgement> | null)?.read === "number" && !isMessage(value);
}

export function isHello(value: unknown): value is Hello {
  const hello = value as Partial<Hello> | null;
  return (
    typeof hello === "object" &&
    hello?.faultline === 1 &&
    typeof hello.from === "string" &&
    typeof hello.to === "string" &&
    hello.acknowledges === true &&
    typeof hello.frameBytesMax === "number"
  );
}

/** True if a hello comes from this cluster. A hello without a name is accepted. */
export function isOfCluster(hello: Hello, cluster: string | undefined): boolean {
  return cluster === undefined || hello.cluster === undefined || hello.cluster === cluster;
}

function isMessage(value: unknown): value is Message {
  return (
    typeof value === "object" &&
    value !== null &&
    !Array.isArray(value) &&
    typeof (value as Partial<Message>).type === "string"
  );
}

export interface TcpSocketOptions {
  readonly socket: Socket;
  readonly limits: TcpLimits;
  readonly counters: TcpCounters;
  readonly proof: PeerProof;
  /** Judges the names in the other side's hello; `false` ends the connection. */
  readonly onHello: (hello: Hello) => boolean;
  /** The other side may send and receive messages from now on. */
  readonly onOpen: () => void;
  readonly onProofFailure?: (failure: ProofFailure) => void;
  /** Gets each message, once, in the order in which they were sent. */
  readonly onMessage: (message: Message) => void;
  /** Runs once, when the connection has ended for whatever reason. */
  readonly onClose: () => void;
}

/**
 * One TCP connection with frames: a hello, the proof of a secret if there is one, then messages.
 *
 * Invalid data ends the connection and is counted, and never reaches the program.
 *
 * Each side acknowledges the bytes that it has read. If sent messages make no progress for `answerMs`, the connection
 * is dead and is closed, even if the network reports it as open.
 */
export class TcpSocket {
  readonly #options: TcpSocketOptions;
  readonly #socket: Socket;
  readonly #limits: TcpLimits;
  readonly #counters: TcpCounters;
  readonly #reader: FrameReader;
  readonly #deadline: TcpDeadline;
  #stage: "hello" | "proof" | "open" = "hello";
  #isReplaced = false;
  #frameBytesMax: number;
  #bytesSent = 0;
  /** Where the last message ends, in bytes of this connection. */
  #messagesEnd = 0;
  #bytesAcknowledged = 0;
  #bytesRead = 0;
  #acknowledging: NodeJS.Timeout | undefined;

  constructor(options: TcpSocketOptions) {
    this.#options = options;
    this.#socket = options.socket;
    this.#limits = options.limits;
    this.#counters = options.counters;
    this.#frameBytesMax = options.limits.frameBytesMax;
    this.#reader = new FrameReader(options.limits.frameBytesMax);
    const { socket } = options;
    socket.setNoDelay(true);
    socket.setKeepAlive(true, 10_000);
    socket.on("data", (chunk: Buffer) => this.#onData(chunk));
    this.#deadline = new TcpDeadline(() => {
      if (this.#stage === "open" && !this.#isReplaced) this.#counters.unanswered++;
      socket.destroy();
    });
    // The reason is the network's; what matters is that the connection is gone, which "close" says.
    socket.on("error", () => undefined);
    socket.on("close", () => {
      this.#deadline.clear();
      clearTimeout(this.#acknowledging);
      options.onClose();
    });
    this.#deadline.set(options.limits.handshakeMs);
  }

  /** Longest frame that both sides take. */
  get frameBytesMax(): number {
    return this.#frameBytesMax;
  }

  greet({ from, to, cluster }: { from: string; to: string; cluster: string | undefined }): void {
    const hello: Hello = {
      faultline: 1,
      from,
      to,
      acknowledges: true,
      frameBytesMax: this.#limits.frameBytesMax,
      ...(cluster === undefined ? {} : { cluster }),
      ...this.#options.proof.challenge,
    };
    this.#put(encodeFrame(JSON.stringify(hello)));
  }

  /** Sends one frame; drops and counts it when it is too long for the other side, or that has stopped reading. */
  write(frame: Buffer): void {
    if (frame.length > this.#frameBytesMax) {
      this.#counters.droppedTooLong++;
      return;
    }
    if (this.#socket.destroyed || this.#socket.writableLength + frame.length > this.#limits.bufferBytesMax) {
      this.#counters.droppedQueueFull++;
      return;
    }
    this.#counters.sent++;
    this.#put(frame);
    this.#messagesEnd = this.#bytesSent;
    if (!this.#deadline.isSet) this.#deadline.set(this.#limits.answerMs);
  }

  /** The other side has made a new connection. This one may bring what was under way, and ends when nothing more comes. */
  replace(): void {
    this.#isReplaced = true;
    this.#deadline.set(this.#limits.handshakeMs);
  }

  destroy(): void {
    this.#socket.destroy();
  }

  #put(frame: Buffer): void {
    this.#bytesSent += frame.length;
    this.#socket.write(frame);
  }

  #onData(chunk: Buffer): void {
    this.#bytesRead += chunk.length;
    if (this.#isReplaced) this.#deadline.set(this.#limits.handshakeMs);
    let isOwed = false;
    try {
      for (const value of this.#reader.push(chunk)) {
        if (this.#socket.destroyed) return;
        if (this.#stage === "hello") {
          if (!isHello(value) || !this.#options.onHello(value)) return this.#refuse();
          this.#frameBytesMax = Math.min(this.#frameBytesMax, value.frameBytesMax);
          this.#takeStep(this.#options.proof.onHello(value));
        } else if (this.#stage === "proof") {
          this.#takeStep(this.#options.proof.onProof(value));
        } else if (isAcknowledgement(value)) {
          this.#onAcknowledged(value.read);
        } else {
          if (!isMessage(value)) return this.#refuse();
          isOwed = true;
          this.#options.onMessage(value);
        }
      }
    } catch {
      return this.#refuse();
    }
    // A part of a long message counts as well: what arrives slowly arrives.
    if (isOwed || this.#reader.isInFrame) this.#acknowledgeSoon();
  }

  #takeStep(step: ProofStep): void {
    if (step.proof !== undefined) this.#put(encodeFrame(JSON.stringify({ proof: step.proof })));
    if (step.state === "refused") {
      this.#options.onProofFailure?.(step.failure);
      this.#refuse();
    } else if (step.state === "waiting") {
      this.#stage = "proof";
    } else {
      this.#stage = "open";
      // First of all: what `onOpen` writes may itself set a deadline.
      this.#expectNothing();
      this.#options.onOpen();
    }
  }

  #acknowledgeSoon(): void {
    if (this.#stage !== "open") return;
    this.#acknowledging ??= setTimeout(() => {
      this.#acknowledging = undefined;
      if (!this.#socket.destroyed)
        this.#put(encodeFrame(JSON.stringify({ read: this.#bytesRead } satisfies Acknowledgement)));
    }, ACKNOWLEDGE_MS);
  }

  #onAcknowledged(read: number): void {
    if (read >= this.#messagesEnd) this.#expectNothing();
    else if (read > this.#bytesAcknowledged) this.#deadline.set(this.#limits.answerMs);
    this.#bytesAcknowledged = read;
  }

  #refuse(): void {
    this.#counters.refused++;
    this.#socket.destroy();
  }

  #expectNothing(): void {
    if (!this.#isReplaced) this.#deadline.clear();
  }
}
