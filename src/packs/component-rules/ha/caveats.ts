// Limits of what the programs of this pack promise, for rules that judge any program.
import { declaresComponent, type RunFacts } from "../../../lab/checkers/facts.ts";
import type { Caveat } from "../../../lab/pack/pack.ts";
import { clusterOf, needsQuorum } from "../group/rule.ts";
import { proxySetting } from "../group/cluster.ts";
import { byDatabase, byLockKeeper } from "../group/scopes.ts";
import { DATABASE_CLOCKS } from "../group/assumptions.ts";

export const CAVEATS: readonly Caveat[] = [
  { rules: ["linearizable", "read-your-writes", "monotonic-reads"], scopes: byDatabase },
  { rules: ["lock-mutex", "lock-ownership", "fencing-grows", "lock-progress"], scopes: byLockKeeper },
  {
    rules: ["linearizable"],
    assumptions: [DATABASE_CLOCKS],
    watch(context) {
      const cluster = clusterOf(context.views);
      if (!cluster.has("database")) return undefined;
      const reason = needsQuorum(context.run, cluster);
      if (reason !== undefined) context.notApplicable(reason);
      return undefined;
    },
  },
  {
    rules: ["fencing-grows"],
    assumptions: [
      {
        text: "The clock of a cluster's lease store does not go back. After a loss of data, it alone keeps the epochs growing.",
        brokenBy: ["clock-step"],
        findExposure: ({ nodes }, views) => ({
          nodes: nodes.filter((node) => clusterOf(views).leaseStores.has(node)),
          from: 0,
        }),
      },
    ],
  },
  {
    rules: ["read-your-writes", "monotonic-reads"],
    isPromised: ({ nodes }) => nodes.some((node) => declaresComponent(node, "proxy")),
    watch(context) {
      const isBypassed = proxySettings(context.run, "passthrough").some((paths) => [paths ?? []].flat().length > 0);
      if (isBypassed) context.notApplicable("some paths pass the proxy by (passthrough)");
      return undefined;
    },
  },
  {
    // Without a cookie, nothing is promised to a session that only reads.
    rules: ["monotonic-reads"],
    watch(context) {
      if (proxySettings(context.run, "monotonicReads").some((isOn) => isOn !== true))
        context.notApplicable("readers get no cookie (proxy: monotonicReads)");
      return undefined;
    },
  },
];

/** One setting of the proxy of each `ryw-proxy`. */
function proxySettings({ nodes }: RunFacts, key: string): unknown[] {
  return nodes.filter((node) => declaresComponent(node, "proxy")).map(({ config }) => proxySetting(config, key));
}
