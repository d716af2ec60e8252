import { basename } from "node:path";
import { sandbox } from "../../sim/node/patches/sandbox.ts";
import type { Task } from "../../trace/origins.ts";
import type { TraceWriter } from "../../trace/trace-writer.ts";
import { chains } from "./chains.ts";
import { flow, type Continuation, type Guide } from "./flow.ts";
import type { ProjectSources } from "./project-code.ts";
import {
  enterLibrary,
  isOwn,
  NO_STACK,
  type CodeFrame,
  type CodeStack,
  type StepNote,
  type TaskScope,
} from "./scope.ts";
import { WaitLog } from "./waits.ts";

/** Decides which task the running code belongs to. */
export class TaskRegistry implements Guide {
  readonly waits: WaitLog;
  readonly #trace: TraceWriter;
  readonly #code: ProjectSources;
  readonly #all: Task[] = [];
  readonly #hasLines: boolean;
  readonly #lastCalls = new WeakMap<Task, StepNote>();
  /** By node: the last call of its start or of a loop, for which a top-level `await` may wait. */
  readonly #topLevelCalls = new Map<string, StepNote>();
  #rejection: { readonly time: number; readonly task: Task } | undefined;

  constructor(trace: TraceWriter, code: ProjectSources, { hasLines }: { readonly hasLines: boolean }) {
    this.#hasLines = hasLines;
    this.#trace = trace;
    this.#code = code;
    this.waits = new WaitLog(trace);
  }

  create(kind: Task["kind"], name: string, caller?: Task["caller"]): Task {
    const { time, count } = this.#trace;
    const task = { node: sandbox.node ?? "", kind, name, time, record: count - 1, ...(caller && { caller }) };
    if (this.#hasLines && this.#code.isRead) this.#all.push(task);
    return task;
  }

  /** All requests and jobs, and the other tasks that have a step, in the order of their beginnings. */
  list(withSteps: ReadonlySet<Task | undefined>): Task[] {
    return this.#all.filter((task) => task.kind === "request" || task.kind === "job" || withSteps.has(task));
  }

  /** The origin of a call that the running code makes. In a worker loop it may begin a round. */
  noteCall(type: "call" | "pool" = "call"): StepNote {
    const earlier = this.#findEntry();
    const { preparing, step: prepared } = chains.cursor;
    const frames = preparing === "fetch" ? [] : this.#readFrames();
    const own = frames.filter(isOwn);
    const isPrepared = preparing !== undefined && frames.length === 0;
    const step = isPrepared ? prepared : chains.add(type, { stack: own.map(({ source }) => source) });
    if (this.#hasLines) this.#followLoops(own);
    const note = {
      ...this.#createNote(complete(frames, earlier), frames.length > 0 ? undefined : flow.scope.since),
      step,
    };
    const { task } = note;
    if (this.#hasLines && task !== undefined && note.frames.length > 0) {
      this.#lastCalls.set(task, note);
      if ((flow.scope.round?.outer.task ?? task).kind === "start") this.#topLevelCalls.set(task.node, note);
    }
    return note;
  }

  onRejection({ task }: TaskScope): void {
    this.#rejection = task && { time: this.#trace.time, task };
  }

  /** For a process that is ending of a rejected promise: the last call of that promise's task. */
  findRejectedCall(node: string): StepNote | undefined {
    const { time, task } = this.#rejection ?? {};
    const isOwnTask = time === this.#trace.time && task?.node === node && task.kind !== "start";
    return isOwnTask ? this.#lastCalls.get(task) : this.#topLevelCalls.get(node);
  }

  /**
   * As {@link noteCall}, for a printed line or a file. A package that writes those is a logger.
   *
   * @param earlier  Used if the stack has no frame of the project.
   */
  noteOwnCall(earlier = this.#findEntry()): StepNote {
    const frames = this.#readFrames().filter(isOwn);
    this.#followLoops(frames);
    if (frames.length > 0) return this.#createNote(frames);
    return this.#createNote(earlier.every(isOwn) ? earlier : earlier.filter(isOwn), flow.scope.since);
  }

  /** Within `fetch` the stack has no frame of the project, and reading it would take most of the run's time. */
  readStack(callee: (...args: never[]) => unknown): CodeStack {
    return flow.scope.isInFetch === true ? NO_STACK : this.#code.readStack(callee);
  }

  readonly #readFrames = (): readonly CodeFrame[] => this.readStack(this.#readFrames).frames;

  #findEntry(): readonly CodeFrame[] {
    const { recent, entry = [] } = flow.scope;
    return recent?.time === this.#trace.time ? recent.frames : entry;
  }

  /** A call without frames, such as a library's poll, only counts as part of a request, a job or a round, and only before a timeout. */
  #createNote(frames: readonly CodeFrame[], time = this.#trace.time): StepNote {
    const { task, round, isDetached = false } = flow.scope;
    const isPart =
      frames.some(isOwn) || (!isDetached && (task?.kind === "request" || task?.kind === "job" || round !== undefined));
    return { task: isPart ? task : undefined, frames: isPart ? frames : [], time };
  }

  /** Query builders start their work in `then`, without the caller's frames. */
  enterThenable({ frames }: CodeStack): TaskScope {
    if (frames.length === 0) return flow.scope;
    this.#followLoops(frames.filter(isOwn));
    return enterLibrary(flow.scope, complete(frames, this.#findEntry()));
  }

  /** V8 finds the awaiting callers only once their promises are linked, and a library may make its first call before that. */
  enterContinuation({ frames, direct }: CodeStack): Continuation {
    const { scope } = flow;
    if (frames.length === 0) return { scope };
    const { time } = this.#trace;
    const recent = { frames: complete(frames, this.#findEntry()), time };
    if (direct === undefined) return { scope: { ...scope, recent } };
    return {
      scope: direct.isImported
        ? { ...scope, recent, entry: scope.entry?.filter(isOwn) }
        : enterLibrary(scope, undefined),
      frames: recent.frames,
      ...(hasReason(scope.task) && { onContinue: this.waits.begin({ task: scope.task, frames, time }) }),
    };
  }

  /** A timeout continues the work that set it. It begins a tick if the start set it, or if it repeats the timer of its own tick. */
  readonly followTimer = (isRepeated: boolean): TaskScope | (() => TaskScope) => {
    // A library's timer may poll for as long as the process lives.
    const scope = { ...enterLibrary(flow.scope, undefined), isDetached: true };
    if (!isRepeated && hasReason(scope.task)) return scope;
    // Most timers are time limits, which never fire.
    const readStack = scope.isInFetch === true ? undefined : this.#code.deferStack(this.followTimer);
    return () => this.#enterTimer(scope, readStack?.().frames.find(isOwn), isRepeated);
  };

  #enterTimer(scope: TaskScope, frame: CodeFrame | undefined, isRepeated: boolean): TaskScope {
    const site = frame === undefined ? (scope.timer?.site ?? "") : formatLine(frame.source);
    const isInTick = scope.task?.kind === "tick" && (frame === undefined ? scope.round : site !== scope.timer?.site);
    if (!isRepeated && Boolean(isInTick)) return scope;
    const name = site === "" ? "timer" : `timer at ${site}`;
    return { task: this.create("tick", name), timer: { site, isRepeated } };
  }

  /** A round begins when a loop makes its first call again, or one from an earlier statement than the last. */
  #followLoops(frames: readonly CodeFrame[]): void {
    const { scope, turn } = flow;
    const { round } = scope;
    if (frames[0]?.isAsync !== false || hasReason(scope.task) || scope.timer?.isRepeated === true) return;
    const places = frames.map(({ path, row, column }) => this.#code.findLoops(path)?.find(row, column));
    const depth = places.findLastIndex((one) => one !== undefined);
    const frame = frames[depth];
    const place = places[depth];
    if (frame === undefined || place === undefined) {
      // The code that has started a loop goes on.
      if (round?.turn === turn) flow.scope = round.outer;
      return;
    }
    const loop = `${frame.path}:${place.loop}`;
    const head = frames.slice(0, depth + 1).reduce((text, { row, column }) => `${text} ${row}:${column}`, "");
    const { position } = place;
    if (round?.loop === loop) {
      // Calls of one turn belong together, unless several workers are being started.
      const isRepeated = head === round.head && (turn !== round.turn || frames[depth + 1]?.isAsync === false);
      if (!isRepeated && position >= round.position) {
        round.position = position;
        return;
      }
    }
    const { file, line } = frame.source;
    const isMapped = line !== frame.row || basename(file) !== basename(frame.path);
    flow.scope = {
      task: this.create("tick", `loop at ${formatLine({ file, line: isMapped ? line : place.row })}`),
      round: {
        loop,
        head,
        turn,
        position,
        outer: round?.outer ?? scope,
        previous: round,
        depth: (round?.depth ?? -1) + 1,
      },
    };
  }
}

/** Adds the frames at which the project entered a library, if the stack no longer has them. */
function complete(frames: readonly CodeFrame[], earlier: readonly CodeFrame[]): readonly CodeFrame[] {
  if (frames.length === 0) return earlier;
  const own = frames.find(isOwn);
  const callers = earlier.filter(isOwn);
  // Within a thenable, V8 shows the line that awaits it, but none of the synchronous callers of that line.
  const isAwaiting = own?.isAsync === true && own.path === callers[0]?.path && own.row === callers[0].row;
  if (isAwaiting) return [...frames.slice(0, frames.indexOf(own)), ...callers];
  return own === undefined ? [...frames, ...callers] : frames;
}

/** True for a task that something outside the process has asked for. */
function hasReason(task: Task | undefined): boolean {
  return task !== undefined && task.kind !== "start" && task.kind !== "tick";
}

function formatLine({ file, line }: CodeFrame["source"]): string {
  return `${basename(file)}:${line}`;
}
