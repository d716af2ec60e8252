import type { NodeEnv } from "../../ports/node.ts";
import type { Clock } from "../../ports/clock.ts";
import type { Observer } from "../../ports/observer.ts";

export interface PhysicalTimeOptions extends Pick<NodeEnv, "clock" | "observer"> {
  readonly maxOffsetMs: number;
  /** A larger jump forward is refused. */
  readonly maxForwardJumpMs: number;
  /** A wall reading of an earlier life of this node: true time is past it. 0 for none. */
  readonly lastWallMs: number;
}

/** Two clocks that show whole milliseconds differ by so much from one reading to the next. */
const ROUNDING_MS = 2;

/**
 * The wall clock of a node, watched by its monotonic one.
 *
 * Both advance at the same rate, so their difference moves only when the wall clock is stepped (or frozen). A step back of more
 * than a tenth of the largest offset is counted and stands until the wall is back; a jump forward of more than half of it is
 * counted (CockroachDB's two limits).
 */
export class PhysicalTime {
  readonly #clock: Clock;
  readonly #observer: Observer;
  readonly #backMs: number;
  readonly #forwardMs: number;
  readonly #forwardMsMax: number;
  /** Largest `wall − monotonic` seen: where the wall would be without steps back. */
  #best: number;
  #last = Infinity;
  /** By how much the wall was behind when the standing step was last reported; 0 without one. */
  #toldMs = 0;
  #backSteps = 0;
  #forwardJumps = 0;
  #isRefused = false;
  /** When the wall clock made the jump that is refused, on the monotonic clock. */
  #jumpedAtMs = 0;
  #wallMs = 0;
  #monotonicMs = 0;

  constructor(options: PhysicalTimeOptions) {
    this.#clock = options.clock;
    this.#observer = options.observer;
    this.#backMs = options.maxOffsetMs / 10;
    this.#forwardMs = options.maxOffsetMs / 2;
    this.#forwardMsMax = options.maxForwardJumpMs;
    this.#look();
    this.#last = this.#wallMs - this.#monotonicMs;
    this.#best = Math.max(this.#last, options.lastWallMs - this.#monotonicMs);
    this.read();
  }

  /** Reads both clocks and judges them. @returns wall time, ms; after a refused jump, what it would be without that. */
  read(): number {
    this.#look();
    const offset = this.#wallMs - this.#monotonicMs;
    const jump = offset - this.#last;
    this.#last = offset;
    const wasRefused = this.#isRefused;
    this.#isRefused = offset - this.#best > this.#forwardMsMax;
    if (jump > this.#forwardMs || (this.#isRefused && !wasRefused)) {
      this.#forwardJumps++;
      this.#observer.point("hlc.jump", {
        direction: "forward",
        byMs: jump,
        ...(this.#isRefused && { isRefused: true }),
      });
    }
    if (this.#isRefused) {
      if (!wasRefused || Math.abs(jump) > this.#forwardMsMax) this.#jumpedAtMs = this.#monotonicMs;
      this.#toldMs = 0;
      this.#wallMs = this.#monotonicMs + this.#best;
      return this.#wallMs;
    }
    const behind = this.#best - offset;
    if (behind <= this.#backMs) this.#toldMs = 0;
    else if (behind > this.#toldMs + this.#backMs) {
      this.#backSteps++;
      this.#observer.point("hlc.jump", { direction: "back", byMs: behind - this.#toldMs });
      this.#toldMs = behind;
    }
    if (offset > this.#best) this.#best = offset;
    return this.#wallMs;
  }

  /** Reference for stamps too far ahead, from the last `read`; it goes on without a backward step. */
  get referenceMs(): number {
    return this.isStepped ? Math.max(this.#wallMs, this.#monotonicMs + this.#best) : this.#wallMs;
  }
  /** The wall clock stands behind where it has been. */
  get isStepped(): boolean {
    return this.#toldMs > 0;
  }
  /** The wall clock has jumped forward by more than the limit, and is ignored. */
  get isRefused(): boolean {
    return this.#isRefused;
  }
  /** At the last `read`: what the refused wall clock showed, and for how long it had kept that time. */
  get refused(): { readonly wallMs: number; readonly forMs: number } | undefined {
    if (!this.#isRefused) return undefined;
    return { wallMs: this.#monotonicMs + this.#last, forMs: this.#monotonicMs - this.#jumpedAtMs };
  }
  get backSteps(): number {
    return this.#backSteps;
  }
  get forwardJumps(): number {
    return this.#forwardJumps;
  }

  /** Takes the present wall time for right, whatever it was before. */
  trust(): void {
    this.#look();
    this.#best = this.#last = this.#wallMs - this.#monotonicMs;
    this.#toldMs = 0;
    this.#isRefused = false;
  }

  /** A process that is stopped between the two readings sees a step back. Only a real one is there at a second look too. The readings are rounded down, since a stamp may be made from either. */
  #look(): void {
    this.#wallMs = Math.floor(this.#clock.wall());
    this.#monotonicMs = Math.floor(this.#clock.monotonic());
    if (this.#wallMs - this.#monotonicMs >= this.#last - ROUNDING_MS) return;
    const wallMs = Math.floor(this.#clock.wall());
    const monotonicMs = Math.floor(this.#clock.monotonic());
    if (wallMs - monotonicMs <= this.#wallMs - this.#monotonicMs) return;
    this.#wallMs = wallMs;
    this.#monotonicMs = monotonicMs;
  }
}
