import { haNode } from "./programs/ha-node.ts";
import { isolationDevice } from "./programs/isolation-device.ts";
import { rywProxy } from "./programs/ryw-proxy.ts";
import { kv } from "./workloads/kv.ts";
import { sessions } from "./workloads/sessions.ts";
import type { Pack } from "../../lab/pack/pack.ts";
import { onState, onStates } from "../../lab/pack/probe.ts";
import { firstDatabase, leaderIncidents, leaseStores } from "./incidents.ts";
import { ISOLATION_DEVICE, IsolationSwitch } from "./isolation.ts";
import * as rules from "./rules.ts";
import { CAVEATS } from "./caveats.ts";
import { DETECTOR, FENCER } from "./components.ts";
import { writersHeadline } from "./headline.ts";

/** High availability: replicated databases with one leader. */
export const ha: Pack = {
  name: "ha",
  programs: [haNode, isolationDevice, rywProxy],
  workloads: [kv, sessions],
  checkers: Object.values(rules),
  caveats: CAVEATS,
  page: {
    headline: writersHeadline,
    components: [DETECTOR, FENCER],
    commitPoint: "raft.commit",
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
