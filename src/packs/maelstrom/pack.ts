// Programs that were written for Maelstrom, Jepsen's workbench. They read messages as lines of JSON, and print their own:
//
//   nodes: [{ run: ./broadcast.js, count: 5, protocol: maelstrom }]
//   workload: [{ kind: broadcast }]
//
//   n1 reads   {"src":"c1","dest":"n1","body":{"type":"broadcast","message":7,"msg_id":1}}
//   n1 prints  {"src":"n1","dest":"n2","body":{"type":"gossip","message":7}}        a message `gossip`, which a fault may drop
//
// A *bridge* joins the streams of one process to the simulated network. A *service* is a store that the nodes may call, such as
// `lin-kv`, and runs on a machine of its own. Each workload is one of `packs/workloads` with a client that speaks the protocol.
//
// Models: doc/protocol.md, doc/services.md and doc/workloads.md of https://github.com/jepsen-io/maelstrom.
import type { Pack } from "../../lab/pack/pack.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import { POINTS, PROTOCOL, SERVICES } from "./names.ts";
import { speaksMaelstrom } from "./rule.ts";
import { WORKLOADS } from "./workloads.ts";

function listNodes({ nodeList }: Scenario): string[] {
  return nodeList.members.flatMap(({ id, group }) => (group.protocol === PROTOCOL ? id : []));
}

export const maelstrom: Pack = {
  name: "maelstrom",
  protocols: [
    {
      name: PROTOCOL,
      services: SERVICES.map((id) => ({
        id,
        protocol: PROTOCOL,
        program: { name: id, states: {}, load: async () => (await import("./services.ts")).createService(id) },
      })),
      load: async (scenario) => (await import("./bridge.ts")).prepareBridges(scenario, listNodes(scenario)),
    },
  ],
  workloads: WORKLOADS,
  checkers: [speaksMaelstrom],
  // Maelstrom never restarts a node, so its programs keep nothing on disk.
  draws: { stores: listNodes },
  notes: {
    [POINTS.repeated]: () => ({
      kind: "info",
      text: "A node received a message twice, which Maelstrom's own network never does. To search without lost and repeated messages, add explore: { without: [losses] }.",
    }),
  },
  story: async ({ nodes }) =>
    nodes.some(({ program }) => program === SERVICES[0])
      ? new (await import("./statistics.ts")).Statistics(nodes)
      : { triggers: [], on: () => undefined },
};
