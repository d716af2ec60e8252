import { randomInt } from "node:crypto";
import { connect, type LookupFunction } from "node:net";
import type { Log } from "../ports/log.ts";
import type { NodeId } from "../ports/node.ts";
import type { Message } from "../ports/transport.ts";
import type { TcpCounters, TcpLimits } from "./tcp-limits.ts";
import { type PeerAccess, PeerProof, type ProofFailure } from "./tcp-proof.ts";
import { isOfCluster, TcpSocket, type Hello } from "./tcp-socket.ts";

export interface Address {
  readonly host: string;
  readonly port: number;
}

const PROOF_FAILURES: Readonly<Record<ProofFailure, string>> = {
  "no-own-secret": "needs the cluster's secret, and none was given here",
  "no-peer-secret": "has no secret. Give it the cluster's secret, or allow unauthenticated peers here",
  "other-secret": "has another secret. All nodes of a cluster need the same one",
};

export interface LinkOptions {
  readonly access: PeerAccess;
  readonly own: NodeId;
  readonly cluster: string | undefined;
  readonly peer: NodeId;
  readonly address: Address;
  readonly limits: TcpLimits;
  readonly counters: TcpCounters;
  readonly lookup: LookupFunction;
  readonly log: Log;
  readonly onMessage: (message: Message) => void;
}

/** The way to one peer: one connection, made when there is something to send, and again after growing pauses. */
export class TcpLink {
  readonly #options: LinkOptions;
  #address: Address;
  #socket: TcpSocket | undefined;
  #isOpen = false;
  #isClosed = false;
  /** The last warning about the node at this address; `""` once a connection has opened. */
  #warning = "";
  #queue: { readonly frame: Buffer; readonly at: number }[] = [];
  #queuedBytes = 0;
  #failures = 0;
  #retry: NodeJS.Timeout | undefined;

  constructor(options: LinkOptions) {
    this.#options = options;
    this.#address = options.address;
  }

  get frameBytesMax(): number {
    return this.#socket?.frameBytesMax ?? this.#options.limits.frameBytesMax;
  }

  /** The peer listens somewhere else from now on. */
  moveTo(address: Address): void {
    if (address.host === this.#address.host && address.port === this.#address.port) return;
    this.#address = address;
    this.#failures = 0;
    this.#socket?.destroy();
  }

  send(frame: Buffer): void {
    if (this.#isClosed) return;
    if (this.#isOpen && this.#socket !== undefined) {
      this.#socket.write(frame);
      return;
    }
    this.#queue.push({ frame, at: performance.now() });
    this.#queuedBytes += frame.length;
    const { limits, counters } = this.#options;
    while (this.#queue.length > limits.queueMax || this.#queuedBytes > limits.bufferBytesMax) {
      this.#queuedBytes -= this.#queue.shift()?.frame.length ?? 0;
      counters.droppedQueueFull++;
    }
    if (this.#socket === undefined && this.#retry === undefined) this.#dial();
  }

  close(): void {
    this.#isClosed = true;
    this.#queue = [];
    this.#queuedBytes = 0;
    clearTimeout(this.#retry);
    this.#retry = undefined;
    this.#socket?.destroy();
  }

  #dial(): void {
    const { own, cluster, peer, limits, counters, lookup, onMessage } = this.#options;
    const socket = new TcpSocket({
      socket: connect({ ...this.#address, lookup }),
      limits,
      counters,
      onMessage,
      proof: new PeerProof(this.#options.access, "caller"),
      onHello: (hello) => {
        const isPeer = hello.from === peer && hello.to === own && isOfCluster(hello, cluster);
        if (!isPeer) this.#onStranger(hello);
        return isPeer;
      },
      onOpen: () => this.#onOpen(),
      onProofFailure: (failure) => this.#onProofFailure(failure),
      onClose: () => this.#onClose(),
    });
    this.#socket = socket;
    socket.greet({ from: own, to: peer, cluster });
  }

  #onStranger(hello: Hello): void {
    const { host, port } = this.#address;
    const { peer, cluster } = this.#options;
    const got = nameOf(hello.from, hello.cluster);
    const expected = nameOf(peer, cluster);
    const facts = { host, port, got, expected };
    this.#warn(`${got} answers at ${host}:${String(port)}; expected ${expected}`, facts);
  }

  #onProofFailure(failure: ProofFailure): void {
    const { host, port } = this.#address;
    this.#warn(`${this.#options.peer} at ${host}:${String(port)} ${PROOF_FAILURES[failure]}.`, { host, port, failure });
  }

  #warn(message: string, facts: Parameters<Log>[2]): void {
    if (message !== this.#warning) this.#options.log("warning", message, facts);
    this.#warning = message;
  }

  #onOpen(): void {
    this.#isOpen = true;
    this.#warning = "";
    this.#failures = 0;
    this.#dropOld();
    const waiting = this.#queue;
    this.#queue = [];
    this.#queuedBytes = 0;
    for (const { frame } of waiting) this.#socket?.write(frame);
  }

  #onClose(): void {
    const wasOpen = this.#isOpen;
    this.#socket = undefined;
    this.#isOpen = false;
    if (this.#isClosed) return;
    this.#dropOld();
    // A peer that restarted is back at once more often than not, so the first attempt after a good connection does not wait long.
    const { backoffMsMin, backoffMsMax } = this.#options.limits;
    const pauseMs = Math.min(backoffMsMin * (1 << Math.min(this.#failures, 16)), backoffMsMax);
    if (!wasOpen) this.#failures++;
    this.#retry = setTimeout(() => this.#onRetry(), pauseMs - randomInt((pauseMs >> 1) + 1));
  }

  #onRetry(): void {
    this.#retry = undefined;
    this.#dropOld();
    if (this.#queue.length > 0) this.#dial();
  }

  #dropOld(): void {
    const oldest = performance.now() - this.#options.limits.queueMsMax;
    const kept = this.#queue.filter(({ at }) => at >= oldest);
    this.#options.counters.droppedAway += this.#queue.length - kept.length;
    this.#queue = kept;
    this.#queuedBytes = kept.reduce((sum, { frame }) => sum + frame.length, 0);
  }
}

function nameOf(node: string, cluster: string | undefined): string {
  return cluster === undefined ? node : `${node} of cluster "${cluster}"`;
}
