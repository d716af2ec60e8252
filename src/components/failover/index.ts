// `faultline/components/failover`: a node as primary or replica, and the gate that every write passes.
export {
  FailoverCoordinator,
  type FailoverCoordinatorOptions,
  type FailoverEvent,
  type NodeState,
} from "./failover-coordinator.ts";
export { PromotionGuard, type PromotionGuardOptions, type PromotionPolicy } from "./promotion-guard.ts";
export { WriteGate, type WriteGateFacts, type WriteRefusal } from "./write-gate.ts";
export type * from "../../ports/leader-election.ts";
export { nodeId, type NodeId } from "../../ports/node-id.ts";
export type { Clock } from "../../ports/clock.ts";
export { silentObserver, type Observer } from "../../ports/observer.ts";
export type * from "../../ports/split-brain.ts";
