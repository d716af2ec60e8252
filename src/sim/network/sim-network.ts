// The network: datagrams over a directed link between each pair of machines.
//
// Models: latency distributions, also for single links, loss, duplication, reordering, corruption, partitions, black holes, holds, bandwidth,
// bounded queues and stale DNS entries.
// Omits: routers, shared links, MTU and fragmentation, and ICMP. Links do not affect each other, and loopback never
// fails.

import { FaultlineError } from "../../ports/errors.ts";
import type { NodeId } from "../../ports/node.ts";
import type { Message } from "../../ports/transport.ts";
import type { DropReason, Micros, RecordId } from "../../trace/record.ts";
import { Interner } from "../../trace/interner.ts";
import type { TraceWriter } from "../../trace/trace-writer.ts";
import type { NameId } from "../../trace/trace.ts";
import type { Kernel } from "../kernel/kernel.ts";
import { RngStreams, type Rng, type RngStream } from "../kernel/rng.ts";
import {
  ActiveEffect,
  countBlackholeHits,
  countCorruptionHits,
  countCutHits,
  countQueueFullHits,
  countLossHits,
  countStaleHits,
} from "./active-effect.ts";
import { compileLatency, type LatencySampler } from "./distributions.ts";
import { HeldMessages } from "./held-messages.ts";
import { measureWireBytes } from "./link-bandwidth.ts";
import { findLinkState, type LinkEffect, type NetworkConfig, type StaleName } from "./link-effect.ts";
import { LinkEffects } from "./link-effects.ts";
import { Hosts } from "../tcp/hosts.ts";
import { PlainCheck } from "./plain-check.ts";
import { ResolverFaults } from "./resolver-faults.ts";
import type { LinkPeriod } from "../../trace/annotations.ts";

/** A program may scan a whole subnet. */
const UNROUTABLE_MAX = 5;

/** A machine's name and its interned id. */
export interface Address {
  readonly id: NodeId;
  readonly nameId: NameId;
}

/** A machine on the network. */
export interface Host extends Address {
  readonly state: "down" | "up" | "paused";
  /** True from a power loss until the next boot. */
  readonly hasLostPower: boolean;
  /** The record of the last restart of its process, −1 before one. Earlier messages were for another process. */
  readonly restarted: RecordId;
  /** Receives messages for the operating system, such as TCP segments; absent while no machine has a service. */
  readonly machine: HostSystem | undefined;
  /** Receives a message for the process; not called while it is down. */
  receive(from: Address, sent: RecordId, message: Message): void;
}

/** The operating system of a host, which answers even without a process. */
export interface HostSystem {
  readonly isPowered: boolean;
  /** True if messages of this type are for a service of the machine. */
  takes(type: string): boolean;
  receive(from: Address, sent: RecordId, message: Message): void;
}

/** A message that the receiver discards, because it is misaddressed or corrupt. */
interface Rejected {
  readonly message: Message;
  readonly reason: "unknown-node" | "corrupt";
  readonly fault: string;
}

/** Outcome of the link's own latency, loss and duplication for one message. */
interface LinkSample {
  delay: Micros;
  isLost: boolean;
  /** Delay of a second copy, −1 for none. */
  copyDelay: Micros;
}

/**
 * Directed links between machines, in flat arrays by link number: the sender's index, with the receiver's in the low
 * bits.
 *
 * A message is delivered only if its link is up when it is sent and when it arrives. The link's latency is drawn from
 * `network/FROM>TO`. Loss, duplication and reordering are drawn from `…/chances`. The number of draws for each message
 * is fixed, whatever faults act. Effects of a fault are drawn from `faults/ID/FROM>TO`, so removing a fault without
 * effect changes nothing. Each travelling copy is one kernel event.
 */
export class SimNetwork {
  /** The messages to names and addresses that no node has, by destination. */
  readonly unroutable = new Map<string, { readonly senders: Set<NodeId>; count: number }>();
  readonly #kernel: Kernel;
  readonly #trace: TraceWriter;
  readonly #rng: Rng;
  readonly #config: NetworkConfig;
  readonly #latency: LatencySampler;
  /** The latencies of the links between sites, by link. */
  readonly #siteLatencies = new Map<number, LatencySampler>();
  readonly #check: PlainCheck | undefined;
  readonly ids: readonly NodeId[];
  readonly resolvers: ResolverFaults;
  /** {@link NetworkInterface} */
  onSend: ((from: NodeId, to: NodeId, message: Message) => void) | undefined;
  readonly #indexes = new Interner();
  #hosts: readonly Host[] = [];
  /** Copies of the hosts' addresses, so that reading a name does not load a whole host into the CPU cache. */
  #addresses: readonly Address[] = [];
  /** Bits of a receiver's index in a link's number. */
  readonly #bits: number;
  readonly #mask: number;
  readonly #arrive: number;
  readonly #arriveRejected: number;
  readonly #latencies: RngStreams;
  /** The streams of loss, duplication and reordering. */
  readonly #chances: RngStreams;
  readonly #isReliable: boolean;
  /** Reused for each message. */
  readonly #base: LinkSample = { delay: 0, isLost: false, copyDelay: -1 };
  readonly #effects: LinkEffects;
  readonly #held = new HeldMessages();

  constructor(options: { kernel: Kernel; rng: Rng; config: NetworkConfig; ids: readonly NodeId[]; strict: boolean }) {
    this.#kernel = options.kernel;
    this.#trace = options.kernel.trace;
    this.#rng = options.rng;
    this.#config = options.config;
    this.#latency = compileLatency(options.config.latency);
    this.resolvers = new ResolverFaults(options.config.dnsLatency);
    this.#check = options.strict ? new PlainCheck() : undefined;
    this.ids = options.ids;
    options.ids.forEach((id, index) => {
      this.#indexes.set(id, index);
    });
    this.#bits = 32 - Math.clz32(options.ids.length - 1);
    this.#mask = (1 << this.#bits) - 1;
    const links = options.ids.length << this.#bits;
    for (const { between, latency } of options.config.links ?? []) {
      const sampler = compileLatency(latency);
      for (const from of between[0])
        for (const to of between[1])
          this.#siteLatencies.set(this.#findLink(from, to), sampler).set(this.#findLink(to, from), sampler);
    }
    this.#effects = new LinkEffects(links);
    const { lossPpm, duplicatePpm, reorderPpm } = options.config;
    this.#isReliable = lossPpm === 0 && duplicatePpm === 0 && reorderPpm === 0;
    const { rng } = options;
    this.#latencies = new RngStreams({ rng, count: links, nameOf: (link) => `network/${this.#formatLink(link)}` });
    this.#chances = new RngStreams({
      rng,
      count: this.#isReliable ? 0 : links,
      nameOf: (link) => `network/${this.#formatLink(link)}/chances`,
    });
    this.#arrive = this.#kernel.register((a, b, payload) => {
      this.#onArrival(a, b, payload as Message);
    });
    this.#arriveRejected = this.#kernel.register((a, b, payload) => {
      this.#onRejected(a, b, payload as Rejected);
    });
  }

  /** Connects the machines, one for each id in its order. Once, before anything is sent. */
  attach(hosts: readonly Host[]): void {
    this.#hosts = hosts;
    this.#addresses = hosts.map(({ id, nameId }) => ({ id, nameId }));
  }

  /** Index of a node by its name, −1 when there is none. */
  indexOf(name: string): number {
    return this.#indexes.get(name);
  }

  /** Resolves a name for one node. Only a fault makes it resolve to another node or to none. */
  resolve(from: number, name: string): NodeId | undefined {
    const to = this.indexOf(name);
    const stale = countStaleHits(this.#effects.on((from << this.#bits) | to))?.resolvesTo;
    return stale === undefined ? this.ids[to] : stale.node;
  }

  /**
   * Sends a message.
   *
   * @param from Index of the sender.
   * @param to   Index of the receiver, −1 for an unknown name.
   * @throws {FaultlineError} `MESSAGE_NOT_PLAIN` in strict runs.
   */
  send(from: number, to: number, toName: string, message: Message): void {
    this.#check?.freeze(message);
    const sender = this.#addresses[from] as Address;
    const receiver = to < 0 ? undefined : this.#addresses[to];
    const sent = this.#trace.sentBy(sender.nameId, receiver?.nameId ?? this.#trace.name(toName), message);
    if (receiver === undefined) {
      this.#countUnroutable(sender.id, toName);
      this.#drop(toName, sender.id, sent, message, "unknown-node", "");
      return;
    }
    const link = (from << this.#bits) | to;
    if (from === to) {
      this.#scheduleArrival(link, sent, message, 0);
      return;
    }
    const delay = this.#findLatency(link)(this.#latencies.uint32(link));
    if (this.#effects.isAffected(link)) this.#sendWithEffects(this.#effects.on(link), link, sent, message, delay);
    else if (this.#isReliable) this.#scheduleArrival(link, sent, message, delay);
    else this.#sendLossy(link, sent, message, delay);
  }

  /**
   * Adds an effect to a link. Loopback links are never affected.
   *
   * @returns an idempotent function that removes it.
   */
  addEffect(from: NodeId, to: NodeId, effect: LinkEffect): () => void {
    if (from === to) return () => undefined;
    const link = this.#findLink(from, to);
    const active = new ActiveEffect({
      effect,
      random: this.#rng.stream(`faults/${effect.fault}/${from}>${to}`),
      copyRandom: this.#copyStream(link, `faults/${effect.fault}`),
      latency: this.#findLatency(link),
      reorderBy: this.#config.reorderBy,
    });
    const wasCut = this.#effects.isCut(link);
    this.#effects.set(link, [...this.#effects.on(link), active]);
    if (effect.hold === true) this.#held.hold(link);
    if (effect.cut === true && !wasCut) this.#writeState(from, to, "cut", effect.fault);
    const endPeriod =
      effect.cut === true
        ? undefined
        : this.annotate({ sender: from, receiver: to, state: findLinkState(effect), fault: effect.fault });
    return () => {
      const before = this.#effects.on(link);
      if (!before.includes(active)) return;
      endPeriod?.();
      const after = before.filter((other) => other !== active);
      this.#effects.set(link, after);
      if (effect.hold === true && !after.some((other) => other.effect.hold === true)) this.#release(link);
      if (effect.cut === true && !this.#effects.isCut(link)) this.#writeState(from, to, "up", effect.fault);
    };
  }

  /** @internal Notes the state of a link for the page, if the run keeps its records. @returns a function that ends the period. */
  annotate(link: Omit<LinkPeriod, "from" | "to">): () => void {
    const period: LinkPeriod = { ...link, from: this.#kernel.now };
    this.#trace.trace?.annotations.links.push(period);
    return () => {
      period.to ??= this.#kernel.now;
    };
  }

  /** True if no fault cuts this link now. */
  isUp(from: NodeId, to: NodeId): boolean {
    return !this.#effects.isCut(this.#findLink(from, to));
  }

  /** {@link NetworkInterface}. ARP does not reach another site, whose router stays silent. */
  isGone(from: number, peer: string): boolean {
    const to = this.indexOf(peer);
    if (to < 0) return Hosts.of(this.ids).isVacant(peer);
    return (this.#hosts[to] as Host).hasLostPower && !this.#siteLatencies.has((from << this.#bits) | to);
  }

  #findLatency(link: number): LatencySampler {
    return this.#siteLatencies.size === 0 ? this.#latency : (this.#siteLatencies.get(link) ?? this.#latency);
  }

  #countUnroutable(from: NodeId, toName: string): void {
    if (this.unroutable.size === UNROUTABLE_MAX && !this.unroutable.has(toName)) return;
    const traffic = this.unroutable.getOrInsertComputed(toName, () => ({ senders: new Set<NodeId>(), count: 0 }));
    traffic.senders.add(from);
    traffic.count++;
  }

  #writeState(from: NodeId, to: NodeId, value: "up" | "cut", fault: string): void {
    this.#trace.state(1, from, `link>${to}`, value, { fault });
  }

  #findLink(from: NodeId, to: NodeId): number {
    for (const id of [from, to]) {
      if (this.indexOf(id) < 0)
        throw new FaultlineError("UNKNOWN_NODE", `There is no node "${id}" in the cluster.`, { id });
    }
    return (this.indexOf(from) << this.#bits) | this.indexOf(to);
  }

  #formatLink(link: number): string {
    return `${this.#sender(link)}>${this.#receiver(link)}`;
  }

  #sender(link: number): NodeId {
    return this.ids[link >>> this.#bits] as NodeId;
  }

  #receiver(link: number): NodeId {
    return this.ids[link & this.#mask] as NodeId;
  }

  #scheduleArrival(link: number, sent: RecordId, message: Message, delay: Micros): void {
    const kernel = this.#kernel;
    kernel.schedule(kernel.now + delay, this.#arrive, link, sent, message);
  }

  /** Like {@link #scheduleArrival}, but respects a hold. @returns the arrival time; `Infinity` while held. */
  #scheduleOrHold(link: number, sent: RecordId, message: Message, delay: Micros): Micros {
    const arrivesAt = this.#kernel.now + delay;
    if (this.#held.holds(link)) {
      this.#held.keep(link, { arrivesAt, sent, message });
      return Infinity;
    }
    this.#scheduleArrival(link, sent, message, delay);
    return arrivesAt;
  }

  #release(link: number): void {
    for (const { arrivesAt, sent, message } of this.#held.release(link, this.#kernel.now)) {
      for (const active of this.#effects.on(link)) active.queue?.release(sent, arrivesAt);
      this.#kernel.schedule(arrivesAt, this.#arrive, link, sent, message);
    }
  }

  /** Duplicates have a separate latency stream, so that their number does not shift the latencies of other messages. */
  #copyStream(link: number, owner: string): RngStream {
    return this.#rng.stream(`${owner}/${this.#formatLink(link)}/copies`);
  }

  #duplicate(link: number, sent: RecordId, message: Message, fault: string, delay: Micros): void {
    const from = this.#sender(link);
    const to = this.#receiver(link);
    const before = this.#trace.cause;
    this.#trace.cause = sent;
    this.#trace.duplicated(to, from, sent, message, fault);
    this.#trace.cause = before;
    this.#scheduleOrHold(link, sent, message, delay);
  }

  /** Fast path of {@link #applyEffects} for a link without faults. */
  #sendLossy(link: number, sent: RecordId, message: Message, latency: Micros): void {
    const base = this.#sampleLink(link, latency);
    if (base.isLost) {
      this.#drop(this.#receiver(link), this.#sender(link), sent, message, "loss", "");
      return;
    }
    if (base.copyDelay >= 0) this.#duplicate(link, sent, message, "", base.copyDelay);
    this.#scheduleArrival(link, sent, message, base.delay);
  }

  /** Sends a message over a link with faults. Their random streams are independent of the link's. */
  #sendWithEffects(
    effects: readonly ActiveEffect[],
    link: number,
    sent: RecordId,
    message: Message,
    latency: Micros,
  ): void {
    const base = this.#sampleLink(link, latency);
    for (const active of effects) active.sample(this.#kernel.now);
    // Machines use addresses, which were resolved before; only names can be stale.
    const isByName = this.#hosts[link & this.#mask]?.machine?.takes(message.type) !== true;
    const stale = isByName ? countStaleHits(effects) : undefined;
    if (stale?.resolvesTo !== undefined) this.#misdirect(stale.resolvesTo, stale.fault, link, sent, message, base);
    else this.#applyEffects(effects, link, sent, message, base);
  }

  /** Applies the sampled effects to a message. */
  #applyEffects(
    effects: readonly ActiveEffect[],
    link: number,
    sent: RecordId,
    message: Message,
    base: LinkSample,
  ): void {
    const from = this.#sender(link);
    const to = this.#receiver(link);
    if (this.#effects.isCut(link)) {
      this.#drop(to, from, sent, message, "partition", countCutHits(effects));
      return;
    }
    const blackholedBy = countBlackholeHits(effects);
    if (blackholedBy !== undefined) {
      this.#drop(to, from, sent, message, "blackhole", blackholedBy);
      return;
    }
    const lostBy = base.isLost ? "" : countLossHits(effects);
    if (lostBy !== undefined) {
      this.#drop(to, from, sent, message, "loss", lostBy);
      return;
    }
    const { now } = this.#kernel;
    const overflowedBy = countQueueFullHits(effects, now);
    if (overflowedBy !== undefined) {
      this.#drop(to, from, sent, message, "queue-full", overflowedBy);
      return;
    }
    let extra = 0;
    for (const active of effects) {
      if (active.bandwidth !== undefined) active.delay += active.bandwidth.take(measureWireBytes(message), now);
      extra += active.delay;
    }
    if (base.copyDelay >= 0) this.#duplicate(link, sent, message, "", base.copyDelay + extra);
    for (const active of effects) {
      if (active.delay > 0 || active.copyDelay >= 0) active.effect.touch();
      if (active.copyDelay >= 0) this.#duplicate(link, sent, message, active.effect.fault, active.copyDelay + extra);
    }
    for (const active of effects) if (active.effect.hold === true) active.effect.touch();
    const corruptedBy = countCorruptionHits(effects);
    let arrivesAt = now + base.delay + extra;
    if (corruptedBy === undefined) arrivesAt = this.#scheduleOrHold(link, sent, message, base.delay + extra);
    else {
      const rejected: Rejected = { message, reason: "corrupt", fault: corruptedBy };
      this.#kernel.schedule(arrivesAt, this.#arriveRejected, link, sent, rejected);
    }
    for (const { queue } of effects) queue?.put(sent, arrivesAt);
  }

  /**
   * Sends a message to the node of a stale name. It keeps the samples of the intended link, and gets the effects of the
   * actual link.
   */
  #misdirect(
    { node, isTaken }: StaleName,
    fault: string,
    link: number,
    sent: RecordId,
    message: Message,
    base: LinkSample,
  ): void {
    const from = this.#sender(link);
    if (node === undefined) {
      this.#drop(this.#receiver(link), from, sent, message, "unknown-node", fault);
      return;
    }
    const real = this.#findLink(from, node);
    const effects = real === link ? this.#effects.on(link) : this.#sampleEffects(real);
    if (isTaken || real === link) this.#applyEffects(effects, real, sent, message, base);
    else if (this.#effects.isCut(real)) this.#drop(node, from, sent, message, "partition", countCutHits(effects));
    else {
      const rejected: Rejected = { message, reason: "unknown-node", fault };
      this.#kernel.schedule(this.#kernel.now + base.delay, this.#arriveRejected, real, sent, rejected);
    }
  }

  #sampleEffects(link: number): readonly ActiveEffect[] {
    const effects = this.#effects.on(link);
    for (const active of effects) active.sample(this.#kernel.now);
    return effects;
  }

  /** The receiver checks checksum and address before its own state matters. */
  #onRejected(link: number, sent: RecordId, { message, reason, fault }: Rejected): void {
    const from = this.#sender(link);
    const to = this.#receiver(link);
    if (this.#effects.isCut(link))
      this.#drop(to, from, sent, message, "partition", countCutHits(this.#effects.on(link)));
    else this.#drop(to, from, sent, message, reason, fault);
  }

  /** Samples the link's own loss, duplication and reordering. A reliable network has no such stream. */
  #sampleLink(link: number, latency: Micros): LinkSample {
    const base = this.#base;
    base.delay = latency;
    if (this.#isReliable) return base;
    const { lossPpm, duplicatePpm, reorderPpm, reorderBy } = this.#config;
    const chances = this.#chances;
    base.isLost = chances.chance(link, lossPpm);
    const isCopied = chances.chance(link, duplicatePpm);
    if (chances.chance(link, reorderPpm)) base.delay += reorderBy;
    base.copyDelay = isCopied ? this.#findLatency(link)(this.#copyStream(link, "network").uint32()) : -1;
    return base;
  }

  #onArrival(link: number, sent: RecordId, message: Message): void {
    const sender = this.#addresses[link >>> this.#bits] as Address;
    const receiver = this.#hosts[link & this.#mask] as Host;
    if (this.#effects.isCut(link)) {
      this.#drop(receiver.id, sender.id, sent, message, "partition", countCutHits(this.#effects.on(link)));
    } else if (receiver.machine?.takes(message.type) === true) {
      if (receiver.machine.isPowered) receiver.machine.receive(sender, sent, message);
      else this.#drop(receiver.id, sender.id, sent, message, "crashed", "");
    } else if (receiver.state === "down") {
      this.#drop(receiver.id, sender.id, sent, message, "crashed", "");
    } else if (sent < receiver.restarted) {
      this.#drop(receiver.id, sender.id, sent, message, "stale-connection", "");
    } else {
      receiver.receive(sender, sent, message);
    }
  }

  #drop(node: string, from: string, sent: RecordId, message: Message, reason: DropReason, fault: string): void {
    const before = this.#trace.cause;
    this.#trace.cause = sent;
    this.#trace.dropped(node, from, sent, message, reason, fault);
    this.#trace.cause = before;
  }
}
