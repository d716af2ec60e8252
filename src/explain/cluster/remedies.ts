// The usual remedy for the failure of a cluster whose code the user owns. There is one only where the steps show its very mistake.
import type { AccountStep } from "../../results/cluster-explanation.ts";
import { NO_SPLIT_BRAIN } from "../../results/damage.ts";
import type { ViolatedVerdict } from "../../results/verdict.ts";
import type { ClusterRun } from "./cluster-run.ts";
import type { ClusterCore } from "./core.ts";

const TWO_LEADERS =
  "Let a leader stop by its own clock before another node can take over, as with a lease. Send its epoch with each write, and refuse an older one.";
const UNSYNCED = "Acknowledge a write only after `fsync`, of the file and of its folder if the file is new or renamed.";
const REPEATED = "Give each write an id, and let every member ignore an id that it has applied.";

export function findClusterRemedy(
  { checker, violation }: ViolatedVerdict,
  {
    run,
    core,
    steps,
  }: { readonly run: ClusterRun; readonly core: ClusterCore; readonly steps: readonly AccountStep[] },
): string | undefined {
  if (!core.nodes.some((node) => run.members.includes(node) && run.isOwnCode(node))) return undefined;
  const marks = steps.flatMap((step) => step.marks);
  const hasTwoLeaders = core.contested?.key === "role" || marks.some(({ type }) => type === "conflict");
  if (checker === NO_SPLIT_BRAIN || (hasTwoLeaders && !checker.startsWith("nodes-"))) return TWO_LEADERS;
  if (violation.anomaly?.kind === "took-effect-twice" && core.missers !== undefined) return REPEATED;
  const cited = new Set(steps.flatMap(({ evidence }) => evidence?.records ?? []));
  // Bytes that a node loses although it has synced the write are those of a later step, such as a snapshot.
  const hasLostFile = (node: string): boolean =>
    run.diskOf(node).some(({ name, id, fields }) => {
      const wasSaved = fields["what"] === "bytes" && core.contest && run.hasSynced(node, core.contest.write);
      return name === "disk.lost" && cited.has(id) && wasSaved !== true;
    });
  return core.contest?.unsaved === undefined && [...core.holders.keys()].some(hasLostFile) ? UNSYNCED : undefined;
}
