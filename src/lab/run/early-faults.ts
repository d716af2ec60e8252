// Workloads count from the readiness of their servers, and plain times of faults from the start of the run. After a long start-up, the
// faults may therefore be over before the first request.
import { startRange } from "../../sim/faults/fault.ts";
import { isTriggered } from "../../sim/faults/trigger.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Scenario } from "../scenario/model.ts";
import { type RunFindings, type RunHooks } from "./extension.ts";

/** Leaves a run undecided if its faults had all ended before its clients began. */
export class EarlyFaults implements TraceListener, RunHooks {
  readonly triggers = ["state:process", "state:workload"];
  readonly listeners = [this];
  readonly #scenario: Scenario;
  /** By node: its first start, or the end of its `setup`. */
  readonly #starts = new Map<string, Micros>();

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
  }

  on(record: TraceRecord): void {
    if (record.kind !== "state") return;
    const { node, value, time } = record;
    if (isProcessRecord(record) ? isStart(record) && !this.#starts.has(node) : value === "running")
      this.#starts.set(node, time);
  }

  review(findings: RunFindings): RunFindings {
    const { faults, found, nodeList, catalog } = this.#scenario;
    if (found !== undefined || faults.every(isMeantAsItIs)) return findings;
    // A workload that waits by its own `from` is meant to come late.
    const begunAt = Math.min(
      ...nodeList.workloads.flatMap(({ ids, spec }) =>
        ids.map((id) => (this.#starts.get(id) ?? Infinity) - (spec.run === undefined ? 0 : spec.from)),
      ),
    );
    // A clock stays where a fault has set it.
    const ends = findings.faults.map(({ kind, stoppedAt }) =>
      stoppedAt < 0 || catalog.faultKinds.find(kind)?.family === "clocks" ? Infinity : stoppedAt,
    );
    const endedAt = Math.max(...ends);
    if (begunAt === Infinity || endedAt > begunAt) return findings;
    const subject = ends.length === 1 ? `The fault "${findings.faults[0]?.id ?? ""}"` : "The last fault";
    const text = `${subject} ended at ${formatSeconds(endedAt)}, before the clients began at ${formatSeconds(begunAt)}. Add "since: ready" to count its time from there, or "since: start" if it is meant for the start-up.`;
    return { ...findings, unproven: [...findings.unproven, text] };
  }
}

/** True for a fault that cannot have met the start-up by a mistake about times, or that need not have any effect. */
function isMeantAsItIs(fault: Scenario["faults"][number]): boolean {
  return fault.since !== undefined || fault.optional || isTriggered(fault) || startRange(fault)[1] === 0;
}
