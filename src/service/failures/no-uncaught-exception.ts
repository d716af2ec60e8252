import type { StateRecord, TraceRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import { defineChecker } from "../../lab/checkers/checker.ts";
import { textOf } from "../../lab/checkers/views/fields.ts";
import { DISK_WORKS, exposeToDisk } from "../../lab/checkers/disk-failures.ts";
import { FailedStarts, NO_FAULT_AT_START } from "./failed-starts.ts";
import { isStart } from "../../trace/process-ends.ts";

/**
 * A program that stops itself on purpose (`fail-stop`) has decided; one that dies of its own error has a bug. Judged in every run: what
 * other rules find in a run whose programs are dead says nothing.
 */
export const noUncaughtException = defineChecker("no-uncaught-exception", {
  title: "No program throws an uncaught error",
  headline: "A program threw an uncaught error",
  rule: "No program throws an uncaught error.",
  details: ["Errors that the scenario permits are exempt, and so are those that a broken disk explains."],
  assumptions: [DISK_WORKS, NO_FAULT_AT_START],
  live: "safety",
  triggers: ["state:process", "point:listener-failed", "point:cluster.uncaught", "point:child.uncaught"],
  premises: ({ allowErrors }) => (allowErrors === true ? "the scenario allows every error" : undefined),
  create(context) {
    const { allowErrors, stack } = context.run;
    const allowed = typeof allowErrors === "object" ? allowErrors : [];
    // Other rules judge the ends of scripts.
    const scripts = new Set([...(stack?.scripts ?? []), ...(stack?.finals ?? [])]);
    const starts = new Map<string, StateRecord>();
    const failedStarts = FailedStarts.create(context.views);
    const deferred: (() => void)[] = [];
    const end = (): void => {
      for (const report of deferred.splice(0)) report();
    };
    return {
      end,
      on(record: TraceRecord) {
        if (scripts.has(record.node)) return;
        // A component outlives what its listeners throw. The listener is a program's own code all the same.
        // So is a cluster worker or a child process, which its parent outlives.
        if (record.kind === "point" && record.origin === "program") {
          const error = textOf(record.fields["error"]);
          if (allowed.some((text) => error.includes(text))) return;
          const others: Readonly<Record<string, string>> = {
            "cluster.uncaught": "cluster worker",
            "child.uncaught": "child process",
          };
          const thrower = others[record.name] ?? `listener ${textOf(record.fields["listener"])}`;
          context.violated({
            record: record.id,
            time: record.time,
            nodes: [record.node],
            message: `${record.node}'s ${thrower} threw at ${formatSeconds(record.time)}: ${error}`,
            expected: "no uncaught error",
            observed: error,
          });
        }
        if (record.kind !== "state" || record.origin !== "world") return;
        if (record.value === "up") context.judged();
        if (isStart(record)) starts.set(record.node, record);
        if (record.value !== "down" || record.fields["reason"] !== "uncaught") return;
        const error = textOf(record.fields["error"]);
        if (allowed.some((text) => error.includes(text))) return;
        const process = { startedAt: starts.get(record.node)?.time ?? 0, endedAt: record.time, error };
        // A program on ports stops on a broken disk with `FailStopError`.
        const exposures = stack?.files?.includes(record.node) === true ? [exposeToDisk(process)] : [];
        const violation = {
          record: record.id,
          time: record.time,
          nodes: [record.node],
          message: `${record.node}'s program died of an uncaught error at ${formatSeconds(record.time)}: ${error}`,
          expected: "no uncaught error",
          observed: error,
        };
        const exposeStart = failedStarts?.suspect(record, starts.get(record.node));
        deferred.push(() => context.violated(violation, ...exposures, ...(exposeStart?.() ?? [])));
        if (exposeStart === undefined) end();
      },
    };
  },
});
