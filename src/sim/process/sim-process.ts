import { isErrorOfAnyRealm } from "../node/patches/main-realm.ts";
import { FailStopError, ProcessExit } from "../../ports/errors.ts";
import type { NodeId, RunningProgram } from "../../ports/node.ts";
import type { Message } from "../../ports/transport.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import type { ExecutionContext } from "../kernel/kernel.ts";
import { EscapeError } from "../node/patches/calls.ts";
import type { Cpu } from "./cpu.ts";
import type { Incarnation } from "./incarnation.ts";
import { defer, type NodeWorld, type ProgramError } from "./node-world.ts";
import { releaseFrames, sandbox } from "../node/patches/sandbox.ts";

export type EndReason = "crash" | "kill" | "stop" | "uncaught" | "fail-stop" | "exit" | "watchdog";

/** Recorded reason of an end: the error, or the process's exit code. */
export interface EndFields {
  readonly error?: string;
  readonly code?: number;
  readonly signal?: "SIGTERM" | "SIGKILL";
  /** True for the exit of a server. */
  readonly listened?: boolean;
}

export interface SimProcessOptions {
  readonly world: NodeWorld;
  readonly node: Cpu & ExecutionContext & { readonly id: NodeId; inTurn(effect: () => void): void };
  readonly incarnation: Incarnation;
  /** Ends the process. @returns the record of its end. */
  readonly end: (reason: EndReason, fields?: EndFields) => RecordId;
}

/** Call it while the node runs, since only then are its paths known. */
export function readThrown(error: unknown): Pick<ProgramError, "error" | "text"> {
  const whole = isErrorOfAnyRealm(error) ? `${error.name}: ${error.message}` : String(error);
  const text = sandbox.shims?.shortenPaths?.(whole) ?? whole;
  return { error: isErrorOfAnyRealm(error) ? error : new Error(whole), text };
}

/** An uncaught error that a listener of the process has taken. */
export function recordHandledError(
  world: NodeWorld,
  node: NodeId,
  { error, text, isRejection }: Pick<ProgramError, "error" | "text" | "isRejection">,
): void {
  const { trace } = world.kernel;
  const thrown = { node, error, text, isRejection, record: trace.cause, isHandled: true } as const;
  keepError(world, thrown, () => trace.pointAt(0, trace.name(node), "uncaught.handled", { error: text }));
}

/** Rules ask for the stack of an error as they read its record, so the error is listed first. */
function keepError(
  { errors, kernel }: NodeWorld,
  thrown: Omit<ProgramError, "time" | "ended">,
  writeRecord: () => RecordId,
): void {
  const kept = { ...thrown, time: kernel.now, ended: -1 };
  releaseFrames(kept.error);
  errors.push(kept);
  kept.ended = writeRecord();
}

/** The program of one incarnation. It receives signals and admin commands, and its uncaught errors end the process. */
export class SimProcess {
  /** Absent until the program's `start` has returned, and after its end. */
  running: RunningProgram | undefined;
  hasListened = false;
  /** Callers of {@link SimProcess.terminate} that wait for the end. */
  readonly terminators: ((isKilled: boolean) => void)[] = [];
  readonly #options: SimProcessOptions;

  constructor(options: SimProcessOptions) {
    this.#options = options;
  }

  /** Calls the program's `stop`, then ends the process. */
  stop(): void {
    const { world, node, incarnation } = this.#options;
    defer(world, (cause) => {
      if (!incarnation.isOpen || node.state !== "up") return;
      world.kernel.enter(node, cause, () => this.running?.stop?.());
      // A separate event lets the microtasks of `stop` drain first.
      this.#stopLater({});
    });
  }

  /** Sends SIGTERM, and SIGKILL after `grace`. */
  terminate(grace: Micros, onEnded: (isKilled: boolean) => void): void {
    this.terminators.push(onEnded);
    this.#send(() => {
      const { running } = this;
      if (running?.terminate === undefined) {
        running?.stop?.();
        this.#stopLater({ code: 0 });
      } else if (!running.terminate()) this.#stopNow({ signal: "SIGTERM" });
    });
    this.#stopLater({ signal: "SIGKILL" }, grace);
  }

  /** @returns true if the program accepts commands. */
  control(command: Message): boolean {
    if (this.running?.control === undefined) return false;
    this.#send(() => this.running?.control?.(command));
    return true;
  }

  onError(error: unknown, isRejection: boolean): void {
    // The kernel already fails the run for a non-deterministic call, even if the program catches the error.
    if (error instanceof EscapeError || this.#hasEnded()) return;
    const { world, node, end } = this.#options;
    // Not `instanceof`: for a program with its own copy of the components, this is an uncaught exception like any other.
    if (Object.prototype.isPrototypeOf.call(FailStopError.prototype, error as object))
      return this.#endInTurn(() => end("fail-stop", { error: (error as FailStopError).message }));
    if (error instanceof ProcessExit) {
      const fields = { code: error.exitCode, ...(this.hasListened && { listened: true }) };
      return this.#endInTurn(() => end("exit", fields));
    }
    try {
      if (this.running?.caught?.(error, isRejection) === true || this.#hasEnded()) return;
    } catch (thrown) {
      // The program's own handler threw or exited. It gets no second call.
      this.running = undefined;
      return this.onError(thrown, false);
    }
    const thrown = { ...readThrown(error), node: node.id, isRejection, record: world.kernel.trace.cause };
    this.#endInTurn(() => keepError(world, thrown, () => end("uncaught", { error: thrown.text })));
  }

  /** Runs program code in a separate event; late if the process is paused. */
  #send(work: () => void): void {
    const { world, node, incarnation } = this.#options;
    defer(world, (cause) => {
      if (incarnation.isOpen) node.take({ run: () => world.kernel.enter(node, cause, work) });
    });
  }

  #stopNow(fields: EndFields): void {
    if (this.#options.incarnation.isOpen) this.#options.end("stop", fields);
  }

  #stopLater(fields: EndFields, delay: Micros = 0): void {
    defer(this.#options.world, () => this.#stopNow(fields), delay);
  }

  /** Ends the process by its own doing, after the effects of its earlier code. */
  #endInTurn(end: () => void): void {
    this.#options.incarnation.isEnding = true;
    this.#options.node.inTurn(end);
  }

  #hasEnded(): boolean {
    const { node, incarnation } = this.#options;
    return node.state === "down" || incarnation.isEnding;
  }
}
