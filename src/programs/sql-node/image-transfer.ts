// Moves a whole database between two processes, in parts that the receiver requests.
import { FaultlineError } from "../../ports/errors.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import type { SqlImage } from "../../ports/sql-file.ts";
import type { Message } from "../../ports/transport.ts";

/** The state that an image holds. */
export interface ImageFacts {
  readonly origin: string;
  readonly position: string;
  readonly marks: readonly (readonly [epoch: number, position: string])[];
  readonly clusterId: string;
  readonly isWritten: boolean;
  readonly isUnverified: boolean;
}

type Request =
  | { readonly type: "copy.fetch" | "copy.done"; readonly id: number }
  | { readonly type: "copy.read"; readonly id: number; readonly at: number };

interface Head {
  readonly type: "copy.image";
  readonly id: number;
  readonly size: number;
  readonly partBytes: number;
  readonly checksum: string;
  readonly facts: ImageFacts;
}

type Answer =
  | Head
  | { readonly type: "copy.preparing"; readonly id: number }
  | { readonly type: "copy.failed"; readonly id: number; readonly reason: string }
  | { readonly type: "copy.part"; readonly id: number; readonly at: number; readonly bytes: string };

type Ports = Pick<NodeEnv, "transport" | "timers" | "clock" | "random">;

/** Small enough not to delay the heartbeats on the same connection. */
const PART_BYTES = 192 * 1024;
/** Parts that are requested at once. */
const WINDOW = 4;
const RETRY_MS = 250;
const RESEND_MS = 1_000;
/** Silence after which a receiver gives up, and after which a sender deletes its image. */
const SILENCE_MS = 8_000;
const EXPIRY_MS = 30_000;

/** Starts an image of the present state. Returns `"busy"` if it can soon, and `undefined` without a valid copy. */
export type TakeImage = () => { readonly image: Promise<SqlImage>; readonly facts: ImageFacts } | "busy" | undefined;

interface Sending {
  usedAtMs: number;
  answer: Answer;
  image?: SqlImage;
}

/** Serves images to peers, and to commands that make a backup. */
export class ImageServer {
  readonly #env: Ports & Pick<NodeEnv, "peers">;
  readonly #take: TakeImage;
  readonly #sending = new Map<string, Sending>();
  #servedPeerAtMs = -Infinity;

  constructor(env: Ports & Pick<NodeEnv, "peers">, take: TakeImage) {
    this.#env = env;
    this.#take = take;
    env.transport.subscribe((from, message) => {
      if (["copy.fetch", "copy.read", "copy.done"].includes(message.type)) this.#receive(from, message as Request);
    });
  }

  /** True while a peer receives an image, and for the time that it needs to put it in place. */
  get isServingPeer(): boolean {
    return this.#env.clock.monotonic() - this.#servedPeerAtMs < EXPIRY_MS;
  }

  /** Deletes the images that no receiver reads. */
  tick(): void {
    const oldest = this.#env.clock.monotonic() - EXPIRY_MS;
    for (const [key, { usedAtMs }] of this.#sending) if (usedAtMs < oldest) this.#drop(key);
  }

  stop(): void {
    for (const key of this.#sending.keys()) this.#drop(key);
  }

  #receive(from: NodeId, request: Request): void {
    const { id } = request;
    const key = `${from} ${id}`;
    const send = (answer: Answer): void => this.#env.transport.send(from, answer as unknown as Message);
    if (request.type === "copy.done") return this.#drop(key);
    const sending = this.#sending.get(key) ?? (request.type === "copy.fetch" ? this.#begin(key, id, send) : undefined);
    if (sending === undefined) return;
    sending.usedAtMs = this.#env.clock.monotonic();
    if (this.#env.peers.includes(from)) this.#servedPeerAtMs = sending.usedAtMs;
    if (request.type !== "copy.read") return send(sending.answer);
    const { at } = request;
    if (!Number.isSafeInteger(at) || at < 0) return;
    sending.image?.read(at, this.#partBytes).then(
      (bytes) => send({ type: "copy.part", id, at, bytes }),
      (error: unknown) => send({ type: "copy.failed", id, reason: String(error) }),
    );
  }

  #begin(key: string, id: number, send: (answer: Answer) => void): Sending | undefined {
    const taken = this.#take();
    if (taken === undefined) send({ type: "copy.failed", id, reason: "it has no valid copy" });
    else if (taken === "busy") send({ type: "copy.preparing", id });
    if (typeof taken !== "object") return undefined;
    const sending: Sending = { usedAtMs: 0, answer: { type: "copy.preparing", id } };
    this.#sending.set(key, sending);
    taken.image.then(
      (image) => {
        if (this.#sending.get(key) !== sending) return void image.remove();
        const { size, checksum } = image;
        sending.image = image;
        sending.answer = { type: "copy.image", id, size, checksum, partBytes: this.#partBytes, facts: taken.facts };
        send(sending.answer);
      },
      (error: unknown) => (sending.answer = { type: "copy.failed", id, reason: String(error) }),
    );
    return sending;
  }

  get #partBytes(): number {
    return Math.min(PART_BYTES, Math.floor((this.#env.transport.messageBytesMax ?? Infinity) / 2));
  }

  #drop(key: string): void {
    void this.#sending.get(key)?.image?.remove();
    this.#sending.delete(key);
  }
}

/**
 * Fills an empty image with the database of a node, and finishes it.
 *
 * @throws {FaultlineError} `DATABASE_IMAGE` if the node falls silent or fails; the image is removed then.
 */
export async function fetchImage(env: Ports, from: NodeId, image: SqlImage): Promise<ImageFacts> {
  const download = new Download(env, from);
  try {
    const head = await download.head();
    for (let at = 0; at < head.size; at += head.partBytes) await image.append(await download.part(at, head));
    download.close();
    await image.finish(head.checksum);
    return head.facts;
  } catch (error) {
    download.close();
    await image.remove();
    throw error;
  }
}

class Download {
  readonly #env: Ports;
  readonly #from: NodeId;
  readonly #id: number;
  readonly #unsubscribe: () => void;
  readonly #parts = new Map<number, string>();
  #head: Head | undefined;
  #failure: string | undefined;
  /** Start of the next part to store, and end of those that were requested. */
  #at = 0;
  #requested = 0;
  #answeredAtMs: number;
  #wake: (() => void) | undefined;

  constructor(env: Ports, from: NodeId) {
    this.#env = env;
    this.#from = from;
    this.#id = env.random.uint32();
    this.#answeredAtMs = env.clock.monotonic();
    this.#unsubscribe = env.transport.subscribe((sender, message) => {
      if (sender !== from || !message.type.startsWith("copy.") || message["id"] !== this.#id) return;
      const answer = message as unknown as Answer;
      this.#answeredAtMs = env.clock.monotonic();
      if (answer.type === "copy.image") this.#head = answer;
      else if (answer.type === "copy.failed") this.#failure = answer.reason;
      else if (answer.type === "copy.part" && answer.at >= this.#at) this.#parts.set(answer.at, answer.bytes);
      if (answer.type !== "copy.preparing") this.#wake?.();
    });
  }

  async head(): Promise<Head> {
    while (this.#head === undefined) {
      this.#send({ type: "copy.fetch", id: this.#id });
      await this.#answer(RETRY_MS);
    }
    return this.#head;
  }

  async part(at: number, { size, partBytes }: Head): Promise<string> {
    this.#at = at;
    for (;;) {
      for (; this.#requested < Math.min(size, at + WINDOW * partBytes); this.#requested += partBytes) {
        if (!this.#parts.has(this.#requested)) this.#send({ type: "copy.read", id: this.#id, at: this.#requested });
      }
      const bytes = this.#parts.get(at);
      if (this.#parts.delete(at)) return bytes as string;
      if (!(await this.#answer(RESEND_MS))) this.#requested = at;
    }
  }

  close(): void {
    this.#unsubscribe();
    this.#send({ type: "copy.done", id: this.#id });
  }

  /** @returns false if no answer came in time. */
  async #answer(timeoutMs: number): Promise<boolean> {
    const isSilent = this.#env.clock.monotonic() - this.#answeredAtMs > SILENCE_MS;
    const isAnswered =
      this.#failure !== undefined ||
      (await new Promise<boolean>((resolve) => {
        const timer = this.#env.timers.create("image", () => resolve(false));
        timer.arm(timeoutMs);
        this.#wake = () => {
          timer.cancel();
          resolve(true);
        };
      }));
    const failure = this.#failure ?? (isSilent && !isAnswered ? "it does not answer" : undefined);
    if (failure === undefined) return isAnswered;
    throw new FaultlineError("DATABASE_IMAGE", `The database of ${this.#from} cannot be copied: ${failure}.`);
  }

  #send(request: Request): void {
    this.#env.transport.send(this.#from, request);
  }
}
