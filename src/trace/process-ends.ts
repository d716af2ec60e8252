// Ends of processes and their last output, as rules, the story and the supervisor read them.
import { CRASH_WINDOW_US, findCrash, type Crash, type TimedLine } from "./crash.ts";
import type { TraceListener } from "./listeners.ts";
import { fitLine } from "./log-lines.ts";
import type { Micros, StateRecord, TraceRecord } from "./record.ts";

/** Reasons of an end that the process caused itself. */
const OWN_ENDS: readonly unknown[] = ["exit", "uncaught", "fail-stop", "watchdog"];
const LINES_MAX = 5;
const LINE_LENGTH_MAX = 200;
/** Lines that are kept for the search of a crash. A Go program prints the stacks of all its goroutines after a panic. */
const RECENT_MAX = 20_000;

const STACK_LINES = [
  // JavaScript and Java.
  /^at .*(:\d+\)?|\))( \{)?$/,
  /^\.\.\. \d+ (more|common frames omitted)$/,
  // Rust, and Go after a fault of the processor.
  /^note: run with `RUST_BACKTRACE/,
  /^\[signal SIG\w+: .*\]$/,
];
const GO_STACK_HEAD = /^(goroutine \d+ .*\]|runtime stack):$/;
/** A function, its file, the origin of a goroutine, and a register. Some differ from other output only by their position. */
const GO_STACK_LINES = [/^[^\s(]+\(.*\)$/, /^\S+:\d+( \+0x.*)?$/, /^created by /, /^\w+\s+0x[\da-f]+$/];

/** True for the record in which the simulator notes a change of a node's state `process`. */
export function isProcessRecord(record: TraceRecord): record is StateRecord & { readonly origin: "world" } {
  return record.kind === "state" && record.origin === "world" && record.key === "process";
}

/** True if a process starts with this record; the end of a pause is no start. */
export function isStart({ value, fields }: StateRecord): boolean {
  return value === "up" && fields["reason"] !== "resume";
}

/** True if SIGKILL ended a process at the end of its grace period. */
export function isForcedEnd(fields: StateRecord["fields"]): boolean {
  return fields["reason"] === "stop" && fields["signal"] === "SIGKILL";
}

/** True if a process ended without an order from outside. */
export function isOwnEnd({ value, fields }: StateRecord): boolean {
  return value === "down" && OWN_ENDS.includes(fields["reason"]);
}

/** True if a process ended by itself with code 0. */
export function isCleanExit({ value, fields }: StateRecord): boolean {
  return value === "down" && fields["reason"] === "exit" && fields["code"] === 0;
}

/** `exited with code 1`, `died of an uncaught error (TypeError: …)`. */
export function describeEnd({ fields: { reason, code, error } }: StateRecord): string {
  if (reason === "exit") return `exited with code ${String(code)}`;
  if (reason === "uncaught")
    return `died of an uncaught error (${String(error)
      .trim()
      .replace(/\s*\n\s*/g, " ")})`;
  return `ended (${String(reason)})`;
}

/** Separates the lines of printed stacks from the other lines of one process. */
export class StackLines {
  #isInGoStack = false;

  /** Takes each line in turn, without the space around it. */
  has(line: string): boolean {
    this.#isInGoStack =
      GO_STACK_HEAD.test(line) || (this.#isInGoStack && GO_STACK_LINES.some((form) => form.test(line)));
    return this.#isInGoStack || STACK_LINES.some((form) => form.test(line));
  }
}

/** The last printed lines of each node's latest process, and the system calls that it was refused. */
export class LastLines implements TraceListener {
  readonly triggers = ["point:stdout", "point:stderr", "point:syscall.refused", "state:process"];
  readonly #lines = new Map<string, string[]>();
  readonly #recent = new Map<string, TimedLine[]>();
  readonly #stacks = new Map<string, StackLines>();
  readonly #refusedCalls = new Map<string, Set<string>>();

  on(record: TraceRecord): void {
    if (isProcessRecord(record) && isStart(record)) {
      this.#lines.delete(record.node);
      this.#recent.delete(record.node);
    }
    if (record.kind !== "point") return;
    if (record.name === "syscall.refused") {
      const calls = this.#refusedCalls.get(record.node) ?? new Set();
      return void this.#refusedCalls.set(record.node, calls.add(String(record.fields["call"])));
    }
    const printed = String(record.fields["text"]);
    this.#keep(record.node, { time: record.time, text: printed });
    const text = printed.trim();
    // A printed stack would displace the message above it.
    if (text === "" || this.#isInStack(record.node, text)) return;
    let lines = this.#lines.get(record.node);
    if (lines === undefined) this.#lines.set(record.node, (lines = []));
    if (lines.push(text) > LINES_MAX) lines.shift();
  }

  #keep(node: string, line: TimedLine): void {
    const recent = this.#recent.getOrInsertComputed(node, () => []);
    if (recent.push(line) > 2 * RECENT_MAX) recent.splice(0, RECENT_MAX);
  }

  /** The error with which the process of a node has just ended. A line from long before says nothing about that. */
  findCrash(node: string, endTime: Micros): Crash | undefined {
    return findCrash((this.#recent.get(node) ?? []).filter(({ time }) => time >= endTime - CRASH_WINDOW_US));
  }

  /** What the process of a node printed just before its end. */
  readFinalOutput(node: string, endTime: Micros): string {
    const recent = (this.#recent.get(node) ?? []).filter(({ time }) => time >= endTime - CRASH_WINDOW_US);
    const last = this.#lines.get(node) ?? [];
    return last.filter((line) => recent.some(({ text }) => text.trim() === line)).join("\n");
  }

  /** The last line of a node's latest process, outside of stacks. */
  findLast(node: string): string | undefined {
    return this.#lines.get(node)?.at(-1);
  }

  #isInStack(node: string, line: string): boolean {
    const stack = this.#stacks.get(node) ?? new StackLines();
    this.#stacks.set(node, stack);
    return stack.has(line);
  }

  /** A sentence with a space after it, or the empty text if the node was refused nothing. */
  describeRefusedCalls(node: string): string {
    const calls = [...(this.#refusedCalls.get(node) ?? [])];
    return calls.length === 0
      ? ""
      : `The simulator refused it these calls, which Linux may grant: ${calls.join("; ")}. `;
  }

  /** A sentence that quotes them, or says that there are none. */
  quote(node: string): string {
    const lines = this.#lines.get(node) ?? [];
    if (lines.length === 0) return "It printed nothing.";
    const quoted = lines
      .map((line) => fitLine(line, LINE_LENGTH_MAX))
      .map((line) => `"${line.length > LINE_LENGTH_MAX ? `${line.slice(0, LINE_LENGTH_MAX)}…` : line}"`);
    return `Its last ${lines.length === 1 ? "line" : "lines"}: ${quoted.join(", ")}`;
  }
}
