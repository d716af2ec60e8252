import { FailStopError } from "../../ports/errors.ts";
import type { Origin } from "./origin.ts";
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

/** One of two clusters that have met. */
export interface Side {
  readonly origin: Origin;
  /** `undefined` if they were not counted. */
  readonly rows: number | undefined;
}

/** Explains two clusters of which neither yields. Either may have the only copy of some rows, so the next step deletes nothing. */
export function describeRivals(own: Side, rival: Side & { readonly peer: string }, nowMs: number): string {
  const describe = ({ origin: { foundedAtMs }, rows }: Side): string => {
    const count = rows === undefined ? "an unknown number of rows" : `${rows} ${rows === 1 ? "row" : "rows"}`;
    const age = foundedAtMs === 0 ? "by an earlier release" : `${describeAge(nowMs - foundedAtMs)} ago`;
    return `${count}, in a cluster that was founded ${age}`;
  };
  return `The data of this node and of ${rival.peer} belong to different clusters. This node has ${describe(own)}. ${rival.peer} has ${describe(rival)}. Nothing was changed. ${KEEP_BOTH}`;
}

export const KEEP_BOTH = `Each side may have the only copy of its rows, so delete nothing. ${CHOOSE_COPY}`;

const AGE_UNITS = [
  ["days", 86_400_000],
  ["hours", 3_600_000],
  ["minutes", 60_000],
] as const;

function describeAge(ageMs: number): string {
  const [unit, unitMs] = AGE_UNITS.find(([, ms]) => ageMs >= 2 * ms) ?? ["s", 1_000];
  return `${Math.max(0, Math.floor(ageMs / unitMs))} ${unit}`;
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
