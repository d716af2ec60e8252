import { isAtCall, readAtCall } from "../../sim/faults/trigger.ts";
import { addNotes, type EndedRun, type RunFindings } from "./extension.ts";

/** The start of each note about a fault whose call never came. */
export const MISSING_CALL = "No call started the fault";

/**
 * Explains each required fault whose call never came. A fix often replaces the very call at which a bug was found, so in a
 * regression case with `fixedBy` such a fault becomes optional.
 */
export function explainMissingCalls(findings: RunFindings, { loaded }: EndedRun): RunFindings {
  const { faults: specs, found } = loaded.scenario;
  const notes: string[] = [];
  const faults = findings.faults.map((outcome, i) => {
    const at = specs[i]?.at;
    if (outcome.optional || outcome.startedAt >= 0 || !isAtCall(at)) return outcome;
    const { nth = 1 } = at;
    const times = nth === 1 ? "was never made" : `was made fewer than ${nth} times`;
    const next =
      found === undefined
        ? ""
        : ` A fix may have replaced it; faultline explore searches the new calls.${found.fixedBy === undefined ? " If so, add found.fixedBy to this file." : ""}`;
    notes.push(`${MISSING_CALL} ${outcome.id}: "${readAtCall(at).text}" ${times}.${next}`);
    return found?.fixedBy === undefined ? outcome : { ...outcome, optional: true };
  });
  return addNotes({ ...findings, faults }, notes);
}
