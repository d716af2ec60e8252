// The steps of the tasks of one run.
import { sandbox } from "../../sim/node/patches/sandbox.ts";
import { isComponentLine } from "../../trace/component-lines.ts";
import { type SourceLine } from "../../trace/origins.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import type { FollowedTasks, TaskStep, TaskStepType } from "../../trace/tasks/steps.ts";
import type { TraceWriter } from "../../trace/trace-writer.ts";

/** Frames that tell the places in the code apart. */
const FRAMES_MAX = 8;

/** A node of a tree. Its jump pointer (Myers 1983) finds any ancestor in logarithmic time. */
export class Link {
  readonly #parent: Link;
  readonly #jump: Link;
  readonly #depth: number;

  constructor(parent: Link | undefined) {
    this.#parent = parent ?? this;
    this.#depth = parent === undefined ? 0 : parent.#depth + 1;
    this.#jump = this.#parent;
    if (parent === undefined) return;
    const far = parent.#jump;
    if (parent.#depth - far.#depth === far.#depth - far.#jump.#depth) this.#jump = far.#jump;
  }

  /** True for itself and for its ancestors. */
  follows(earlier: Link | undefined): boolean {
    if (earlier === undefined || this.#depth <= earlier.#depth) return this === earlier;
    return (this.#jump.#depth < earlier.#depth ? this.#parent : this.#jump).follows(earlier);
  }
}

export class LinkedStep extends Link implements TaskStep {
  type: TaskStepType;
  readonly previous: LinkedStep | undefined;
  time: Micros;
  record: RecordId;
  readonly other: TaskStep | undefined;
  readonly stack: TaskStep["stack"];
  /** Shared by all steps that go back to one beginning. */
  readonly tree: { latest: LinkedStep };

  constructor(previous: LinkedStep | undefined, facts: Omit<TaskStep, "previous">) {
    super(previous);
    this.type = facts.type;
    this.previous = previous;
    this.time = facts.time;
    this.record = facts.record;
    this.other = facts.other;
    this.stack = facts.stack;
    this.tree = previous?.tree ?? { latest: this };
    this.tree.latest = this;
  }
}

export class TaskStepLog implements Omit<FollowedTasks, "unsent"> {
  readonly all: TaskStep[] = [];
  readonly calls = new Map<string, TaskStep>();
  readonly records = new Map<RecordId, TaskStep>();
  readonly #trace: TraceWriter;
  readonly #stacks = new Map<string, readonly SourceLine[]>();
  /** By process: the steps since its last event whose record is still to come. */
  readonly #ahead = new Map<object | undefined, LinkedStep[]>();
  /** The held event whose record is being written. */
  #due: LinkedStep | undefined;

  constructor(trace: TraceWriter) {
    this.#trace = trace;
  }

  add(
    type: TaskStepType,
    previous: LinkedStep | undefined,
    { record = this.#trace.count, other, stack }: Partial<Pick<TaskStep, "record" | "other" | "stack">> = {},
  ): LinkedStep {
    const { time } = this.#trace;
    const step = new LinkedStep(previous, { type, time, record, other, stack: stack && this.#intern(stack) });
    this.all.push(step);
    this.#ahead.get(sandbox.shims)?.push(step);
    if (type === "event") this.records.set(record, step);
    return step;
  }

  /**
   * The code of a busy process runs ahead of its records. It may get a lock and make a call, and the grant is recorded only later. The
   * steps after such an event then move behind its record.
   *
   * @returns the function that writes that record.
   */
  hold(event: LinkedStep): (record: () => void) => void {
    const { shims } = sandbox;
    const later: LinkedStep[] = [];
    this.#ahead.set(shims, later);
    return (record) => {
      this.#due = event;
      record();
      this.#due = undefined;
      for (const step of later) this.#move(step, this.#trace.count);
      if (this.#ahead.get(shims) === later) this.#ahead.delete(shims);
    };
  }

  /** Gives a record to the held event that it belongs to. @returns false if the running code writes it. */
  claimForHeld(record: RecordId): boolean {
    const event = this.#due;
    if (event === undefined) return false;
    event.type = "event";
    this.#move(event, record);
    this.records.set(record, event);
    return true;
  }

  #move(step: LinkedStep, record: RecordId): void {
    step.time = this.#trace.time;
    step.record = record;
  }

  /** A step that comes after both. */
  join(own: LinkedStep | undefined, other: LinkedStep | undefined): LinkedStep | undefined {
    if (own === undefined || other?.follows(own) === true) return other;
    return other === undefined || own.follows(other) ? own : this.add("join", own, { other });
  }

  wake(own: LinkedStep | undefined, other: LinkedStep): LinkedStep | undefined {
    if (own === undefined || own.follows(other)) return own;
    return this.add("wake", own, { other });
  }

  #intern(lines: readonly SourceLine[]): readonly SourceLine[] {
    return this.#stacks.getOrInsertComputed(lines.map(({ file, line }) => `${line} ${file}`).join("\n"), () =>
      lines.filter((line) => !isComponentLine(line)).slice(0, FRAMES_MAX),
    );
  }
}
