/** Simulated seconds for each real second, from the slowest. */
export const SPEEDS = [0.001, 0.01, 0.1, 1, 10, 100] as const;

/** Moves a cursor on as time passes. */
export class Player {
  readonly #move: (by: number) => boolean;
  readonly #changed: () => void;
  #speed: number = SPEEDS[2];
  #isPlaying = false;
  #last = 0;
  #frame = 0;

  /**
   * @param move  Moves the cursor on by µs of simulated time; false at the end of the run.
   * @param changed  Called when it starts, stops or gets another speed.
   */
  constructor(move: (by: number) => boolean, changed: () => void) {
    this.#move = move;
    this.#changed = changed;
  }

  get isPlaying(): boolean {
    return this.#isPlaying;
  }

  get speed(): number {
    return this.#speed;
  }
  set speed(speed: number) {
    this.#speed = speed;
    this.#changed();
  }

  toggle(): void {
    this.#isPlaying = !this.#isPlaying;
    this.#changed();
    cancelAnimationFrame(this.#frame);
    if (!this.#isPlaying) return;
    this.#last = performance.now();
    this.#frame = requestAnimationFrame(this.#advance);
  }

  faster(by: 1 | -1): void {
    this.speed = SPEEDS[SPEEDS.findIndex((speed) => speed === this.#speed) + by] ?? this.#speed;
  }

  readonly #advance = (now: number): void => {
    const passed = Math.max(0, now - this.#last) * 1_000 * this.#speed;
    this.#last = now;
    if (this.#move(passed)) this.#frame = requestAnimationFrame(this.#advance);
    else this.toggle();
  };
}
