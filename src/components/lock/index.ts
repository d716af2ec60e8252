// `faultline/components/lock`: a lock of several processes, fenced by a number that only grows.
export {
  LockLostError,
  type AcquireOptions,
  type Acquisition,
  type HeldLock,
  type LockedResult,
  type LockedWork,
  type LockHolder,
  type LockLoss,
  type LockPort,
  type ReleaseOutcome,
  type TransferableLock,
  type UsingWork,
} from "./lock-port.ts";
export { DiskEpochBook, EpochBook, type DiskEpochBookOptions } from "./epoch-book.ts";
export { EpochFolder } from "../../ports/defaults/epoch-folder.ts";
export { PostgresLock, type PostgresLockOptions } from "./postgres/postgres-lock.ts";
export { RedisLock, type RedisLockOptions } from "./redis-lock.ts";
export { Redlock, type RedlockOptions } from "./redlock.ts";
export { fencingEpoch, type EpochOf } from "./server-epochs.ts";
export { SqlEpochBook, type SqlEpochBookOptions } from "./sql/sql-epoch-book.ts";
export { SqlFencingGuard, StaleTokenError, type SqlFencingGuardOptions } from "./sql/sql-fencing-guard.ts";
export type { SqlClient } from "./sql/sql-client.ts";
export { LockClient, type LockClientPorts } from "./lock-client.ts";
export type { Asked, Granter } from "./granter.ts";
export type { Clock } from "../../ports/clock.ts";
export type { Disk } from "../../ports/disk.ts";
export { FaultlineError } from "../../ports/errors.ts";
export { silentObserver, type Observer } from "../../ports/observer.ts";
export type { Random } from "../../ports/random.ts";
export {
  RedisError,
  type RedisErrorCode,
  type RedisPort,
  type RedisReply,
  type RedisSetOptions,
} from "../../ports/redis.ts";
export type { Timers } from "../../ports/timers.ts";
export { FencingGuard, type FencingGuardOptions, type FencingToken } from "./fencing-guard.ts";
export { LockElection, type Leader, type LockElectionOptions } from "./lock-election.ts";
export { LockTable, type LockAnswer, type LockCommand, type LockRequest } from "../raft/lock-table.ts";
export { LockProposalError, proposeLock, RaftLock, type RaftLockOptions } from "../raft/raft-lock.ts";
export {
  LOCK_REDIS_OPTIONS,
  type IoRedisLike,
  type NodeRedisLike,
  type RedisClient,
} from "../../ports/defaults/redis-clients.ts";
export type { Election } from "../../ports/leader-election.ts";
export { ChannelObserver, subscribeToEvents } from "../../ports/defaults/channel-observer.ts";
export { EVENT_CHANNEL, type ComponentEvent, type PointEvent, type StateEvent } from "../../ports/events.ts";
