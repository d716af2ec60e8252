// A script and its simulation take turns, so the script never runs beside the kernel.
//
// A turn of the script lasts until its promises have run. If it then awaits a step, simulated time passes until one of the step's
// waits is over. If it awaits anything else, such as a real file, the simulation stays suspended.
import { inTurn } from "../../sim/node/patches/drain.ts";
import { sandbox } from "../../sim/node/patches/sandbox.ts";
import type { SimWorld } from "../../sim/world.ts";
import type { Micros } from "../../trace/record.ts";
import { Moment, RunEnded } from "../steering/moment.ts";
import { watchGlobals } from "./fake-timers.ts";
import { ScriptError, type CallSite } from "./script-error.ts";

/** A script that catches every error could retry for ever, and block its process. After this many tries its steps never settle. */
const LATE_STEPS_MAX = 100;

/** The promise of a step. Unlike a native one, it knows whether it is awaited. */
class Step<Value> implements Promise<Value> {
  readonly [Symbol.toStringTag] = "Promise";
  readonly name: string;
  readonly site: CallSite;
  isAwaited = false;
  readonly #result: Promise<Value>;
  readonly #onAwait: () => void;

  constructor(result: Promise<Value>, options: { name: string; site: CallSite; onAwait: () => void }) {
    this.#result = result;
    this.name = options.name;
    this.site = options.site;
    this.#onAwait = options.onAwait;
  }

  // eslint-disable-next-line unicorn/no-thenable -- It is a promise.
  then<Done = Value, Failed = never>(
    onDone?: ((value: Value) => Done | PromiseLike<Done>) | null,
    onFailed?: ((reason: unknown) => Failed | PromiseLike<Failed>) | null,
  ): Promise<Done | Failed> {
    this.isAwaited = true;
    this.#onAwait();
    return this.#result.then(onDone, onFailed);
  }

  catch<Failed = never>(
    onFailed?: ((reason: unknown) => Failed | PromiseLike<Failed>) | null,
  ): Promise<Value | Failed> {
    return this.then(undefined, onFailed);
  }

  finally(onEnd?: (() => void) | null): Promise<Value> {
    return this.then().finally(onEnd);
  }
}

/** How a script ended. Even `undefined` can be thrown. */
export type ScriptEnd =
  | { readonly how: "returned" }
  | { readonly how: "threw"; readonly error: unknown }
  /** Its test was stopped, or its globals are unusable, so the run cannot go on. */
  | { readonly how: "aborted"; readonly error: unknown }
  /** The run ended first. */
  | { readonly how: "outlived"; readonly error: ScriptError };

export class Turns {
  end: ScriptEnd | undefined;
  readonly #world: SimWorld;
  readonly #moment: Moment;
  /** Steps that are under way, or that nothing has awaited yet. */
  readonly #steps = new Set<Step<unknown>>();
  /** The functions that reject the waits that are not over. */
  readonly #waits = new Set<(error: Error) => void>();
  /** The functions that resolve the waits that are over, in the next turn of the script. */
  readonly #due: (() => void)[] = [];
  #isTimePassing = true;
  #onActivity: (() => void) | undefined;
  #lateSteps = 0;
  #holds = 0;

  constructor(world: SimWorld) {
    this.#world = world;
    this.#moment = new Moment(world);
  }

  /** True while the script awaits something other than a step. */
  get isIdle(): boolean {
    return this.#onActivity !== undefined && this.#holds === 0;
  }

  /** The first step that the script has started, and that has not been awaited to its end. */
  get openStep(): { readonly name: string; readonly site: CallSite; readonly isAwaited: boolean } | undefined {
    const steps = [...this.#steps];
    return steps.find(({ isAwaited }) => !isAwaited) ?? steps[0];
  }

  /**
   * Runs the script from the first moment of the run on.
   *
   * @param onEnd  Called while the run is still suspended, unless the run cannot go on.
   */
  async run(script: () => unknown, onEnd: (end: ScriptEnd) => void): Promise<void> {
    this.#world.at(0, this.#moment.wake);
    try {
      await this.#moment.awaitWake();
      this.#due.push(() => void this.#call(script));
      while ((await this.#giveTurn()) === undefined) {
        this.#isTimePassing = true;
        await this.#moment.passUntil(() => this.#due.length > 0 || this.end !== undefined);
      }
    } catch (error) {
      if (error instanceof RunEnded) return;
      throw error;
    }
    if (this.end?.how === "aborted") this.#moment.leave();
    else onEnd(this.end as ScriptEnd);
    this.#moment.resume();
  }

  /** Ends the script from outside. Its steps are rejected, so that its `finally` blocks run. */
  interrupt(end: ScriptEnd): void {
    if (this.end !== undefined) return;
    this.#finish(end);
    if (this.#isTimePassing) this.#moment.wake();
    for (const reject of this.#waits) reject(new ScriptError("SCRIPT_ENDED", "The simulation has ended."));
  }

  onRunEnd(): void {
    this.#moment.onRunEnd();
  }

  /** @throws {ScriptError} unless it is the script's turn. */
  requireTurn(name: string): void {
    if (this.end !== undefined) {
      const message = `${name} was used after the end of its simulation. Use sim only inside the script, and await every function that uses it.`;
      throw new ScriptError("SCRIPT_ENDED", message);
    }
    if (this.#isTimePassing) throw this.refuseOutOfTurn(`${name} was used`);
  }

  /** Fails the script, whose run would otherwise depend on the speed of the machine. */
  refuseOutOfTurn(what: string, advice = "Await all steps before you wait for real timers or I/O."): ScriptError {
    const message = `${what} while simulated time was passing for ${this.openStep?.name ?? "another step"}. ${advice}`;
    const error = new ScriptError("SCRIPT_OUT_OF_TURN", message);
    this.interrupt({ how: "threw", error });
    return error;
  }

  get isTimePassing(): boolean {
    return this.#isTimePassing;
  }

  /** Starts a step, whose work lets time pass by {@link wait}. */
  step<Value>(name: string, site: CallSite, work: () => Promise<Value>): Promise<Value> {
    if (this.end !== undefined && ++this.#lateSteps > LATE_STEPS_MAX) return new Promise(() => undefined);
    this.requireTurn(name);
    const result = work();
    let isSettled = false;
    const update = (): void => {
      if (isSettled && step.isAwaited && this.end === undefined) this.#steps.delete(step);
      this.#onActivity?.();
    };
    const onSettled = (): void => {
      isSettled = true;
      update();
    };
    const step = new Step(result, { name, site, onAwait: update });
    this.#steps.add(step);
    result.then(onSettled, onSettled);
    return step;
  }

  /** @param begin  Arranges for `done` to be called from within the simulation. Only the first call counts. */
  wait<Value = void>(begin: (done: (value: Value) => void) => void): Promise<Value> {
    return new Promise((resolve, reject) => {
      if (this.end !== undefined) return;
      this.#waits.add(reject);
      begin((value) => {
        if (this.end !== undefined || !this.#waits.delete(reject)) return;
        this.#due.push(() => resolve(value));
        if (this.#isTimePassing) this.#moment.wake();
      });
      this.#onActivity?.();
    });
  }

  /** Lets a step await real work. No simulated time passes meanwhile, not even for another step. */
  async holdTime<Value>(work: () => Promise<Value>): Promise<Value> {
    this.#holds++;
    try {
      return await work();
    } finally {
      this.#holds--;
      this.#onActivity?.();
    }
  }

  waitUntil(time: Micros): Promise<void> {
    return this.wait((done) => this.#world.at(time, done));
  }

  async #call(script: () => unknown): Promise<void> {
    try {
      await script();
      this.#finish({ how: "returned" });
    } catch (error) {
      this.#finish({ how: "threw", error });
    }
  }

  #finish(end: ScriptEnd): void {
    this.end ??= end;
    this.#onActivity?.();
  }

  /** Lets the script run until it awaits a step. @returns its end, if it has ended. */
  async #giveTurn(): Promise<ScriptEnd | undefined> {
    // Otherwise the script would see what the last node did to built-in objects.
    sandbox.builtins?.enter(this);
    this.#isTimePassing = false;
    const findReplacedGlobal = watchGlobals();
    while (this.end === undefined) {
      for (const resolve of this.#due.splice(0)) resolve();
      await inTurn(() => undefined);
      if (this.#due.length > 0) continue;
      if (this.#hasEnded() || this.#awaitsStep()) break;
      await new Promise<void>((resolve) => (this.#onActivity = resolve));
      this.#onActivity = undefined;
    }
    const error = findReplacedGlobal();
    if (error !== undefined) {
      sandbox.keepsMocks = true;
      const end = { how: "aborted", error: this.openStep?.site.blame(error) ?? error } as const;
      this.interrupt(end);
      this.end = end;
    }
    return this.end;
  }

  #hasEnded(): boolean {
    return this.end !== undefined;
  }

  #awaitsStep(): boolean {
    return this.#holds === 0 && this.#waits.size > 0 && [...this.#steps].some(({ isAwaited }) => isAwaited);
  }
}
