import { marksOfBase } from "../../components/replication/chain.ts";
import { formatPosition, parsePosition, START } from "../../components/replication/position.ts";
import { FaultlineError } from "../../ports/errors.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import type { SqlImage } from "../../ports/sql-file.ts";
import type { Join } from "./founding.ts";
import { type ChainStart, continueChainAt, setLogsAside } from "./history-logs.ts";
import { fetchImage, type ImageFacts } from "./image-transfer.ts";
import type { LocalCopy } from "./local-copy.ts";
import type { Durability, NodeRecord } from "./node-record.ts";
import { baseOf, CONTENT, type Origin } from "./origin.ts";
import type { Offer } from "./peer-reports.ts";

export interface CopyChangesOptions {
  readonly env: NodeEnv;
  readonly copy: LocalCopy;
  /** Of the present history, or of the one that is about to begin. */
  durability(): Durability;
  /** The logs of the former history are gone. */
  onNewHistory(): void;
}

export interface FetchedImage extends ChainStart {
  readonly image: SqlImage;
  readonly facts: ImageFacts;
}

/**
 * The steps that give a node another history or another file. The record is written last, so a process that dies
 * during a step repeats it. No step deletes rows: it first keeps the old file under another name.
 */
export class CopyChanges {
  readonly #options: CopyChangesOptions;

  constructor(options: CopyChangesOptions) {
    this.#options = options;
  }

  /** Makes this node's file the first state of a new history. */
  async found(offer: Offer | null): Promise<void> {
    const { env, copy } = this.#options;
    const { restore } = copy.record;
    // Numbers go on from those of a backup, and of the history that it replaces: clients still hold marks of them.
    const txid = restore === undefined ? copy.position.txid + 1n : BigInt(restore.txid);
    const base = offer === null ? START : { txid, checksum: BigInt(`0x${offer.digest.slice(0, 16)}`) };
    const origin: Origin = {
      id: [env.random.uint32(), env.random.uint32()].map((word) => word.toString(16).padStart(8, "0")).join(""),
      base: formatPosition(base),
      digest: offer?.digest ?? "",
      ...(offer && { bytes: offer.bytes }),
      content: offer?.content ?? CONTENT.nothing,
      foundedAtMs: Math.max(env.clock.wall(), restore?.atMs ?? 1),
      restoredAtMs: restore?.atMs ?? 0,
    };
    await this.#begin({ origin, hasLostDisk: false });
    if (offer !== null || restore !== undefined)
      env.log?.("info", `The database "${copy.file.path}" is the first state of the cluster.`);
  }

  async join({ origin, source, hasLostDisk, isCatchingUp }: Join): Promise<void> {
    const { copy } = this.#options;
    if (source === undefined) return this.#begin({ origin, hasLostDisk, isCatchingUp });
    const fetched = await this.fetch(source, origin);
    await this.keepFile(fetched, `the database of ${source}`);
    copy.save({ isJoining: true });
    copy.replace(fetched.image);
    const { isWritten, isUnverified } = fetched.facts;
    const isAhead = isCatchingUp || fetched.position.txid > baseOf(origin).txid;
    await this.#begin(
      { origin, hasLostDisk, isCatchingUp: isAhead, isWritten, isUnverified, isBorrowed: isUnverified || undefined },
      fetched,
    );
  }

  /** Gives a member a valid file: that of `source`, or an empty one. Its logs stay, and continue that file. */
  async rebuild(origin: Origin, source: NodeId | undefined): Promise<void> {
    const { env, copy } = this.#options;
    const durability = this.#options.durability();
    const fetched = source === undefined ? undefined : await this.fetch(source, origin);
    // With `quorum`, a file that only lags has nothing that the cluster lacks.
    if (!copy.isSealed || copy.record.isUnverified === true || durability === "async")
      await this.keepFile(fetched, source === undefined ? "the transactions of its log" : `the database of ${source}`);
    copy.replace(fetched?.image);
    if (fetched === undefined) {
      copy.accept(START, origin.id);
      return;
    }
    if (durability === "async") await continueChainAt(env, fetched);
    this.adopt(fetched);
  }

  /** Accepts a fetched image that has replaced the file. */
  adopt({ facts, position }: FetchedImage): void {
    const { copy } = this.#options;
    const { isUnverified } = facts;
    copy.update({
      isUnverified,
      isBorrowed: isUnverified || undefined,
      isWritten: facts.isWritten || copy.record.isWritten === true,
    });
    copy.accept(position, facts.origin);
  }

  async fetch(source: NodeId, origin: Origin): Promise<FetchedImage> {
    const { env, copy } = this.#options;
    const image = await copy.file.receive();
    const facts = await fetchImage(env, source, image);
    if (facts.origin !== origin.id) {
      await image.remove();
      throw new FaultlineError("DATABASE_IMAGE", `${source} has left the cluster.`);
    }
    const marks = facts.marks.map(([epoch, position]) => ({ epoch, position: parsePosition(position) }));
    return { image, facts, marks, position: parsePosition(facts.position), clusterId: facts.clusterId };
  }

  /** Keeps the present file, unless it is empty. A failure discards the image that would replace it. */
  async keepFile(fetched: FetchedImage | undefined, successor: string): Promise<void> {
    const { env, copy } = this.#options;
    try {
      // A file that another program has changed may be beyond reading.
      const path = copy.file.isTouched || copy.content !== CONTENT.nothing ? await copy.file.keep() : undefined;
      if (path === undefined) return;
      env.log?.("warning", `This node continues with ${successor}. Its former file is kept as "${path}".`, { path });
    } catch (error) {
      await fetched?.image.remove();
      throw error;
    }
  }

  async #begin(record: NodeRecord & { readonly origin: Origin }, at?: ChainStart): Promise<void> {
    const { env, copy } = this.#options;
    const durability = this.#options.durability();
    const base = baseOf(record.origin);
    const start = at ?? { position: base, marks: marksOfBase(base), clusterId: "" };
    await setLogsAside(env);
    this.#options.onNewHistory();
    if (durability === "async") await continueChainAt(env, start);
    copy.accept(start.position, record.origin.id);
    copy.save({ ...record, durability });
  }
}
