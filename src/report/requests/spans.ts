// Each request as a tree of spans across services. The page draws it as a waterfall, and the OTLP export writes it as a trace.
import type { Call } from "../../trace/calls/call.ts";
import type { SourceLine } from "../../trace/origins.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import type { Disclosure } from "../../text/secrets/masks.ts";
import { findMainLine } from "../../explain/code-locations.ts";
import type { CallStep, PointStep, LoggedRequest, RequestLog } from "../../explain/request-log.ts";
import { describeAnswer, describeCall, describePoint } from "../../explain/step-text.ts";

/** Services that call each other without end would nest without end. A deeper call starts a tree of its own. */
const DEPTH_MAX = 12;

/** Its texts still need the masks of the run's `Secrets`. */
export interface Span {
  /** `task`: a job, a tick, a message or a start. */
  readonly type: "call" | "task" | "printed" | "file";
  /** The node that does the work: of a call, its server. */
  readonly node: string;
  /** Of a call: before its wait for a connection. */
  readonly start: Micros;
  readonly end: Micros;
  readonly record: RecordId;
  readonly text: string;
  readonly answer: string;
  /** A failure of the server, or a connection that ended before the answer. */
  readonly hasFailed: boolean;
  /** True if the answer of its call has reached the caller in time. */
  readonly isAnswered?: boolean;
  readonly place?: SourceLine | undefined;
  readonly call?: Call;
  /** The task whose steps are the children. */
  readonly request?: LoggedRequest | undefined;
  readonly children: readonly Span[];
}

/** @returns the calls of clients, and the tasks that no known request started, in the order of their starts. */
export function buildSpans(result: RunResult, log: RequestLog, disclosure: Disclosure): Span[] {
  return [...eachRootSpan(result, log, disclosure)].sort((a, b) => a.start - b.start || a.record - b.record);
}

/** The same trees, one at a time: first the tasks, then the calls. */
export function* eachRootSpan(result: RunResult, log: RequestLog, disclosure: Disclosure): Generator<Span> {
  const clients = new Set(result.nodes.filter(({ role }) => role === "client").map(({ id }) => id));
  // A script that sends many requests is no request itself.
  const unowned = log.calls.filter(
    ({ request, call }) =>
      call.decoder.isForServices === true &&
      (request === undefined || request.kind === "start" || clients.has(call.from)),
  );
  const isKnown = ({ node, request, served }: CallStep): boolean =>
    clients.has(node) || (request ?? served) !== undefined;
  const rootCalls = new Set(unowned.some(isKnown) ? unowned.filter(isKnown) : unowned);
  const builder = new SpanBuilder(rootCalls, result.endTime, disclosure);
  for (const request of log.requests) {
    const task = request.inbound === undefined ? builder.task(request) : undefined;
    if (task !== undefined && isWork(task)) yield task;
  }
  // The set grows while it is read.
  for (const step of rootCalls) yield builder.call(step, 0);
}

/** A timer that only prints, or a start that only connects, is no request. */
function isWork({ request, children }: Span): boolean {
  return (
    (request?.kind !== "tick" && request?.kind !== "start") ||
    children.some(({ type, call }) => type !== "printed" && call?.request.isHandshake !== true)
  );
}

export function isPrinted({ point }: PointStep): boolean {
  return !point.name.startsWith("disk.");
}

class SpanBuilder {
  readonly #rootCalls: Set<CallStep>;
  readonly #endTime: Micros;
  readonly #disclosure: Disclosure;

  constructor(rootCalls: Set<CallStep>, endTime: Micros, disclosure: Disclosure) {
    this.#rootCalls = rootCalls;
    this.#endTime = endTime;
    this.#disclosure = disclosure;
  }

  task(request: LoggedRequest): Span {
    const { node, time, record, name, kind } = request;
    const children = this.#children(request, 1);
    const end = children.reduce((latest, child) => Math.max(latest, child.end), time);
    const text = this.#disclosure.isBare && kind !== "tick" ? name.split(/[ ?]/, 2).join(" ") || kind : name;
    return { type: "task", node, start: time, end, record, text, answer: "", hasFailed: false, request, children };
  }

  call(step: CallStep, depth: number, place = step.stack[0]): Span {
    const { call, record, time, issuedAt = time } = step;
    const request = depth < DEPTH_MAX ? step.served : undefined;
    if (request !== step.served) this.#rootCalls.add(step);
    const { returned, lost } = call;
    // A caller that closes with its last request still reads the answer. One that closes later has given up.
    const isLate =
      returned !== undefined && lost?.by === "caller" && lost.time > time && call.decoder.isForServices === true;
    const arrival = isLate ? undefined : returned;
    return {
      type: "call",
      node: call.to,
      start: issuedAt,
      end: (arrival ?? lost)?.time ?? this.#endTime,
      record,
      text: describeCall(call, this.#disclosure),
      answer: describeAnswer(call, this.#disclosure) + (isLate ? ", after the caller gave up" : ""),
      isAnswered: arrival !== undefined,
      hasFailed: arrival === undefined ? lost !== undefined : call.answered?.outcome === "failed",
      place,
      call,
      request,
      children: request === undefined ? [] : this.#children(request, depth + 1),
    };
  }

  #children({ steps }: LoggedRequest, depth: number): Span[] {
    return steps.flatMap((step): Span | [] => {
      const place = findMainLine(step);
      if (step.type === "call") return this.#rootCalls.has(step) ? [] : this.call(step, depth, place);
      const type = isPrinted(step) ? "printed" : "file";
      if (type === "printed" && this.#disclosure.isBare) return [];
      const { node, time, record, point } = step;
      const text = describePoint(point, this.#disclosure);
      return { type, node, start: time, end: time, record, text, answer: "", hasFailed: false, place, children: [] };
    });
  }
}
