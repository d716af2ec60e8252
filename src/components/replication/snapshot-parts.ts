import type { NodeId } from "../../ports/node-id.ts";
import type { Message } from "../../ports/transport.ts";
import type { More, Part, Snapshot } from "./replication-messages.ts";

/** Longest snapshot that is sent in one message, and longest part of another; UTF-16 units of JSON. */
export const PART_MAX = 128 * 1024;
/** A replica that asks so often and takes no part is of a release without parts. */
const ASKED_MAX = 100;
/** After this a replica that stopped in the middle begins again. */
const IDLE_MS = 30_000;

interface Sending {
  /** Position of the replica, which asks for the same thing as long as it is there. */
  readonly from: string;
  readonly snapshot: Snapshot;
  readonly text: string;
  session: number;
  /** Received part of the text. */
  at: number;
  asked: number;
  usedAtMs: number;
}

/**
 * A primary's large snapshots, each on its way to one replica in parts that it asks for: a message as long as a database would be dropped,
 * or come after the replica had given up waiting and asked again.
 */
export class SnapshotSender {
  readonly #send: (to: NodeId, message: Message) => void;
  readonly #partSize: number;
  readonly #sending = new Map<NodeId, Sending>();

  constructor(send: (to: NodeId, message: Message) => void, partSize = PART_MAX) {
    this.#partSize = partSize;
    this.#send = send;
  }

  /** Sends a snapshot, or the first part of it. @param from  Position of the replica. */
  start(to: NodeId, snapshot: Snapshot, { from, nowMs }: { readonly from: string; readonly nowMs: number }): void {
    const text = JSON.stringify(snapshot);
    if (text.length <= this.#partSize) {
      this.#send(to, snapshot);
      return;
    }
    const sending = { from, snapshot, text, session: snapshot.session, at: 0, asked: 0, usedAtMs: nowMs };
    this.#sending.set(to, sending);
    this.#sendPart(to, sending);
  }

  /** A replica asks again. @returns Whether it is being sent a snapshot, which goes on then. */
  resume(to: NodeId, session: number, { from, nowMs }: { readonly from: string; readonly nowMs: number }): boolean {
    const sending = this.#sending.get(to);
    if (sending?.from !== from || nowMs - sending.usedAtMs > IDLE_MS) return false;
    sending.session = session;
    if (++sending.asked <= ASKED_MAX) this.#sendPart(to, sending);
    else {
      this.#sending.delete(to);
      this.#send(to, { ...sending.snapshot, session });
    }
    return true;
  }

  onMore(from: NodeId, { at }: More, nowMs: number): void {
    const sending = this.#sending.get(from);
    if (sending === undefined) return;
    // A repeated or late request would send the rest twice. But a replica that has restarted has lost its parts.
    const hasLostParts = at === 0 && sending.at > 0;
    if (at <= sending.at && !hasLostParts) return;
    Object.assign(sending, { at, asked: 0, usedAtMs: nowMs });
    if (at >= sending.text.length) this.#sending.delete(from);
    else this.#sendPart(from, sending);
  }

  expire(nowMs: number): void {
    for (const [to, { usedAtMs }] of this.#sending) if (nowMs - usedAtMs > IDLE_MS) this.#sending.delete(to);
  }

  clear(): void {
    this.#sending.clear();
  }

  #sendPart(to: NodeId, { snapshot, text, session, at }: Sending): void {
    const { epoch, position } = snapshot;
    const part = { epoch, session, position, at, length: text.length, text: text.slice(at, at + this.#partSize) };
    this.#send(to, { type: "repl.part", ...part } satisfies Part);
  }
}

/** A replica's side: puts the parts of one snapshot together. */
export class SnapshotReader {
  #name = "";
  #text = "";

  /** True between the first and the last part. */
  get isReading(): boolean {
    return this.#name !== "";
  }

  /** @returns the received length, and the snapshot once it is complete. */
  add({ epoch, session, position, at, length, text }: Part): { readonly at: number; readonly snapshot?: Snapshot } {
    const name = `${String(epoch)} ${position} ${String(length)}`;
    if (name !== this.#name) this.#text = "";
    this.#name = name;
    if (at === this.#text.length) this.#text += text;
    const read = this.#text.length;
    if (read < length) return { at: read };
    const snapshot = JSON.parse(this.#text) as Snapshot;
    this.clear();
    return { at: read, snapshot: { ...snapshot, session } };
  }

  clear(): void {
    this.#name = "";
    this.#text = "";
  }
}
