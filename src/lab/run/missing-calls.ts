import { isAtCall, readAtCall } from "../../sim/faults/trigger.ts";
import { addWarnings, type EndedRun, type RunFindings } from "./extension.ts";
import type { Warning } from "../../trace/warning-kinds.ts";

/**
 * Explains each required fault whose call never came. A fix often replaces the very call at which a bug was found, so in a
 * regression case with `fixedBy` such a fault becomes optional.
 */
export function explainMissingCalls(findings: RunFindings, { loaded }: EndedRun): RunFindings {
  const { faults: specs, found } = loaded.scenario;
  const warnings: Warning[] = [];
  const faults = findings.faults.map((outcome, i) => {
    const at = specs[i]?.at;
    if (outcome.optional || outcome.startedAt >= 0 || !isAtCall(at)) return outcome;
    const { nth = 1 } = at;
    const times = nth === 1 ? "was never made" : `was made fewer than ${nth} times`;
    const next =
      found === undefined
        ? ""
        : ` A fix may have replaced it; faultline explore searches the new calls.${found.fixedBy === undefined ? " If so, add found.fixedBy to this file." : ""}`;
    const text = `No call started the fault ${outcome.id}: "${readAtCall(at).text}" ${times}.${next}`;
    warnings.push({ kind: "fault-not-started", text, nodes: [] });
    return found?.fixedBy === undefined ? outcome : { ...outcome, optional: true };
  });
  return addWarnings({ ...findings, faults }, warnings);
}
