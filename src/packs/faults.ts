// The public functions for the kinds of faults that belong to a pack.
export { ofdDuplicateDelivery } from "./component-rules/receipts/faults/ofd-duplicate-delivery.ts";
export { ofdFails } from "./component-rules/receipts/faults/ofd-fails.ts";
export { ofdSlow } from "./component-rules/receipts/faults/ofd-slow.ts";
export { ofdTimeoutAfterAccept } from "./component-rules/receipts/faults/ofd-timeout-after-accept.ts";
export { stubErrors, stubNoAnswer, stubRateLimit, stubSlow } from "./http/stub/faults.ts";
export { mongodbStalls, mongodbStepDown } from "./stores/mongodb/faults.ts";
export {
  mariadbDemote,
  mariadbStalls,
  mariadbTerminate,
  mysqlDemote,
  mysqlStalls,
  mysqlTerminate,
} from "./stores/mysql/faults.ts";
export { postgresDemote, postgresSlow, postgresTerminate } from "./stores/postgres/faults.ts";
export { redisDemote } from "./stores/redis/faults/redis-demote.ts";
export { redisDown } from "./stores/redis/faults/redis-down.ts";
export { redisFailover } from "./stores/redis/faults/redis-failover.ts";
export { redisFlush } from "./stores/redis/faults/redis-flush.ts";
export { redisLoading } from "./stores/redis/faults/redis-loading.ts";
export { redisOldPrimary } from "./stores/redis/faults/redis-old-primary.ts";
export { sentinelFailover } from "./stores/redis/faults/sentinel-failover.ts";
export { redisSlow } from "./stores/redis/faults/redis-slow.ts";
