import { defineFault } from "../../../../sim/faults/define-fault.ts";
import { watchPoints } from "../../../../sim/faults/service/services.ts";

export const sentinelFailover = defineFault({
  kind: "sentinel-failover",
  family: "services",
  about:
    "Sends `SENTINEL FAILOVER` to the first running Sentinel, which promotes a replica without a vote. The old primary accepts writes for some more seconds, and loses them.",
  touches: "A Sentinel that began the failover.",
  examples: ["{ kind: sentinel-failover, at: 5s }"],
  on: { program: "redis-sentinel" },
  endsItself: true,
  start: ({ cluster, nodes, touch, after, finish }) => {
    const sentinel = nodes
      .map((id) => cluster.node(id))
      .find(({ program, state }) => program === "redis-sentinel" && state === "up");
    sentinel?.control({ type: "sentinel.failover" });
    // After the event in which the Sentinel takes the command.
    after(0, finish);
    return watchPoints(cluster, "redis.sentinel", ({ node, fields }) => {
      if (node === sentinel?.id && fields["event"] === "requested") touch();
    });
  },
  begins: () => "An operator asks a Sentinel for a failover.",
  ends: () => "",
  draws: { onlyNamed: "it loses acknowledged writes" },
});
