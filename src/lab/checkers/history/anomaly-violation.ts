import type { Anomaly, CitedOperation } from "../../../history/anomaly.ts";
import type { Violation } from "../../../results/verdict.ts";

/** Converts an anomaly into a rule's violation. In its history, `call` and `return` must be the ids of records. */
export function violationOf(anomaly: Anomaly): Violation {
  const { operations, headline, expected, observed, kind, key } = anomaly;
  const culprit = operations[anomaly.culprit] as CitedOperation;
  const recordOf = (operation: CitedOperation): number => operation.return ?? operation.call;
  return {
    record: recordOf(culprit),
    time: culprit.end ?? culprit.start ?? 0,
    nodes: culprit.node === undefined ? [culprit.process] : [culprit.process, culprit.node],
    amount: anomaly.count,
    message: headline,
    expected,
    observed,
    related: operations.filter((operation) => operation !== culprit).map(recordOf),
    facts: key === undefined ? { anomaly: kind } : { anomaly: kind, key },
    anomaly,
  };
}
