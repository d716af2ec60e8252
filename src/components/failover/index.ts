// `faultline/components/failover`: a node as primary or replica, and the gate that every write passes.
export {
  FailoverCoordinator,
  type FailoverCoordinatorOptions,
  type FailoverEvent,
  type NodeState,
} from "./failover-coordinator.ts";
export { PromotionGuard, type PromotionGuardOptions, type PromotionPolicy } from "./promotion-guard.ts";
export { WriteGate, type WriteGateFacts, type WriteRefusal } from "./write-gate.ts";
export type * from "../../system/ports/leader-election.ts";
export { nodeId, type NodeId } from "../../system/ports/node-id.ts";
export type { Clock } from "../../system/ports/clock.ts";
export { silentObserver, type Observer } from "../../system/ports/observer.ts";
export type * from "../../system/ports/split-brain.ts";
