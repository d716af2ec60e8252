import { COMPONENT_KEY } from "../../ports/assertion-values.ts";
import { exclusive } from "../assertions/assertions.ts";
import type { NodeEnv } from "../../ports/node.ts";
import type { Observer } from "../../ports/observer.ts";
import type { Timer } from "../../ports/timers.ts";
import type { Fields } from "../../ports/transport.ts";
import type { Granter } from "./granter.ts";
import { type HeldLock, type LockLoss, LockLostError, type ReleaseOutcome } from "./lock-port.ts";
import { checkOnRead } from "./signals.ts";

/** Safe duration of a grant of `ttlMs`, from the start of its request: less 1 %, rounded up, and 2 ms. */
export function validityMs(ttlMs: number): number {
  return ttlMs - Math.ceil(ttlMs / 100) - 2;
}

export interface GrantedLockOptions extends Pick<NodeEnv, "clock" | "timers"> {
  readonly granter: Granter;
  readonly states: LockStates;
  readonly key: string;
  readonly token: string;
  readonly fencing: bigint;
  readonly ttlMs: number;
  /** Local deadline of the grant, ms of the monotonic clock. */
  readonly untilMs: number;
  readonly autoExtend: boolean;
}

/**
 * A grant and its time.
 *
 * It is held until the local deadline, and each extension moves the deadline from the moment at which *that one was sent*. Errors
 * change nothing: it goes on asking, and the deadline stands. The answer "not yours" ends it for good, and so does a deadline that has
 * passed: an extension answered after it revives nothing.
 */
export class GrantedLock implements HeldLock {
  readonly key: string;
  readonly token: string;
  readonly fencing: bigint;
  readonly #options: GrantedLockOptions;
  readonly #abort = new AbortController();
  readonly #deadline: Timer;
  readonly #renewal: Timer;
  /** Names this grant, also if its token is used again. Once it has said that it is over, it is never held again. */
  readonly #assertionKey: string;
  #untilMs: number;
  #isOver = false;
  #releasing: Promise<ReleaseOutcome> | undefined;

  constructor(options: GrantedLockOptions) {
    this.#options = options;
    this.key = options.key;
    this.token = options.token;
    this.fencing = options.fencing;
    this.#untilMs = options.untilMs;
    const grant = `${options.key}/${options.token}/${options.fencing}/${options.untilMs}`;
    this.#assertionKey = `${COMPONENT_KEY} lock: the grant ${grant} on {node}`;
    checkOnRead(this.#abort.signal, () => this.isHeld());
    this.#deadline = options.timers.create("lock deadline", () => {
      // Late after a pause, and void when an extension has moved the deadline since.
      if (this.isHeld()) this.#deadline.arm(this.leftMs());
    });
    this.#renewal = options.timers.create("lock extension", () => {
      if (!this.isHeld()) return;
      this.#renewal.arm(this.#renewalMs);
      void this.extend();
    });
    this.#deadline.arm(Math.max(0, this.#untilMs - options.clock.monotonic()));
    if (options.autoExtend) this.#renewal.arm(this.#renewalMs);
    options.states.hold(this, { untilMs: this.#untilMs, ttlMs: options.ttlMs });
  }

  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  isHeld(): boolean {
    if (!this.#isOver && this.#options.clock.monotonic() >= this.#untilMs) this.#lose("expired");
    exclusive(this.#assertionKey, this.#isOver ? "over" : "held");
    return !this.#isOver;
  }

  leftMs(): number {
    return this.isHeld() ? this.#untilMs - this.#options.clock.monotonic() : 0;
  }

  async extend(): Promise<boolean> {
    if (!this.isHeld()) return false;
    const { granter, clock, ttlMs, states } = this.#options;
    const sentAtMs = clock.monotonic();
    let isOurs: boolean;
    try {
      isOurs = await granter.extend(this.key, this.token, ttlMs, this.fencing);
    } catch (error) {
      if (error instanceof LockLostError && this.isHeld()) this.#lose(error.loss, error);
      if (!this.isHeld()) return false;
      if (this.#options.autoExtend) this.#renewal.arm(Math.ceil(ttlMs / 10));
      return true;
    }
    if (!this.isHeld()) return false;
    if (!isOurs) {
      this.#lose("taken");
      return false;
    }
    // Two extensions may be under way, and the later one may be answered first.
    const untilMs = sentAtMs + validityMs(ttlMs);
    if (untilMs > this.#untilMs) {
      this.#untilMs = untilMs;
      this.#deadline.arm(Math.max(0, untilMs - clock.monotonic()));
    }
    if (!this.isHeld()) return false;
    states.hold(this, { untilMs: this.#untilMs, ttlMs });
    return true;
  }

  release(): Promise<ReleaseOutcome> {
    return (this.#releasing ??= this.#release());
  }

  offer(): string | undefined {
    if (!this.isHeld()) return undefined;
    this.#end();
    this.#options.states.free(this, "offered");
    return this.token;
  }

  async #release(): Promise<ReleaseOutcome> {
    const wasHeld = this.isHeld();
    if (wasHeld) {
      this.#end();
      this.#options.states.free(this, "released");
    }
    try {
      return (await this.#options.granter.release(this.key, this.token)) ? "released" : "lost";
    } catch {
      // Compare-and-delete is harmless whether or not it took effect; the grant ends with its time.
      return "unknown";
    }
  }

  get #renewalMs(): number {
    return Math.floor(this.#options.ttlMs / 3);
  }

  #lose(loss: LockLoss, error = new LockLostError(this.key, this.token, loss)): void {
    this.#end();
    this.#options.states.free(this, loss);
    this.#abort.abort(error);
  }

  #end(): void {
    this.#isOver = true;
    this.#deadline.cancel();
    this.#renewal.cancel();
  }
}

/** Why a lock is not held any more, as the timeline shows it. */
type FreeReason = "released" | "expired" | "taken" | "offered" | "not granted";

interface Key {
  held: HeldLock | undefined;
  waiting: number;
}

/**
 * Records the state of each lock on this node: `lock>KEY` = `held` (`token`, `fencing` as decimal text, `ttlMs`, `leftMs`,
 * `untilMs` of the monotonic clock; recorded again at each extension), `waiting` or `free` (`reason`).
 */
export class LockStates {
  readonly #observer: Observer;
  readonly #identity: Fields;
  readonly #keys = new Map<string, Key>();

  /** @param identity  Fields that tell this client from the others of its process. */
  constructor(observer: Observer, identity: Fields = {}) {
    this.#observer = observer;
    this.#identity = identity;
  }

  hold(lock: HeldLock, { untilMs, ttlMs }: { readonly untilMs: number; readonly ttlMs: number }): void {
    this.#of(lock.key).held = lock;
    const { token, fencing } = lock;
    const fields = { token, fencing: fencing.toString(), leftMs: lock.leftMs(), untilMs, ttlMs, ...this.#identity };
    this.#observer.state(`lock>${lock.key}`, "held", fields);
  }

  free(lock: HeldLock, reason: FreeReason): void {
    const key = this.#of(lock.key);
    if (key.held !== lock) return;
    key.held = undefined;
    this.#show(lock.key, key, reason);
  }

  /** One more (`1`) or one fewer (`-1`) caller waits. */
  wait(name: string, by: 1 | -1): void {
    const key = this.#of(name);
    key.waiting += by;
    if (key.held === undefined) this.#show(name, key, "not granted");
  }

  #show(name: string, key: Key, reason: FreeReason): void {
    if (key.waiting > 0) this.#observer.state(`lock>${name}`, "waiting", this.#identity);
    else {
      this.#keys.delete(name);
      this.#observer.state(`lock>${name}`, "free", { reason, ...this.#identity });
    }
  }

  #of(name: string): Key {
    let key = this.#keys.get(name);
    if (key === undefined) this.#keys.set(name, (key = { held: undefined, waiting: 0 }));
    return key;
  }
}
