import type { NodeId } from "../../ports/node.ts";
import type { Observer } from "../../ports/observer.ts";
import type { Message, Plain, Transport } from "../../ports/transport.ts";
import type { KvReply, KvRequest } from "../kv/protocol.ts";
import type { GuardedFront } from "./guarded-front.ts";
import type { ReplicaWrites, StoreBackend } from "./store-backend.ts";
import type { WriteAccess } from "./write-access.ts";

/** Options of a server. */
export interface KvServerOptions {
  readonly transport: Transport;
  readonly observer: Observer;
  readonly store: StoreBackend;
  readonly access: WriteAccess;
}

/**
 * Serves reads and writes of the replicated store.
 *
 * {@link WriteAccess} decides on a write twice: when it is accepted and when it is committed. An accepted write
 * without an acknowledgement is `info`, because the store may still commit it.
 */
export class KvServer {
  readonly #transport: Transport;
  readonly #observer: Observer;
  readonly #store: StoreBackend;
  readonly #access: WriteAccess;
  /** The newest attempt of each client: a second copy of a refused one must not be let in later. */
  readonly #attempts = new Map<string, number>();
  #front: GuardedFront | undefined;

  constructor(options: KvServerOptions) {
    this.#transport = options.transport;
    this.#observer = options.observer;
    this.#store = options.store;
    this.#access = options.access;
  }

  /** Puts a guard in front of every later request. */
  guardBy(front: GuardedFront): void {
    this.#front = front;
  }

  receive(from: NodeId, message: Message): void {
    const request = message as KvRequest;
    if (request.id <= (this.#attempts.get(request.client) ?? 0)) return;
    this.#attempts.set(request.client, request.id);
    if (this.#front === undefined) {
      this.#serve(from, request);
      return;
    }
    void this.#front.admit(request).then((error) => {
      if (error === undefined) this.#serve(from, request);
      else this.#reply(from, request, "fail", null, error);
    });
  }

  #serve(from: NodeId, request: KvRequest): void {
    if (request.operation === "write") this.#write(from, request);
    else this.#read(from, request);
  }

  #read(from: NodeId, request: KvRequest): void {
    if (this.#store.confirmRead === undefined) this.#answer(from, request, this.#store.canRead);
    else
      this.#store.confirmRead((isConfirmed) => {
        this.#answer(from, request, isConfirmed);
      });
  }

  #answer(from: NodeId, request: KvRequest, isConfirmed: boolean): void {
    if (isConfirmed) this.#reply(from, request, "ok", this.#store.get(request.key));
    else this.#reply(from, request, "fail", null, "not-leader");
  }

  #write(from: NodeId, request: KvRequest): void {
    const { client, seq, key, value } = request;
    const { epoch } = this.#access;
    const refusal = this.#access.refusal();
    // A fence stands in the way of commits here. One that is posted is the primary's.
    const isReplica = refusal === "not-leader" || refusal === "fenced";
    if (isReplica && this.#store.replicaWrites?.isOpen === true && this.#access.isFollowing) {
      this.#writeAsReplica(from, request, this.#store.replicaWrites);
      return;
    }
    if (refusal !== undefined) {
      this.#observer.point("store.refuse", {
        epoch,
        maxEpoch: this.#store.maxEpoch,
        reason: refusal,
        client,
        seq,
        at: "accept",
      });
      this.#reply(from, request, "fail", null, refusal);
      return;
    }
    this.#observer.point("store.accept", { epoch, client, seq, key });
    this.#access.inFlight.begin();
    this.#store.write({ key, value, client, seq, epoch }, (outcome) => {
      if (outcome.status === "refused") {
        this.#reply(from, request, "fail", null, "not-leader");
      } else if (outcome.status === "unknown") {
        this.#reply(from, request, "info", null, "leadership-lost");
      } else {
        this.#acknowledge(from, request, epoch, outcome);
      }
      this.#access.inFlight.end();
    });
  }

  /** The primary's gate decides on it. */
  #writeAsReplica(from: NodeId, request: KvRequest, writes: ReplicaWrites): void {
    const { client, seq, key, value } = request;
    this.#access.inFlight.begin();
    writes.write({ key, value, client, seq }, (outcome) => {
      if (outcome.status === "refused") this.#reply(from, request, "fail", null, "not-leader");
      else if (outcome.status === "unknown") this.#reply(from, request, "info", null, "leadership-lost");
      else this.#answerDone(from, request, outcome);
      this.#access.inFlight.end();
    });
  }

  #acknowledge(
    from: NodeId,
    request: KvRequest,
    epoch: number,
    result: { readonly ok: boolean; readonly error: string },
  ): void {
    const refusal = this.#access.refusalSince(epoch);
    if (refusal !== undefined) {
      const { client, seq } = request;
      this.#observer.point("store.refuse", {
        epoch,
        maxEpoch: this.#store.maxEpoch,
        reason: refusal,
        client,
        seq,
        at: "commit",
      });
      this.#reply(from, request, "info", null, refusal);
    } else this.#answerDone(from, request, result);
  }

  #answerDone(from: NodeId, request: KvRequest, result: { readonly ok: boolean; readonly error: string }): void {
    if (result.ok) this.#reply(from, request, "ok", null);
    // The write had no effect, but an earlier attempt of the same operation may have had.
    else this.#reply(from, request, "info", null, result.error);
  }

  #reply(to: NodeId, request: KvRequest, outcome: KvReply["outcome"], value: Plain, error = ""): void {
    const { leader } = this.#access;
    this.#transport.send(to, { type: "kv.reply", id: request.id, outcome, value, error, leader });
  }
}
