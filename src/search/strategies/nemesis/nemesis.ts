// The nemesis, as in Jepsen: the part of a search that attacks a cluster as a whole, and chooses its victims during the run.
//
// An example. The *tactic* "let a follower fall behind, and lose the leader" has two *moves*, and one use of it is an *episode*:
//
//   2.0 s   n3 is cut off for 600 ms       any moment; the victim is a follower
//   2.6 s   n1 loses power for 3 s         its *trigger* is the healing of that cut; the victim is the leader of that moment
//   5.6 s   the *recovery*: nothing happens until a client's write has been answered again, and then the next episode begins
//
// `survey` finds the cluster, and `failover.ts` measures how fast it replaces a leader. `tactics.ts` is the table of
// tactics, and `faults.ts` makes ordinary faults of a move. `cluster-search.ts` gives the nemesis a run for each of its seeds, and
// `recovery.ts` decides whether a cluster that did not recover in time is stuck.
import type { ClusterSurvey } from "../../../model/clusters.ts";
import type { Phase } from "../../../sim/faults/trigger.ts";
import type { RngStream } from "../../../sim/kernel/rng.ts";
import type { Step } from "../../../trace/calls/step.ts";
import type { Micros } from "../../../trace/record.ts";
import { formatDuration } from "../../../text/units.ts";
import type { Steering } from "../../../lab/run/extension.ts";
import type { Scenario } from "../../../lab/scenario/model.ts";
import { roundUp } from "../../../runner/faults/outlast.ts";
import { pick } from "../../../plans/pick.ts";
import { CHANCES_PPM } from "../shares.ts";
import { findDefinition, nameNodes, shuffle, split } from "./faults.ts";
import { countMinority, Outages, type Members } from "./members.ts";
import { watchSetUp } from "../../../survey/set-up.ts";
import type { Survey } from "../../../survey/survey.ts";
import type { LoadEnd } from "../../../survey/load-end.ts";
import { ClusterWatch, type SeenStep } from "../../../runner/faults/cluster-watch.ts";
import { FaultWriter, type Moment, type NamedFault } from "../../../runner/steering/fault-writer.ts";
import type { Episode, Move, Timeouts } from "./episode.ts";

const MS: Micros = 1_000;
/** A trigger that has not come in this time is replaced by the moment. */
const TRIGGER_WAIT: Micros = 1_500 * MS;
const SYNC_STEP = "disk sync ";
/** Damage must be read before the next episode lets it be overwritten. */
const REST = { least: 200 * MS, most: 700 * MS };

/** The longest wait for a recovery within the run. The rule of recovery would judge after 30 s, but a slow cluster may need more. */
export const RECOVERY_WAIT: Micros = 25_000 * MS;
/** The load after the last episode, in which its damage is read. */
const LAST_READS: Micros = 1_000 * MS;
/** The longest wait for the victims to answer writes again, before another member goes away. */
const REJOIN_WAIT: Micros = 10_000 * MS;
/** A member stays away for these times in a row, until a write is answered without it. A victim may need long to connect again. */
const ABSENCES: readonly Micros[] = [400 * MS, 1_600 * MS, 4_000 * MS, 8_000 * MS];

export interface NemesisOptions {
  readonly scenario: Scenario;
  readonly cluster: ClusterSurvey;
  readonly nodes: Survey["nodes"];
  readonly members: Members;
  readonly timeouts: Timeouts;
  /** It plays the first one, and then each that still fits into the window. */
  readonly episodes: readonly Episode[];
  readonly window: readonly [Micros, Micros];
  readonly healedBy: Micros;
  /** Limit on the nodes of a group that are down at once. */
  readonly downMax: number;
  /** No episode begins after so many processes have been ended. */
  readonly endsMax: number;
  /** True if the cluster should serve its clients while a minority is away. */
  readonly demandsMajority: boolean;
  /** True if the cluster must, after the last episode, also serve without a member that was no victim. */
  readonly needsVictims: boolean;
  /** Present if the nemesis ends the load when it is done. The clients otherwise go on beyond the window, for {@link RECOVERY_WAIT}. */
  readonly load?: { readonly end: LoadEnd; readonly isFull: boolean } | undefined;
  readonly random: RngStream;
}

/** A recovery in which no write was answered. Only a longer wait can show whether the cluster is stuck. */
export interface Stall {
  /** The faults up to then. */
  readonly faults: readonly NamedFault[];
  /** The last of them, if it keeps a minority away. */
  readonly absence?: NamedFault;
  /** True if a victim that the absence left behind had not yet answered a write again, and so may not have rejoined. */
  readonly isEarly?: boolean;
  readonly since: Micros;
  /** True if a write was answered later in the run, perhaps only because further faults restarted a node. */
  readonly hasEnded: boolean;
}

type Absence = Required<Pick<Stall, "absence" | "isEarly">>;

/** The nemesis sleeps until a time, or until a step or a change of the run is the one that it wants. */
interface Wait {
  readonly until: Micros;
  readonly wants?: (seen: SeenStep | undefined) => boolean;
}

type Script<Result = void> = Generator<Wait, Result, SeenStep | undefined>;

/** A move that was made. */
interface Made {
  readonly moment: Moment;
  readonly step?: Step | undefined;
  readonly leader: string;
  readonly victims: readonly string[];
  readonly end: Micros;
}

export class Nemesis {
  /** Each episode with the index of its first fault in {@link faults}. */
  readonly played: { readonly episode: Episode; readonly firstFault: number }[] = [];
  readonly #run: Steering;
  readonly #options: NemesisOptions;
  readonly #watch: ClusterWatch;
  readonly #writer: FaultWriter;
  readonly #outages: Outages;
  readonly #isSetUp: () => boolean;
  readonly #script: Script;
  readonly #stalls: Omit<Stall, "hasEnded">[] = [];
  #wait: Wait | undefined;
  /** The end of the last fault so far. */
  #healsAt: Micros = 0;
  /** A minority stays away at most once, because that takes the time of an episode. */
  #hasKeptAway = false;
  /** The victims of all moves so far, the latest last. */
  readonly #victims: string[] = [];
  /** The end of the last fault of each victim. */
  readonly #returnsAt = new Map<string, Micros>();
  /** True if every member answered writes before the first fault, and not only a leader. */
  #doAllServe = false;
  /** The ordinal of the current episode. */
  #ordinal = 0;

  constructor(run: Steering, options: NemesisOptions) {
    const { scenario, cluster, members, timeouts, downMax } = options;
    this.#run = run;
    this.#options = options;
    members.follow(run.cluster);
    this.#isSetUp = watchSetUp(run, options);
    this.#writer = new FaultWriter(run, scenario);
    this.#outages = new Outages(members, { downMax, catchUp: 2 * timeouts.failover + timeouts.clientDelay });
    this.#watch = new ClusterWatch(run, { ...cluster, scenario, peers: members.allPeers }, (seen) => {
      if (this.#wait?.wants?.(seen) === true) this.#resume(seen);
    });
    this.#script = this.#attack();
    this.#resume(undefined);
  }

  get faults(): readonly NamedFault[] {
    return this.#writer.faults;
  }

  get stalls(): readonly Stall[] {
    return this.#stalls.map((stall) => ({ ...stall, hasEnded: this.#watch.servedAt >= stall.since }));
  }

  get #now(): Micros {
    return this.#run.cluster.kernel.now;
  }

  #resume(seen: SeenStep | undefined): void {
    const { cluster, faults } = this.#run;
    this.#wait = undefined;
    const next = faults.areStopped() ? undefined : this.#script.next(seen);
    if (next === undefined || next.done === true) return;
    const wait = next.value;
    this.#wait = wait;
    cluster.at(Math.max(this.#now, wait.until), () => {
      if (this.#wait === wait) this.#resume(undefined);
    });
  }

  *#attack(): Script {
    const { load, window, needsVictims } = this.#options;
    yield* this.#playAll();
    const isOpen = this.#stalls.length === 0;
    const mayLackVictims = this.played.some(({ episode }) => episode.mayStopVictims);
    if (needsVictims && !mayLackVictims && isOpen && this.#victims.length > 0) yield* this.#needVictims();
    const end = Math.max(this.#now + LAST_READS, this.#healsAt);
    load?.end.endAt(load.isFull && isOpen ? Math.max(end, window[1]) : end, this.#now);
  }

  /** A violation does not end the episodes, or a bug that any fault shows would hide all others. */
  *#playAll(): Script {
    const { episodes, window, random, load } = this.#options;
    const [from, to] = window;
    // The clients first write something that can be lost.
    const warmUpMax = Math.min(1_500 * MS, Math.floor((to - from) / 4));
    const warmUp = random.integer(Math.floor(warmUpMax / 3), warmUpMax);
    yield { until: from + warmUp };
    if (!this.#isSetUp()) {
      yield { until: to + (load === undefined ? 0 : RECOVERY_WAIT), wants: this.#isSetUp };
      if (!this.#isSetUp()) return;
      yield { until: this.#now + warmUp };
    }
    this.#doAllServe = this.#options.members.peers.every((node) => this.#watch.servedAtNode.has(node));
    for (const episode of episodes) {
      if (this.#outages.ends >= this.#options.endsMax) return;
      if (this.played.length > 0 && this.#now + episode.span + REST.most > to) continue;
      if (episode.awaitsVictims) yield* this.#awaitVictims([]);
      this.played.push({ episode, firstFault: this.faults.length });
      this.#ordinal = episode.ordinal ?? 0;
      const last = yield* this.#play(episode);
      yield* this.#awaitRecovery(episode, last);
    }
  }

  *#play({ moves, span, syncDelay, noise }: Episode): Script<Made | undefined> {
    const { members, window } = this.#options;
    const slowed = members.targets.filter((node) => members.permits("stuck-disk", node));
    if (syncDelay !== undefined) {
      const fields = { ...nameNodes(slowed), syncBy: formatDuration(syncDelay) };
      this.#add("disk-slow", fields, { moment: this.#writer.findNextMoment(), length: span + 300 * MS });
      yield { until: this.#now + 3 * syncDelay };
    }
    if (noise !== undefined) {
      const start = { moment: this.#writer.findNextMoment(), leader: this.#findLeader(), victims: [] };
      this.#make({ trigger: "now", victim: "all", fault: noise, length: span + 300 * MS }, start);
    }
    let last: Made | undefined;
    for (const move of moves) {
      const start = last !== undefined && move.trigger === "now" ? last : yield* this.#awaitTrigger(move, last);
      if (this.#now >= window[1] && last !== undefined) break;
      last = this.#make(move, { ...start, victims: last?.victims ?? [] });
    }
    return last;
  }

  #findLeader(): string {
    const { cluster, members, random } = this.#options;
    return (
      (cluster.evidence && this.#watch.leaders.findLeader(cluster.evidence, this.#now)) ?? members.drawPeer(random)
    );
  }

  *#awaitTrigger({ trigger }: Move, last: Made | undefined): Script<Pick<Made, "moment" | "step" | "leader">> {
    const { cluster, timeouts, random } = this.#options;
    const watch = this.#watch;
    const leader = this.#findLeader();
    const end = Math.max(this.#now, last?.end ?? 0);
    let seen: SeenStep | undefined;
    if (trigger === "healing" || trigger.endsWith("recovery") || trigger === "served") yield { until: end };
    if (trigger === "during") yield { until: random.integer(this.#now, end) };
    else if (trigger === "served")
      yield { until: end + timeouts.failover + TRIGGER_WAIT, wants: () => watch.servedAt >= end };
    else if (trigger === "disk-step") seen = yield* this.#awaitDiskStep();
    else if (trigger === "sync-across-pages") seen = yield* this.#awaitSyncAcrossPages();
    else if (trigger === "disk-recovery") seen = yield* this.#awaitDiskRecovery(last?.victims ?? []);
    else if (trigger === "election") seen = yield* this.#awaitElection(last?.victims ?? [], end + timeouts.failover);
    else if (trigger === "follower-read") seen = yield* this.#awaitFollowerRead(leader);
    else if (trigger === "acknowledgement") {
      seen = yield* this.#awaitStep(({ step }) => this.#isAcknowledging(step, leader), this.#now + TRIGGER_WAIT);
    } else if (trigger === "step" || trigger === "broadcast") {
      // A rare kind of step is as likely as a frequent one.
      const isBroadcast = trigger === "broadcast" && watch.broadcastSites.size > 0;
      const wanted = pick(random, [...(isBroadcast ? watch.broadcastSites : watch.usualSites)]);
      const isWanted = ({ site, isInBroadcast }: SeenStep): boolean =>
        site === wanted && (isInBroadcast || !isBroadcast);
      if (watch.usualSites.size > 0) seen = yield* this.#awaitStep(isWanted, this.#now + TRIGGER_WAIT);
    } else if (trigger === "reaction" || trigger === "recovery") {
      const isWanted = ({ isUnusual }: SeenStep): boolean => isUnusual && random.chance(CHANCES_PPM.reaction);
      seen = yield* this.#awaitStep(isWanted, this.#now + timeouts.failover + TRIGGER_WAIT);
    } else if (trigger === "takeover" && cluster.evidence !== undefined) {
      const { evidence } = cluster;
      const isReplaced = (): boolean => (watch.leaders.findLeader(evidence, this.#now) ?? leader) !== leader;
      yield { until: end + timeouts.failover, wants: isReplaced };
    }
    const moment = (seen && this.#startAt(seen, trigger)) ?? this.#writer.findNextMoment();
    return { moment, step: seen?.step, leader: trigger === "acknowledgement" ? leader : this.#findLeader() };
  }

  /** A candidate asks each peer once. A node that goes on sending to a peer which it did not before has won. */
  *#awaitElection(victims: readonly string[], until: Micros): Script<SeenStep | undefined> {
    const { peers } = this.#options.members;
    const senders = new Set<string>();
    return yield* this.#awaitStep(({ step: { from, to }, isUnusual }) => {
      if (from === to || ![from, to].every((node) => peers.includes(node) && !victims.includes(node))) return false;
      if (isUnusual) senders.add(from);
      return !isUnusual && senders.has(from);
    }, until);
  }

  *#awaitFollowerRead(leader: string): Script<SeenStep | undefined> {
    const { peers } = this.#options.members;
    const isWanted = ({ step: { from, to } }: SeenStep): boolean =>
      to !== leader && peers.includes(to) && this.#watch.isWriting(from) === false;
    return yield* this.#awaitStep(isWanted, this.#now + TRIGGER_WAIT);
  }

  /** A rare kind of step, such as one of a compaction, is as likely as a frequent one. */
  *#awaitDiskStep(): Script<SeenStep | undefined> {
    const { random } = this.#options;
    const { diskSites } = this.#watch;
    const wanted = diskSites.size === 0 ? undefined : pick(random, [...diskSites]);
    const isWanted = ({ step, site, isUnusual }: SeenStep): boolean =>
      step.type === "disk" && (site === (wanted ?? site) || (isUnusual && random.chance(CHANCES_PPM.reaction)));
    return yield* this.#awaitStep(isWanted, this.#now + TRIGGER_WAIT);
  }

  *#awaitSyncAcrossPages(): Script<SeenStep | undefined> {
    const isWanted = ({ step: { type, from, operation } }: SeenStep): boolean =>
      type === "disk" &&
      operation.startsWith(SYNC_STEP) &&
      this.#run.cluster.node(from).disk.isSyncAcrossPages(operation.slice(SYNC_STEP.length));
    return yield* this.#awaitStep(isWanted, this.#now + TRIGGER_WAIT);
  }

  *#awaitDiskRecovery(victims: readonly string[]): Script<SeenStep | undefined> {
    const { random } = this.#options;
    const isWanted = ({ step }: SeenStep): boolean =>
      step.type === "disk" && victims.includes(step.from) && random.chance(CHANCES_PPM.recoveryStep);
    return yield* this.#awaitStep(isWanted, this.#now + TRIGGER_WAIT);
  }

  *#awaitStep(isWanted: (seen: SeenStep) => boolean, until: Micros): Script<SeenStep | undefined> {
    return yield { until, wants: (seen) => seen !== undefined && isWanted(seen) };
  }

  /** True for a write that a server is asked to make, or for its answer in a protocol without calls. */
  #isAcknowledging({ type, from, to, request }: Step, server: string): boolean {
    if (type !== "call") return from === server && this.#watch.isWriting(to) === true;
    const isFromPeer = this.#options.members.listGroup(server).includes(from);
    return to === server && !isFromPeer && (this.#watch.isWriting(from) ?? request?.isRead !== true);
  }

  #startAt({ step }: SeenStep, trigger: Move["trigger"]): Moment | undefined {
    // The faults of this trigger follow each other by the clock.
    if (trigger === "follower-read") return undefined;
    const phases: Phase[] = step.type === "call" ? ["before", "after", "answered"] : ["before", "after"];
    const drawn = trigger === "acknowledgement" ? phases.at(-1) : pick(this.#options.random, phases);
    const call = this.#watch.log.findPattern(step);
    // The auditor and the probers are no nodes of the scenario, so a written fault cannot name their calls.
    const { memberIds, clientIds } = this.#options.scenario.nodeList;
    const isNamed = (node: string): boolean => memberIds.includes(node) || clientIds.includes(node);
    if (call === undefined || !isNamed(step.from) || !isNamed(step.to)) return undefined;
    const phase = trigger === "broadcast" || trigger === "sync-across-pages" ? "before" : (drawn as Phase);
    return { time: this.#now, at: { [phase]: call.pattern, ...(call.nth > 1 && { nth: call.nth }) } };
  }

  /** @param start  With the victims of the move before. */
  #make({ trigger, victim, fault, length }: Move, start: Omit<Made, "end">): Made {
    const { scenario, members, timeouts, random } = this.#options;
    const { kind, needs, on, isMoment, draw } = findDefinition(fault);
    const { moment, step, leader } = start;
    const chosen = members.choose(victim, { leader, earlier: start.victims, step, random });
    const permitted = chosen.filter((node) => members.permits(fault, node));
    const ends = needs === "mayEnd" && on === "nodes";
    // A restart takes no time, so its first steps come in the very moment at which the last outage ends.
    const outage = { from: moment.time + Number(trigger === "disk-recovery"), to: moment.time + length, ends };
    const victims = ends || kind === "pause" ? this.#outages.take(permitted, outage) : permitted;
    const others = members.listOthers(victims).filter((node) => kind !== "skew" || members.permits(fault, node));
    const needsOthers = ["partition", "flap", "hold", "delay"].includes(kind);
    if (victims.length === 0 || (needsOthers && others.length === 0)) return { ...start, end: moment.time };
    const callers = [...members.gateways, ...scenario.nodeList.clientIds].filter(
      (node) => !victims.includes(node) && !others.includes(node) && members.limits.findPermissions(node).mayReset,
    );
    const aim = {
      victims,
      others,
      followers: others.filter((node) => members.listGroup(victims[0] ?? "").includes(node)),
      callers,
      receiver: step?.to,
      length,
      failover: timeouts.failover,
      random,
      scenario,
      ordinal: this.#ordinal,
    };
    this.#victims.push(...victims);
    let end = outage.to;
    for (const { kind: ownKind = kind, timing, ...fields } of draw(aim)) {
      const [delay, lasts] = timing ?? [0, isMoment === true ? 0 : length];
      const own = delay === 0 ? moment : this.#writer.findNextMoment(moment.time + delay - MS);
      this.#add(ownKind, fields, { moment: own, length: lasts === 0 ? undefined : lasts });
      end = Math.max(end, own.time + lasts);
    }
    for (const node of victims) this.#returnsAt.set(node, Math.max(this.#returnsAt.get(node) ?? 0, end));
    return { ...start, victims, end: Math.min(end, this.#options.healedBy) };
  }

  #add(
    kind: string,
    fields: Parameters<FaultWriter["add"]>[1],
    { moment, length }: { readonly moment: Moment; readonly length: Micros | undefined },
  ): NamedFault | undefined {
    const timeLeft = Math.floor((this.#options.healedBy - moment.time) / MS) * MS;
    const lasts = Math.min(length ?? MS, timeLeft);
    if (lasts <= 0) return undefined;
    this.#healsAt = Math.max(this.#healsAt, moment.time + lasts);
    return this.#writer.add(kind, { ...fields, at: moment.at, ...(length && { for: formatDuration(lasts) }) });
  }

  /** Waits until the cluster works again. A minority may stay away meanwhile, as in the liveness mode of TigerBeetle's simulator. */
  *#awaitRecovery({ keepsMinorityAway }: Episode, last: Made | undefined): Script {
    const { cluster, timeouts, window, random, load } = this.#options;
    yield { until: this.#healsAt };
    const since = this.#now;
    const patience = roundUp(1.5 * timeouts.failover + timeouts.clientDelay);
    const absence = keepsMinorityAway && since + patience < window[1] ? this.#keepAway(last, patience) : undefined;
    // Waiting is cheaper than the repetition that a stall needs.
    const mayWait = load !== undefined && absence === undefined;
    const waitEnd = mayWait ? since + Math.max(patience, RECOVERY_WAIT) : Math.min(window[1], since + patience);
    if (cluster.operations === "none") yield { until: since + timeouts.failover };
    else yield { until: waitEnd, wants: () => this.#watch.servedAt >= since };
    const hasStalled = cluster.operations === "history" && this.#watch.isUnservedSince(since);
    if (hasStalled && this.#now >= since + patience) this.#stalls.push({ faults: [...this.faults], since, ...absence });
    yield { until: Math.max(this.#now, this.#healsAt) + random.integer(REST.least, REST.most) };
  }

  /** A member that never recovers goes unnoticed while the others are a majority. So the followers that were victims least recently go away. */
  *#needVictims(): Script {
    const { members, random } = this.#options;
    if (this.#outages.hasEmptyNodes(this.#now)) return;
    const leader = this.#findLeader();
    const away = shuffle(random, members.peers)
      .filter((node) => node !== leader && members.permits("cut", node))
      .sort((a, b) => this.#victims.lastIndexOf(a) - this.#victims.lastIndexOf(b))
      .slice(0, countMinority(members.peers));
    if (away.length === 0) return;
    yield* this.#awaitVictims(away);
    let stall: Omit<Stall, "hasEnded"> | undefined;
    for (const length of ABSENCES) {
      const moment = this.#writer.findNextMoment();
      const absence = this.#add("partition", split(away, members.listOthers(away)), { moment, length });
      if (absence === undefined) return;
      const { since } = (stall ??= {
        faults: [...this.faults],
        since: moment.time,
        absence,
        isEarly: !this.#haveRejoined(away),
      });
      // The next absence begins before this one ends.
      yield { until: this.#healsAt - 20 * MS, wants: () => this.#watch.servedAt >= since };
      if (this.#watch.servedAt >= since) return;
    }
    if (stall !== undefined && this.#watch.isUnservedSince(stall.since)) this.#stalls.push(stall);
  }

  *#awaitVictims(apartFrom: readonly string[]): Script {
    const isReady = (): boolean => this.#haveRejoined(apartFrom);
    if (this.#doAllServe && !isReady()) yield { until: this.#now + REJOIN_WAIT, wants: isReady };
  }

  #haveRejoined(apartFrom: readonly string[]): boolean {
    const { peers } = this.#options.members;
    const staying = [...this.#returnsAt].filter(([node]) => peers.includes(node) && !apartFrom.includes(node));
    return staying.every(([node, time]) => (this.#watch.servedAtNode.get(node) ?? -1) >= time);
  }

  #keepAway(last: Made | undefined, length: Micros): Absence | undefined {
    const { members, demandsMajority, random } = this.#options;
    if (!demandsMajority || this.#hasKeptAway || this.#outages.hasEmptyNodes(this.#now)) return undefined;
    const victims = last?.victims.filter((node) => members.peers.includes(node)) ?? [];
    const first = victims.length > 0 && random.chance(CHANCES_PPM.victimStaysAway) ? victims : [];
    const candidates = new Set([...first, ...shuffle(random, members.peers)]);
    const away = [...candidates].filter((node) => members.permits("cut", node)).slice(0, countMinority(members.peers));
    if (away.length === 0) return undefined;
    this.#hasKeptAway = true;
    const moment = this.#writer.findNextMoment();
    const absence = this.#add("partition", split(away, members.listOthers(away)), { moment, length });
    return absence && { absence, isEarly: !this.#haveRejoined(away) };
  }
}
