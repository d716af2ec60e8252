// Replicated databases with one leader: their programs, their clients, and the rules for Raft, failover and fencing.
//
// An example. The leader of three nodes is cut off. It must stop writing before the other two let a new leader write:
//
//   nodes: [{ program: ha-node, count: 3 }]
//   workload: [{ kind: kv, rate: 20/s }]
//   faults: [{ kind: partition, shape: isolate, node: leader, at: 2s, for: 3s }]
//   duration: 10s
//
// The *leader* has won the election of a *term*. It becomes the *primary*, which may write, once its predecessor can no longer do so.
// An *epoch* numbers the times of primaries. A *lease* is the time for which a leader knows that no other has been elected. A *fence*
// stops the writes of a node that has lost its quorum. `../group/views` fold the records into these facts, and `story`
// puts them into words. The rules are in the folders beside this one, each under the name of the component that it judges.
import { aboutComponents } from "../../../lab/checkers/checker.ts";
import { haNode } from "./programs/ha-node.ts";
import { isolationDevice } from "./programs/isolation-device.ts";
import { rywProxy } from "./programs/ryw-proxy.ts";
import { kv } from "./workloads/kv.ts";
import { sessions } from "./workloads/sessions.ts";
import type { Pack } from "../../../lab/pack/pack.ts";
import { onState, onStates } from "../../../lab/pack/probe.ts";
import { firstDatabase, leaderIncidents, leaseStores } from "./incidents.ts";
import { ISOLATION_DEVICE, IsolationSwitch } from "./isolation.ts";
import * as rules from "./rules.ts";
import { CAVEATS } from "./caveats.ts";
import { DETECTOR, FENCER } from "./components.ts";
import { describeDamage, writersHeadline } from "./headline.ts";
import { explainLeadership } from "./reactions.ts";
import { leadershipMeter } from "./metrics/leadership.ts";
import { lostWritesMeter } from "./metrics/lost-writes.ts";

/** High availability: replicated databases with one leader. */
export const ha: Pack = {
  name: "ha",
  programs: [haNode, isolationDevice, rywProxy],
  workloads: [kv, sessions],
  checkers: aboutComponents(Object.values(rules)),
  caveats: CAVEATS,
  meters: [leadershipMeter, lostWritesMeter],
  page: {
    headline: writersHeadline,
    describeDamage,
    explainReaction: explainLeadership,
    components: [DETECTOR, FENCER],
    commitPoint: "raft.commit",
    events: {
      "fence.pass": "is allowed a write by its fence, in epoch {epoch}",
      "fence.gate": "finds that its open fence has begun or ceased to refuse writes",
      "fence.verified": "verifies that its fence is closed",
      "fence.restore": "lifts its fence in epoch {epoch}",
      "stale-leadership": "detects that its leadership is stale",
      "raft.vote": "votes for {candidate} in term {term}",
      "raft.append": "appends entry {index} of term {term} to its log",
      "raft.commit": "commits its log up to entry {index}",
      "raft.apply": "applies entry {index}",
      "raft.truncate": "truncates its log from entry {from}",
      "store.accept": "accepts a write in epoch {epoch}",
      "store.commit": "commits a write in epoch {epoch}",
      "store.refuse": "refuses a write of epoch {epoch}",
      "repl.commit": "commits a transaction in epoch {epoch}",
      "repl.apply": "applies a replicated transaction",
      "repl.rollback": "rolls back to transaction {txid}",
    },
    bareProtocols: ["raft"],
  },
  probes: [
    onState("a node led", "role", "leader", "primary"),
    onState("a node was fenced", "fence", "fenced"),
    onStates("a node that still led was fenced", { role: "leader", fence: "fenced" }),
  ],
  story: async ({ log, nodes }) => new (await import("./story/cluster-stories.ts")).ClusterStories(log, nodes),
  draws: { stores: leaseStores, group: firstDatabase, incidents: leaderIncidents },
  device: { id: ISOLATION_DEVICE, program: isolationDevice, effect: () => new IsolationSwitch() },
};
