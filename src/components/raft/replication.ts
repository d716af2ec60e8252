import type { NodeId } from "../../ports/node.ts";
import { keepsNoPayload } from "./group-config.ts";
import type { LeadershipHost } from "./leadership-host.ts";
import { Progress } from "./progress.ts";
import type { Identity } from "./quorum-policy.ts";
import type { LogEntry } from "./raft-log.ts";
import type { Append, AppendReply, Heartbeat, Install, InstallReply } from "./raft-messages.ts";
import { SnapshotSender } from "./snapshot-sender.ts";

export interface ReplicationOptions {
  readonly term: number;
  /** True if nothing may be sent any more. */
  isSilent(): boolean;
  /** Up to which number orders to campaign are void; 0 for none. */
  revoked(): number;
  /** The round of reads that waits for an answer; 0 for none. */
  round(): number;
}

/** Sends what a leader has to its members, heartbeats and entries, and keeps what is known of each. */
export class Replication {
  readonly #host: LeadershipHost;
  readonly #options: ReplicationOptions;
  readonly #progress = new Map<NodeId, Progress>();
  /** Members that have answered in this leadership. */
  readonly #met = new Set<NodeId>();
  #diskChanges = 0;

  constructor(host: LeadershipHost, options: ReplicationOptions) {
    this.#host = host;
    this.#options = options;
  }

  get(id: NodeId): Progress | undefined {
    return this.#progress.get(id);
  }
  /** Progress of exactly this member; `undefined` if it answers from another disk. */
  find({ id, disk }: Identity): Progress | undefined {
    const progress = this.#progress.get(id);
    return progress?.disk === disk ? progress : undefined;
  }
  /** The disk a member answers from; `undefined` while it has not answered. */
  diskOf(id: NodeId): string | undefined {
    return this.#met.has(id) ? this.#progress.get(id)?.disk : undefined;
  }

  /** Grows whenever {@link Replication.diskOf} may give something else than before. */
  get diskChanges(): number {
    return this.#diskChanges;
  }

  /**
   * Changes the receivers. Progress of remaining members is kept, that of removed ones is deleted.
   *
   * @param nextIndex  First index for new members, which then report their missing entries.
   */
  setMembers(ids: readonly NodeId[], nextIndex: number): void {
    const { log, id: self } = this.#host;
    this.#diskChanges++;
    for (const id of this.#progress.keys()) if (!ids.includes(id)) this.#progress.delete(id);
    for (const id of ids) {
      if (id === self || this.#progress.has(id)) continue;
      const member = log.config.members.find((one) => one.id === id) ?? log.config.old.find((one) => one.id === id);
      this.#progress.set(id, new Progress({ id, disk: member?.disk ?? "" }, nextIndex));
    }
  }

  /** A member answered from this disk. @returns whether that is another than it was known with: all else known of it is void. */
  meet(id: NodeId, disk: string): boolean {
    const progress = this.#progress.get(id);
    if (progress === undefined) return false;
    if (!this.#met.has(id)) {
      this.#met.add(id);
      this.#diskChanges++;
    }
    progress.hasAnswered = progress.disk === disk;
    if (progress.hasAnswered) return false;
    this.#diskChanges++;
    this.#progress.set(id, new Progress({ id, disk }, this.#host.log.lastIndex));
    return true;
  }

  /** @returns whether more of the log is known to be there. */
  onReply(progress: Progress, reply: AppendReply): boolean {
    if (!reply.success) {
      if (reply.sentAtMs >= progress.probeSentAtMs) {
        // §5.3 with the term hint: skip back over whole terms the follower cannot have.
        const next = this.#host.log.lastIndexNotAfter(reply.hintTerm, reply.hintIndex) + 1;
        progress.probe(next > progress.matchIndex ? next : progress.matchIndex + 1);
      }
      return false;
    }
    progress.inFlight = progress.inFlight > 0 ? progress.inFlight - 1 : 0;
    progress.isProbing = false;
    return progress.matched(reply.matchIndex);
  }

  /** @returns whether more of the log is known to be there. */
  onInstallReply(progress: Progress, reply: InstallReply): boolean {
    progress.snapshot?.onReply(reply);
    if (reply.matchIndex === 0) return false;
    if (reply.matchIndex === progress.snapshot?.index) progress.snapshot = undefined;
    if (!progress.matched(reply.matchIndex)) return false;
    progress.probe(progress.nextIndex);
    return true;
  }

  /** Forgets how much of the log a member has, and finds it out again. */
  recheck(id: NodeId): void {
    const progress = this.#progress.get(id);
    if (progress === undefined) return;
    progress.matchIndex = 0;
    progress.probe(this.#host.log.lastIndex);
    this.sendAppend(id, progress);
  }

  /** Sends a heartbeat to all members, with waiting entries. */
  beat(now: number): void {
    for (const progress of this.#progress.values()) this.#sendHeartbeat(progress.id, progress, now);
  }

  sendAll(): void {
    for (const progress of this.#progress.values()) this.sendAppend(progress.id, progress);
  }

  sendAppend(peer: NodeId, progress: Progress): void {
    const { log, config, clock } = this.#host;
    const { term } = this.#options;
    const { commitIndex } = log;
    if (progress.nextIndex <= log.base.index) {
      this.#sendSnapshot(peer, progress);
      return;
    }
    progress.snapshot = undefined;
    const window = progress.isProbing ? 1 : config.windowMax;
    while (progress.nextIndex <= log.lastIndex && progress.inFlight < window && !this.#options.isSilent()) {
      const prevIndex = progress.nextIndex - 1;
      const entries = this.#entriesFor(peer, progress.nextIndex);
      const sentAtMs = clock.monotonic();
      const prevTerm = log.termAt(prevIndex);
      const append: Append = { type: "raft.append", term, prevIndex, prevTerm, entries, commit: commitIndex, sentAtMs };
      this.#host.send(peer, this.#withRevoked(append));
      if (progress.isProbing) progress.probeSent(sentAtMs);
      progress.nextIndex += entries.length;
      progress.inFlight++;
      progress.appendSentAtMs = sentAtMs;
    }
  }

  #sendHeartbeat(peer: NodeId, progress: Progress, now: number): void {
    const { commitIndex } = this.#host.log;
    const round = this.#options.round();
    const commit = commitIndex < progress.matchIndex ? commitIndex : progress.matchIndex;
    const heartbeat: Heartbeat = {
      type: "raft.heartbeat",
      term: this.#options.term,
      commit,
      leaderCommit: commitIndex,
      sentAtMs: now,
    };
    this.#host.send(peer, this.#withRevoked(round === 0 ? heartbeat : { ...heartbeat, round }));
    // An append that was not answered for two heartbeats is taken for lost.
    if (progress.inFlight > 0 && now - progress.appendSentAtMs >= 2 * this.#host.config.heartbeatMs) {
      progress.probe(progress.resumeIndex);
    }
    this.sendAppend(peer, progress);
  }

  /** §7: what the log has no more is in the snapshot. The one that was begun is sent to its end, though there may be newer ones. */
  #sendSnapshot(peer: NodeId, progress: Progress): void {
    const { log, clock, config } = this.#host;
    if (this.#options.isSilent()) return;
    if (progress.snapshot === undefined) {
      const snapshot = log.snapshotToSend();
      if (snapshot === undefined) return;
      progress.snapshot = new SnapshotSender(snapshot, keepsNoPayload(log.config, peer), config.partSize);
    }
    const piece = progress.snapshot.next(clock.monotonic(), 2 * config.heartbeatMs);
    if (piece === undefined) return;
    const install: Install = { type: "raft.install", term: this.#options.term, ...piece };
    this.#host.send(peer, this.#withRevoked(install));
  }

  #withRevoked<M extends Append | Heartbeat | Install>(message: M): M {
    const revoked = this.#options.revoked();
    return revoked === 0 ? message : { ...message, revoked };
  }

  /** A witness receives the entries without their payload. */
  #entriesFor(peer: NodeId, from: number): Append["entries"] {
    const { log, config } = this.#host;
    const entries = log.slice(from, config.batchMax) as Append["entries"];
    if (!keepsNoPayload(log.config, peer)) return entries;
    return entries.map((entry) => {
      if (entry.type !== "command") return entry;
      const { index, term, type } = entry as LogEntry;
      return Object.freeze({ index, term, type, command: null, client: "", seq: 0, mark: log.hashAt(index) });
    }) as unknown as Append["entries"];
  }
}
