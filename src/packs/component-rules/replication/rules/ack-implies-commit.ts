import type { TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { sideWithoutQuorum, weightOf } from "../../group/views/config-view.ts";
import { defineClusterRule, needsDatabase, DATABASE } from "../../group/rule.ts";
import { REQUESTS, STORE, LOGS, CONFIGS } from "../../group/views/views.ts";
import { DefiniteRefusals } from "../steps/definite-refusals.ts";

/** Judged when the answer leaves the node, which is before any client can see it. */
export const ackImpliesCommit = defineClusterRule("ack-implies-commit", {
  invariant: "I10",
  unexercised: "no write was acknowledged",
  title: "An acknowledged write is committed",
  headline: "The answer to a write did not match its commit",
  rule: "A write is acknowledged only after its entry is durable on a strict majority of the voters and has taken effect.",
  details: [
    "A write that has entered the log is never reported as failed.",
    "An entry that a node had stored before its disk was wiped still counts, because the leader may not know of the wipe.",
  ],
  needs: ["sent:kv.reply", ...DATABASE],
  live: "safety",
  triggers: ["sent:kv.reply"],
  premises: (run, cluster) =>
    needsDatabase(run, cluster) ?? (cluster.isAsync ? "one disk is enough here (durability: async)" : undefined),
  create(context) {
    const { cluster, views } = context;
    views.addStep(new DefiniteRefusals(context));
    const requests = views.of(REQUESTS);
    const store = views.of(STORE);
    const logs = views.of(LOGS);
    const configs = views.of(CONFIGS);
    return {
      on(record: TraceRecord) {
        if (record.kind !== "sent" || cluster.number(record.node) < 0) return;
        const write = requests.acknowledged(record.to, record.message);
        if (write === undefined) return;
        context.judged();
        const command = store.number(write.client, write.seq);
        const index = store.index(command);
        const term = store.term(command);
        const holds = (voter: number): boolean => index > 0 && logs.mayHaveStored(voter, index, term);
        const config = configs.of(cluster.number(record.node));
        // An entry committed before the group changed was on a quorum of the voters of that time.
        if (index > 0 && index < config.index && logs.committedTerm(index) === term) return;
        const side = sideWithoutQuorum(config, holds);
        if (side === undefined) return;
        const holders = weightOf(side, holds);
        const name = `${write.client}#${write.seq}`;
        const where =
          index === 0
            ? "it has taken effect nowhere"
            : `entry ${index}, which holds it, is durable on ${holders} of ${side.total} voters`;
        context.violated({
          record: record.id,
          time: record.time,
          nodes: [record.node, record.to],
          message: `${record.node} acknowledged write ${name} of "${write.key}" to ${record.to} at ${formatSeconds(record.time)} while ${where}`,
          expected: `durable on at least ${Math.floor(side.total / 2) + 1} of ${side.total} voters`,
          observed: index === 0 ? "not committed" : `durable on ${holders}`,
          facts: { client: write.client, seq: write.seq, index, holders },
        });
      },
    };
  },
});
