// The usual remedy for the failure of a cluster whose code the user owns. It follows from the rule and from the faults that are causes.
import type { AccountStep } from "../../results/cluster-explanation.ts";
import { NO_SPLIT_BRAIN } from "../../results/damage.ts";
import { PROMISE_WORDS } from "../../results/promises.ts";
import type { ViolatedVerdict } from "../../results/verdict.ts";
import { isProcessRecord } from "../../trace/process-ends.ts";
import type { StateRecord } from "../../trace/record.ts";
import type { ClusterRun } from "./cluster-run.ts";
import type { ClusterCore } from "./core.ts";
import { isPowerLoss } from "./power-losses.ts";

const REMEDIES = {
  twoLeaders:
    "Let a leader stop by its own clock before another node can take over, as with a lease. Send its epoch with each write, and refuse an older one.",
  unsynced: "Acknowledge a write only after `fsync`, of the file and of its folder if the file is new.",
  unreplicated:
    "Acknowledge a write only when a majority has stored it, and let only a node with all acknowledged writes take over.",
  stale:
    "Acknowledge a write only once it is replicated. Answer a read only from a majority, or from a leader that has confirmed that it still leads.",
  diverged:
    "Let the members compare their data regularly, so that a lost message is made up for. Merge by a rule that ignores order.",
  repeated: "Give each write an id, and let every member ignore an id that it has applied.",
} as const;

interface Explained {
  readonly run: ClusterRun;
  readonly core: ClusterCore;
  readonly steps: readonly AccountStep[];
}

export function findClusterRemedy(verdict: ViolatedVerdict, explained: Explained): string | undefined {
  const { run, core } = explained;
  const kind = core.nodes.some((node) => run.members.includes(node) && run.isOwnCode(node))
    ? classify(verdict, explained)
    : undefined;
  return kind && REMEDIES[kind];
}

function classify(
  { checker, violation }: ViolatedVerdict,
  { run, core, steps }: Explained,
): keyof typeof REMEDIES | undefined {
  const marks = steps.flatMap((step) => step.marks);
  const anomaly = violation.anomaly?.kind;
  const hasTwoLeaders = core.contested?.key === "role" || marks.some(({ type }) => type === "conflict");
  if (checker === NO_SPLIT_BRAIN || (hasTwoLeaders && !checker.startsWith("nodes-"))) return "twoLeaders";
  if (checker === PROMISE_WORDS.agree.rule || checker.startsWith("nodes-converge ")) return "diverged";
  if (checker === PROMISE_WORDS.counted.rule || anomaly === "took-effect-twice") return "repeated";
  const causes = marks.flatMap((mark) => (mark.type === "fault" ? mark : []));
  const isCause = ({ time }: StateRecord): boolean =>
    causes.some(({ periods }) => periods.some(({ from }) => from.time === time));
  if (checker === PROMISE_WORDS.fresh.rule || anomaly === "stale-read") {
    // A node that has forgotten a write in its own restart has another mistake than one that is behind.
    const readers = marks.flatMap((mark) => (mark.type === "operation" && mark.tone === "bad" ? mark.node : []));
    return readers.some((node) => run.statesOf(node).filter(isProcessRecord).some(isCause)) ? undefined : "stale";
  }
  if (anomaly !== "lost-write") return undefined;
  if (run.members.flatMap((node) => run.statesOf(node).filter(isPowerLoss)).some(isCause)) return "unsynced";
  return causes.length > 0 && run.members.length > 1 ? "unreplicated" : undefined;
}
