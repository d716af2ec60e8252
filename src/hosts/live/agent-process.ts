// The run's side of one real Node.js process: it sends the requests, and turns the events of the journal into records.
import { constants } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { LineListener } from "../../sim/node/loader/observe.ts";
import { FailStopError, ProcessExit } from "../../ports/errors.ts";
import type { NodeEnv } from "../../ports/node.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import type { Command, LiveProcess, Stream } from "./boot.ts";
import { SIGNAL_EXIT_BASE } from "./command-program.ts";
import { createLiveError } from "./hub.ts";
import type { LiveMachine } from "./machine.ts";
import { OutputRecorder } from "./output.ts";
import {
  encode,
  type AgentEvent,
  type AgentRequest,
  type ErrorFacts,
  type ProgramStart,
  type Task,
} from "./protocol.ts";

const PREPARE_POLL_MS = 20;
/** Time in which Node.js must have started, even on a busy machine. */
const PREPARE_MS_MAX = 120_000;

export interface AgentLaunch {
  readonly command: Command;
  readonly task: Task;
}

interface Started {
  readonly env: NodeEnv;
  readonly output: OutputRecorder;
  readonly at: Micros;
}

/** It loads Node.js at once, and runs nothing of its task before {@link start}. */
export class AgentProcess {
  readonly #machine: LiveMachine;
  readonly #task: Task;
  readonly #process: LiveProcess;
  readonly #calls = new Map<number, { resolve(value: unknown): void; reject(error: ErrorFacts): void }>();
  /** The records of open operations, by the numbers that the process gave them. */
  readonly #operations = new Map<number, number>();
  #callCount = 0;
  /** Absent before its start and after its end. */
  #started: Started | undefined;
  /** What it printed before its start, as a module of NODE_OPTIONS may. */
  readonly #earlyOutput: { readonly stream: Stream; readonly bytes: Buffer }[] = [];
  #isPrepared = false;
  #isTerminating = false;
  #hasExited = false;
  #uncaught: Extract<AgentEvent, { type: "uncaught" }> | undefined;
  /** The message or timer that the process is handling. */
  #cause: RecordId = -1;

  constructor(machine: LiveMachine, { command, task }: AgentLaunch) {
    this.#machine = machine;
    this.#task = task;
    const number = machine.run.journal.add({
      onPrepared: () => (this.#isPrepared = true),
      onEvent: (event) => this.#started && this.#record(event, this.#started),
    });
    this.#process = machine.boot.spawn(command, {
      onOutput: (stream, bytes) => this.#print(stream, bytes),
      onExit: (code) => this.#exit(code),
    });
    this.send({ type: "prepare", number, task });
  }

  /** For the time before the run. @throws {ScenarioError} if the process cannot start. */
  async waitUntilPrepared(): Promise<void> {
    for (let waitedMs = 0; !this.#isPrepared; waitedMs += PREPARE_POLL_MS) {
      if (this.#hasExited || waitedMs > PREPARE_MS_MAX) throw this.#createStartError();
      await sleep(PREPARE_POLL_MS);
      this.#machine.run.journal.read();
    }
  }

  start(env: NodeEnv, node: ProgramStart, onLine: LineListener | undefined): void {
    const machine = this.#machine;
    this.#started = { env, output: new OutputRecorder(env, onLine), at: machine.run.world.kernel.now };
    machine.begin(env);
    for (const { stream, bytes } of this.#earlyOutput.splice(0)) this.#print(stream, bytes);
    machine.onClock = () => this.#sendClock();
    this.#sendClock();
    this.send({ type: "start", node });
    if (this.#task.type === "file") machine.watchListening(env);
  }

  send(request: AgentRequest): void {
    this.#process.write(encode(request));
  }

  /** Calls a function of its task. The promise settles as code of the node. */
  call(name: string, parameters: readonly unknown[]): Promise<unknown> {
    const call = ++this.#callCount;
    this.send({ type: "call", call, name, parameters });
    return new Promise((resolve, reject) => this.#calls.set(call, { resolve, reject }));
  }

  terminate(): boolean {
    this.#isTerminating = true;
    this.#process.signal(constants.signals.SIGTERM);
    return true;
  }

  /** Call it when the node's process has ended in the run. @returns true if a fault has ended it. */
  end(): boolean {
    this.#started = undefined;
    this.#machine.onClock = undefined;
    this.#machine.end({ isImposed: !this.#hasExited });
    return !this.#hasExited || this.#isTerminating;
  }

  #createStartError(): Error {
    const output =
      Buffer.concat(this.#earlyOutput.map(({ bytes }) => bytes))
        .toString()
        .trim() || "It printed nothing.";
    return createLiveError(`Node.js did not start on ${this.#machine.plan.id}. ${output}`);
  }

  #sendClock(): void {
    const { clock } = this.#machine.node;
    const { now } = this.#machine.run.world.kernel;
    const setting = {
      errorUs: clock.errorUs(now),
      ppm: clock.ppm,
      smearPpm: clock.smearPpm(now),
      isFrozen: clock.isFrozen,
    };
    this.send({ type: "clock", setting });
  }

  #print(stream: Stream, bytes: Buffer): void {
    const started = this.#started;
    if (started === undefined) this.#earlyOutput.push({ stream, bytes });
    else this.#machine.enter(started.env, () => started.output.add(stream, bytes));
  }

  #exit(code: number): void {
    const started = this.#started;
    this.#hasExited = true;
    if (started === undefined) return this.#machine.run.fail(this.#createStartError());
    this.#machine.enter(started.env, () => {
      started.output.flush();
      if (this.#uncaught !== undefined) return this.#throw(this.#uncaught);
      throw new ProcessExit(this.#isTerminating && code === SIGNAL_EXIT_BASE + constants.signals.SIGTERM ? 0 : code);
    });
  }

  #throw({ error: facts, isRejection }: Extract<AgentEvent, { type: "uncaught" }>): void {
    const { name = "Error", message = "", stack, code } = facts;
    const error =
      code === "FAIL_STOP" ? new FailStopError(message) : Object.assign(new Error(message), { name, stack, code });
    this.#machine.node.onError(error, isRejection);
  }

  #record(event: AgentEvent, started: Started): void {
    const { observer } = started.env;
    const { node, run } = this.#machine;
    run.world.trace.cause = this.#cause;
    switch (event.type) {
      case "state":
        return observer.state(event.key, event.value, event.fields);
      case "point":
        return observer.point(event.name, event.fields);
      case "invoke":
        return void this.#operations.set(event.operation, observer.invoke(event.call));
      case "complete":
        observer.complete(this.#operations.get(event.operation) as number, event.outcome, event.value);
        return void this.#operations.delete(event.operation);
      case "sent":
      case "delivered":
        return this.#recordMessage(event);
      case "timer":
        run.world.trace.cause = -1;
        return void (this.#cause = run.world.trace.timer(node.id, event.name));
      case "clock-read":
        return node.clock.onRead?.();
      case "stalled":
        return this.#noteStall(event.delayUs, started);
      case "returned":
      case "threw":
        return node.wake(() => this.#settle(event), -1);
      case "uncaught":
        // The process of a client goes on, and its driver decides.
        if (this.#task.type === "client") node.wake(() => this.#throw(event), -1);
        else this.#uncaught = event;
        return;
      case "prepared":
        return;
    }
  }

  /** A message travels on a real connection, whose frames have their own records. */
  #recordMessage(event: Extract<AgentEvent, { type: "sent" | "delivered" }>): void {
    const { node, run } = this.#machine;
    const { trace, network } = run.world;
    const { messages } = run.journal;
    if (event.type === "sent") {
      const { key, to, message } = event;
      network.onSend?.(node.id, to, message);
      if (this.#started !== undefined) messages.set(key, { record: trace.sent(node.id, to, message), message });
      return;
    }
    const sent = messages.get(event.key);
    messages.delete(event.key);
    trace.cause = sent?.record ?? -1;
    this.#cause = sent === undefined ? -1 : trace.delivered(node.id, event.from, sent.record, sent.message);
  }

  /** Time before its start and in a pause is no lag of the machine. */
  #noteStall(delayUs: Micros, started: Started): void {
    const { resumedAt, run, node } = this.#machine;
    const { now } = run.world.kernel;
    if (node.state === "up") run.pacer.noteDelay(now, Math.min(delayUs, now - Math.max(started.at, resumedAt)));
  }

  #settle(event: Extract<AgentEvent, { type: "returned" | "threw" }>): void {
    const call = this.#calls.get(event.call);
    this.#calls.delete(event.call);
    if (event.type === "returned") call?.resolve(event.value);
    else call?.reject(event.error);
  }
}
