import { defineFault } from "../define-fault.ts";
import { durationSchema } from "../units.ts";

export const surge = defineFault({
  kind: "surge",
  family: "processes",
  about:
    "Starts `NAME-surge`, the extra replica of a group with `surge: true`, as Kubernetes starts a new pod before it stops an old pod. The fault ends when that replica is ready, and the names of the group then lead to it too. The replica runs until a `rolling-restart` names it.",
  touches: "An extra replica that was started.",
  fields: {
    readyWithin: durationSchema({ min: 1 }).prefault("2m").describe("The longest wait for its readiness."),
  },
  endsItself: true,
  start: ({ cluster, nodes, spec, touch, after, finish }) => {
    const { deployer } = cluster;
    const starting = new Set(nodes.filter((id) => deployer?.isExtra(id) && cluster.node(id).state === "down"));
    for (const id of starting) {
      touch();
      cluster.node(id).standing = "member";
      deployer?.awaitReady(id, spec.readyWithin, () => {
        deployer.route(id, cluster.node(id).standing === "member");
        starting.delete(id);
        if (starting.size === 0) after(0, finish);
      });
      cluster.restart(id);
    }
    if (starting.size === 0) after(0, finish);
  },
  begins: ({ does }) => `${does("starts", "start")} beside the old replicas.`,
  ends: () => "",
  draws: "It needs a group with `surge: true`. The incidents of a service include it.",
});
