import { maskRecords } from "../../catalog/find-secrets.ts";
import { replayTrace } from "../../trace/listeners.ts";
import type { TraceRecord } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import type { Trace } from "../../trace/trace.ts";
import { formatSeconds } from "../../text/units.ts";

/** The lines that each node printed, with their times in the run. @returns the lines of each file by its name. */
export function nodeLogs(result: RunResult, trace: Trace): Map<string, string[]> {
  const files = new Map<string, string[]>();
  const on = (record: TraceRecord): void => {
    if (record.kind !== "point") return;
    const name = `${record.node}.log`;
    const lines = files.get(name) ?? [];
    lines.push(`${formatSeconds(record.time).padStart(10)}  ${String(record.fields["text"])}\n`);
    files.set(name, lines);
  };
  replayTrace(maskRecords({ result, trace }), [{ triggers: ["point:stdout", "point:stderr"], on }]);
  return files;
}
