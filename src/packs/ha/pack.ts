import { haNode } from "./programs/ha-node.ts";
import { isolationDevice } from "./programs/isolation-device.ts";
import { rywProxy } from "./programs/ryw-proxy.ts";
import { kv } from "./workloads/kv.ts";
import { sessions } from "./workloads/sessions.ts";
import type { Pack } from "../../lab/pack/pack.ts";
import { onState, onStates } from "../../lab/pack/probe.ts";
import { leaderIncidents, leaseStores, possibleLeaders } from "./incidents.ts";
import { ISOLATION_DEVICE, IsolationSwitch } from "./isolation.ts";
import * as rules from "./rules.ts";
import { CAVEATS } from "./caveats.ts";
import { writersHeadline } from "./headline.ts";

/** High availability: replicated databases with one leader. */
export const ha: Pack = {
  name: "ha",
  programs: [haNode, isolationDevice, rywProxy],
  workloads: [kv, sessions],
  checkers: Object.values(rules),
  caveats: CAVEATS,
  page: { headline: writersHeadline, commitPoint: "raft.commit", bareProtocols: ["raft"] },
  probes: [
    onState("a node led", "role", "leader"),
    onState("a node was fenced", "fence", "fenced"),
    onStates("a node that still led was fenced", { role: "leader", fence: "fenced" }),
  ],
  story: async ({ log, nodes }) => {
    const { leaseMs } = (nodes[0]?.config ?? {}) as { readonly leaseMs?: number };
    return new (await import("./story/story.ts")).LeaderStory(log, leaseMs === undefined ? undefined : leaseMs * 1_000);
  },
  draws: { stores: leaseStores, group: possibleLeaders, incidents: leaderIncidents },
  device: { id: ISOLATION_DEVICE, program: isolationDevice, effect: () => new IsolationSwitch() },
};
