// Bugs and documented losses of real systems, for `npm run bench:bugs`. The files are in examples/systems, and name no fault.
//
//   report    the public description              rules     one of these must be violated
//   control   a safe setting or a fixed version   message   the violation must match this
//   system    the folder whose package.json names the programs, if not that of the scenario
//   version   a version in the system's package.json, if not its default
//   needs     "power-loss" if the run must have one, and "other" if it must not

const LOST = /\blost\b|\bloses?\b|\bunreadable\b|\bwithout .* in the end\b/;
const SET = ["set-complete"];
const REGISTER = ["linearizable"];
const ETCD_ALONE = { scenario: "../workloads/etcd-alone.yaml", system: "etcd" };
// Version 3.4.16 does not yet repeat its request for a read index. The version "fixed" does, and so has `etcd-paused-leader`.
const ETCD_LINEARIZABLE = { scenario: "etcd/linearizable.yaml" };

/** Node.js libraries in ordinary use. One has no control if it has no fix, or if its fixed version has another finding. */
export const LIBRARY_BUGS = [
  {
    name: "bullmq-outage",
    scenario: "libraries/bullmq-outage.yaml",
    report: "https://github.com/taskforcesh/bullmq/issues/4585",
    finding: { rules: ["work-resumes"], message: /BZPOPMIN/ },
    control: { scenario: "libraries/bullmq-outage-fixed.yaml" },
  },
  {
    name: "bullmq-delayed-jobs",
    scenario: "libraries/bullmq-delayed-jobs.yaml",
    report: "https://github.com/taskforcesh/bullmq/issues/2466",
    finding: { rules: ["work-resumes"], message: /BZPOPMIN/ },
  },
  {
    name: "bull-reconnect",
    scenario: "libraries/bull-reconnect.yaml",
    report: "https://github.com/OptimalBits/bull/issues/1873",
    finding: { rules: ["work-resumes"], message: /BRPOPLPUSH/ },
  },
  {
    name: "bee-queue-scripts",
    scenario: "libraries/bee-queue-scripts.yaml",
    report: "https://github.com/bee-queue/bee-queue/issues/24",
    finding: { rules: ["recovers", "work-resumes"], message: /NOSCRIPT/ },
  },
  {
    name: "node-resque-lock",
    scenario: "libraries/node-resque-lock.yaml",
    report: "https://github.com/actionhero/node-resque/issues/281",
    finding: { rules: ["work-resumes"] },
    control: { scenario: "libraries/node-resque-lock-fixed.yaml" },
  },
  {
    name: "node-redis-resubscribe",
    scenario: "libraries/node-redis-resubscribe.yaml",
    report: "https://github.com/redis/node-redis/issues/1764",
    finding: { rules: ["work-resumes"], message: /messages from redis/i },
    control: { scenario: "libraries/node-redis-resubscribe-fixed.yaml" },
  },
  {
    name: "pg-boss-timer",
    scenario: "libraries/pg-boss-timer.yaml",
    report: "https://github.com/timgit/pg-boss/issues/365",
    finding: { rules: ["no-uncaught-exception"], message: /ECONNREFUSED/ },
    control: { scenario: "libraries/pg-boss-timer-fixed.yaml" },
  },
  {
    name: "graphile-worker-cron",
    scenario: "libraries/graphile-worker-cron.yaml",
    report: "https://github.com/graphile/worker/pull/544",
    finding: { rules: ["no-failed-exit"], message: /ECONNREFUSED/ },
  },
  {
    name: "pg-pool-query",
    scenario: "libraries/pg-pool-query.yaml",
    report: "https://github.com/brianc/node-pg-pool/pull/131",
    finding: { rules: ["no-uncaught-exception"], message: /Connection terminated/ },
    control: { scenario: "libraries/pg-pool-query-fixed.yaml" },
  },
  {
    name: "postgres-js-listeners",
    scenario: "libraries/postgres-js-listeners.yaml",
    report: "https://github.com/porsager/postgres/issues/490",
    finding: { rules: ["work-resumes"], message: /POST \/mails/ },
  },
];

export const KNOWN_BUGS = [
  ...LIBRARY_BUGS,
  {
    name: "nats-power-loss",
    scenario: "nats/default.yaml",
    report: "https://github.com/nats-io/nats-server/issues/7564",
    finding: { rules: SET, message: LOST, needs: "power-loss" },
    control: { scenario: "nats/synced.yaml" },
  },
  {
    name: "nats-membership",
    scenario: "nats/members.yaml",
    report: "https://github.com/nats-io/nats-server/issues/7545",
    finding: { rules: SET, message: LOST },
    control: { scenario: "nats/synced.yaml" },
  },
  {
    name: "nats-split-brain",
    scenario: "nats/default.yaml",
    report: "https://github.com/nats-io/nats-server/issues/7567",
    finding: { rules: ["replicas-agree"], needs: "power-loss" },
    control: { scenario: "nats/synced.yaml" },
  },
  {
    name: "nats-corruption",
    scenario: "nats/corruption.yaml",
    report: "https://github.com/nats-io/nats-server/issues/7549",
    finding: { rules: [...SET, "replicas-agree"], message: /\blost\b|\black/ },
    control: { scenario: "nats/synced.yaml" },
  },
  {
    name: "zookeeper-unsynced",
    scenario: "zookeeper/unsynced.yaml",
    report: "https://zookeeper.apache.org/doc/r3.8.0/zookeeperAdmin.html",
    finding: { rules: SET, message: LOST, needs: "power-loss" },
    control: { scenario: "zookeeper/zookeeper.yaml" },
  },
  {
    name: "valkey-failover",
    scenario: "valkey-cluster/valkey-cluster.yaml",
    report: "https://valkey.io/topics/cluster-spec",
    finding: { rules: SET, message: LOST },
  },
  {
    name: "galera-power-loss",
    scenario: "galera/unsynced.yaml",
    report: "https://jepsen.io/blog/2026-03-16-mariadb-galera-cluster-12.1.2",
    // The unwritten log is in the memory of the process, so kills lose it too.
    finding: { rules: SET, message: LOST },
    control: { scenario: "galera/galera.yaml" },
  },
  {
    name: "dqlite-repeated-write",
    scenario: "dqlite/dqlite.yaml",
    finding: { rules: REGISTER, message: /took effect twice/ },
  },
  {
    name: "etcd-unsynced-answer",
    ...ETCD_ALONE,
    report: "https://github.com/etcd-io/etcd/issues/14370",
    finding: { rules: REGISTER },
    control: { ...ETCD_ALONE, version: "fixed" },
  },
  {
    name: "etcd-serializable-read",
    scenario: "etcd/serializable.yaml",
    version: "fixed",
    report: "https://etcd.io/docs/v3.4/learning/api_guarantees/",
    finding: { rules: REGISTER, message: /returned .* after/ },
    control: ETCD_LINEARIZABLE,
  },
  // A follower repeats its request for a read index under the same id. If that request and an old answer to a heartbeat reach a
  // leader that has been replaced, the leader takes them for the confirmation of a newer read.
  {
    name: "etcd-paused-leader",
    scenario: "etcd/linearizable.yaml",
    version: "fixed",
    report: "https://github.com/etcd-io/etcd/issues/20418",
    finding: { rules: REGISTER, message: /returned .* after/, needs: "other" },
    control: ETCD_LINEARIZABLE,
  },
  {
    name: "pysyncobj-journal",
    scenario: "pysyncobj/pysyncobj.yaml",
    report: "https://github.com/bakwc/PySyncObj/issues/84",
    finding: { rules: REGISTER, needs: "power-loss" },
  },
  {
    name: "pysyncobj-term",
    scenario: "pysyncobj/pysyncobj-with-power.yaml",
    report: "https://github.com/bakwc/PySyncObj/pull/202",
    finding: { rules: [...REGISTER, "replicas-agree"], needs: "other" },
  },
  {
    name: "pysyncobj-stuck-start",
    scenario: "pysyncobj/pysyncobj.yaml",
    report: "https://github.com/bakwc/PySyncObj/pull/197",
    finding: { rules: ["majority-serves"], needs: "power-loss" },
  },
  {
    name: "hashicorp-raft-snapshot",
    scenario: "hashicorp-raft/hashicorp-raft.yaml",
    report: "https://github.com/hashicorp/raft/issues/697",
    finding: { rules: ["majority-serves"] },
  },
  {
    name: "minio-missing-object",
    scenario: "minio/minio.yaml",
    finding: { rules: REGISTER, message: /returned nil/ },
  },
  {
    name: "mongodb-rollback",
    scenario: "mongodb/w1.yaml",
    report: "https://www.mongodb.com/docs/atlas/replica-set-rollbacks/",
    finding: { rules: SET, message: LOST, needs: "other" },
    control: { scenario: "mongodb/majority.yaml" },
  },
  {
    name: "sentinel-failover",
    scenario: "sentinel/async.yaml",
    report: "https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/",
    finding: { rules: SET, message: LOST },
    control: { scenario: "sentinel/wait.yaml" },
  },
  {
    name: "postgres-promotion",
    scenario: "postgres/asynchronous.yaml",
    report: "https://www.postgresql.org/docs/15/warm-standby.html",
    finding: { rules: SET, message: LOST },
    control: { scenario: "postgres/synchronous.yaml" },
  },
];

/** Findings in safe settings. They have no public report, and are no part of the measure. */
export const HUNTED_BUGS = [
  {
    name: "zookeeper-log-hole",
    scenario: "zookeeper/zookeeper.yaml",
    finding: { rules: ["replicas-agree"], needs: "power-loss" },
  },
  {
    name: "etcd-failed-sync",
    ...ETCD_ALONE,
    version: "fixed",
    finding: { rules: REGISTER, needs: "power-loss" },
  },
];

/** @param failure  An entry of `failures` in sweep.json. */
export function showsBug(failure, { finding }) {
  const { rules, message = /^/, needs } = finding;
  const violations = [
    { rule: failure.what[0], message: `${failure.headline} ${failure.message}` },
    ...(failure.also ?? []),
  ];
  const hasRule = violations.some((one) => rules.includes(one.rule) && message.test(one.message));
  // Releases before 0.6.0 do not report the harshest fault.
  const hasFault = needs === undefined || (failure.harshness ?? needs) === needs;
  return hasRule && hasFault;
}
