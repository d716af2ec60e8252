import { FsDisk } from "../../ports/defaults/fs-disk.ts";
import { OptionChecks } from "../../ports/option-checks.ts";
import { addPorts, ALL_PORTS, type Ports, type WithOptional } from "../../ports/defaults/ports.ts";
import type { Caches } from "../../ports/caches.ts";
import type { Clock } from "../../ports/clock.ts";
import type { Disk } from "../../ports/disk.ts";
import type { NodeId } from "../../ports/node.ts";
import type { Observer } from "../../ports/observer.ts";
import type { Random } from "../../ports/random.ts";
import type { Timers } from "../../ports/timers.ts";
import type { Message, Plain } from "../../ports/transport.ts";
import { Census, type CensusResult } from "./census.ts";
import { describeGroup } from "./describe-group.ts";
import { Election, type ElectionHost } from "./election.ts";
import type { LeadershipHost } from "./leadership-host.ts";
import { Leadership, type Command, type ProposalOutcome } from "./leadership.ts";
import { Following, type FollowingHost } from "./following.ts";
import {
  countedOf,
  findMember,
  foundingConfig,
  policyOf,
  type FoundingGroup,
  type GroupChange,
  type GroupConfig,
} from "./group-config.ts";
import { MemberState, type RaftRole } from "./member-state.ts";
import { isQuorum, type QuorumPolicy } from "./quorum-policy.ts";
import { raftConfig, type RaftConfig } from "./raft-config.ts";
import type { LogEntry } from "./raft-log.ts";
import type { CensusMessage, RaftMessage } from "./raft-messages.ts";
import type { ChangeOutcome } from "./reconfiguration.ts";
import { ReplicatedLog } from "./replicated-log.ts";
import type { StateMachinePort } from "./state-machine-port.ts";
import type { TransferOutcome } from "./transfer.ts";

export type { RaftRole } from "./member-state.ts";

/** Ports and functions that a Raft node uses. */
export interface RaftOptions extends StateMachinePort {
  /** The name of this member. */
  readonly id: NodeId;
  /** The other members. */
  readonly peers: readonly NodeId[];
  /** The number of this start of the member. Above 1, a missing log counts as a lost disk without asking the peers. Default 1. */
  readonly incarnation: number;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** Holds the log, in `raft/`. Default: the working directory. */
  readonly disk: Disk;
  readonly observer: Observer;
  readonly caches?: Caches | undefined;
  /** Timeouts and limits: any keys of {@link RaftConfig}. */
  readonly config?: Partial<RaftConfig>;
  /** The group as it is founded, the same at every founder. Default: this node and its peers, voters of equal weight. */
  readonly group?: FoundingGroup;
  /** Passes a message to the `receive` method of that member. It may be lost, late or repeated. */
  send(to: NodeId, message: Message): void;
  /**
   * Greatest epoch of data on this disk that another kind of election may have made; 0 for none. The group's terms are greater,
   * and a disk with data but without a log is a founder's, not a new one. Called by {@link RaftNode.open}.
   */
  dataEpoch?(): number;
  /**
   * What a missing log means. With `false` the member is a founder and votes at once, so pass that only for the first start of a group.
   * With `true` it may have been a member on a disk that is gone. Default: it asks its peers.
   */
  readonly hasLostDisk?: boolean | undefined;
  /** True if this node may campaign now; false while it is unhealthy or in hold-down. Default: always. */
  mayCampaign?(): boolean;
  /**
   * True if a peer may receive the leadership when no target is given; false for an unhealthy one. Default: always.
   */
  isTransferTarget?(peer: NodeId): boolean;
  /** Called with each new role of this member. */
  onRoleChange?(role: RaftRole): void;
  /** Called when the leader's lease begins or ends. */
  onLeaseChange?(isValid: boolean): void;
  /** The no-op of this node's leadership is applied: from here on it may serve. */
  onReady?(term: number): void;
}

/** {@link RaftOptions} with defaults: the machine's ports, the working directory as the disk, and a first start unless that has a log. */
export type RaftNodeOptions = WithOptional<RaftOptions, keyof Ports | "disk" | "incarnation">;

/**
 * One member of a Raft group: election with pre-vote and check-quorum, a leader lease, and replication of a log.
 *
 * Everything another member may rely on (term, vote, entries) is durable before the reply that says so leaves this node.
 *
 * @see Ongaro & Ousterhout 2014 (Raft); Ongaro 2014 (thesis: §6.4 lease, §9.6 pre-vote). Checked by `election-safety`, `log-matching` and the other rules in `packs/component-rules/raft`.
 */
export class RaftNode {
  readonly id: NodeId;
  readonly config: RaftConfig;
  readonly #options: RaftOptions;
  readonly #send: RaftOptions["send"];
  readonly #log: ReplicatedLog;
  readonly #state: MemberState;
  readonly #election: Election;
  readonly #following: Following;
  readonly #host: LeadershipHost;
  readonly #listeners = new Set<() => void>();
  #leadership: Leadership | undefined;
  #policy: QuorumPolicy;
  /** Name of the disk this node's promises are on. */
  #disk = "";
  /** Present until it is known that this member has a log, or what the lack of one means. */
  #census: Census | undefined;
  /** True if the election timer ran out during the census. */
  #isCampaignDue = false;
  #isOpen = false;

  constructor(given: RaftNodeOptions) {
    const options = completeOptions(given);
    this.#options = options;
    this.#send = options.send.bind(options);
    this.id = options.id;
    this.config = raftConfig(options.config);
    const founding = foundingConfig([options.id, ...options.peers], options.group);
    this.#policy = policyOf(founding);
    this.#log = new ReplicatedLog({
      id: options.id,
      disk: options.disk,
      clock: options.clock,
      timers: options.timers,
      observer: options.observer,
      caches: options.caches,
      founding,
      onConfig: (config) => {
        this.#policy = policyOf(config);
        this.#leadership?.onConfig();
      },
      ...stateMachineOf(options),
      snapshotEntries: this.config.snapshotEntries,
      onApplied: (entry, result) => {
        this.#onApplied(entry, result);
      },
    });
    this.#state = new MemberState({
      clock: options.clock,
      observer: options.observer,
      log: this.#log,
      electionTimeoutMs: this.config.electionTimeoutMs,
    });
    this.#election = new Election(this.#electionHost());
    this.#following = new Following(this.#followingHost());
    this.#host = this.#leadershipHost();
    this.#census = new Census({
      founders: countedOf(founding).flatMap(({ id }) => (id === this.id ? [] : [id])),
      observer: options.observer,
      ask: (founder) => this.#sendCensus(founder, "raft.census"),
      onResult: (result) => this.#onCensus(result),
    });
    options.observer.nextInstance?.("role");
    options.observer.point("raft.start", describeGroup(options, this.config));
  }

  /**
   * Calls `listener` when this node's leadership begins or ends, gets or loses its lease, or becomes ready. @returns a
   * function that removes the listener.
   */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Reads the stored state and takes part from then on. Messages that arrive before are lost. */
  async open(): Promise<void> {
    // A restarted member without stored data has lost its promises. It therefore counts as another member of the same
    // name.
    const epoch = this.#options.dataEpoch?.() ?? 0;
    const isLost = this.#options.hasLostDisk ?? (this.#options.incarnation > 1 && epoch === 0);
    const stored = await this.#log.load(() => (isLost ? this.#drawDisk() : ""));
    this.#disk = stored.disk;
    if (stored.term < epoch) this.#state.restore(epoch, "");
    else this.#state.restore(stored.term, stored.votedFor);
    const isRestart = this.#options.incarnation > 1 || !stored.isNew;
    this.#isOpen = true;
    if (isRestart)
      this.#options.observer.point("raft.recover", { index: this.#log.lastIndex, term: this.#log.lastTerm });
    if (this.#log.configIndex > 0) this.#log.observeConfig();
    this.#state.observeRole();
    this.#election.open(isRestart);
    const isBlank = this.#disk === "" && this.term === 0 && this.lastIndex === 0;
    if (isBlank && this.#options.hasLostDisk !== false) this.#census?.start();
    else this.#census = undefined;
  }

  /** The peers that this member must still hear from before it votes, because it has no log. Usually none. */
  get awaitedPeers(): readonly NodeId[] {
    return this.#isOpen ? (this.#census?.awaited ?? []) : [];
  }

  /** Reports a peer's present term, if your own heartbeats carry it. A member without a log then need not ask a peer in term 0. */
  notePeerTerm(peer: NodeId, term: number): void {
    if (term === 0) this.#census?.noteEmpty(peer, term);
  }

  /** Current voters, including this node if it is one; while the group changes, those of both sides. */
  get voters(): readonly NodeId[] {
    return [...new Set(this.#policy.voters.map(({ id }) => id))];
  }
  /** True if the voters selected by `has` are a quorum. */
  isQuorum(has: (id: NodeId) => boolean): boolean {
    return isQuorum(this.#policy, ({ id }) => has(id));
  }
  /** The configuration in force. */
  get group(): GroupConfig {
    return this.#log.config;
  }
  /** True while this node hands over its leadership. */
  get isTransferring(): boolean {
    return this.#leadership?.isTransferring === true;
  }
  get role(): RaftRole {
    return this.#state.role;
  }
  get term(): number {
    return this.#state.term;
  }
  /** The leader this node follows (itself, when it leads); `""` when it knows none. */
  get leader(): string {
    return this.#state.leader;
  }
  get isLeader(): boolean {
    return this.#state.role === "leader";
  }
  /** Leader with a live lease and its no-op committed: alone in this, cluster-wide, while clock rates are within `rhoPpm`. */
  get hasLease(): boolean {
    return this.#leadership?.hasLease === true;
  }
  /** Leader whom a quorum has acknowledged within one lease, ready to serve or not. */
  get isQuorumAcked(): boolean {
    return this.#leadership?.isQuorumAcked === true;
  }
  get isReady(): boolean {
    return this.#leadership?.isReady === true;
  }
  /** True if this node leads and would have no quorum without that member. */
  needs(member: NodeId): boolean {
    return this.#leadership?.needs(member) === true;
  }
  get commitIndex(): number {
    return this.#log.commitIndex;
  }
  get appliedIndex(): number {
    return this.#log.appliedIndex;
  }
  get lastIndex(): number {
    return this.#log.lastIndex;
  }
  /** Duration of the last or current write to the log, whichever is longer. */
  get diskWriteMs(): number {
    return this.#log.writeMs;
  }
  /** True if entries do not fit on the disk. They wait, and this node sends no answer that depends on them. */
  get isDiskFull(): boolean {
    return this.#log.isDiskFull;
  }
  /** True if this node's log agrees with that of its leader, and everything that the leader committed is applied. */
  get isCaughtUp(): boolean {
    return this.isLeader ? this.isReady : this.#following.isCaughtUp;
  }
  /** True if a leader's message arrived within the minimum election timeout (this node itself counts when it leads). */
  get hearsLeader(): boolean {
    return this.#state.hearsLeader;
  }

  /** Appends a command to the log, if this node leads. `done` is called once. */
  propose(command: Command, done: (outcome: ProposalOutcome) => void): void {
    if (this.#leadership === undefined) done({ status: "refused", leader: this.#state.leader });
    else this.#leadership.propose(command, done);
  }

  /** Renews {@link diskWriteMs} by writing term and vote again, unless a write is under way. */
  measureDisk(): void {
    if (!this.#log.isDurable) return;
    this.#log.saveVote(this.#state.term, this.#state.votedFor);
    this.#log.whenDurable(() => undefined);
  }

  /** Resolves when everything saved so far is durable. */
  flush(): Promise<void> {
    return new Promise((resolve) => {
      this.#log.whenDurable(resolve);
    });
  }

  /**
   * Asks whether this node still leads, by a round to a quorum that begins after the call: a read of what is applied then is not
   * stale, whatever clocks do.
   *
   * @param done  Called once; false when it does not lead, or was not confirmed before its leadership ended.
   * @see Ongaro 2014 (thesis) §6.4.
   */
  readIndex(done: (isConfirmed: boolean) => void): void {
    if (this.#leadership === undefined) done(false);
    else this.#leadership.readIndex(done);
  }

  /**
   * Hands leadership to another voter: drops the lease, refuses proposals, waits until that voter has everything, and
   * orders it to campaign. Given up after one election timeout; the lease is then earned again.
   *
   * @param target  Default: the voter whose log is furthest. Refused when it is no voter that may lead, or does not
   * answer.
   */
  transferTo(target?: NodeId, done: (outcome: TransferOutcome) => void = () => undefined): void {
    if (this.#leadership === undefined) done("refused");
    else this.#leadership.transferTo(target, done);
  }

  /** Changes who belongs to the group, if this node leads with a lease and no other change is under way. */
  reconfigure(change: GroupChange, done: (outcome: ChangeOutcome) => void = () => undefined): void {
    if (this.#leadership === undefined) done({ status: "refused", reason: "this node does not lead" });
    else this.#leadership.reconfigure(change, done);
  }

  /** Hands over the leadership. If no member takes it within one election timeout, the node steps down as with {@link demote}. */
  handOver(reason: string): void {
    const { term } = this;
    if (!this.isLeader || this.isTransferring) return;
    this.transferTo(undefined, (outcome) => {
      if ((outcome === "aborted" || outcome === "refused") && this.term === term) this.demote(reason);
    });
  }

  /** Steps down, drops the lease and does not campaign for two election timeouts. Nothing happens on a node that does not lead. */
  demote(reason: string): void {
    if (!this.isLeader) return;
    this.holdDown(2 * this.config.electionTimeoutMs);
    this.#becomeFollower(this.#state.term, "");
    this.#options.observer.point("raft.step-down", { term: this.#state.term, reason, isRequested: true });
  }

  /**
   * Compares logs again with a member that has restarted, if this node leads. Without new entries that member would
   * never learn that it has caught up, and one with an older copy of its disk would never receive the rest.
   */
  recheck(member: NodeId): void {
    this.#leadership?.recheck(member);
  }

  /**
   * Does not campaign for the next `durationMs`; never shortens a longer hold-down. It lapses while the node has known no leader for
   * four election timeouts, because no other member may be able to win.
   */
  holdDown(durationMs: number): void {
    this.#election.holdDown(durationMs);
  }

  /**
   * Starts a campaign unless there is a leader, a hold-down or a running one. Never forced: the others refuse while
   * they have a live leader.
   */
  requestElection(): void {
    if (this.#isOpen) this.#election.request();
  }

  /** Takes a message of the group. */
  receive(from: NodeId, raw: Message): void {
    if (!this.#isOpen) return;
    const message = raw as RaftMessage;
    if (message.type === "raft.census") this.#sendCensus(from, "raft.census-reply");
    this.#census?.receive(from, message);
    if (this.#census !== undefined) return;
    switch (message.type) {
      case "raft.census":
      case "raft.census-reply":
        return;
      case "raft.pre-vote":
        this.#election.onPreVote(from, message);
        return;
      case "raft.vote":
        this.#election.onVote(from, message);
        return;
      case "raft.pre-vote-reply":
      case "raft.vote-reply":
        this.#election.onVoteReply(from, message);
        return;
      case "raft.heartbeat":
        this.#following.onHeartbeat(from, message);
        return;
      case "raft.append":
        this.#following.onAppend(from, message);
        return;
      case "raft.heartbeat-reply":
        if (!this.#adoptHigher(message.term) && message.term === this.#state.term)
          this.#leadership?.onHeartbeatReply(from, message);
        return;
      case "raft.append-reply":
        if (!this.#adoptHigher(message.term) && message.term === this.#state.term)
          this.#leadership?.onAppendReply(from, message);
        return;
      case "raft.install":
        this.#following.onInstall(from, message);
        return;
      case "raft.install-reply":
        if (!this.#adoptHigher(message.term) && message.term === this.#state.term)
          this.#leadership?.onInstallReply(from, message);
        return;
      case "raft.timeout-now":
        this.#election.onTimeoutNow(from, message);
    }
  }

  // ---- state ----------------------------------------------------------------------------------------------------

  #sendCensus(to: NodeId, type: CensusMessage["type"]): void {
    this.#send(to, { type, term: this.term, lastIndex: this.lastIndex } satisfies CensusMessage);
  }

  #onCensus(result: CensusResult): void {
    this.#census = undefined;
    if (result.kind === "running-group") {
      // Under a new name it counts for nothing, until a leader has given it the log and made it a voter again.
      this.#disk = this.#drawDisk();
      this.#log.saveDisk(this.#disk);
      // This was a restart after all.
      this.#options.observer.point("raft.recover", { index: 0, term: 0 });
      this.#election.open(true);
      return;
    }
    if (result.term > 0) {
      // Its vote in that term counts as spent.
      this.#state.setTerm(result.term, this.id);
      this.#state.observeRole();
    }
    if (this.#isCampaignDue) this.#election.request();
  }

  /** Adopts a higher term as a follower without a leader. @returns true if the term was higher. */
  #adoptHigher(term: number): boolean {
    if (term <= this.#state.term) return false;
    this.#becomeFollower(term, "");
    return true;
  }

  #becomeFollower(term: number, leader: string): void {
    // A step-down within a term keeps the vote of that term (CCF #8094).
    if (term > this.#state.term) this.#state.setTerm(term, "");
    const wasLeader = this.isLeader;
    if (wasLeader) this.#state.leaderHeardMs = this.#options.clock.monotonic();
    this.#election.abandon();
    this.#state.leader = leader;
    this.#state.role = "follower";
    const leadership = this.#leadership;
    this.#leadership = undefined;
    leadership?.close();
    this.#state.observeRole();
    if (wasLeader || leader === "") this.#election.arm();
    if (wasLeader) this.#options.onRoleChange?.("follower");
    if (wasLeader) this.#notify();
  }

  #becomeLeader(votes: readonly NodeId[]): void {
    this.#state.leader = this.id;
    const leadership = new Leadership(this.#host, this.#state.term);
    this.#leadership = leadership;
    this.#state.role = "leader";
    this.#options.observer.state("role", "leader", { term: this.#state.term, leader: this.id, votes: votes.join(",") });
    leadership.start();
    this.#options.onRoleChange?.("leader");
    this.#notify();
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }

  /** True if this node, with the identity of its disk, is a voter that may lead, and its log has complete entries. */
  #mayLead(): boolean {
    if (this.#census !== undefined) return false;
    return findMember(this.#log.config, { id: this.id, disk: this.#disk })?.kind === "voter" && !this.#log.hasMarks;
  }

  #drawDisk(): string {
    return this.#options.random.uint32().toString(16).padStart(8, "0");
  }

  #onApplied(entry: LogEntry, result: Plain): void {
    this.#leadership?.onApplied(entry, result);
    if (entry.type !== "noop" || entry.term !== this.#state.term || !this.isLeader) return;
    this.#options.onReady?.(this.#state.term);
    this.#notify();
  }

  #electionHost(): ElectionHost {
    const { id, clock, timers, random, observer } = this.#options;
    // No spread here and below: V8 knows what is in an object by its literal, and this is looked into for every
    // message.
    return {
      id,
      clock,
      timers,
      random,
      observer,
      config: this.config,
      log: this.#log,
      state: this.#state,
      disk: () => this.#disk,
      policy: () => this.#policy,
      hasLease: () => this.hasLease,
      mayCampaign: () => this.#mayLead() && this.#options.mayCampaign?.() !== false,
      onCampaignSkipped: () => {
        this.#isCampaignDue = true;
        this.#census?.ask();
      },
      send: this.#send,
      reply: (to, message) => {
        this.#following.reply(to, message);
      },
      adoptHigher: (term) => this.#adoptHigher(term),
      becomeLeader: (votes) => {
        this.#becomeLeader(votes);
      },
    };
  }

  #followingHost(): FollowingHost {
    const { clock, timers, observer } = this.#options;
    return {
      clock,
      timers,
      observer,
      patienceMs: 2 * this.config.electionTimeoutMs,
      log: this.#log,
      state: this.#state,
      send: this.#send,
      disk: () => this.#disk,
      armElection: () => {
        this.#election.arm();
      },
      campaignsByOrder: () => this.#election.isByOrder,
      becomeFollower: (term, leader) => {
        this.#becomeFollower(term, leader);
      },
    };
  }

  #leadershipHost(): LeadershipHost {
    const { id, clock, timers, observer } = this.#options;
    return {
      id,
      clock,
      timers,
      observer,
      disk: () => this.#disk,
      config: this.config,
      log: this.#log,
      isTransferTarget: (peer) => this.#options.isTransferTarget?.(peer) !== false,
      send: this.#send,
      stepDown: (reason) => {
        this.#becomeFollower(this.#state.term, "");
        observer.point("raft.step-down", { term: this.#state.term, reason });
      },
      demote: (reason) => {
        this.demote(reason);
      },
      onLeaseChange: (isValid) => {
        this.#options.onLeaseChange?.(isValid);
        this.#notify();
      },
    };
  }
}

function checkOptions(options: RaftNodeOptions): void {
  const check = new OptionChecks("RaftNode");
  const functions = [
    "send",
    "apply",
    "snapshot",
    "fullSnapshot",
    "isLogHeld",
    "restore",
    "dataEpoch",
    "mayCampaign",
    "isTransferTarget",
    "onRoleChange",
    "onLeaseChange",
    "onReady",
  ] as const;
  check.known(options, ["id", "peers", "config", "group", "disk", "incarnation", "hasLostDisk", ...functions]);
  check.required(options, ["id", "peers", "send", "apply"]);
  check.functions(options, functions);
  check.ports(options);
  check.type("id", options.id, "string");
  check.type("hasLostDisk", options.hasLostDisk, "boolean");
  for (const name of ["peers", "config", "group"] as const) check.type(name, options[name], "object");
  check.known(
    options.config ?? {},
    ["electionTimeoutMs", "heartbeatMs", "leaseMs", "rhoPpm", "batchMax", "windowMax", "snapshotEntries", "partSize"],
    "config.",
  );
}

function completeOptions(given: RaftNodeOptions): RaftOptions {
  checkOptions(given);
  const options = addPorts(given, ALL_PORTS);
  if (options.disk !== undefined && options.incarnation !== undefined) return options as RaftOptions;
  return { ...options, disk: options.disk ?? FsDisk.at("."), incarnation: options.incarnation ?? 1 };
}

function stateMachineOf(options: StateMachinePort): StateMachinePort {
  const apply = options.apply.bind(options);
  return {
    apply: (entry) => apply(entry),
    ...(options.snapshot === undefined ? {} : { snapshot: () => options.snapshot?.() ?? null }),
    ...(options.fullSnapshot === undefined ? {} : { fullSnapshot: () => options.fullSnapshot?.() ?? null }),
    ...(options.isLogHeld === undefined ? {} : { isLogHeld: () => options.isLogHeld?.() === true }),
    ...(options.restore === undefined ? {} : { restore: (state) => options.restore?.(state) }),
  };
}
