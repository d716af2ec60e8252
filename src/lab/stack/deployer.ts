// Carries out the steps of a deployment that depend on the scenario: the readiness of a new process, and the names of its group.
import type { Deployer } from "../../sim/operator.ts";
import type { SimWorld } from "../../sim/world.ts";
import { listExtras, type NodeList } from "../scenario/nodes.ts";
import type { StartOrder } from "./start-order.ts";

export function createDeployer(world: SimWorld, order: StartOrder, nodeList: NodeList): Deployer {
  const extras = listExtras(nodeList);
  for (const id of extras.keys()) world.node(id).standing = "spare";
  return {
    isExtra: (id) => extras.has(id),
    route(id, isRouted) {
      if (isRouted) world.hostNames.extras.set(id, extras.get(id) ?? [id]);
      else world.hostNames.extras.delete(id);
    },
    awaitReady(id, limit, listener) {
      let isWaiting = true;
      const end = (): void => {
        if (!isWaiting) return;
        isWaiting = false;
        listener();
      };
      order.awaitNextReady(id, extras.get(id) ?? [id], end);
      world.at(world.kernel.now + limit, end);
    },
  };
}
