import type { Anomaly } from "../../../history/anomaly.ts";
import type { ClientHistory } from "../../../history/client-operation.ts";
import { checkConvergence } from "../../../history/models/convergence.ts";
import type { Checker } from "../../../lab/checkers/checker.ts";
import { listWords } from "../../../text/words.ts";
import type { Kind } from "../kind.ts";
import { defineHistoryRule, type Judged } from "./history-rule.ts";

/** The rule for all kinds whose final reads show the data of each replica. */
export function defineReplicasAgree(kinds: readonly Kind[]): Checker {
  return defineHistoryRule("replicas-agree", {
    title: "All replicas agree in the end",
    headline: "The replicas did not reach the same data",
    rule: "After the faults, all nodes return the same data.",
    details: ["A register then has no value that was replaced or deleted."],
    models: kinds.filter(({ toReplicaReads }) => toReplicaReads !== undefined).map(({ name }) => name),
    needsFinalReads: true,
    live: "deadline",
    check(judged) {
      const { model, history, fields, finalReads } = judged;
      // A level is all that such a workload promises, and even `serializable` lets a node stay behind.
      if (fields.consistency !== undefined) return undefined;
      const result = checkConvergence(kinds.find(({ name }) => name === model)?.toReplicaReads?.(history) ?? []);
      const { answered = 0, unreachable = "", isMajorityUnreachable = false } = finalReads ?? {};
      if (isMajorityUnreachable && result.verdict === "holds") {
        const reason = `${describeUnreachable(unreachable)}, so most replicas were not compared`;
        return { ...result, verdict: "inconclusive", reason };
      }
      if (answered > 0) reportUncompared(judged);
      return { ...result, anomalies: result.anomalies.map((anomaly) => restoreFunctions(anomaly, history)) };
    },
  });
}

function describeUnreachable(nodes: string): string {
  return `${listWords(nodes.split(","))} could not be reached after the faults`;
}

/** A node that is gone gets a warning. One that refuses reads may be a follower, or a former leader, that works as designed. */
function reportUncompared({ history, finalReads, spares, context }: Judged): void {
  const { silent = "", unreachable } = finalReads ?? {};
  if (unreachable !== undefined) return context.warn(describeUnreachable(unreachable));
  if (silent !== "" && context.isListed)
    return context.warn(`${listWords(silent.split(","))} served clients earlier, but answered no final read`);
  const finals = history.filter(({ isFinal, outcome }) => isFinal === true && outcome === "ok");
  const compared = new Set(finals.flatMap(({ node }) => node ?? []));
  const nodes = context.run.nodes.filter(({ id, role }) => role === "node" && !spares.has(id)).map(({ id }) => id);
  if (compared.size === 0) {
    if (finals.length > 0 && nodes.length > 1)
      context.unchecked("each replica, because the client has no function open(node)");
    return;
  }
  const nameGroup = (id: string): string => context.run.names?.(id)[1] ?? id;
  const groups = new Set([...compared].map(nameGroup));
  const left = nodes.filter((node) => !compared.has(node) && groups.has(nameGroup(node)));
  if (left.length > 0) context.unchecked(`the data of ${listWords(left)}, which answered no final read`);
}

/** A log is compared as a set, but its reader knows `send` and `poll`. A transaction is cited by the one step that differs. */
function restoreFunctions(anomaly: Anomaly, history: ClientHistory): Anomaly {
  const operations = anomaly.operations.map((cited) => {
    const { f } = history.find(({ call }) => call === cited.call) ?? cited;
    return f === "txn" ? cited : { ...cited, f };
  });
  return { ...anomaly, operations };
}
