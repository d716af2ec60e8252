// The steps of the tasks of one run.
import { getOrAdd } from "../../trace/maps.ts";
import { isComponentLine, type SourceLine } from "../../trace/origins.ts";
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
  readonly type: TaskStepType;
  readonly previous: LinkedStep | undefined;
  readonly time: Micros;
  readonly record: RecordId;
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

export class StepLog implements Omit<FollowedTasks, "unsent"> {
  readonly all: TaskStep[] = [];
  readonly calls = new Map<string, TaskStep>();
  readonly records = new Map<RecordId, TaskStep>();
  readonly #trace: TraceWriter;
  readonly #stacks = new Map<string, readonly SourceLine[]>();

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
    if (type === "event") this.records.set(record, step);
    return step;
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
    return getOrAdd(this.#stacks, lines.map(({ file, line }) => `${line} ${file}`).join("\n"), () =>
      lines.filter((line) => !isComponentLine(line)).slice(0, FRAMES_MAX),
    );
  }
}
