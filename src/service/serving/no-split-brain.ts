// The rule about two leaders, for a cluster that clients ask and for the replicas of a worker. It only words what the meter has seen.
import { defineChecker, needsFault, type CheckerContext } from "../../lab/checkers/checker.ts";
import { describeOverlap } from "../../results/cost-words.ts";
import { NO_SPLIT_BRAIN } from "../../results/damage.ts";
import type { Violation, ViolationStep } from "../../results/verdict.ts";
import type { Micros } from "../../trace/record.ts";
import { outageMeter, type OutageMeter } from "../outages/meter.ts";
import type { LeaderWrite, Rivalry } from "./rivalry.ts";

const OF_REPLICAS = `If two writers are intended, add skipChecks: [${NO_SPLIT_BRAIN}]`;

export const noSplitBrain = defineChecker(NO_SPLIT_BRAIN, {
  title: "One node leads at a time",
  headline: "Two nodes led at once",
  rule: "If one node alone makes or acknowledges some writes without faults, no fault leaves two nodes doing that at once.",
  details: [
    "It judges the nodes of a workload if they have [one writer](facts.md#writers). If that is unknown, writes on both sides of a partition are a warning.",
    "A limit on the metric `overlap` replaces this rule.",
  ],
  unexercised: "no node makes or acknowledges writes alone",
  isAsked: true,
  triggers: [],
  premises: needsFault,
  create(context) {
    const meter = context.views.of(outageMeter);
    return {
      on: () => undefined,
      end(endTime) {
        judgeCluster(context, meter, endTime);
        judgeReplicas(context, meter, endTime);
      },
    };
  },
});

function judgeCluster(context: CheckerContext, meter: OutageMeter, endTime: Micros): void {
  const { leaderWrites = 0, rivalry, onlyAsked = [] } = meter.readServing(endTime) ?? {};
  context.judged(leaderWrites);
  for (const node of onlyAsked)
    context.warn(
      `clients asked only ${node} while its cluster was split, so no concurrent write was tested. Give the workload a client for each node`,
    );
  if (rivalry === undefined) return;
  const seen = describeOverlap(rivalry.overlap);
  const { writers } = rivalry;
  if (writers.source === "unknown")
    return context.warn(
      `${seen}. Whether they may is unknown, because ${writers.reason}. To decide it, give them writers: one, per-key or all`,
    );
  const evidence = writers.source === "measured" ? `without faults, ${writers.evidence}` : writers.evidence;
  const message = `${seen}, although the cluster has one writer`;
  const hint = `The cluster has one writer: ${evidence}. If several may write, give its nodes writers: all or writers: per-key`;
  context.violated({ ...describeRivalry(rivalry, { message, verb: "acknowledges" }), hint });
}

function judgeReplicas(context: CheckerContext, meter: OutageMeter, endTime: Micros): void {
  const { overlap, writes } = meter.readReplicas(endTime) ?? {};
  if (overlap === undefined) return;
  context.judged();
  if (writes === undefined) return;
  const message = describeOverlap(overlap);
  // Only the user knows whether a deployment runs the old and the new process together.
  if (overlap.isOfDeployment === true) context.warn(message);
  else context.violated({ ...describeRivalry({ overlap, writes }, { message, verb: "sends" }), hint: OF_REPLICAS });
}

function describeRivalry(
  { overlap, writes: [first, second] }: Rivalry,
  { message, verb }: { readonly message: string; readonly verb: string },
): Violation {
  const { of: work = "a write" } = overlap;
  const createStep = ({ record, time, node }: LeaderWrite, action: string): ViolationStep => ({
    record,
    time,
    node,
    text: `${node} ${action} ${work}.`,
    label: `${action} a write`,
  });
  return {
    record: second.record,
    time: second.time,
    since: first.time,
    nodes: [second.node, first.node],
    headline: `${second.node} and ${first.node} led at once`,
    message,
    expected: `${work} at one node at a time`,
    observed: describeOverlap(overlap),
    related: [first.record],
    steps: [createStep(first, verb), { ...createStep(second, `still ${verb}`), isBad: true }],
    facts: { check: "" },
  };
}
