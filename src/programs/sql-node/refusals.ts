import { FailStopError } from "../../ports/errors.ts";
import type { Verdict } from "./seal.ts";

/** Thrown if a node refuses to use its database file, and needs an operator. The file is unchanged. */
export class CopyRefusedError extends FailStopError {
  constructor(reason: string, path: string) {
    super(reason, { path });
  }
}

/** The end of a sentence. */
export const RESTORE = "stop all nodes, run `faultline restore FILE` on one of them, and start them.";

export const CHOOSE_COPY = `Make a backup on each node with \`faultline backup\`. To choose one, ${RESTORE}`;

/** Explains why writes stop, with the next step. */
export function describeDispute(nodes: readonly string[]): string {
  return `The copies of ${nodes.join(" and ")} differ at the same position, and no majority of the copies agrees. Nothing was replaced, and writes are refused. Start any node that is down, so that its copy can decide. Otherwise you must choose. ${CHOOSE_COPY}`;
}

export const DIVERGENCE_CAUSES =
  "Check that nothing but `write` changes the rows, and that all nodes have the same engine and functions.";

const WAYS_OUT = `To take the cluster's data, move the file away and start the node. To give all nodes this file, ${RESTORE}`;

/** Explains a file that differs from its seal, with the next step. */
export function describeVerdict(verdict: Exclude<Verdict, "intact" | "unsealed">): string {
  switch (verdict) {
    case "edited":
      return `Another program has changed it. ${WAYS_OUT}`;
    case "foreign":
      return `It is not of this cluster's history. ${WAYS_OUT}`;
    case "outdated":
      return `It is an older copy, and is brought up to date. To set the cluster back to it instead, ${RESTORE}`;
    case "suspect":
      return "Another program has opened it after a crash, so it is replaced by another node's copy or compared with it.";
  }
}
