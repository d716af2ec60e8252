import type { PointRecord, StateRecord, TraceRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../../lab/checkers/checker.ts";
import { textOf } from "../../lab/checkers/views/fields.ts";
import { DISK_WORKS, exposeToDisk } from "../../lab/checkers/disk-failures.ts";
import { FailedStarts, NO_FAULT_AT_START } from "./failed-starts.ts";
import { isStart } from "../../trace/process-ends.ts";
import { generalize } from "../../lab/checkers/sites.ts";
import { isAllowed } from "../../lab/checkers/stack/views.ts";
import { findGroup } from "../../lab/checkers/views/calls-view.ts";
import { parseFrames } from "../../lab/run/stack-frames.ts";
import type { Violation } from "../../results/verdict.ts";
import { isDependencyLine } from "../../trace/origins.ts";
import { isProgrammingError } from "./programming-errors.ts";

/** A component outlives what its listeners throw, and a parent its children. Those are a program's own code all the same. */
const CHILDREN: Readonly<Record<string, string>> = {
  "cluster.uncaught": "cluster worker",
  "child.uncaught": "child process",
};

/**
 * A program that stops itself on purpose (`fail-stop`) has decided; one that dies of its own error has a bug. Judged in every run: what
 * other rules find in a run whose programs are dead says nothing.
 */
export const noUncaughtException = defineChecker("no-uncaught-exception", {
  title: "No program throws an uncaught error",
  headline: "A program threw an uncaught error",
  rule: "No program throws an uncaught error.",
  details: [
    "If a listener of the process takes the error, it counts only if the process then exits, or if it is an error of programming.",
    "Errors that the scenario permits are exempt, and so are those that a broken disk explains.",
  ],
  assumptions: [DISK_WORKS, NO_FAULT_AT_START],
  live: "safety",
  triggers: [
    "state:process",
    "point:listener-failed",
    "point:cluster.uncaught",
    "point:child.uncaught",
    "point:uncaught.handled",
    "point:uncaught.exit",
  ],
  premises: ({ allowErrors }) => (allowErrors === true ? "the scenario allows every error" : undefined),
  create: (context) => new NoUncaughtException(context),
});

class NoUncaughtException implements CheckerFold {
  readonly #context: CheckerContext;
  /** Other rules judge the ends of scripts. */
  readonly #scripts: ReadonlySet<string>;
  readonly #starts = new Map<string, StateRecord>();
  readonly #failedStarts;
  /** Only the rest of the run shows whether a failed start was that of a server. */
  readonly #deferred: (() => void)[] = [];
  /** By node: the last error that a handler took, unless it is allowed or has been reported. */
  readonly #handled = new Map<string, Violation>();
  /** By site: the first error that a process has outlived. */
  readonly #outlived = new Map<string | undefined, Violation>();

  constructor(context: CheckerContext) {
    const { stack } = context.run;
    this.#context = context;
    this.#scripts = new Set([...(stack?.scripts ?? []), ...(stack?.finals ?? [])]);
    this.#failedStarts = FailedStarts.create(context.views);
  }

  on(record: TraceRecord): void {
    if (this.#scripts.has(record.node)) return;
    if (record.kind === "point") return this.#onPoint(record);
    if (record.kind !== "state" || record.origin !== "world") return;
    if (record.value === "up") this.#context.judged();
    if (isStart(record)) this.#starts.set(record.node, record);
    if (record.value !== "down" || record.fields["reason"] !== "uncaught" || this.#isAllowed(record)) return;
    this.#onCrash(this.#describe(record, "program died of an uncaught error"), record);
  }

  end(): void {
    this.#reportDeferred();
    for (const { message } of this.#outlived.values()) this.#context.warn(`${message}, and its handler let it go on`);
  }

  #onPoint(record: PointRecord): void {
    const { node, name, time, fields } = record;
    if (name === "uncaught.exit") {
      const handled = this.#handled.get(node);
      if (handled === undefined) return;
      if (this.#outlived.get(handled.site) === handled) this.#outlived.delete(handled.site);
      const message = `${handled.message}. A handler took it, and the process exited at ${formatSeconds(time)}`;
      return this.#onCrash({ ...handled, message }, record);
    }
    if (name === "uncaught.handled") this.#handled.delete(node);
    if (this.#isAllowed(record)) return;
    if (name === "uncaught.handled") {
      const violation = this.#describe(record, "program threw an uncaught error");
      if (this.#isOfProgramming(violation)) return this.#context.violated(violation);
      this.#handled.set(node, violation);
      this.#outlived.getOrInsert(violation.site, violation);
    } else if (record.origin === "program")
      this.#context.violated(
        this.#describe(record, `${CHILDREN[name] ?? `listener ${textOf(fields["listener"])}`} threw`),
      );
  }

  #onCrash(violation: Violation, end: StateRecord | PointRecord): void {
    const start = this.#starts.get(end.node);
    const process = { startedAt: start?.time ?? 0, endedAt: end.time, error: violation.observed };
    // A program on ports stops on a broken disk with `FailStopError`.
    const exposures = this.#context.run.stack?.files?.includes(end.node) === true ? [exposeToDisk(process)] : [];
    const exposeStart = this.#isOfProgramming(violation) ? undefined : this.#failedStarts?.suspect(end, start);
    this.#deferred.push(() => this.#context.violated(violation, ...exposures, ...(exposeStart?.() ?? [])));
    if (exposeStart === undefined) this.#reportDeferred();
  }

  #reportDeferred(): void {
    for (const report of this.#deferred.splice(0)) report();
  }

  #isAllowed({ fields }: StateRecord | PointRecord): boolean {
    return isAllowed(this.#context.run, textOf(fields["error"]));
  }

  #isOfProgramming({ record, observed }: Violation): boolean {
    return isProgrammingError(observed, this.#context.run.findErrorFrames?.(record) ?? []);
  }

  #describe({ id, time, node, fields }: StateRecord | PointRecord, what: string): Violation {
    const { run } = this.#context;
    const error = textOf(fields["error"]);
    const line = parseFrames(run.findErrorFrames?.(id) ?? []).find((frame) => !isDependencyLine(frame));
    const place = line === undefined ? "" : ` at ${line.file}:${line.line}`;
    return {
      record: id,
      time,
      nodes: [node],
      site: `${findGroup(run, node)} throws ${generalize(error, run)}${place}`,
      message: `${node}'s ${what} at ${formatSeconds(time)}: ${error}`,
      expected: "no uncaught error",
      observed: error,
    };
  }
}
