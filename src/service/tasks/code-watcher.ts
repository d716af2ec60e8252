import { Socket as DatagramSocket } from "node:dgram";
import { Socket } from "node:net";
import { Duplex } from "node:stream";
import type { AnyFunction, Driver, Tracer } from "../../sim/drivers.ts";
import type { Callback } from "../../sim/node/api/async-contexts.ts";
import type { Deferral, ProcessWatcher } from "../../sim/node/api/process-watcher.ts";
import { ProcessShims } from "../../sim/node/api/shims.ts";
import { outsideNodes, sandbox } from "../../sim/node/patches/sandbox.ts";
import type { Connection } from "../../sim/tcp/connection.ts";
import { truncate, type Decoder } from "../../trace/decoder.ts";
import type { Micros } from "../../trace/record.ts";
import { FOLLOWED_RECORDS_MAX } from "../../trace/tasks/steps.ts";
import type { TraceWriter } from "../../trace/trace-writer.ts";
import { BLUEBIRD } from "./bluebird.ts";
import { chains } from "./chains.ts";
import { flow } from "./flow.ts";
import { followHttp } from "./http-origins.ts";
import { LIMITERS } from "./limiters.ts";
import { followConnects, MessageNotes, sendFromHere } from "./message-notes.ts";
import { ProjectSources } from "./project-code.ts";
import { enterLibrary, UNKNOWN, type StepNote, type TaskScope } from "./scope.ts";
import { SocketNotes } from "./socket-notes.ts";
import { TaskStepLog } from "./step-log.ts";
import { TaskRegistry } from "./tasks.ts";

interface UnheardError {
  readonly node: string;
  readonly time: Micros;
  /** Of the emitter, such as `pool`. */
  readonly name: string;
  readonly creation: StepNote | undefined;
}

export interface WatcherOptions {
  readonly decoders: readonly Decoder[];
  readonly drivers: readonly Driver[];
  /** Whether to find the request and the lines behind everything. That reads a stack at each `await`, and not only at each call. */
  readonly hasLines: boolean;
  /** Whether to collect the steps of tasks. */
  readonly hasSteps: boolean;
  /** True if the run itself matters more than its tasks. The watcher then gives up where it would cost too much time or memory. */
  readonly mayGiveUp: boolean;
  /** Called when {@link CodeWatcher.isExposed} is set. */
  readonly onExposed?: (() => void) | undefined;
}

/** Calls of the hooks in one event. That many take a few seconds, which count against the event's limit on CPU time. */
const HOOK_CALLS_MAX = 500_000;

/** Follows the hosted programs of one run, and knows the origin of what they do now. */
export class CodeWatcher implements ProcessWatcher {
  readonly code: ProjectSources;
  readonly tasks: TaskRegistry;
  readonly sockets: SocketNotes;
  readonly messages: MessageNotes;
  readonly steps: TaskStepLog | undefined;
  readonly hasLines: boolean;
  /** Called when a job of the thread pool goes on, with its origin. */
  onJob: (note: StepNote) => void = () => undefined;
  onClockRead: ProcessWatcher["onClockRead"] = () => undefined;
  /** The `error` events that had no listener. */
  readonly unheardErrors: UnheardError[] = [];
  /** True if a program may have printed or sent our frames, so that its digest may differ from that of a plain run. */
  isExposed = false;
  readonly #mayGiveUp: boolean;
  readonly #onExposed: WatcherOptions["onExposed"];
  #hookCalls = 0;
  readonly #trace: TraceWriter;
  readonly #drivers: readonly Driver[];
  readonly #tracer: Tracer;

  constructor(trace: TraceWriter, { decoders, drivers, hasLines, hasSteps, mayGiveUp, onExposed }: WatcherOptions) {
    this.#trace = trace;
    this.#mayGiveUp = mayGiveUp;
    this.#onExposed = onExposed;
    this.hasLines = hasLines;
    this.steps = hasSteps ? new TaskStepLog(trace) : undefined;
    this.code = new ProjectSources(drivers.flatMap(({ libraries }) => libraries ?? []));
    this.tasks = new TaskRegistry(trace, this.code, { hasLines });
    this.sockets = new SocketNotes(decoders);
    this.messages = new MessageNotes(this.code);
    this.#drivers = [...drivers, BLUEBIRD, ...LIMITERS];
    this.#tracer = {
      ...createTracer(this.tasks, this.sockets),
      noteUnheardError: (name, creation) => {
        this.unheardErrors.push({
          node: sandbox.node ?? "",
          time: trace.time,
          name,
          creation: creation as StepNote | undefined,
        });
      },
    };
  }

  get isFollowing(): boolean {
    return this.code.isRead;
  }

  /** The wrappers stay in the programs, but note nothing more. */
  stop(): void {
    this.code.isRead = false;
  }

  onHookCall(): void {
    if (this.#mayGiveUp && (++this.#hookCalls > HOOK_CALLS_MAX || this.#trace.count > FOLLOWED_RECORDS_MAX))
      this.stop();
  }

  onRawStack(): void {
    this.isExposed = true;
    this.#onExposed?.();
  }

  onStart(shims: ProcessShims): void {
    if (this.hasLines) sandbox.applyOnce(flow.install);
    if (this.steps !== undefined) sandbox.applyOnce(chains.install);
    sandbox.applyOnce(flow.followTicks);
    sandbox.applyOnce(patchSocketWrites);
    if (this.hasLines) sandbox.applyOnce(patchDatagramSends);
    flow.findGuide = findRunningTasks;
    chains.findLog = findRunningSteps;
    outsideNodes(() => this.code.packages.addEntry(shims.process.programFolder ?? ""));
    this.sockets.onStart(sandbox.node ?? "");
    followHttp(shims, this.tasks, this.sockets);
    if (this.hasLines) followConnects(shims, this.code);
    shims.process.afterEvent.push(() => {
      flow.scope = UNKNOWN;
      flow.turn++;
      this.#hookCalls = 0;
      chains.leave();
      this.sockets.afterEvent();
    });
    flow.scope = { task: this.tasks.create("start", "start") };
    chains.cursor = chains.begin("start");
  }

  onFile(path: string, code?: string): void {
    this.code.add(path, code);
  }

  onExports(path: string, readExports: () => unknown): void {
    const name = path.replaceAll("\\", "/");
    for (const { file, adapt } of this.#drivers) if (file.test(name)) adapt(readExports(), this.#tracer);
  }

  onConnect(socket: Socket, connection: Connection): void {
    if (this.isFollowing) this.sockets.onConnect(sandbox.node ?? "", socket, connection);
  }

  onWrite(socket: Socket, connection: Connection): void {
    if (!this.isFollowing) return;
    this.sockets.onConnectionWrite(sandbox.node ?? "", socket, connection);
    if (this.hasLines) this.messages.onWrite(sandbox.node ?? "", connection);
  }

  followRequest(socket: Socket, line: string): (work: () => void) => void {
    const note = this.tasks.noteCall();
    this.sockets.assign(socket, note);
    this.sockets.plan(socket, { data: `${line} HTTP/1.1\r\n\r\n`, note });
    const scope = { ...flow.scope, since: undefined };
    const { cursor } = chains;
    return (work) => flow.resume(scope, cursor, work);
  }

  follow(callback: Callback, deferral: Deferral): Callback {
    if (!this.isFollowing) return callback;
    const stepType = deferral === "interval" ? "tick" : undefined;
    if (deferral === "wait" || !this.hasLines) return flow.bind(callback, flow.scope, stepType);
    if (deferral !== "job") return flow.bind(callback, this.tasks.followTimer(deferral === "interval"), stepType);
    const note = this.noteFileCall();
    const { job } = flow.scope;
    const scope = { ...flow.scope, job: { frames: note.frames, isFirst: note.frames !== job?.frames } };
    return flow.bind(callback, () => {
      this.onJob(note);
      return scope;
    });
  }

  followHeldEvent(): (record: () => void) => void {
    const step = chains.add("held");
    return (step && this.steps?.hold(step)) ?? ((record) => record());
  }

  followOutput(text: string, record: () => void): () => void {
    if (!this.hasLines) return record;
    const { job } = flow.scope;
    const { task, frames } = this.noteFileCall();
    // A logger that writes through the thread pool collects the lines of other tasks while it waits.
    const isMixed = frames === job?.frames && (!job.isFirst || text.trimEnd().includes("\n"));
    const scope: TaskScope = isMixed ? UNKNOWN : { task, entry: frames };
    return () => flow.enterScope(scope, record);
  }

  /** The origin of the running file operation, whose system calls may be jobs of the thread pool. */
  noteFileCall(): StepNote {
    const { job } = flow.scope;
    return this.tasks.noteOwnCall(job?.frames);
  }
}

function createTracer(tasks: TaskRegistry, sockets: SocketNotes): Omit<Tracer, "noteUnheardError"> {
  const bindWith = <T>(callback: T, bind: (callback: AnyFunction) => AnyFunction): T =>
    typeof callback === "function" ? (bind(callback as AnyFunction) as T) : callback;
  return {
    mark: () => tasks.noteCall(),
    sendAs: (mark, work) => {
      const before = sockets.sender;
      sockets.sender = mark as StepNote;
      try {
        return work();
      } finally {
        sockets.sender = before;
      }
    },
    announce: (mark, bytes) => sockets.announce(mark as StepNote | undefined, bytes),
    expect: (mark, channel, isCall) =>
      findRunningWatcher()?.sockets.expect({ node: sandbox.node ?? "", note: mark as StepNote, channel, isCall }),
    assign: (socket, mark) => sockets.assign(socket, mark as StepNote),
    lease: (pool, size) => tasks.waits.lease(tasks.noteCall("pool"), pool, size),
    bind: (callback) => bindWith(callback, (own) => flow.bind(own, { ...flow.scope, since: undefined }, "answer")),
    defer: (callback) =>
      bindWith(callback, (own) => {
        const { frames, time } = tasks.noteCall();
        const scope = enterLibrary(flow.scope, frames, time);
        return chains.enter({ ...chains.cursor, preparing: "driver" }, () => flow.bind(own, scope));
      }),
    begin: (kind, name, work) => flow.resume({ task: tasks.create(kind, truncate(name)) }, chains.begin("tick"), work),
  };
}

/** Other runs may share the thread. */
function findRunningWatcher(): CodeWatcher | undefined {
  const { node, shims } = sandbox;
  const watcher = node !== undefined && shims instanceof ProcessShims ? shims.process.contexts.watcher : undefined;
  if (!(watcher instanceof CodeWatcher)) return undefined;
  watcher.onHookCall();
  return watcher.isFollowing ? watcher : undefined;
}

function findRunningTasks(): TaskRegistry | undefined {
  const watcher = findRunningWatcher();
  return watcher?.hasLines === true ? watcher.tasks : undefined;
}

function findRunningSteps(): TaskStepLog | undefined {
  return findRunningWatcher()?.steps;
}

/** Sees each write before the socket buffers it. @returns the undo function. */
function patchSocketWrites(): () => void {
  const undos = ["write", "end"].map((key) => {
    const before = Reflect.getOwnPropertyDescriptor(Socket.prototype, key);
    function write(this: Socket, ...args: unknown[]): unknown {
      const watcher = findRunningWatcher();
      // A library without an adapter may be writing the queued call of another task.
      watcher?.sockets.onProgramWrite(this, args, () =>
        watcher.code.readStack(write).direct?.isImported === false ? watcher.tasks.noteCall() : undefined,
      );
      return Reflect.apply((before?.value ?? Reflect.get(Duplex.prototype, key)) as AnyFunction, this, args);
    }
    Reflect.defineProperty(Socket.prototype, key, { value: write, writable: true, configurable: true });
    return () =>
      before ? Reflect.defineProperty(Socket.prototype, key, before) : Reflect.deleteProperty(Socket.prototype, key);
  });
  return () => {
    for (const undo of undos) undo();
  };
}

/** @returns the undo function. */
function patchDatagramSends(): () => void {
  const before = Reflect.get(DatagramSocket.prototype, "send") as AnyFunction;
  function send(this: DatagramSocket, ...args: unknown[]): unknown {
    const watcher = findRunningWatcher();
    const call = (): unknown => Reflect.apply(before, this, args);
    return watcher === undefined ? call() : sendFromHere(watcher.code, call);
  }
  Reflect.set(DatagramSocket.prototype, "send", send);
  return () => Reflect.set(DatagramSocket.prototype, "send", before);
}
