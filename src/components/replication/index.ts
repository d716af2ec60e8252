// `faultline/components/replication`: a database as a chain of transactions, which replicas follow and cannot leave unnoticed; and a
// key-value store whose writes come from a replicated log.
export { HaltHolder, type HaltHolderOptions, type HaltOutcome } from "./halt-holder.ts";
export { HaltLock, type HaltLockOptions } from "./halt-lock.ts";
export { KvStateMachine, KvStore, type KvChanges, type KvWrite } from "./kv-store.ts";
export { type Lease, type Leaser, type PrimaryInfo, StaticLeaser } from "./leaser.ts";
export { QuorumDatabase, type TransactionCommand, type TransactionResult } from "./quorum-database.ts";
export { RedisLeaseNotes, type LeaseNotes } from "./lease-notes.ts";
export { LockLease, type LeaseRecord, type DataStanding } from "./lock-lease.ts";
export { LockLeaser, type LockLeaserOptions } from "./lock-leaser.ts";
export type { HeldLock, TransferableLock } from "../lock/lock-port.ts";
export { RaftLeaser } from "./raft-leaser.ts";
export { readTail } from "./lost-and-found.ts";
export { formatPosition, isSamePosition, parsePosition, type Position } from "./position.ts";
export {
  ReplicatedDatabase,
  type AppliedBy,
  type DatabaseSnapshot,
  type ReplicatedDatabaseOptions,
  type Retention,
} from "./replicated-database.ts";
export {
  ChangesRefusedError,
  NoCheckpointError,
  PositionMismatchError,
  WriteTooLargeError,
} from "./replication-errors.ts";
export { ReplicationReplica, type ReplicaState, type ReplicationReplicaOptions } from "./replication-replica.ts";
export { ReplicationSource, type ReplicationSourceOptions } from "./replication-source.ts";
export { sqlChanges, SqliteStateMachine, type SqlStatement } from "./sqlite-state-machine.ts";
export type { StateMachine, Transaction } from "./transaction.ts";
export type { EpochMark } from "./chain.ts";
export type { LogEntry } from "../raft/raft-log.ts";
export type { Applied } from "../raft/replicated-log.ts";
export type { Clock } from "../../ports/clock.ts";
export { StaleEpochError } from "../../ports/database-errors.ts";
export type { Disk } from "../../ports/disk.ts";
export { FailStopError, FaultlineError } from "../../ports/errors.ts";
export { nodeId, type NodeId } from "../../ports/node-id.ts";
export { silentObserver, type Observer } from "../../ports/observer.ts";
export { SqlError, type SqlEngine, type SqlParameter, type SqlRow, type SqlValue } from "../../ports/sql-engine.ts";
export type { Timer, Timers } from "../../ports/timers.ts";
export type { Message, Plain } from "../../ports/transport.ts";
