import { EpochMarks } from "../../components/replication/chain.ts";
import { formatPosition } from "../../components/replication/position.ts";
import { FailStopError } from "../../ports/errors.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import type { Timer } from "../../ports/timers.ts";
import { type HaNodeConfig, resolveHaNodeConfig, type ResolvedHaNodeConfig } from "../ha-node/config.ts";
import { WaitLog } from "../ha-node/wait-log.ts";
import { Comparison } from "./comparison.ts";
import { CopyChanges } from "./copy-changes.ts";
import { FileWatch } from "./file-watch.ts";
import { chooseDurability, chooseSource, decideStep } from "./founding.ts";
import { ImageServer, type TakeImage } from "./image-transfer.ts";
import type { LocalCopy } from "./local-copy.ts";
import type { Durability } from "./node-record.ts";
import { baseOf, CONTENT, isFoundedEmpty, isRestoredOver, type Origin, yieldsTo } from "./origin.ts";
import { type Offer, PeerReports, type Report } from "./peer-reports.ts";
import {
  CopyRefusedError,
  describeRivals,
  describeVerdict,
  DIVERGENCE_CAUSES,
  RESTORE,
  type Side,
} from "./refusals.ts";
import { scopeDisk, Session } from "./session.ts";
import { SessionMachine } from "./session-machine.ts";

const TICK_MS = 50;
/** Ticks between two reports of a running member, and between two looks for a pause in the writes. */
const SLOW_TICKS = 6;
/** Time for which a member waits at its start for news of a restore. */
const START_MS = 1_000;
/** Time for which a refusing node still reports, so that the others refuse as well. */
const LINGER_MS = 1_000;
const RETRY_MS = 1_000;
/** Time for which a node waits for the number of rows in another cluster. */
const RIVAL_ROWS_MS = 2_000;
/** Each repair keeps a file, so a cause that lasts would fill the disk. */
const REPAIRS_PER_HOUR = 5;
const HOUR_MS = 3_600_000;
/** Promises no repair: {@link CopyChanges} logs that once the new copy is here. */
const STOPS_SERVING = "This node stops serving it until it has another node's copy.";

type Doubt =
  /** It may be right, and is used again if no peer has a verified copy. */
  | { readonly kind: "suspect" }
  /** It differs from its own checksum. */
  | { readonly kind: "changed" }
  /** Only the copy of one of these peers may replace it. */
  | { readonly kind: "outvoted"; readonly majority: readonly NodeId[] };

type Peer = readonly [NodeId, Report];

export interface CopyKeeperOptions {
  readonly env: NodeEnv;
  readonly copy: LocalCopy;
  /** Settings of the next session. */
  config(): HaNodeConfig;
  /** Present if the node takes its durability from its data folder or its cluster. `stored` is that of the folder. */
  readonly followed?: { readonly stored: Durability | undefined } | undefined;
  /** True if the node may found a cluster while peers are silent. */
  readonly isFirstStart: boolean;
  onNewHistory(): void;
  /** The node cannot go on without an operator. */
  onRefused(error: FailStopError): void;
}

/**
 * Runs a {@link Session} whenever the node's file is a valid copy of its cluster's database, and obtains such a file
 * otherwise.
 *
 * ```text
 * no history ──found, or join──▶ member ──▶ session ──log cannot continue the file──▶ rebuild ──▶ session
 *      ▲                                       │
 *      └───────── a restore, or a takeover ────┘
 * ```
 */
export class CopyKeeper {
  readonly #options: CopyKeeperOptions;
  readonly #env: NodeEnv;
  readonly #copy: LocalCopy;
  readonly #config: ResolvedHaNodeConfig;
  readonly #reports: PeerReports;
  readonly #changes: CopyChanges;
  readonly #server: ImageServer;
  readonly #comparison: Comparison;
  readonly #watch: FileWatch;
  readonly #waitLog: WaitLog;
  readonly #timer: Timer;
  readonly #logged = new Set<string>();
  /** The peers that belong to other clusters. */
  readonly #conflicts = new Map<string, { readonly sinceMs: number; isLogged: boolean }>();
  /** Counted only when such a peer appears, since that reads the whole file. */
  #rows: number | undefined;
  #running: { readonly session: Session; readonly machine: SessionMachine } | undefined;
  /** `undefined` until a node that follows its cluster has met that. */
  #durability: Durability | undefined;
  /** `undefined` until the digest of an existing database is ready. */
  #offer: Offer | null | undefined = null;
  /** Number of the transaction that a member's file must reach by an image. */
  #neededTxid: bigint | undefined;
  /** Reason for which the file waits for another copy. */
  #doubt: Doubt | undefined;
  #repairsAtMs: number[] = [];
  #waitsFor: string | undefined;
  #isWorking = false;
  #isOver = false;
  #isRefused = false;
  /** Counted in ticks: a process that was paused has not read the reports yet. */
  #waitedMs = 0;
  #notBeforeMs = 0;
  #ticks = 0;

  constructor(options: CopyKeeperOptions) {
    const { env, copy } = options;
    this.#options = options;
    this.#env = env;
    this.#copy = copy;
    this.#config = resolveHaNodeConfig(options.config());
    this.#durability = options.followed === undefined ? this.#config.durability : options.followed.stored;
    this.#reports = new PeerReports(
      env,
      () => this.#report(),
      (peer) => this.session?.facts.recheck?.(peer),
    );
    // A stopped node has given its data folder back.
    const disk = scopeDisk(env.disk, () => this.#isOver);
    this.#changes = new CopyChanges({
      ...options,
      env: { ...env, disk },
      durability: () => this.#durability ?? "quorum",
    });
    this.#server = new ImageServer(env, () => this.takeImage());
    this.#comparison = new Comparison({
      env,
      copy,
      reports: this.#reports,
      copiesCount: () => this.#countCopies(),
      onOutvoted: (majority) => this.#onOutvoted(majority),
    });
    this.#watch = new FileWatch(env, copy, () => this.#onFileChanged());
    this.#waitLog = new WaitLog(env, () => this.#waitsFor);
    this.#timer = env.timers.create("copy", () => this.#tick());
    this.#timer.arm(0);
    this.#open();
  }

  get session(): Session | undefined {
    return this.#running?.session;
  }
  get origin(): Origin | undefined {
    return this.#copy.record.origin;
  }
  /** True while this node or a peer reads or transfers a whole database for this node. */
  get isWorking(): boolean {
    if (this.#running !== undefined) return this.isAwaitingTakeover;
    return this.#isWorking || [...this.#reports.fresh.values()].some(({ stage }) => stage === "reading");
  }
  /** True while a cluster without rows waits for a peer's database, which a write would lock out. */
  get isAwaitingTakeover(): boolean {
    const { isWritten, origin } = this.#copy.record;
    if (isWritten === true || origin?.content === CONTENT.rows) return false;
    return [...this.#reports.fresh.values()].some(
      ({ stage, offer }) => stage === "reading" || offer?.content === CONTENT.rows,
    );
  }
  /** True while copies differ and no majority of them agrees. A write would build on rows that may be wrong. */
  get isDisputed(): boolean {
    return this.#comparison.isDisputed;
  }
  /** True if the file is a valid copy, or has no rows that the cluster could lack. */
  get isReadable(): boolean {
    const { record, found, isSealed } = this.#copy;
    if (this.#isRefused || record.isJoining === true) return false;
    if (record.origin !== undefined) return isSealed && this.#copy.position.txid >= baseOf(record.origin).txid;
    return this.#env.peers.length === 0 || (found.content !== CONTENT.rows && !this.isWorking);
  }

  /** Starts a copy of the present state; see {@link TakeImage}. */
  takeImage(path?: string): ReturnType<TakeImage> {
    const { position, record } = this.#copy;
    if (this.#isOver) return undefined;
    if (record.origin === undefined || !this.isReadable) return this.isWorking ? "busy" : undefined;
    const chain = this.session?.facts.coordinator && this.session.facts.replication;
    // Only the chain of `async` needs the marks of an image. Raft's log has its own.
    if (this.#durability === "async" && chain?.database.hasOnChain(position) !== true) return "busy";
    const all = chain?.database.marks ?? [];
    const epoch = all.find((mark) => mark.position.txid >= position.txid)?.epoch ?? 0;
    const marks = new EpochMarks(all).upTo(position, epoch).list();
    const image = this.#copy.takeImage(path);
    if (image === undefined) return "busy";
    const facts = {
      origin: record.origin.id,
      position: formatPosition(position),
      marks: marks.map((mark) => [mark.epoch, formatPosition(mark.position)] as const),
      clusterId: chain?.clusterId ?? "",
      isWritten: record.isWritten === true,
      // Taking the image may have noticed a change.
      isUnverified: this.#copy.record.isUnverified === true,
    };
    return { image, facts };
  }

  stop(): void {
    this.#isOver = true;
    this.#timer.cancel();
    this.#endSession();
    this.#server.stop();
    this.#copy.close();
  }

  #open(): void {
    const copy = this.#copy;
    const { record, verdict, found, file } = copy;
    const durability = this.#durability;
    this.#logNotes();
    if (verdict === "suspect") this.#doubt = { kind: "suspect" };
    if (copy.refusal !== undefined) this.#refuse(copy.refusal);
    else if (record.origin === undefined || verdict === undefined) {
      if (found.content !== CONTENT.nothing && record.isJoining !== true) this.#readOffer();
    } else if (verdict === "edited" || verdict === "foreign")
      this.#refuse(`The database "${file.path}" is not as this node left it. ${describeVerdict(verdict)}`);
    else if ((record.durability ?? durability) !== durability)
      this.#refuse(`The logs were written with another durability than "${durability}". To change it, ${RESTORE}`);
    else if (verdict === "outdated" || verdict === "suspect") {
      if (found.content !== CONTENT.nothing)
        this.#env.log?.(
          "warning",
          `The database "${file.path}" is not as this node left it. ${describeVerdict(verdict)}`,
        );
    } else this.#acceptFile(record.origin, verdict === "unsealed");
  }

  #acceptFile(origin: Origin, isInDoubt: boolean): void {
    const copy = this.#copy;
    copy.file.claim();
    this.#doubt = undefined;
    if (isInDoubt) copy.update({ origin, isUnverified: true, isWritten: true });
    copy.accept(copy.position, origin.id);
  }

  #readOffer(): void {
    const { file, found } = this.#copy;
    this.#offer = undefined;
    this.#isWorking = true;
    Promise.all([file.digest(), file.hashBytes()]).then(
      ([digest, bytes]) => {
        this.#offer = { digest, bytes, content: found.content, formerOrigin: found.stored?.origin ?? null };
        this.#isWorking = false;
      },
      (error: unknown) => this.#refuse(`The database "${file.path}" cannot be taken over. ${String(error)}`),
    );
  }

  #tick(): void {
    this.#timer.arm(TICK_MS);
    this.#waitedMs += TICK_MS;
    const isSlow = this.#ticks++ % SLOW_TICKS === 0;
    if (!this.#isOver && !this.#isWorking && this.#env.clock.monotonic() >= this.#notBeforeMs) {
      const { origin } = this;
      if (origin === undefined) this.#seekHistory();
      else this.#keepMember(origin);
    }
    if (isSlow || (this.#running === undefined && !this.#isWorking)) this.#reports.send();
    if (!isSlow || this.#isOver) return;
    this.#server.tick();
    this.#waitLog.tick();
    this.#logNotes();
    if (this.#running === undefined) return;
    this.#copy.tick();
    this.#watch.tick();
    this.#comparison.tick(this.#running.session.facts.isPrimary);
  }

  #seekHistory(): void {
    const { id } = this.#env;
    const { fresh: peers, silent } = this.#reports;
    const { awaited = [] } = this.#copy.record;
    const isGraceOver = this.#isGraceOver;
    const hasVotes = this.#config.election === "raft";
    const { isFirstStart } = this.#options;
    const step = decideStep({ id, own: this.#report(), peers, silent, awaited, isGraceOver, isFirstStart, hasVotes });
    if (step.action === "wait") this.#waitsFor = step.reason;
    else if (step.action === "join") {
      const members = [...peers.values()].filter(({ origin }) => origin?.id === step.origin.id);
      if (this.#options.followed !== undefined) this.#durability = chooseDurability(members);
      this.#work(step.source, () => this.#changes.join(step));
    } else if (step.action === "refuse") {
      if (step.awaited.length > 0) this.#copy.update({ awaited: step.awaited });
      this.#refuse(step.reason, LINGER_MS);
    } else {
      this.#durability ??= chooseDurability([...peers.values()]);
      this.#work(undefined, () => this.#changes.found(this.#offer ?? null));
    }
  }

  #keepMember(origin: Origin): void {
    const copy = this.#copy;
    const peers = [...this.#reports.fresh];
    if (this.#leaveForRival(origin, peers)) return;
    if (this.#running !== undefined) {
      const { facts } = this.#running.session;
      const isInStep = facts.isPrimary || (facts.leader !== "" && facts.replication?.lagMs === 0);
      // From now on Raft has a term in its log, and finds out by itself if that log is lost.
      if (facts.leader !== "" && copy.record.hasLostDisk !== undefined) copy.update({ hasLostDisk: undefined });
      if (isInStep && copy.record.isCatchingUp === true) copy.update({ isCatchingUp: false });
      return;
    }
    const restored = peers.find(([, { restoredAtMs }]) => isRestoredOver(origin, restoredAtMs));
    const isEarly = this.#reports.silent.length > 0 && this.#waitedMs < START_MS;
    // No replica gets ahead of a designated primary, unless both folders of that one were put back.
    const newest = chooseSource(peers.filter(([, report]) => report.origin?.id === origin.id))?.txid ?? 0n;
    const { election, primary } = this.#config;
    if (election === "static" && primary === this.#env.id && newest > copy.position.txid) this.#neededTxid = newest;
    if (restored !== undefined) this.#waitsFor = `This node waits for the restore on ${restored[0]}.`;
    else if (!this.isReadable || this.#neededTxid !== undefined) this.#seekFile(origin, peers);
    else if (!isEarly) this.#startSession(origin);
  }

  /** Leaves this history for a peer's that outranks it, and logs those that conflict with it. */
  #leaveForRival(origin: Origin, peers: readonly Peer[]): boolean {
    const copy = this.#copy;
    for (const [peer, { origin: other, isWritten: isOtherWritten, rows }] of peers) {
      if (other === null || other.id === origin.id) continue;
      const isWritten =
        copy.record.isWritten === true ||
        copy.content > Math.max(origin.content, CONTENT.tables) ||
        peers.some(([, report]) => report.origin?.id === origin.id && report.isWritten);
      const own = { origin, isWritten };
      const rival = { origin: other, isWritten: isOtherWritten };
      if (yieldsTo(own, rival)) {
        this.#endSession();
        this.#neededTxid = this.#doubt = undefined;
        this.#rows = undefined;
        this.#offer = null;
        copy.save({ isJoining: true });
        const why = isRestoredOver(origin, other.restoredAtMs) ? "was restored" : "has the cluster's database";
        this.#env.log?.("info", `${peer} ${why}, and this node follows it.`);
        return true;
      }
      if (!yieldsTo(rival, own)) this.#logRival(origin, { peer, origin: other, rows });
    }
    return false;
  }

  /** Logs a conflict once both sides have counted their rows. An earlier release never reports them. */
  #logRival(origin: Origin, rival: Side & { readonly peer: NodeId }): void {
    const key = `${origin.id} ${rival.peer} ${rival.origin.id}`;
    const nowMs = this.#env.clock.monotonic();
    const conflict = this.#conflicts.getOrInsertComputed(key, () => {
      this.#rows = this.#copy.countRows();
      return { sinceMs: nowMs, isLogged: false };
    });
    if (conflict.isLogged || (rival.rows === undefined && nowMs - conflict.sinceMs < RIVAL_ROWS_MS)) return;
    conflict.isLogged = true;
    this.#env.log?.("error", describeRivals({ origin, rows: this.#rows }, rival, this.#env.clock.wall()));
  }

  /** Finds a valid file for a member: that of a peer, or an empty one if the logs reach back to it. */
  #seekFile(origin: Origin, peers: readonly Peer[]): void {
    const copy = this.#copy;
    const { silent } = this.#reports;
    const needed = this.#neededTxid ?? baseOf(origin).txid;
    const doubt = this.#doubt;
    const members = peers.filter(([, one]) => one.origin?.id === origin.id && BigInt(one.txid ?? -1) >= needed);
    const source = chooseReplacement(members, doubt);
    // An earlier release may have begun with rows, which no log has.
    const canReplay = needed === 0n && (origin.id !== "" || copy.content === CONTENT.nothing);
    this.#waitsFor = `The log of this node cannot continue its database, and it waits for the copy of another node.`;
    if (source !== undefined) this.#work(source.id, () => this.#changes.rebuild(origin, source.id));
    else if (silent.length > 0 && !this.#isGraceOver) return;
    else if (doubt?.kind === "outvoted")
      this.#waitsFor = `This node waits for the copy of ${doubt.majority.join(" or ")}.`;
    else if (doubt?.kind === "suspect") this.#acceptFile(origin, true);
    else if (canReplay && doubt === undefined) this.#work(undefined, () => this.#changes.rebuild(origin, undefined));
    else if (silent.length === 0 && this.#isGraceOver) {
      const fault = doubt === undefined ? "does not fit the log of this node" : "was changed by another program";
      this.#refuse(
        `The database "${copy.file.path}" ${fault}, and no other node has a newer copy. Put the right file back, or ${RESTORE}`,
        LINGER_MS,
      );
    }
  }

  #onOutvoted(majority: readonly NodeId[]): void {
    const nowMs = this.#env.clock.monotonic();
    const difference = `The database "${this.#copy.file.path}" differs from the copy of ${majority.toSorted().join(" and ")} at the same position`;
    this.#repairsAtMs = this.#repairsAtMs.filter((atMs) => nowMs - atMs < HOUR_MS);
    if (this.#repairsAtMs.length >= REPAIRS_PER_HOUR) {
      this.#logOnce(`${difference} again, and the next repair waits for up to an hour. ${DIVERGENCE_CAUSES}`);
      return;
    }
    this.#repairsAtMs.push(nowMs);
    this.#distrust({ kind: "outvoted", majority }, `${difference}. ${STOPS_SERVING} ${DIVERGENCE_CAUSES}`);
  }

  #onFileChanged(): void {
    const change = `The database "${this.#copy.file.path}" was changed by another program, or by a fault of the disk.`;
    this.#distrust({ kind: "changed" }, `${change} ${STOPS_SERVING}`);
  }

  /** Witnesses keep no data. */
  #countCopies(): number {
    const { id, peers } = this.#env;
    const { witnesses = [] } = this.#config.group;
    return [id, ...peers].filter((node) => !witnesses.includes(node)).length;
  }

  /** Stops serving the file, until {@link #seekFile} has replaced it. */
  #distrust(doubt: Doubt, message: string): void {
    if (this.#isOver || this.#running === undefined) return;
    this.#env.log?.("error", message, { path: this.#copy.file.path });
    this.#endSession();
    this.#copy.distrust();
    this.#comparison.reset();
    this.#doubt = doubt;
  }

  /** Runs a step of {@link CopyChanges}, and repeats the decision if it fails. */
  #work(source: NodeId | undefined, step: () => Promise<void>): void {
    this.#isWorking = true;
    this.#waitsFor = source && `This node is receiving the database of ${source}.`;
    const work = async (): Promise<void> => {
      this.#copy.file.claim();
      await step();
    };
    work().then(
      () => {
        this.#isWorking = false;
        this.#neededTxid = this.#doubt = undefined;
        this.#offer = null;
        this.#comparison.reset();
        const { origin } = this;
        if (origin !== undefined && !this.#isOver) this.#startSession(origin);
      },
      (error: unknown) => {
        this.#isWorking = false;
        this.#notBeforeMs = this.#env.clock.monotonic() + RETRY_MS;
        if (this.#isOver) return;
        if (error instanceof FailStopError) this.#options.onRefused(error);
        else this.#logFailure(error);
      },
    );
  }

  #startSession(origin: Origin): void {
    const machine = new SessionMachine({
      copy: this.#copy,
      changes: this.#changes,
      origin,
      isServingPeer: () => this.#server.isServingPeer,
      onApplied: () => this.#comparison.onPosition(),
      onReplaced: () => this.#comparison.reset(),
      onFetchFailed: (error) => this.#logFailure(error),
      onBehind: (txid) => {
        this.#neededTxid = txid;
        this.#endSession();
      },
    });
    const config = { ...this.#options.config(), durability: this.#durability ?? "quorum" };
    // The store's notes describe the former history, and would keep every node of this one from the lease.
    const isApart = config.election === "lease" && !isFoundedEmpty(origin);
    const lease = isApart ? { leaseKey: `${origin.id}:{${this.#config.leaseKey}}` } : {};
    const hasReported = (peer: NodeId): boolean => this.#reports.runOf(peer) !== undefined;
    const session = new Session({ env: this.#env, config: { ...config, ...lease }, origin, machine, hasReported });
    this.#running = { session, machine };
    this.#waitsFor = undefined;
    this.#reports.send();
  }

  #endSession(): void {
    this.#running?.machine.end();
    this.#running?.session.end();
    this.#running = undefined;
    this.#waitedMs = 0;
  }

  #refuse(reason: string, afterMs = 0): void {
    if (this.#isOver) return;
    this.#isOver = this.#isRefused = true;
    this.#endSession();
    const error = new CopyRefusedError(reason, this.#copy.file.path);
    if (afterMs === 0) this.#options.onRefused(error);
    else this.#env.timers.create("refusal", () => this.#options.onRefused(error)).arm(afterMs);
  }

  #logFailure(error: unknown): void {
    // The names of temporary files differ at each attempt.
    const reason = (error instanceof Error ? error.message : String(error)).replaceAll(/image-\d+/g, "image");
    this.#logOnce(`This node could not put its database in place, and tries again. ${reason}`);
  }

  #logNotes(): void {
    for (const note of this.#copy.file.takeNotes()) this.#env.log?.("warning", note);
  }

  #logOnce(message: string): void {
    if (!this.#logged.has(message)) this.#env.log?.("error", message);
    this.#logged.add(message);
  }

  get #isGraceOver(): boolean {
    const graceMs = Math.max(2_000, 3 * this.#config.electionTimeoutMs);
    return this.#env.peers.length === 0 || this.#waitedMs >= graceMs;
  }

  #report(): Report {
    const { record, position } = this.#copy;
    const isMember = record.origin !== undefined;
    const isLeader = this.session?.facts.leader === this.#env.id;
    const newStage = this.#offer === undefined ? "reading" : "new";
    return {
      stage: isMember ? "member" : record.isJoining === true ? "joining" : newStage,
      offer: isMember ? null : (this.#offer ?? null),
      restoredAtMs: record.restore?.atMs ?? 0,
      origin: record.origin ?? null,
      durability: this.#durability ?? null,
      isWritten: record.isWritten === true,
      isUnverified: record.isUnverified === true,
      isBorrowed: record.isBorrowed === true,
      isCatchingUp: record.isCatchingUp === true,
      isLeader,
      voters: (isLeader ? this.session.facts.voters : undefined) ?? null,
      session: this.session?.id ?? null,
      txid: isMember && this.isReadable ? String(position.txid) : null,
      ...(this.#rows !== undefined && { rows: this.#rows }),
      ...this.#comparison.facts,
    };
  }
}

/** Chooses the peer whose copy replaces this node's file. A verified copy is better than a newer one. */
function chooseReplacement(members: readonly Peer[], doubt: Doubt | undefined): ReturnType<typeof chooseSource> {
  const eligible = doubt?.kind === "outvoted" ? members.filter(([id]) => doubt.majority.includes(id)) : members;
  const verified = chooseSource(eligible.filter(([, { isUnverified }]) => !isUnverified));
  return doubt?.kind === "suspect" ? verified : (verified ?? chooseSource(eligible));
}
