import { convertOptions, toDefault, toNumber } from "../../ports/defaults/convert-options.ts";
import { locate } from "../../ports/defaults/disk.ts";
import { addPorts, createUniqueName } from "../../ports/defaults/ports.ts";
import { SystemTimers } from "../../ports/defaults/system-timers.ts";
import type { Clock } from "../../ports/clock.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import { observeAs, silentObserver, type Observer } from "../../ports/observer.ts";
import { OptionChecks } from "../../ports/option-checks.ts";
import type { HealthLevel } from "../../ports/split-brain.ts";
import type { Timer } from "../../ports/timers.ts";
import type { Fields } from "../../ports/transport.ts";
import {
  checkStamp,
  encodeStamp,
  HlcBoundError,
  HlcOffsetError,
  HlcOverflowError,
  type HlcStamp,
  STAMP_COUNTER_MAX,
  STAMP_MS_MAX,
} from "./stamp.ts";
import { PhysicalTime } from "./physical-time.ts";
import { StoredBound, type Bound } from "./stored-bound.ts";
import { always, faultPoint } from "../assertions/assertions.ts";

/** Distance of the durable bound from physical time, ms. */
const AHEAD_MS = 3_000;
const RENEW_EVERY_MS = 1_000;
/** Longest wait of `open` for physical time to pass the bound, ms. */
const OPEN_WAIT_MS_MAX = 3_000;
/** Renewals that one `WhenDurable` call waits for: a disk slower than the bound's room is not waited for without end. */
const RENEWALS_MAX = 8;
/** The bound is 3 s ahead anyway, so a jump of this size leaves a clock ahead for a few seconds at most. */
const FORWARD_JUMP_MS_MAX = 5_000;
/** Several polls of an NTP client, in which it corrects a wrong step. */
const TRUST_JUMP_AFTER_MS = 300_000;

const OPTIONS = ["nodeId", "maxOffsetMs", "maxForwardJumpMs", "trustJumpAfterMs"] as const;

export interface HlcClockOptions {
  /** Ends every stamp, so no two clocks may share it: `[a-z][a-z0-9-]{0,31}`. Default: the host's name and a random number. */
  readonly nodeId?: NodeId;
  /** Default: the machine's. With a clock of your own, `observer` has no default. */
  readonly clock?: Clock;
  readonly observer?: Observer;
  /** A received stamp further ahead of physical time than this is refused. Integer ms ≥ 1; default 500. */
  readonly maxOffsetMs?: number;
  /**
   * A larger forward jump of this node's wall clock is refused: stamps go on by the monotonic clock until the wall clock is back, or
   * until the jump is trusted. Integer ms ≥ 1, or `Infinity`; default 5,000, or `maxOffsetMs` if that is larger.
   */
  readonly maxForwardJumpMs?: number;
  /**
   * A refused jump is trusted once it has lasted this long, or as soon as a received stamp agrees with it. With `Infinity`, only
   * {@link HlcClock.trustWall} accepts it. Default 300,000, or `Infinity` if you set `maxForwardJumpMs`.
   */
  readonly trustJumpAfterMs?: number;
}

interface Restored extends Bound {
  readonly store: StoredBound;
}

/** Options for a clock that is strict across restarts. */
export interface DurableHlcClockOptions extends HlcClockOptions, Partial<Pick<NodeEnv, "timers">> {
  /** Default: the file system. */
  readonly disk?: NodeEnv["disk"];
  /** File of the bound, on `disk` or else in the file system. Default `hlc/bound`. In the file system, processes may share it. */
  readonly path?: string;
}

export interface HlcStats {
  /** Steps back of the wall clock by more than `maxOffsetMs / 10`. */
  readonly backSteps: number;
  /** Jumps forward of the wall clock by more than `maxOffsetMs / 2`. */
  readonly forwardJumps: number;
  readonly rejected: number;
  readonly overflows: number;
  /** Renewals of the bound that the disk refused. */
  readonly boundErrors: number;
  /** Every stamp given out is below it; `Infinity` for a volatile clock. */
  readonly boundMs: number;
}

/**
 * A hybrid logical clock. Its timestamps follow causality, strictly increase on each node, and stay close to the wall
 * clock.
 *
 * `new HlcClock` makes a volatile clock, strict for the life of its process. {@link HlcClock.open} makes a durable one, strict
 * across restarts: no stamp reaches the bound on disk, which is synced before the first stamp and renewed each second, 3 s ahead
 * of physical time. When a stamp would reach the bound (the process was paused, a jump of the wall clock was trusted, the disk hangs),
 * `now` and `receive` throw {@link HlcBoundError} and change nothing; `nowWhenDurable` and `receiveWhenDurable` wait instead.
 *
 * @remarks Send the result of `now` with each message, and pass it to `receive` at the receiver before that creates any other
 * timestamp. Events without a causal link are concurrent, and the order of their timestamps means nothing.
 * @see Kulkarni et al. 2014 (logical physical clocks, Fig. 5); CockroachDB pkg/util/hlc (offset limits, persisted bound).
 * Checked by the rules in `packs/component-rules/hlc`.
 * @example
 * const hlc = new HlcClock();
 * await fetch(url, { headers: { "x-stamp": encodeStamp(hlc.now()) } });
 */
export class HlcClock {
  readonly #nodeId: NodeId;
  /** For stamps, which contain the name of their clock. */
  readonly #stampObserver: Observer;
  readonly #observer: Observer;
  readonly #maxOffsetMs: number;
  readonly #trustJumpAfterMs: number;
  readonly #physical: PhysicalTime;
  readonly #store: StoredBound | undefined;
  #ms: number;
  #counter = 0;
  #boundMs: number;
  /** Largest physical reading known of, own or (as a received stamp) another node's: what the bound is measured from. */
  #baseMs: number;
  #wallMsMax: number;
  #wantedMs = 0;
  #renewal: Promise<void> | undefined;
  #tick: Timer | undefined;
  #rejected = 0;
  #overflows = 0;
  #boundErrors = 0;

  /** @param restored What `open` read; a volatile clock has none. */
  constructor(given: HlcClockOptions = {}, restored?: Restored) {
    if (restored === undefined) checkVolatileOptions(given);
    const options = completeOptions(given);
    this.#nodeId = options.nodeId;
    this.#stampObserver = options.observer ?? silentObserver;
    this.#observer = observeAs(this.#stampObserver, this.#nodeId);
    this.#maxOffsetMs = options.maxOffsetMs ?? 500;
    const { maxForwardJumpMs = FORWARD_JUMP_MS_MAX, trustJumpAfterMs = TRUST_JUMP_AFTER_MS } = options;
    const hasOwnLimit = options.maxForwardJumpMs !== undefined;
    this.#trustJumpAfterMs = hasOwnLimit ? (options.trustJumpAfterMs ?? Infinity) : trustJumpAfterMs;
    this.#physical = new PhysicalTime({
      maxForwardJumpMs: hasOwnLimit ? maxForwardJumpMs : Math.max(maxForwardJumpMs, this.#maxOffsetMs),
      clock: options.clock,
      observer: this.#observer,
      maxOffsetMs: this.#maxOffsetMs,
      lastWallMs: restored?.wallMs ?? 0,
    });
    this.#store = restored?.store;
    // Everything given out before was below the bound, so whatever follows (bound, 0) is new.
    this.#ms = restored?.boundMs ?? 0;
    this.#boundMs = restored === undefined ? Infinity : this.#ms;
    const wallMs = this.#physical.read();
    this.#wallMsMax = Math.max(wallMs, restored?.wallMs ?? 0);
    // An earlier bound was at most AHEAD_MS past a reading of physical time: restarts in quick succession do not add up.
    this.#baseMs = Math.max(wallMs, this.#ms - AHEAD_MS);
    if (restored === undefined) this.#observeOpen(0);
  }

  /**
   * Creates a durable clock. It reads the previous bound and waits up to 3 s until physical time has passed it,
   * because peers would reject a clock that is ahead. Then it starts above the bound and makes the next one durable.
   *
   * @throws {FailStopError} for a damaged bound. @throws {DiskError} for an error of the disk.
   */
  static async open(given: DurableHlcClockOptions = {}): Promise<HlcClock> {
    const check = new OptionChecks("HlcClock");
    check.known(given, [...OPTIONS, "disk", "path"]);
    const options = completeOptions(given);
    const path = given.path ?? "hlc/bound";
    check.ports(given, ["timers", "disk"]);
    check.type("path", path, "string");
    const { clock, timers } = addPorts(options, ["timers"]);
    const store = new StoredBound(locate(given.disk, path));
    const bound = await store.load();
    const until = clock.monotonic() + OPEN_WAIT_MS_MAX;
    for (;;) {
      const waitMs = Math.min(bound.boundMs - clock.wall(), until - clock.monotonic());
      if (waitMs <= 0) break;
      await new Promise<void>((resolve) => timers.create("hlc wait", resolve).arm(Math.ceil(waitMs)));
    }
    const opened = new HlcClock(options, { store, ...bound });
    await opened.#renew();
    opened.#observeOpen(bound.boundMs);
    opened.#tick = (given.timers ?? new SystemTimers({ isBackground: true })).create("hlc bound", () =>
      opened.#onTick(),
    );
    opened.#tick.arm(RENEW_EVERY_MS);
    return opened;
  }

  /**
   * Returns a timestamp for a local event. It is larger than all that this clock has issued or received.
   *
   * @throws {HlcOverflowError} {@link HlcBoundError}
   */
  now(): HlcStamp {
    const wallMs = this.#readWallForStamp();
    const ms = Math.max(this.#ms, wallMs);
    return this.#give(ms, ms === this.#ms ? this.#counter + 1 : 0, { via: "now", wallMs });
  }

  /**
   * Returns a timestamp for the receipt of a message, which is also larger than `remote`. An old `remote` is always accepted.
   *
   * @throws {HlcOffsetError} when `remote` is more than `maxOffsetMs` ahead; {@link HlcStampError} when it is no stamp.
   * The clock is then as before.
   * @throws {HlcOverflowError} {@link HlcBoundError}
   */
  receive(remote: HlcStamp): HlcStamp {
    checkStamp(remote);
    const wallMs = this.#readWallForStamp(remote);
    const { referenceMs } = this.#physical;
    const aheadMs = remote.ms - referenceMs;
    if (aheadMs > this.#maxOffsetMs) this.#reject(remote, aheadMs);
    if (remote.ms > this.#baseMs) this.#baseMs = remote.ms;
    const ms = Math.max(this.#ms, remote.ms, wallMs);
    const facts = { via: "receive", wallMs, remote: encodeStamp(remote), referenceMs };
    return this.#give(ms, this.#counterAfter(ms, remote), facts);
  }

  /** {@link HlcClock.now}, waiting for a renewal of the bound where it must. @throws {DiskError} when the disk refuses it. */
  async nowWhenDurable(): Promise<HlcStamp> {
    return this.#whenDurable(() => this.now());
  }
  /** {@link HlcClock.receive}, waiting for a renewal of the bound where it must. @throws {DiskError} when the disk refuses it. */
  async receiveWhenDurable(remote: HlcStamp): Promise<HlcStamp> {
    return this.#whenDurable(() => this.receive(remote));
  }

  /**
   * A source for a `HealthMonitor`. It is `unhealthy` while the wall clock is behind an earlier reading, or while a refused jump waits
   * for {@link HlcClock.trustWall}. It is `degraded` while a refused jump waits for `trustJumpAfterMs`.
   */
  get health(): { readonly reason: "clock"; level(): HealthLevel } {
    return {
      reason: "clock",
      level: () => {
        this.#readWall();
        const { isStepped, refused } = this.#physical;
        if (isStepped || (refused !== undefined && this.#trustJumpAfterMs === Infinity)) return "unhealthy";
        // All machines of a cluster may make the same true jump, and one of them must still lead.
        return refused !== undefined && refused.forMs < this.#trustJumpAfterMs ? "degraded" : "healthy";
      },
    };
  }
  get stats(): HlcStats {
    return {
      backSteps: this.#physical.backSteps,
      forwardJumps: this.#physical.forwardJumps,
      rejected: this.#rejected,
      overflows: this.#overflows,
      boundErrors: this.#boundErrors,
      boundMs: this.#boundMs,
    };
  }

  /** Accepts the current wall clock as correct, as after an operator has set it. Timestamps still only increase. */
  trustWall(): void {
    this.#physical.trust();
    this.#observer.point("hlc.trust");
  }

  /**
   * Stops renewing the bound. A durable clock then issues timestamps only until it reaches that bound. With the default
   * timers, a process may end without this.
   */
  close(): void {
    this.#tick?.cancel();
  }

  /** From here on messages that reach the node are received. */
  #observeOpen(boundMs: number): void {
    const isDurable = this.#store !== undefined;
    this.#observer.point("hlc.open", { boundMs, wallMs: this.#wallMsMax, maxOffsetMs: this.#maxOffsetMs, isDurable });
  }

  /** The paper's rule: one more than the counters of those whose `ms` it is. */
  #counterAfter(ms: number, remote: HlcStamp): number {
    if (ms === this.#ms) return (ms === remote.ms ? Math.max(this.#counter, remote.counter) : this.#counter) + 1;
    return ms === remote.ms ? remote.counter + 1 : 0;
  }

  #give(ms: number, counter: number, facts: Fields): HlcStamp {
    if (counter > STAMP_COUNTER_MAX) return this.#give(this.#carry(ms, counter), 0, facts);
    if (ms > STAMP_MS_MAX) throw this.#overflow(ms, counter);
    if (ms >= this.#boundMs) {
      if (ms > this.#wantedMs) this.#wantedMs = ms;
      this.#observer.point("hlc.held", { ms, boundMs: this.#boundMs, ...facts });
      // Callers receive a failure from their own renewal.
      this.#renew().catch(() => undefined);
      throw new HlcBoundError({ ms, boundMs: this.#boundMs });
    }
    always(ms > this.#ms || (ms === this.#ms && counter > this.#counter), "each stamp of a clock is above its last");
    this.#ms = ms;
    this.#counter = counter;
    const stamp = Object.freeze({ ms, counter, nodeId: this.#nodeId });
    this.#stampObserver.point("hlc", { stamp: encodeStamp(stamp), ms, counter, ...facts, ...this.#refusal });
    return stamp;
  }

  /** The counter is full: the next ms, while peers will still take it. */
  #carry(ms: number, counter: number): number {
    if (ms + 1 > this.#physical.referenceMs + this.#maxOffsetMs) throw this.#overflow(ms, counter - 1);
    return ms + 1;
  }

  #overflow(ms: number, counter: number): HlcOverflowError {
    this.#overflows++;
    const { referenceMs } = this.#physical;
    this.#observer.point("hlc.overflow", { ms, counter, referenceMs });
    return new HlcOverflowError({ ms, counter, referenceMs, maxOffsetMs: this.#maxOffsetMs });
  }

  #reject(stamp: HlcStamp, aheadMs: number): never {
    this.#rejected++;
    const remote = encodeStamp(stamp);
    const maxOffsetMs = this.#maxOffsetMs;
    const own = { ms: this.#ms, counter: this.#counter, ...this.#refusal };
    this.#observer.point("hlc.reject", { remote, aheadMs, maxOffsetMs, ...own });
    throw new HlcOffsetError({ remote, aheadMs, maxOffsetMs });
  }

  /** Marks an event whose physical time is an estimate, and no reading of the wall clock. */
  get #refusal(): Fields | undefined {
    return this.#physical.isRefused ? { isWallRefused: true } : undefined;
  }

  /** Only a stamp makes the clock trust a jump. A wall clock that is wrong while no stamp is needed never reaches the bound. */
  #readWallForStamp(remote?: HlcStamp): number {
    const wallMs = this.#readWall();
    const { refused } = this.#physical;
    if (refused === undefined || this.#trustJumpAfterMs === Infinity) return wallMs;
    // A stamp that also fits the time before the jump says nothing about it.
    const isConfirmed =
      remote !== undefined &&
      remote.ms - wallMs > this.#maxOffsetMs &&
      Math.abs(remote.ms - refused.wallMs) <= this.#maxOffsetMs;
    if (!isConfirmed && refused.forMs < this.#trustJumpAfterMs) return wallMs;
    this.trustWall();
    return this.#readWall();
  }

  #readWall(): number {
    const wallMs = this.#physical.read();
    if (wallMs > this.#wallMsMax) this.#wallMsMax = wallMs;
    if (wallMs > this.#baseMs) this.#baseMs = wallMs;
    return wallMs;
  }

  async #whenDurable(give: () => HlcStamp): Promise<HlcStamp> {
    for (let renewals = 0; renewals < RENEWALS_MAX; renewals++) {
      try {
        return give();
      } catch (error) {
        if (!(error instanceof HlcBoundError)) throw error;
      }
      await this.#renew();
    }
    return give();
  }

  #onTick(): void {
    this.#tick?.arm(RENEW_EVERY_MS);
    this.#readWall();
    this.#renew().catch(() => undefined);
  }

  /** Moves the bound ahead, one renewal at a time. */
  #renew(): Promise<void> {
    this.#renewal ??= this.#save().finally(() => (this.#renewal = undefined));
    return this.#renewal;
  }

  async #save(): Promise<void> {
    const boundMs = Math.max(Math.max(this.#ms, this.#wantedMs) + 1, this.#baseMs + AHEAD_MS);
    if (this.#store === undefined || boundMs <= this.#boundMs) return;
    try {
      faultPoint("before a clock stores its bound");
      await this.#store.save({ boundMs, wallMs: this.#wallMsMax });
    } catch (error) {
      this.#boundErrors++;
      this.#observer.point("hlc.bound-error", {
        boundMs,
        error: error instanceof Error ? error.message : String(error),
      });
      throw error;
    }
    // Only now: until it is durable, no stamp may rely on it.
    this.#boundMs = boundMs;
    this.#observer.point("hlc.bound", { boundMs, wallMs: this.#wallMsMax });
  }
}

function checkVolatileOptions(given: HlcClockOptions): void {
  const check = new OptionChecks("HlcClock");
  const { path } = Object(given) as DurableHlcClockOptions;
  if (path !== undefined)
    throw check.invalid("path", "none, since only HlcClock.open() makes a clock with a disk", path);
  check.known(given, OPTIONS);
}

function readOptions<Given extends HlcClockOptions>(given: Given): Given {
  const check = new OptionChecks("HlcClock");
  check.type("options", given, "object");
  const options = convertOptions<HlcClockOptions>("HlcClock", given, {
    nodeId: toDefault,
    maxOffsetMs: toDefault,
    maxForwardJumpMs: toNumber,
    trustJumpAfterMs: toNumber,
  });
  check.ports(options, ["observer"]);
  check.methods("clock", options.clock, ["wall", "monotonic"]);
  check.type("nodeId", options.nodeId, "string");
  if (options.nodeId !== undefined) checkStamp({ ms: 0, counter: 0, nodeId: options.nodeId });
  check.integer("maxOffsetMs", options.maxOffsetMs);
  check.positive("maxForwardJumpMs", options.maxForwardJumpMs, { mayBeInfinite: true });
  check.positive("trustJumpAfterMs", options.trustJumpAfterMs, { mayBeInfinite: true });
  return options as Given;
}

function completeOptions<Given extends HlcClockOptions>(given: Given): Given & { nodeId: NodeId; clock: Clock } {
  const options = addPorts(readOptions(given), given.clock === undefined ? ["clock", "observer"] : ["clock"]);
  if (options.nodeId === undefined) return { ...options, nodeId: createUniqueName() };
  return options as Given & { nodeId: NodeId; clock: Clock };
}
