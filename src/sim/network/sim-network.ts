import { FaultlineError } from "../../system/ports/errors.ts";
import type { NodeId } from "../../system/ports/node.ts";
import type { Message } from "../../system/ports/transport.ts";
import type { DropReason, Micros, RecordId } from "../../trace/record.ts";
import { NameNumbers } from "../../trace/name-numbers.ts";
import type { TraceWriter } from "../../trace/trace-writer.ts";
import type { NameId } from "../../trace/trace.ts";
import type { Kernel } from "../kernel/kernel.ts";
import { RngStreams, type Rng, type RngStream } from "../kernel/rng.ts";
import {
  ActiveEffect,
  touchBlackholes,
  touchCorruptions,
  touchCuts,
  touchFull,
  touchLosses,
  touchStale,
} from "./active-effect.ts";
import { compileLatency, type LatencySampler } from "./distributions.ts";
import { HeldMessages } from "./held-messages.ts";
import { sizeOf } from "./link-bandwidth.ts";
import type { LinkEffect, NetworkConfig, StaleName } from "./link-effect.ts";
import { LinkEffects } from "./link-effects.ts";
import { PlainCheck } from "./plain-check.ts";

/** A machine's name, and its number in the trace. */
export interface Address {
  readonly id: NodeId;
  readonly nameId: NameId;
}

/** A machine on the network. */
export interface Station extends Address {
  readonly state: "down" | "up" | "paused";
  /** The record of the last restart of its process, −1 before one. Earlier messages were for another process. */
  readonly restarted: RecordId;
  /**
   * Receiver of messages for the machine itself, independent of its process; absent while no machine has a service.
   */
  readonly machine: StationMachine | undefined;
  /** Takes a message that arrived; called only while not down. */
  receive(from: Address, sent: RecordId, message: Message): void;
}

/** The part of a machine that answers without a process. */
export interface StationMachine {
  readonly isPowered: boolean;
  /** True if messages of this type are for a service of the machine. */
  takes(type: string): boolean;
  receive(from: Address, sent: RecordId, message: Message): void;
}

/** A message that the machine at which it arrives refuses: it means another one, or was altered. */
interface Refused {
  readonly message: Message;
  readonly reason: "unknown-node" | "corrupt";
  readonly fault: string;
}

/** Fate of one message on the link itself. */
interface BaseFate {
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
 * `network/FROM>TO`. Loss, duplication and reordering are drawn from `…/chances`. The number of draws for each
 * message is fixed, whatever faults act. Effects of a fault are drawn from `faults/ID/FROM>TO`, so removing a fault
 * that touched nothing changes nothing. Each travelling copy is one kernel event.
 */
export class SimNetwork {
  readonly #kernel: Kernel;
  readonly #trace: TraceWriter;
  readonly #rng: Rng;
  readonly #config: NetworkConfig;
  readonly #latency: LatencySampler;
  readonly #check: PlainCheck | undefined;
  readonly ids: readonly NodeId[];
  readonly #indexes = new NameNumbers();
  #stations: readonly Station[] = [];
  /** Of all stations, side by side: to read a name must not bring a whole machine into the processor's cache. */
  #addresses: readonly Address[] = [];
  /** Bits of a receiver's index in a link's number. */
  readonly #bits: number;
  readonly #mask: number;
  readonly #arrive: number;
  readonly #arriveRefused: number;
  readonly #latencies: RngStreams;
  /** The streams of loss, duplication and reordering. */
  readonly #chances: RngStreams;
  readonly #isFaithful: boolean;
  /** That of the message being sent. */
  readonly #base: BaseFate = { delay: 0, isLost: false, copyDelay: -1 };
  readonly #effects: LinkEffects;
  readonly #held = new HeldMessages();

  constructor(options: { kernel: Kernel; rng: Rng; config: NetworkConfig; ids: readonly NodeId[]; strict: boolean }) {
    this.#kernel = options.kernel;
    this.#trace = options.kernel.trace;
    this.#rng = options.rng;
    this.#config = options.config;
    this.#latency = compileLatency(options.config.latency);
    this.#check = options.strict ? new PlainCheck() : undefined;
    this.ids = options.ids;
    options.ids.forEach((id, index) => {
      this.#indexes.set(id, index);
    });
    this.#bits = 32 - Math.clz32(options.ids.length - 1);
    this.#mask = (1 << this.#bits) - 1;
    const links = options.ids.length << this.#bits;
    this.#effects = new LinkEffects(links);
    const { lossPpm, duplicatePpm, reorderPpm } = options.config;
    this.#isFaithful = lossPpm === 0 && duplicatePpm === 0 && reorderPpm === 0;
    const { rng } = options;
    this.#latencies = new RngStreams({ rng, count: links, nameOf: (link) => `network/${this.#nameOf(link)}` });
    this.#chances = new RngStreams({
      rng,
      count: this.#isFaithful ? 0 : links,
      nameOf: (link) => `network/${this.#nameOf(link)}/chances`,
    });
    this.#arrive = this.#kernel.register((a, b, payload) => {
      this.#onArrival(a, b, payload as Message);
    });
    this.#arriveRefused = this.#kernel.register((a, b, payload) => {
      this.#onRefusal(a, b, payload as Refused);
    });
  }

  /** Connects the machines, one for each id in its order. Once, before anything is sent. */
  attach(stations: readonly Station[]): void {
    this.#stations = stations;
    this.#addresses = stations.map(({ id, nameId }) => ({ id, nameId }));
  }

  /** Index of a node by its name, −1 when there is none. */
  indexOf(name: string): number {
    return this.#indexes.get(name);
  }

  /** The node to which a name leads for this one: its own, unless a fault says otherwise. */
  resolve(from: number, name: string): NodeId | undefined {
    const to = this.indexOf(name);
    const stale = touchStale(this.#effects.on((from << this.#bits) | to))?.resolvesTo;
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
      this.#drop(toName, sender.id, sent, message, "unknown-node", "");
      return;
    }
    const link = (from << this.#bits) | to;
    if (from === to) {
      this.#travel(link, sent, message, 0);
      return;
    }
    const delay = this.#latency(this.#latencies.uint32(link));
    if (this.#effects.isAffected(link)) this.#sendUnder(this.#effects.on(link), link, sent, message, delay);
    else if (this.#isFaithful) this.#travel(link, sent, message, delay);
    else this.#sendOver(link, sent, message, delay);
  }

  /**
   * Puts an effect on a link. Nodes' links to themselves are never affected.
   *
   * @returns Takes it away again and leaves no trace; calling it twice is the same as once.
   */
  addEffect(from: NodeId, to: NodeId, effect: LinkEffect): () => void {
    if (from === to) return () => undefined;
    const link = this.#linkOf(from, to);
    const active = new ActiveEffect({
      effect,
      random: this.#rng.stream(`faults/${effect.fault}/${from}>${to}`),
      copyRandom: this.#copyStream(link, `faults/${effect.fault}`),
      latency: this.#latency,
      reorderBy: this.#config.reorderBy,
    });
    const wasCut = this.#effects.isCut(link);
    this.#effects.set(link, [...this.#effects.on(link), active]);
    if (effect.hold === true) this.#held.hold(link);
    if (effect.cut === true && !wasCut) this.#writeState(from, to, "cut", effect.fault);
    return () => {
      const before = this.#effects.on(link);
      if (!before.includes(active)) return;
      const after = before.filter((other) => other !== active);
      this.#effects.set(link, after);
      if (effect.hold === true && !after.some((other) => other.effect.hold === true)) this.#release(link);
      if (effect.cut === true && !this.#effects.isCut(link)) this.#writeState(from, to, "up", effect.fault);
    };
  }

  /** True if no fault cuts this link now. */
  isUp(from: NodeId, to: NodeId): boolean {
    return !this.#effects.isCut(this.#linkOf(from, to));
  }

  #writeState(from: NodeId, to: NodeId, value: "up" | "cut", fault: string): void {
    this.#trace.state(1, from, `link>${to}`, value, { fault });
  }

  #linkOf(from: NodeId, to: NodeId): number {
    for (const id of [from, to]) {
      if (this.indexOf(id) < 0)
        throw new FaultlineError("UNKNOWN_NODE", `There is no node "${id}" in the cluster.`, { id });
    }
    return (this.indexOf(from) << this.#bits) | this.indexOf(to);
  }

  #nameOf(link: number): string {
    return `${this.#fromOf(link)}>${this.#toOf(link)}`;
  }

  #fromOf(link: number): NodeId {
    return this.ids[link >>> this.#bits] as NodeId;
  }

  #toOf(link: number): NodeId {
    return this.ids[link & this.#mask] as NodeId;
  }

  #travel(link: number, sent: RecordId, message: Message, delay: Micros): void {
    const kernel = this.#kernel;
    kernel.schedule(kernel.now + delay, this.#arrive, link, sent, message);
  }

  /** Like {@link #travel}, but kept if the link holds. @returns when it arrives; `Infinity` while that is not known. */
  #travelUnder(link: number, sent: RecordId, message: Message, delay: Micros): Micros {
    const arrivesAt = this.#kernel.now + delay;
    if (this.#held.holds(link)) {
      this.#held.keep(link, { arrivesAt, sent, message });
      return Infinity;
    }
    this.#travel(link, sent, message, delay);
    return arrivesAt;
  }

  #release(link: number): void {
    for (const { arrivesAt, sent, message } of this.#held.release(link, this.#kernel.now)) {
      for (const active of this.#effects.on(link)) active.queue?.release(sent, arrivesAt);
      this.#kernel.schedule(arrivesAt, this.#arrive, link, sent, message);
    }
  }

  /** A copy's own latency has a stream of its own: how many copies there are must not move the draws of messages. */
  #copyStream(link: number, owner: string): RngStream {
    return this.#rng.stream(`${owner}/${this.#nameOf(link)}/copies`);
  }

  #duplicate(link: number, sent: RecordId, message: Message, fault: string, delay: Micros): void {
    const from = this.#fromOf(link);
    const to = this.#toOf(link);
    const before = this.#trace.cause;
    this.#trace.cause = sent;
    this.#trace.duplicated(to, from, sent, message, fault);
    this.#trace.cause = before;
    this.#travelUnder(link, sent, message, delay);
  }

  /** The way of a message over a link on which no fault acts: what {@link #passOn} does without effects, and most of the traffic. */
  #sendOver(link: number, sent: RecordId, message: Message, latency: Micros): void {
    const base = this.#drawChances(link, latency);
    if (base.isLost) {
      this.#drop(this.#toOf(link), this.#fromOf(link), sent, message, "loss", "");
      return;
    }
    if (base.copyDelay >= 0) this.#duplicate(link, sent, message, "", base.copyDelay);
    this.#travel(link, sent, message, base.delay);
  }

  /** Sends a message under effects. Their draws never change a later draw. */
  #sendUnder(effects: readonly ActiveEffect[], link: number, sent: RecordId, message: Message, latency: Micros): void {
    const base = this.#drawChances(link, latency);
    for (const active of effects) active.draw(this.#kernel.now);
    // Machines use addresses, which were resolved before; only names can be stale.
    const isByName = this.#stations[link & this.#mask]?.machine?.takes(message.type) !== true;
    const stale = isByName ? touchStale(effects) : undefined;
    if (stale?.resolvesTo !== undefined) this.#misdirect(stale.resolvesTo, stale.fault, link, sent, message, base);
    else this.#passOn(effects, link, sent, message, base);
  }

  /** Applies the results of the effects' draws to a message. */
  #passOn(effects: readonly ActiveEffect[], link: number, sent: RecordId, message: Message, base: BaseFate): void {
    const from = this.#fromOf(link);
    const to = this.#toOf(link);
    if (this.#effects.isCut(link)) {
      this.#drop(to, from, sent, message, "partition", touchCuts(effects));
      return;
    }
    const swallowedBy = touchBlackholes(effects);
    if (swallowedBy !== undefined) {
      this.#drop(to, from, sent, message, "blackhole", swallowedBy);
      return;
    }
    const lostBy = base.isLost ? "" : touchLosses(effects);
    if (lostBy !== undefined) {
      this.#drop(to, from, sent, message, "loss", lostBy);
      return;
    }
    const { now } = this.#kernel;
    const fullOf = touchFull(effects, now);
    if (fullOf !== undefined) {
      this.#drop(to, from, sent, message, "queue-full", fullOf);
      return;
    }
    let extra = 0;
    for (const active of effects) {
      if (active.bandwidth !== undefined) active.delay += active.bandwidth.take(sizeOf(message), now);
      extra += active.delay;
    }
    if (base.copyDelay >= 0) this.#duplicate(link, sent, message, "", base.copyDelay + extra);
    for (const active of effects) {
      if (active.delay > 0 || active.copyDelay >= 0) active.effect.touch();
      if (active.copyDelay >= 0) this.#duplicate(link, sent, message, active.effect.fault, active.copyDelay + extra);
    }
    for (const active of effects) if (active.effect.hold === true) active.effect.touch();
    const corruptedBy = touchCorruptions(effects);
    let arrivesAt = now + base.delay + extra;
    if (corruptedBy === undefined) arrivesAt = this.#travelUnder(link, sent, message, base.delay + extra);
    else {
      const refused: Refused = { message, reason: "corrupt", fault: corruptedBy };
      this.#kernel.schedule(arrivesAt, this.#arriveRefused, link, sent, refused);
    }
    for (const { queue } of effects) queue?.put(sent, arrivesAt);
  }

  /** Sends a message where its receiver's name leads the sender. Its own link has drawn for it; what is on the other link acts on it. */
  #misdirect(
    { node, isTaken }: StaleName,
    fault: string,
    link: number,
    sent: RecordId,
    message: Message,
    base: BaseFate,
  ): void {
    const from = this.#fromOf(link);
    if (node === undefined) {
      this.#drop(this.#toOf(link), from, sent, message, "unknown-node", fault);
      return;
    }
    const real = this.#linkOf(from, node);
    const effects = real === link ? this.#effects.on(link) : this.#drawEffects(real);
    if (isTaken || real === link) this.#passOn(effects, real, sent, message, base);
    else if (this.#effects.isCut(real)) this.#drop(node, from, sent, message, "partition", touchCuts(effects));
    else {
      const refused: Refused = { message, reason: "unknown-node", fault };
      this.#kernel.schedule(this.#kernel.now + base.delay, this.#arriveRefused, real, sent, refused);
    }
  }

  #drawEffects(link: number): readonly ActiveEffect[] {
    const effects = this.#effects.on(link);
    for (const active of effects) active.draw(this.#kernel.now);
    return effects;
  }

  /** A machine hears the frame's checksum and who is meant before anything else. */
  #onRefusal(link: number, sent: RecordId, { message, reason, fault }: Refused): void {
    const [from, to] = [this.#fromOf(link), this.#toOf(link)];
    if (this.#effects.isCut(link)) this.#drop(to, from, sent, message, "partition", touchCuts(this.#effects.on(link)));
    else this.#drop(to, from, sent, message, reason, fault);
  }

  /** Draws the link's own effects on a message: three numbers, from a stream that only a lossy network has. */
  #drawChances(link: number, latency: Micros): BaseFate {
    const base = this.#base;
    base.delay = latency;
    if (this.#isFaithful) return base;
    const { lossPpm, duplicatePpm, reorderPpm, reorderBy } = this.#config;
    const chances = this.#chances;
    base.isLost = chances.chance(link, lossPpm);
    const isCopied = chances.chance(link, duplicatePpm);
    if (chances.chance(link, reorderPpm)) base.delay += reorderBy;
    base.copyDelay = isCopied ? this.#latency(this.#copyStream(link, "network").uint32()) : -1;
    return base;
  }

  #onArrival(link: number, sent: RecordId, message: Message): void {
    const sender = this.#addresses[link >>> this.#bits] as Address;
    const receiver = this.#stations[link & this.#mask] as Station;
    if (this.#effects.isCut(link)) {
      this.#drop(receiver.id, sender.id, sent, message, "partition", touchCuts(this.#effects.on(link)));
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
