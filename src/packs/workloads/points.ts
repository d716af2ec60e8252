/** Names of the points that the clients record. */
export const POINTS = {
  /** The first client of a workload has started. Its rules apply from then on. */
  begins: (kind: string): string => `workload.${kind}`,
  /** The client cannot work: `model` and `message`. */
  invalid: "workload.invalid",
  /** The final reads have ended: `model`, and the fields of `FinalReadsEnd`. */
  finalReads: "workload.final-reads",
  /** A write after the final reads has ended: `node`, which is `""` if the client chose it, and `error` unless it was answered. */
  writeProbe: "workload.write-probe",
  /** Most operations went to nodes that do not own their keys: the fields of `Misrouting`. */
  misrouted: "workload.misrouted",
  /** `open` failed: `node` and `error`. */
  notOpened: "client.not-opened",
  /** A driver emitted or threw an `error` outside any call. */
  uncaught: "client.uncaught",
} as const;

/** Name of the program of a kind's clients. */
export function programOf(kind: string): string {
  return `${kind}-client`;
}
