// The clocks of a machine, derived from virtual time.
//
// Models: skew, steps, freezes and smears of the wall clock, drift of both clocks, and a monotonic clock that restarts
// at boot and does not count a suspension.
// Omits: NTP, and random wander of the rate.

import { assert } from "../../ports/errors.ts";
import type { Micros } from "../../trace/record.ts";

const MILLION = 1_000_000;
/** Largest drift in either direction, parts per million. */
export const PPM_LIMIT = 100_000;

export interface NodeClockOptions {
  /** Wall time of a correct clock at virtual time 0, integer ms since the Unix epoch. */
  readonly epochMs: number;
  /** Virtual time at which the machine booted. */
  readonly bootAt: Micros;
  /** Offset of the wall clock from a correct one, integer µs. */
  readonly offsetUs?: number;
  /** Gain of the machine's oscillator, integer −100_000…100_000. */
  readonly ppm?: number;
}

/**
 * The wall clock and the monotonic clock of one machine, as pure functions of virtual time.
 *
 * Local time advances in segments of constant rate. Within a segment it is `elapsed + floor(elapsed · ppm / 10^6)` µs.
 * The product is split, because over hours it would exceed the safe integers.
 */
export class NodeClock {
  /** Called at each `wall()`; clock faults use it to detect readings. */
  onRead?: (() => void) | undefined;
  /** Called after the wall clock has jumped. */
  onStep?: (() => void) | undefined;
  /** Called at each boot of the machine. */
  onBoot?: (() => void) | undefined;
  /** Called after a change of the rate, which moves every pending deadline, or of only the wall clock. */
  onChange?: ((what: "rate" | "wall") => void) | undefined;
  readonly #epochUs: number;
  #segmentStart: Micros = 0;
  #segmentLocal = 0;
  #bootLocal: number;
  /** The time since the last boot that `monotonic` has left out. */
  suspendedUs = 0;
  #offsetUs: number;
  #ppm: number;
  #frozenUs: number | undefined;
  readonly #smears = new Set<Smear>();

  constructor(options: NodeClockOptions) {
    this.#epochUs = options.epochMs * 1_000;
    this.#offsetUs = options.offsetUs ?? 0;
    this.#ppm = checkedPpm(options.ppm ?? 0);
    this.#bootLocal = this.#elapsed(options.bootAt);
  }

  /** Sum of all offsets from faults and configuration, µs, without drift. */
  get offsetUs(): number {
    return this.#offsetUs;
  }
  get ppm(): number {
    return this.#ppm;
  }
  get isFrozen(): boolean {
    return this.#frozenUs !== undefined;
  }

  /** Local µs since boot, integer; never decreases. */
  localMicros(now: Micros): number {
    return this.#elapsed(now) - this.#bootLocal;
  }

  /** Integer ms since boot, rounded down. */
  monotonic(now: Micros): number {
    return Math.floor(this.localMicros(now) / 1_000);
  }

  /** Integer ms since the Unix epoch, rounded down. */
  wall(now: Micros): number {
    this.onRead?.();
    return Math.floor(this.wallMicros(now) / 1_000);
  }

  /** Unrounded value of `wall`, in µs; does not count as a reading. */
  wallMicros(now: Micros): number {
    return this.#frozenUs ?? this.#runningWall(now);
  }

  /** Current error of the wall clock, µs, drift included. */
  errorUs(now: Micros): number {
    return this.wallMicros(now) - this.#epochUs - now;
  }

  /** The smallest virtual time ≥ `now` at which `localMicros` is ≥ `local`, if the rate stays as it is. */
  toVirtualTime(local: number, now: Micros): Micros {
    const wanted = local + this.#bootLocal - this.#segmentLocal;
    if (this.#ppm === 0) return Math.max(now, this.#segmentStart + wanted);
    // elapsed + floor(elapsed · ppm / M) = floor(elapsed · (M + ppm) / M) ≥ wanted exactly when elapsed ≥ wanted · M / (M + ppm).
    const divisor = MILLION + this.#ppm;
    const whole = wholePart(wanted, divisor);
    const rest = wanted - whole * divisor;
    return Math.max(now, this.#segmentStart + whole * MILLION + Math.ceil((rest * MILLION) / divisor));
  }

  /** @param ppm integer −100_000…100_000 */
  setRate(now: Micros, ppm: number): void {
    if (checkedPpm(ppm) === this.#ppm) return;
    this.#beginSegment(now);
    this.#ppm = ppm;
    this.onChange?.("rate");
  }

  /** Moves the wall clock by integer µs, also a frozen one. */
  addOffset(now: Micros, deltaUs: number): void {
    assert(Number.isSafeInteger(deltaUs), "a clock offset is integer µs", { deltaUs, now });
    this.#offsetUs += deltaUs;
    if (this.#frozenUs !== undefined) this.#frozenUs += deltaUs;
    if (deltaUs !== 0) this.#announceStep();
  }

  /** Stops the wall clock where it is. */
  freeze(now: Micros): void {
    if (this.#frozenUs !== undefined) return;
    this.#frozenUs = this.#runningWall(now);
    this.onChange?.("wall");
  }

  /** Ends a freeze. The wall clock steps to the time that it would show without the freeze. */
  unfreeze(_now: Micros): void {
    if (this.#frozenUs === undefined) return;
    this.#frozenUs = undefined;
    this.#announceStep();
  }

  /**
   * Slews the wall clock at a constant rate, so that it has gained `byUs` after `over`.
   *
   * @param over integer µs ≥ 1
   */
  smear(now: Micros, byUs: number, over: Micros): ClockSmear {
    const smear: Smear = { from: now, over, byUs };
    this.#smears.add(smear);
    this.onChange?.("wall");
    return {
      settle: () => this.onChange?.("wall"),
      end: () => {
        if (this.#smears.delete(smear)) this.#announceStep();
      },
    };
  }

  /**
   * Current gain of the wall clock from smears, parts per million, beside the machine's own rate; may be a fraction.
   */
  smearPpm(now: Micros): number {
    let ppm = 0;
    for (const { from, over, byUs } of this.#smears) if (now - from < over) ppm += (byUs / over) * MILLION;
    return ppm;
  }

  /** Ends a suspension, in which nothing has read the clock: `localMicros` goes on from the value that it had then. */
  wakeUp(now: Micros, localAtSuspension: number): void {
    const skipped = this.#elapsed(now) - this.#bootLocal - localAtSuspension;
    this.#bootLocal += skipped;
    this.suspendedUs += skipped;
  }

  /** Resets `monotonic` to 0. The wall clock continues, like a battery-backed real-time clock. */
  reboot(now: Micros): void {
    this.#beginSegment(now);
    this.#bootLocal = this.#segmentLocal;
    this.suspendedUs = 0;
    this.onBoot?.();
  }

  #announceStep(): void {
    this.onChange?.("wall");
    this.onStep?.();
  }

  #runningWall(now: Micros): number {
    let wall = this.#epochUs + this.#elapsed(now) + this.#offsetUs;
    for (const smear of this.#smears) wall += computeGain(smear, now);
    return wall;
  }

  #beginSegment(now: Micros): void {
    this.#segmentLocal = this.#elapsed(now);
    this.#segmentStart = now;
  }

  /** Local µs since virtual time 0. */
  #elapsed(now: Micros): number {
    const elapsed = now - this.#segmentStart;
    const ppm = this.#ppm;
    if (ppm === 0) return this.#segmentLocal + elapsed;
    const seconds = wholePart(elapsed, MILLION);
    const rest = elapsed - seconds * MILLION;
    return this.#segmentLocal + elapsed + seconds * ppm + Math.floor((rest * ppm) / MILLION);
  }
}

/** Handle of an active smear. */
export interface ClockSmear {
  /** Call it when the smear's duration has elapsed, because the wall clock's rate changes then. */
  readonly settle: () => void;
  /** Removes the gain of the wall clock; idempotent. */
  readonly end: () => void;
}

interface Smear {
  readonly from: Micros;
  readonly over: Micros;
  readonly byUs: number;
}

/**
 * Gain of a smear so far, integer µs. Quotient and product are rounded equally on every machine, and the gain never
 * falls with time.
 */
function computeGain({ from, over, byUs }: Smear, now: Micros): number {
  return now - from >= over ? byUs : Math.floor(byUs * ((now - from) / over));
}

/**
 * floor(value / divisor), exact for every safe integer. The quotient of two doubles may round up to the next integer.
 */
function wholePart(value: number, divisor: number): number {
  const quotient = Math.floor(value / divisor);
  return quotient * divisor > value ? quotient - 1 : quotient;
}

function checkedPpm(ppm: number): number {
  assert(
    Number.isInteger(ppm) && Math.abs(ppm) <= PPM_LIMIT,
    "a clock's drift is an integer of at most 100,000 ppm either way",
    { ppm },
  );
  return ppm;
}
