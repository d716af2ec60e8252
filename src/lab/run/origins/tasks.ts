import { basename } from "node:path";
import { sandbox } from "../../../sim/node/patches/sandbox.ts";
import type { Task } from "../../../trace/origins.ts";
import type { TraceWriter } from "../../../trace/trace-writer.ts";
import { flow, type Guide } from "./flow.ts";
import type { ProjectCode } from "./project-code.ts";
import { enterLibrary, type Frame, type Note, type Scope } from "./scope.ts";

/** Decides which task the running code belongs to. */
export class Tasks implements Guide {
  readonly #trace: TraceWriter;
  readonly #code: ProjectCode;
  readonly #all: Task[] = [];

  constructor(trace: TraceWriter, code: ProjectCode) {
    this.#trace = trace;
    this.#code = code;
  }

  create(kind: Task["kind"], name: string, caller?: Task["caller"]): Task {
    const { time, count } = this.#trace;
    const task = { node: sandbox.node ?? "", kind, name, time, record: count - 1, ...(caller && { caller }) };
    this.#all.push(task);
    return task;
  }

  /** All requests and jobs, and the other tasks that have a step, in the order of their beginnings. */
  list(withSteps: ReadonlySet<Task | undefined>): Task[] {
    return this.#all.filter((task) => task.kind === "request" || task.kind === "job" || withSteps.has(task));
  }

  /** The origin of a call that the running code makes. In a worker loop it may begin a round. @param earlier  Used if the stack has no frame of the project. */
  noteCall(earlier = this.#findEntry()): Note {
    const frames = this.#code.readFrames();
    this.#followLoops(frames);
    return frames.length > 0 ? this.#createNote(frames) : this.#createNote(earlier, flow.scope.since);
  }

  #findEntry(): readonly Frame[] {
    const { recent, entry = [] } = flow.scope;
    return recent?.time === this.#trace.time ? recent.frames : entry;
  }

  /** A call without frames, such as a library's poll, only counts as part of a request or a job, and only before a timeout. */
  #createNote(frames: readonly Frame[], time = this.#trace.time): Note {
    const { task, isDetached = false } = flow.scope;
    const isPart = frames.length > 0 || (!isDetached && (task?.kind === "request" || task?.kind === "job"));
    return { task: isPart ? task : undefined, frames, time };
  }

  /** Query builders start their work in `then`, without the caller's frames. */
  enterThenable(): Scope {
    const frames = this.#code.readFrames();
    if (frames.length === 0) return flow.scope;
    this.#followLoops(frames);
    return enterLibrary(flow.scope, frames);
  }

  /** V8 finds the awaiting callers only once their promises are linked, and a library may make its first call before that. */
  enterContinuation(hook: (...args: never[]) => unknown): Scope {
    const { scope } = flow;
    if (scope.isInFetch === true) return scope;
    const { frames, isDirect } = this.#code.readStack(hook);
    if (isDirect) return enterLibrary(scope, undefined);
    return frames.length === 0 ? scope : { ...scope, recent: { frames, time: this.#trace.time } };
  }

  /** A timeout continues the work that set it. It begins a tick if the start set it, or if it repeats the timer of its own tick. */
  followTimer(isRepeated: boolean): Scope | (() => Scope) {
    // A library's timer may poll for as long as the process lives.
    const scope = { ...enterLibrary(flow.scope, undefined), isDetached: true };
    if (!isRepeated && hasReason(scope.task)) return scope;
    const frames = this.#code.readFrames();
    const [frame] = frames;
    const site = frame === undefined ? (scope.timer?.site ?? "") : formatLine(frame.source);
    const isInTick = scope.task?.kind === "tick" && (frame === undefined ? scope.round : site !== scope.timer?.site);
    if (!isRepeated && Boolean(isInTick)) return scope;
    const name = site === "" ? "timer" : `timer at ${site}`;
    return () => ({ task: this.create("tick", name), timer: { site, isRepeated } });
  }

  /** A round begins when a loop makes its first call again, or one from an earlier statement than the last. */
  #followLoops(frames: readonly Frame[]): void {
    const { scope, turn } = flow;
    const { round } = scope;
    if (frames[0]?.isAsync !== false || hasReason(scope.task) || scope.timer?.isRepeated === true) return;
    const places = frames.map(({ path, row, column }) => this.#code.findLoops(path)?.find(row, column));
    const depth = places.findLastIndex((one) => one !== undefined);
    const [frame, place] = [frames[depth], places[depth]];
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

/** True for a task that something outside the process has asked for. */
function hasReason(task: Task | undefined): boolean {
  return task !== undefined && task.kind !== "start" && task.kind !== "tick";
}

function formatLine({ file, line }: Frame["source"]): string {
  return `${basename(file)}:${line}`;
}
