// `faultline/components/guard`: stands before an application's writes, and refuses those that a node must not make.
export { createSplitBrainGuard, SplitBrainGuard, type SplitBrainGuardOptions } from "./split-brain-guard.ts";
export type { CoordinatorSource } from "./coordinator-watch.ts";
export {
  type CheckCause,
  type GuardCoordinator,
  type GuardEdge,
  type GuardPrimary,
  type GuardState,
  type SplitBrainSignal,
  type Signal,
} from "./guard-state.ts";
export {
  GuardedDatabase,
  type GuardedDatabaseOptions,
  type GuardedStatements,
  type WriteAuthority,
} from "./guarded-database.ts";
export {
  FORWARDED_HEADER,
  isRefusal,
  kindOf,
  PRIMARY_HEADER,
  type OnReplica,
  type RefusalOptions,
} from "./refusal-answer.ts";
export type { SplitBrainEvent, SplitBrainState } from "../split-brain/split-brain-coordinator.ts";
export type { Clock } from "../../ports/clock.ts";
export { DatabaseError, NotPrimaryError, SplitBrainError, StaleEpochError } from "../../ports/database-errors.ts";
export { FaultlineError, LiteFSConfigError } from "../../ports/errors.ts";
export { silentLog, type Log, type LogLevel } from "../../ports/log.ts";
export { silentObserver, type Observer } from "../../ports/observer.ts";
export { SqlError, type SqlEngine, type SqlParameter, type SqlRow, type SqlValue } from "../../ports/sql-engine.ts";
export type { Timers } from "../../ports/timers.ts";
