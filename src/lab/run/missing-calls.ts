import { isAtCall, readAtCall } from "../../sim/faults/trigger.ts";
import { addWarnings, type EndedRun, type RunFindings } from "./extension.ts";
import type { Scenario } from "../scenario/model.ts";
import { findTriggerWait } from "../scenario/timeline.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Warning } from "../../results/warning-kinds.ts";

/**
 * Explains each required fault whose call never came. A fix often replaces the very call at which a bug was found, so in a
 * regression case with `fixedBy` such a fault leaves the run inconclusive.
 */
export function explainMissingCalls(findings: RunFindings, run: EndedRun): RunFindings {
  const { faults: specs, found } = run.loaded.scenario;
  const warnings: Warning[] = [];
  const unproven = [...findings.unproven];
  const faults = findings.faults.map((outcome, i) => {
    const spec = specs[i];
    const at = spec?.at;
    if (
      spec === undefined ||
      outcome.optional ||
      outcome.startedAt >= 0 ||
      !isAtCall(at) ||
      outcome.obstacle !== undefined
    )
      return outcome;
    const { nth = 1 } = at;
    const cutOff = describeCutOff(run, spec);
    const never = cutOff === "" ? "was never made" : "was not made";
    const times = nth === 1 ? never : `was made fewer than ${nth} times`;
    const next =
      found === undefined
        ? ""
        : ` A fix may have replaced it; faultline explore searches the new calls.${found.fixedBy === undefined ? " If so, add found.fixedBy to this file." : ""}`;
    const text = `No call started the fault ${outcome.id}: "${readAtCall(at).text}" ${times}${cutOff}.${next}`;
    if (found?.fixedBy === undefined) {
      warnings.push({ kind: "fault-not-started", text, nodes: [] });
      return outcome;
    }
    unproven.push(`${text} Aim the fault at the new call, or delete the case.`);
    return { ...outcome, optional: true };
  });
  return addWarnings({ ...findings, faults, unproven }, warnings);
}

/** The run goes on after `finally` has stopped waiting, so its summary may count more calls than the fault has seen. */
function describeCutOff({ loaded: { scenario }, settledAt }: EndedRun, fault: Scenario["faults"][number]): string {
  if (settledAt === undefined || findTriggerWait(scenario, fault) <= 0) return "";
  return ` before finally stopped waiting for it at ${formatSeconds(settledAt)}. A longer duration lets it wait longer`;
}
