// What the faults of a cluster's run take away. Two bugs may break the same rule, and then differ only in that.
//
// The classes are coarse on purpose. A leader that misses its replacement fails after a cut, a pause and a delay alike, and must
// still be one finding.
import type { FaultInput, ScenarioInput } from "../../lab/scenario/model.ts";
import { isStartOrder, listTestedFaults } from "../../lab/scenario/start-order.ts";
import type { SearchFamily } from "../../sim/faults/actions.ts";
import type { FaultKinds } from "../../sim/faults/registry.ts";
import { byCodeUnit } from "../../data/plain.ts";
import type { Micros } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import { formatDuration } from "../../text/units.ts";
import type { Disruption } from "../../plans/harshness.ts";
import { findFamily } from "../../plans/fault-family.ts";

const OF_FAMILY: Readonly<Partial<Record<SearchFamily, Disruption>>> = {
  delays: "silence",
  losses: "silence",
  pauses: "silence",
  partitions: "silence",
  clocks: "clocks",
  kills: "restart",
  "power-loss": "power-loss",
  errors: "errors",
  deployments: "operator",
  mixed: "errors",
};

/** Faults that end a process and start it again. */
const RESTARTS = ["kill", "stop", "restart"];
const REFUSALS = ["disk-full", "disk-fsync-fails"];
/** A process that has started again stays silent for about so long, until its first timers fire. */
const BOOT_US: Micros = 250_000;

/** Sorted, and without repetitions. */
export function listDisruptions(input: ScenarioInput, kinds: FaultKinds): Disruption[] {
  const { explore } = input;
  const faults = listTestedFaults(input);
  const hasRestart = faults.some((fault) => [...RESTARTS, "crash"].includes(fault.kind));
  const classify = (fault: FaultInput): Disruption[] | Disruption | undefined => {
    // A member whose disk refuses writes only fails to take part, until it starts again from that disk.
    if (REFUSALS.includes(fault.kind) && !hasRestart) return "silence";
    const family = findFamily([fault], kinds);
    if (family === "power-loss") return explore?.writeBack === false ? ["bootstrap", "power-loss"] : "power-loss";
    return RESTARTS.includes(fault.kind) ? "restart" : OF_FAMILY[family];
  };
  const all = faults.flatMap((fault) => classify(fault) ?? []);
  return [...new Set(all)].sort(byCodeUnit);
}

/** True if some faults include all that one of the known failures needs. */
export function isExplained(own: readonly Disruption[], known: readonly (readonly Disruption[])[]): boolean {
  return known.some((needed) => needed.every((disruption) => own.includes(disruption)));
}

/**
 * A process that is down is also silent. If a failure stays with pauses of that length, it does not need the restarts.
 *
 * @param result  Of the scenario's run.
 * @returns `undefined` if no fault can be replaced.
 */
export function withPausesForRestarts(input: ScenarioInput, result: RunResult): ScenarioInput | undefined {
  const replace = (fault: FaultInput): FaultInput => {
    const { startedAt = -1, stoppedAt = -1, groups = [] } = result.faults.find(({ id }) => id === fault.id) ?? {};
    const losesPower = "how" in fault && fault.how === "crash";
    if (!RESTARTS.includes(fault.kind) || losesPower || isStartOrder(fault) || startedAt < 0) return fault;
    // A trial may have ended while the process was down.
    const length = (stoppedAt < 0 ? result.endTime : stoppedAt) - startedAt + BOOT_US;
    return {
      id: fault.id,
      kind: "pause",
      nodes: groups.flat(),
      at: fault.at,
      ...(fault.since !== undefined && { since: fault.since }),
      for: formatDuration(length),
    };
  };
  const faults = (input.faults ?? []).map(replace);
  return faults.some((fault, i) => fault !== input.faults?.[i]) ? { ...input, faults } : undefined;
}
