// The processes, faults and error lines of a run with Node.js services.
import { createMask } from "../../catalog/find-secrets.ts";
import type { Span } from "../../service/regular/tally.ts";
import { truncate } from "../../trace/decoder.ts";
import { replayTrace } from "../../trace/listeners.ts";
import { isErrorLine, summarizeLine } from "../../trace/log-lines.ts";
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Micros, StateRecord, TraceRecord } from "../../trace/record.ts";
import type { FaultOutcome, RunResult } from "../../results/result.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import type { Trace } from "../../trace/trace.ts";
import { buildRequestLog, type PointStep, type RequestLog } from "../request-log.ts";

const QUOTE_MAX = 60;
const LINE_MAX = 110;

export interface RecordedRun {
  readonly result: RunResult;
  readonly trace: Trace;
}

/** One process of a node. */
export interface Lifetime extends Span {
  readonly start: StateRecord;
  readonly end: StateRecord | undefined;
  /** Absent if it gave no sign of being ready. */
  readonly readyAt: Micros | undefined;
}

export interface ErrorLine extends PointStep {
  /** Masked, and without the logger's prefix. */
  readonly text: string;
  /** Equal for lines that differ only in their numbers. */
  readonly shape: string;
}

export class ServiceRun {
  readonly result: RunResult;
  readonly trace: Trace;
  readonly log: RequestLog;
  /** The nodes that run a Node.js file. */
  readonly services: readonly string[];
  /** Those that had an effect, in the order of their starts. */
  readonly faults: readonly (FaultOutcome & Span)[];
  readonly errors: readonly ErrorLine[];
  readonly #lifetimes: ReadonlyMap<string, readonly Lifetime[]>;
  readonly #mask: (text: string) => string;

  constructor(run: RecordedRun) {
    const { result, trace } = run;
    this.result = result;
    this.trace = trace;
    this.log = buildRequestLog(run);
    this.services = listServices(result);
    this.#mask = createMask(run);
    this.#lifetimes = readLifetimes(run);
    this.faults = result.faults
      .filter(({ touched, startedAt }) => touched > 0 && startedAt >= 0)
      .map((fault) => ({ ...fault, from: fault.startedAt, to: fault.stoppedAt < 0 ? result.endTime : fault.stoppedAt }))
      .sort((a, b) => a.from - b.from);
    this.errors = this.log.points.flatMap((step) => this.#readError(step) ?? []);
  }

  /** The end of what is known. A very long run has no calls after it. */
  get endTime(): Micros {
    return this.log.cutAt ?? this.result.endTime;
  }

  lifetimesOf(node: string): readonly Lifetime[] {
    return this.#lifetimes.get(node) ?? [];
  }

  /** The last process of a node that had started by then. */
  findLifetime(node: string, time: Micros): Lifetime | undefined {
    return this.lifetimesOf(node).findLast(({ from }) => from <= time);
  }

  /** Masks a text before it shortens it, since no mask would recognise half a secret. */
  quote(text: string, length = QUOTE_MAX): string {
    return truncate(maskSecrets(this.#mask(text)), length);
  }

  quoteLine({ point, joined }: PointStep): string {
    return this.quote(summarizeLine(this.#mask(joined ?? String(point.fields["text"]))), LINE_MAX);
  }

  #readError(step: PointStep): ErrorLine | undefined {
    const { name, node, fields } = step.point;
    if (!name.startsWith("std") || !this.services.includes(node) || !isErrorLine(String(fields["text"])))
      return undefined;
    const text = this.quoteLine(step);
    return { ...step, text, shape: text.replace(/\w*\d\w*/g, "#") };
  }
}

export function listServices({ nodes, files, readyTimes }: RunResult): string[] {
  // Results before 0.9 do not list them.
  const runsFile = (id: string, program: string): boolean =>
    readyTimes ? Object.hasOwn(readyTimes, id) : files !== undefined && /\.[cm]?[jt]s$/.test(program);
  return nodes.flatMap(({ id, role, program }) => (role === "node" && runsFile(id, program) ? id : []));
}

function readLifetimes({ result, trace }: RecordedRun): Map<string, Lifetime[]> {
  const changes = new Map<string, StateRecord[]>();
  const on = (record: TraceRecord): void => {
    if (isProcessRecord(record) && (isStart(record) || record.value === "down"))
      changes.getOrInsertComputed(record.node, () => []).push(record);
  };
  replayTrace(trace, [{ triggers: ["state:process"], on }]);
  const readyTimes = new Map(Object.entries(result.readyTimes ?? {}));
  const toLifetime = (start: StateRecord, end: StateRecord | undefined): Lifetime => {
    const readyAt = readyTimes.get(start.node)?.find((time) => time >= start.time && time < (end?.time ?? Infinity));
    return { from: start.time, to: end?.time ?? result.endTime, start, end, readyAt };
  };
  return new Map(
    [...changes].map(([node, all]) => [
      node,
      all.flatMap((one, i) => (isStart(one) ? toLifetime(one, all[i + 1]) : [])),
    ]),
  );
}
