import type { Anomaly } from "../../history/anomaly.ts";
import { describeCaller, describeOperation, describePlace, describeRuledOut } from "../../report/history-words.ts";
import { pc } from "./output.ts";

/** The operations of an anomaly, the edges of its cycle, and the levels that it rules out. The lines have no indent. */
export function anomalyLines(anomaly: Anomaly): string[] {
  const { operations, cycle } = anomaly;
  const width = Math.max(...operations.map((operation) => describeCaller(operation).length));
  const lines = operations.map((operation) => {
    const { note } = operation;
    const call = `${describeCaller(operation).padEnd(width)}  ${describeOperation(operation)}`;
    const remarks = [cycle === undefined ? note : "", describePlace(operation)].filter((part) => part !== "");
    return `${cycle === undefined ? "" : `${note}  `}${call}  ${pc.dim(remarks.join("; "))}`;
  });
  for (const { from, to, kind, reason } of cycle ?? []) lines.push(`T${from + 1} -${kind}→ T${to + 1}: ${reason}`);
  const ruledOut = describeRuledOut(anomaly);
  return ruledOut === undefined ? lines : [...lines, pc.dim(ruledOut)];
}
