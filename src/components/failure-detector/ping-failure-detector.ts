import { convertOptions, toDefault, toDelay, toNumber } from "../../ports/defaults/convert-options.ts";
import { addPorts } from "../../ports/defaults/ports.ts";
import type { Caches } from "../../ports/caches.ts";
import type { Clock } from "../../ports/clock.ts";
import { NodeMap } from "../../ports/node-map.ts";
import type { NodeId } from "../../ports/node.ts";
import type { Observer } from "../../ports/observer.ts";
import { OptionChecks } from "../../ports/option-checks.ts";
import type { Timer, Timers } from "../../ports/timers.ts";
import type { Message } from "../../ports/transport.ts";
import { AdaptiveEstimator } from "./adaptive-estimator.ts";
import type { Estimator, FailureDetectorPort } from "./failure-detector-port.ts";
import { FixedEstimator } from "./fixed-estimator.ts";
import { PhiEstimator } from "./phi-estimator.ts";

export type DetectorKind = "fixed" | "adaptive" | "phi";

type Claim = Readonly<Record<string, string | number | boolean>>;

export interface PingFailureDetectorOptions {
  /** The name of this node. */
  readonly id: NodeId;
  /** The nodes to watch. */
  readonly peers: readonly NodeId[];
  readonly clock?: Clock;
  readonly timers?: Timers;
  readonly observer?: Observer;
  readonly caches?: Caches | undefined;
  /** `fixed`, `adaptive` or `phi`. Default `fixed`. */
  readonly kind?: DetectorKind;
  /** Time between two pings. Default 50. */
  readonly heartbeatMs?: number;
  /** No peer is suspected before this time without an answer. Default 300. */
  readonly electionTimeoutMs?: number;
  /** A `fixed` detector suspects a peer after this many election timeouts. Default 1.5. */
  readonly heartbeatTimeoutFactor?: number;
  /**
   * Heartbeats in which each peer is pinged once; asked at every heartbeat. Default 1. Only for `fixed`, because the
   * other kinds expect an answer in each heartbeat.
   */
  turns?(): number;
  /**
   * Time from an acknowledged ping to the next one, a multiple of the heartbeat. The shorter one of both peers applies,
   * and a changed claim ends it. Default 0: every heartbeat. Only for `fixed`.
   */
  readonly restMs?: number;
  /** Passes a message to the `receive` method of that peer's detector. It may be lost. */
  send(to: NodeId, message: Message): void;
  /** Facts about this node to include in every ping. Default none. */
  claim?(): Claim;
  /** Include this node's wall clock in every acknowledgement, for comparison. Default false. */
  readonly tellsWall?: boolean;
  /** A peer's acknowledgement carried its wall clock. */
  onWall?(peer: NodeId, wallMs: number, roundTripMs: number): void;
  /** A peer's ping arrived with its claim. */
  onClaim?(peer: NodeId, claim: Message): void;
}

type Settings = PingFailureDetectorOptions &
  Required<
    Pick<PingFailureDetectorOptions, "clock" | "timers" | "observer" | "kind" | "heartbeatMs" | "electionTimeoutMs">
  >;

/** Pings whose acknowledgement is still accepted: as many as {@link Peer.awaited} has bits. */
const OUTSTANDING = 32;

/**
 * Suspects peers that stop answering. It pings every peer once in each heartbeat interval, unless it is resting. Only a
 * timely round trip counts, because a peer that can send may be unable to receive, and a late answer says nothing about
 * the present.
 *
 * After a pause of this node (its own tick was more than two heartbeats late), no peer is reported down for one full window
 * (restate #5156).
 */
export class PingFailureDetector implements FailureDetectorPort {
  readonly #options: Settings;
  readonly #peers: readonly Peer[];
  readonly #peerOf: NodeMap<Peer>;
  readonly #acks: Acks;
  readonly #tick: Timer;
  readonly #windowMs: number;
  readonly #restMs: number;
  #seq = 0;
  /** The current claim, and the first ping that carried it. */
  #claim: Claim = {};
  #claimSeq = 0;
  /** The last pings and when each was sent: to every peer at once, so that a peer keeps no list of its own. */
  readonly #seqs = new Array<number>(OUTSTANDING).fill(-1);
  readonly #sentAt = new Array<number>(OUTSTANDING).fill(0);
  #lastTickMs = -1;
  #heldUntilMs = -1;

  constructor(given: PingFailureDetectorOptions) {
    const options = completeOptions(given);
    this.#options = options;
    this.#peerOf = new NodeMap(options.caches);
    this.#acks = options.caches?.of(Acks) ?? new Acks();
    this.#windowMs = Math.ceil(1.5 * options.electionTimeoutMs);
    this.#restMs = options.kind === "fixed" ? (options.restMs ?? 0) : 0;
    for (const peer of options.peers) this.#peerOf.set(peer, new Peer(peer, makeEstimator(options)));
    this.#peers = this.#peerOf.nodes.map((peer) => this.#peerOf.get(peer) as Peer);
    this.#tick = options.timers.create("ping", () => {
      this.#onTick();
    });
    const { id, kind, heartbeatMs, electionTimeoutMs, heartbeatTimeoutFactor: factor = 1.5 } = options;
    options.observer.point("ping.config", { id, kind, heartbeatMs, electionTimeoutMs, factor: String(factor) });
  }

  start(): void {
    this.#onTick();
  }
  stop(): void {
    this.#tick.cancel();
  }

  /** Takes a `detector.*` message. */
  receive(from: NodeId, message: Message): void {
    const seq = message["seq"] as number;
    if (message.type === "detector.ping") {
      const { clock, tellsWall } = this.#options;
      const ack = this.#acks.get(seq, this.#restMs);
      this.#options.send(from, tellsWall === true ? { ...ack, wall: clock.wall() } : ack);
      this.#options.onClaim?.(from, message);
      return;
    }
    const peer = this.#peerOf.get(from);
    const now = this.#now();
    const sentAt = peer === undefined ? undefined : this.#acknowledge(peer, seq);
    if (peer === undefined || sentAt === undefined || now - sentAt > this.#windowMs) return;
    peer.estimator.heartbeat(now, now - sentAt);
    const { wall, restMs } = message;
    // A peer that offers no rest needs the claim in every heartbeat.
    if (typeof restMs === "number" && seq >= this.#claimSeq) peer.dueMs = sentAt + Math.min(restMs, this.#restMs);
    if (typeof wall === "number") this.#options.onWall?.(from, wall, now - sentAt);
  }

  heartbeat(peer: NodeId): void {
    this.#options.observer.point("ping.evidence", { peer });
    this.#peerOf.get(peer)?.estimator.heartbeat(this.#now(), 0);
  }
  phi(peer: NodeId): number {
    if (peer === this.#options.id) return 0;
    return this.#peerOf.get(peer)?.estimator.phi(this.#now()) ?? Infinity;
  }
  available(peer: NodeId): boolean {
    if (peer === this.#options.id) return true;
    const known = this.#peerOf.get(peer);
    if (known === undefined) return false;
    return this.#isAvailable(known, this.#now()) || (this.isHolding && known.isInView);
  }
  lastHeartbeatFrom(peer: NodeId): number {
    if (peer === this.#options.id) return 0;
    const last = this.#peerOf.get(peer)?.estimator.lastMs ?? -1;
    return last < 0 ? Infinity : this.#now() - last;
  }
  /** Members taken to be reachable, this node included. */
  countAvailable(): number {
    const now = this.#now();
    const { isHolding } = this;
    let count = 1;
    for (const peer of this.#peers) {
      if (this.#isAvailable(peer, now) || (isHolding && peer.isInView)) count++;
    }
    return count;
  }

  /** True after a pause of this node, while no peer is reported down. */
  get isHolding(): boolean {
    const now = this.#now();
    const isLate = this.#lastTickMs >= 0 && now - this.#lastTickMs > 2 * this.#options.heartbeatMs;
    return isLate || now < this.#heldUntilMs;
  }

  #isAvailable(peer: Peer, nowMs: number): boolean {
    return peer.estimator.lastMs >= 0 && peer.estimator.phi(nowMs) <= peer.estimator.threshold;
  }

  #onTick(): void {
    const now = this.#now();
    if (this.#lastTickMs >= 0 && now - this.#lastTickMs > 2 * this.#options.heartbeatMs)
      this.#heldUntilMs = now + this.#windowMs;
    this.#lastTickMs = now;
    this.#tick.arm(this.#options.heartbeatMs);
    const { isHolding } = this;
    const seq = ++this.#seq;
    const ping: Message = { type: "detector.ping", seq, ...this.#claimOf(seq) };
    // A real timer can fire a little early.
    const soonMs = now + (this.#options.heartbeatMs >> 1);
    const slot = seq % OUTSTANDING;
    this.#seqs[slot] = seq;
    this.#sentAt[slot] = now;
    const turns = this.#options.turns?.() ?? 1;
    let turn = seq;
    let isSameView = seq > 1;
    for (const peer of this.#peers) {
      const isInView = this.#isAvailable(peer, now) || (isHolding && peer.isInView);
      if (isInView !== peer.isInView) isSameView = false;
      peer.isInView = isInView;
      // Even without its own ping: a stale name can lead the ping of another peer there.
      peer.awaited |= 1 << slot;
      if (turn++ % turns === 0 && peer.dueMs <= soonMs) this.#options.send(peer.id, ping);
    }
    if (!isSameView) this.#observeView();
  }

  /** The claim for this ping. A changed one is due at every peer. */
  #claimOf(seq: number): Claim {
    const claim = this.#options.claim?.() ?? this.#claim;
    if (isSameClaim(claim, this.#claim)) return claim;
    this.#claim = { ...claim };
    this.#claimSeq = seq;
    for (const peer of this.#peers) peer.dueMs = 0;
    return claim;
  }

  /** @returns when the acknowledged ping was sent; `undefined` for a repeated, forgotten or invented one. */
  #acknowledge(peer: Peer, seq: number): number | undefined {
    const slot = seq % OUTSTANDING;
    const bit = 1 << slot;
    if (this.#seqs[slot] !== seq || (peer.awaited & bit) === 0) return undefined;
    peer.awaited &= ~bit;
    return this.#sentAt[slot];
  }

  #observeView(): void {
    const view: NodeId[] = [];
    for (const peer of this.#peers) if (peer.isInView) view.push(peer.id);
    this.#options.observer.state("view", view.join(" "));
  }

  #now(): number {
    return this.#options.clock.monotonic();
  }
}

/** Unanswered pings and estimator of one peer. */
class Peer {
  readonly id: NodeId;
  readonly estimator: Estimator;
  /** True if the last reported view includes it. While decisions are held, the view only grows. */
  isInView = false;
  /** A bit for each of the detector's last pings. */
  awaited = 0;
  /** From this time on it is pinged in every heartbeat, until it answers. */
  dueMs = 0;

  constructor(id: NodeId, estimator: Estimator) {
    this.id = id;
    this.estimator = estimator;
  }
}

/** Members of one simulation answer the same ping many times in a row, with one object that is checked and hashed once. */
class Acks {
  #last: Message & { readonly seq: number; readonly restMs?: number } = { type: "detector.ack", seq: 0 };

  get(seq: number, restMs: number): Message {
    if (this.#last.seq !== seq || (this.#last.restMs ?? 0) !== restMs)
      this.#last = restMs === 0 ? { type: "detector.ack", seq } : { type: "detector.ack", seq, restMs };
    return this.#last;
  }
}

function isSameClaim(one: Claim, other: Claim): boolean {
  const keys = Object.keys(one);
  return keys.length === Object.keys(other).length && keys.every((key) => one[key] === other[key]);
}

function readOptions(given: PingFailureDetectorOptions): PingFailureDetectorOptions {
  const options = convertOptions("PingFailureDetector", given, {
    heartbeatMs: toDelay(),
    electionTimeoutMs: toNumber,
    heartbeatTimeoutFactor: toNumber,
    restMs: toDelay(),
    turns: toDefault,
    claim: toDefault,
    onWall: toDefault,
    onClaim: toDefault,
  });
  const check = new OptionChecks("PingFailureDetector");
  check.known(given, [
    "id",
    "peers",
    "kind",
    "heartbeatMs",
    "electionTimeoutMs",
    "heartbeatTimeoutFactor",
    "turns",
    "restMs",
    "send",
    "claim",
    "tellsWall",
    "onWall",
    "onClaim",
  ]);
  check.required(options, ["id", "peers", "send"]);
  check.ports(options, ["clock", "timers", "observer"]);
  // The names are only compared and passed to `send`, so numbers serve too, and so does a Set of them.
  const peers: unknown = options.peers;
  if (typeof peers !== "object" || peers === null || !(Symbol.iterator in peers))
    throw check.invalid("peers", "an array of names", peers);
  check.oneOf("kind", options.kind, ["fixed", "adaptive", "phi"]);
  check.delayMs("heartbeatMs", options.heartbeatMs);
  check.positive("electionTimeoutMs", options.electionTimeoutMs, { mayBeInfinite: true });
  check.positive("heartbeatTimeoutFactor", options.heartbeatTimeoutFactor, { mayBeInfinite: true });
  check.delayMs("restMs", options.restMs, { min: 0 });
  check.type("tellsWall", options.tellsWall, "boolean");
  check.functions(options, ["send", "turns", "claim", "onWall", "onClaim"]);
  return options;
}

function completeOptions(unchecked: PingFailureDetectorOptions): Settings {
  const given = readOptions(unchecked);
  const options = addPorts(given, ["clock", "timers", "observer"]);
  const { kind = "fixed", heartbeatMs = 50, electionTimeoutMs = 300 } = options;
  const isComplete = [given.kind, given.heartbeatMs, given.electionTimeoutMs].every((value) => value !== undefined);
  return isComplete ? (options as Settings) : { ...options, kind, heartbeatMs, electionTimeoutMs };
}

function makeEstimator(options: Settings): Estimator {
  const { heartbeatMs, electionTimeoutMs, heartbeatTimeoutFactor } = options;
  switch (options.kind) {
    case "fixed":
      return new FixedEstimator({
        electionTimeoutMs,
        ...(heartbeatTimeoutFactor === undefined ? {} : { factor: heartbeatTimeoutFactor }),
      });
    case "adaptive":
      return new AdaptiveEstimator({ heartbeatMs, electionTimeoutMs });
    case "phi":
      // The least deviation puts the threshold 2.6 heartbeats after the pause, and so beyond one election timeout.
      return new PhiEstimator({
        heartbeatMs,
        acceptablePauseMs: Math.max(heartbeatMs, electionTimeoutMs - 2.5 * heartbeatMs),
        silenceMsMax: 1.5 * electionTimeoutMs,
      });
  }
}
