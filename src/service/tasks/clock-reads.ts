// The lines of the project that read a wall clock while a fault has made it wrong.
import type { Scenario } from "../../lab/scenario/model.ts";
import { isComponentLine } from "../../trace/component-lines.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { ClockRead } from "../../trace/origins.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import type { ProjectSources } from "./project-code.ts";
import { isOwn } from "./scope.ts";

/** A stack costs some microseconds, and a logger may read the clock for each line. */
const STACKS_MAX = 5_000;

interface ClockFault {
  readonly nodes: readonly string[];
  stacks: number;
}

export class ClockReads implements TraceListener {
  readonly triggers = ["fault"];
  readonly #code: ProjectSources;
  readonly #kinds: Scenario["catalog"]["faultKinds"];
  readonly #active = new Map<string, ClockFault>();
  /** The first read of each line under each fault. */
  readonly #reads = new Map<string, ClockRead>();

  constructor(code: ProjectSources, kinds: Scenario["catalog"]["faultKinds"]) {
    this.#code = code;
    this.#kinds = kinds;
  }

  on(record: TraceRecord): void {
    if (record.kind !== "fault" || record.phase === "touch") return;
    const { kind, groups = "[]" } = record.fields;
    if (record.phase === "stop") this.#active.delete(record.fault);
    else if (this.#kinds.find(String(kind))?.family === "clocks")
      this.#active.set(record.fault, { nodes: (JSON.parse(String(groups)) as string[][]).flat(), stacks: 0 });
  }

  /** @param call  Such as `Date.now()`. */
  note(node: string, { call, time }: { readonly call: string; readonly time: Micros }): void {
    for (const [fault, active] of this.#active) {
      if (!active.nodes.includes(node) || active.stacks++ >= STACKS_MAX) continue;
      const frames = this.#code.readFrames();
      const line = frames.find(isOwn)?.source;
      // A component notes the time of each event, whichever line has called it.
      if (line === undefined || isComponentLine(line)) continue;
      const key = `${fault} ${node} ${line.line} ${line.file}`;
      if (!this.#reads.has(key)) this.#reads.set(key, { fault, node, call, time, stack: [line] });
    }
  }

  list(): ClockRead[] {
    return [...this.#reads.values()];
  }
}
