# For each bug with a probe: the keys that replace those of its scenario in scenarios/random, whose plan is left out.
# `{}` says that the bug shows without any fault. Prefer faults that show it at most seeds.
sticky-voter:
  nodes:
    - {
        program: ha-node,
        count: 5,
        config: { electionTimeout: 300ms, heartbeat: 50ms, strategy: rollback_to_checkpoint, isolation: true },
      }
  workload:
    - { clients: 12, kind: kv, rate: 60/s, target: any, keys: 3 }
  network: { latency: { constant: 10ms } }
  faults:
    - { id: wipe-1, kind: wipe, node: any-follower, at: 4685ms, until: 5525ms, optional: true }
    - { id: pause-1, kind: pause, nodes: [minority], at: 7001ms, until: 10s, optional: true }
restart-grace:
  nodes:
    - {
        program: ha-node,
        count: 7,
        config: { electionTimeout: 300ms, heartbeat: 50ms, reads: read-index, isolation: true, learners: [n3] },
      }
  faults:
    - { id: kill-1, kind: kill, nodes: [n5, n4, n7], at: 4427ms, until: 7s, optional: true }
election-timer:
  workload:
    - { clients: 30, kind: kv, rate: 300/s, target: any, keys: 3, until: 7s, config: { operationTimeout: 250ms } }
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1726ms, until: 2670ms, optional: true }
pre-vote: {}
own-vote-durable: {}
vote-durable: {}
complete-log:
  faults:
    - {
        id: partition-1,
        kind: partition,
        shape: links,
        links: [[n1, n3]],
        both: true,
        at: 1414ms,
        until: 4806ms,
        optional: true,
      }
    - {
        id: partition-3,
        kind: partition,
        shape: split,
        groups: [[n3, n1], [n2]],
        at: 2359ms,
        until: 3382ms,
        optional: true,
      }
hold-down:
  faults:
    - {
        id: flap-2,
        kind: flap,
        shape: { shape: deaf, node: random(1) },
        down: 840ms,
        up: 1229ms,
        at: 2830ms,
        until: 7s,
        optional: true,
      }
witness-leads:
  nodes:
    - {
        program: ha-node,
        count: 3,
        config:
          {
            electionTimeout: 300ms,
            heartbeat: 50ms,
            detector: adaptive,
            reads: read-index,
            snapshotEntries: 8,
            batchMax: 2,
            witnesses: [n2],
          },
      }
  faults:
    - {
        id: partition-3,
        kind: partition,
        shape: split,
        groups: [[n3, n1], [n2]],
        at: 2359ms,
        until: 3382ms,
        optional: true,
      }
unhealthy-campaign:
  faults:
    - { id: disk-slow, kind: disk-slow, nodes: [all], syncBy: 340ms, at: 2s, for: 1500ms, optional: true }
unhealthy-leader:
  faults:
    - { id: disk-slow, kind: disk-slow, nodes: [all], syncBy: 340ms, at: 2s, for: 1500ms, optional: true }
entries-durable: {}
follower-commit: {}
lease-start: {}
lease-in-transfer:
  faults:
    - { id: order-1, kind: order, node: leader, order: { type: raft.transfer }, at: 3593ms, optional: true }
lease-after-transfer:
  nodes:
    - {
        program: ha-node,
        count: 3,
        config:
          {
            electionTimeout: 300ms,
            heartbeat: 50ms,
            snapshotEntries: 8,
            batchMax: 2,
            windowMax: 1,
            partSize: 256,
            watchdog: 1s,
          },
        clock: { offset: 250ms, ppm: 150 },
      }
  workload:
    - { clients: 30, kind: kv, rate: 300/s, target: any, keys: 3, until: 3s, config: { operationTimeout: 250ms } }
  network: { latency: { constant: 10ms } }
  faults:
    - { id: order-1, kind: order, node: leader, order: { type: raft.transfer }, at: 2500ms, optional: true }
lease-read:
  workload:
    - { clients: 30, kind: kv, rate: 300/s, target: any, keys: 3, until: 7s, config: { operationTimeout: 250ms } }
  faults:
    - { id: order-1, kind: order, node: leader, order: { type: raft.transfer }, at: 6338ms, optional: true }
read-round:
  nodes:
    - {
        program: ha-node,
        count: 3,
        config:
          {
            electionTimeout: 300ms,
            heartbeat: 50ms,
            detector: adaptive,
            reads: read-index,
            snapshotEntries: 8,
            batchMax: 2,
            witnesses: [n2],
          },
      }
  network: { latency: { constant: 10ms } }
  faults:
    - { id: partition-2, kind: partition, shape: chain, nodes: [all], at: 1688ms, until: 3796ms, optional: true }
    - {
        id: partition-3,
        kind: partition,
        shape: split,
        groups: [[n3, n1], [n2]],
        at: 2359ms,
        until: 3382ms,
        optional: true,
      }
vote-of-term:
  faults:
    - { id: jitter, kind: jitter, nodes: [all], upTo: 500ms, at: 1s, until: 14s, optional: true }
pre-vote-is-no-vote: {}
old-leader:
  network: { latency: { constant: 10ms } }
  faults:
    - { id: order-1, kind: order, node: leader, order: { type: raft.transfer }, at: 3158ms, optional: true }
matching-prefix:
  nodes:
    - {
        program: ha-node,
        count: 5,
        config:
          {
            electionTimeout: 300ms,
            heartbeat: 50ms,
            strategy: rollback_to_checkpoint,
            snapshotEntries: 8,
            batchMax: 2,
          },
        clock: { offset: 250ms, ppm: 150 },
      }
  faults:
    - { id: disk-slow, kind: disk-slow, node: leader, syncBy: 400ms, at: 2s, for: 2s, optional: true }
    - { id: crash-1, kind: crash, nodes: [all], at: 2101ms, until: 3488ms, optional: true }
    - { id: partition-2, kind: partition, shape: isolate, node: leader, at: 1897ms, until: 3094ms, optional: true }
    - { id: crash-2, kind: crash, node: leader, at: 2191ms, until: 4413ms, optional: true }
match-index:
  nodes:
    - { program: ha-node, count: 3, config: { electionTimeout: 300ms, heartbeat: 50ms, batchMax: 1 } }
  workload:
    - { clients: 12, kind: kv, rate: 60/s, target: any, keys: 3, until: 7s }
  faults:
    - { kind: partition, shape: isolate, node: leader, at: 2s, for: 1500ms }
    - { kind: crash, node: leader, at: 3300ms, for: 1s }
heartbeat-commit: {}
leader-durable: {}
lease-after-noop: {}
lease-length: {}
lease-over: {}
lease-clock:
  nodes:
    - {
        program: ha-node,
        count: 5,
        config: { electionTimeout: 300ms, heartbeat: 50ms, strategy: rollback_to_checkpoint, isolation: true },
      }
  workload:
    - { clients: 12, kind: kv, rate: 60/s, target: any, keys: 3 }
  faults:
    - { id: wipe-1, kind: wipe, node: any-follower, at: 4685ms, until: 5525ms, optional: true }
    - { id: pause-1, kind: pause, nodes: [minority], at: 7001ms, until: 10s, optional: true }
late-batch:
  workload:
    - { clients: 30, kind: kv, rate: 300/s, target: any, keys: 3, until: 7s, config: { operationTimeout: 250ms } }
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1726ms, until: 2670ms, optional: true }
term-durable:
  nodes:
    - {
        program: ha-node,
        count: 7,
        config:
          {
            electionTimeout: 300ms,
            heartbeat: 50ms,
            strategy: rollback_to_checkpoint,
            snapshotEntries: 8,
            isolation: true,
            watchdog: 1s,
          },
      }
snapshot-sessions:
  nodes:
    - {
        program: ha-node,
        count: 7,
        config:
          {
            electionTimeout: 300ms,
            heartbeat: 50ms,
            strategy: rollback_to_checkpoint,
            snapshotEntries: 8,
            isolation: true,
            watchdog: 1s,
          },
      }
  workload:
    - { clients: 30, kind: kv, rate: 300/s, target: any, keys: 3, until: 7s, config: { operationTimeout: 250ms } }
  faults:
    - {
        id: order-1,
        kind: order,
        node: leader,
        order: { type: raft.reconfigure, remove: [n5] },
        at: 1988ms,
        optional: true,
      }
    - {
        id: order-2,
        kind: order,
        node: leader,
        order: { type: raft.reconfigure, addVoters: [n5] },
        at: 2511ms,
        optional: true,
      }
unknown-outcome:
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1726ms, until: 2670ms, optional: true }
paused-campaign:
  nodes:
    - {
        program: ha-node,
        count: 5,
        config:
          {
            electionTimeout: 300ms,
            heartbeat: 50ms,
            detector: phi,
            reads: read-index,
            guard: { interval: 5, poll: 100ms },
            weights: { n1: 2 },
          },
      }
  network: { latency: { uniform: { min: 1ms, max: 15ms } } }
  faults:
    - { id: crash-1, kind: crash, nodes: [all], at: 4918ms, until: 6408ms, optional: true }
    - { id: pause-1, kind: pause, nodes: [random(1)], at: 7001ms, until: 10s, optional: true }
promise-lasts:
  workload:
    - { clients: 4, kind: kv, rate: 8/s, target: any, keys: 3, config: { readPercent: 100 } }
  faults:
    - { kind: partition, shape: links, links: [[leader, any-follower]], both: true, at: 2s, for: 3s }
    - { kind: partition, shape: isolate, node: leader, at: 3s, for: 2s }
truncation-read:
  workload:
    - { clients: 12, kind: kv, rate: 60/s, target: any, keys: 3, until: 7s }
  faults:
    - { kind: partition, shape: isolate, node: leader, at: 2s, for: 1500ms }
    - { kind: crash, nodes: [all], at: 5s, for: 500ms }
log-file-synced:
  nodes:
    - {
        program: ha-node,
        count: 7,
        config:
          {
            electionTimeout: 300ms,
            heartbeat: 50ms,
            strategy: rollback_to_checkpoint,
            snapshotEntries: 8,
            isolation: true,
            watchdog: 1s,
          },
      }
log-name-synced:
  nodes:
    - {
        program: ha-node,
        count: 7,
        config:
          {
            electionTimeout: 300ms,
            heartbeat: 50ms,
            strategy: rollback_to_checkpoint,
            snapshotEntries: 8,
            isolation: true,
            watchdog: 1s,
          },
      }
log-read-durable:
  faults:
    - { id: crash-1, kind: crash, node: any-follower, at: 6128ms, until: 7s, optional: true }
compacted-vote:
  nodes:
    - {
        program: ha-node,
        count: 3,
        config:
          {
            electionTimeout: 300ms,
            heartbeat: 50ms,
            detector: adaptive,
            reads: read-index,
            snapshotEntries: 3,
            partSize: 256,
            isolation: true,
          },
      }
  faults:
    - { id: crash-2, kind: crash, nodes: [all], at: 4461ms, until: 5353ms, optional: true }
even-quorum:
  faults:
    - { id: wipe-1, kind: wipe, node: any-follower, at: 4685ms, until: 5525ms, optional: true }
half-weight:
  nodes:
    - {
        program: ha-node,
        count: 5,
        config:
          {
            electionTimeout: 300ms,
            heartbeat: 50ms,
            detector: phi,
            reads: read-index,
            guard: { interval: 5, poll: 100ms },
            weights: { n1: 2 },
          },
      }
one-change:
  faults:
    - { id: wipe-1, kind: wipe, node: any-follower, at: 4685ms, until: 5525ms, optional: true }
check-quorum:
  faults:
    - { id: partition-1, kind: partition, shape: deaf, node: any-follower, at: 2966ms, until: 7003ms, optional: true }
    - { id: crash-1, kind: crash, node: any-follower, at: 3607ms, until: 6999ms, optional: true }
lost-disk:
  faults:
    - { id: wipe-1, kind: wipe, node: any-follower, at: 4685ms, until: 5525ms, optional: true }
one-way:
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1726ms, until: 2670ms, optional: true }
    - { id: crash-1, kind: crash, node: leader, at: 2014ms, until: 3313ms, optional: true }
late-answer:
  nodes:
    - {
        program: ha-node,
        count: 5,
        config: { electionTimeout: 300ms, heartbeat: 50ms, strategy: rollback_to_checkpoint, isolation: true },
      }
  faults:
    - { id: pause-1, kind: pause, nodes: [minority], at: 7001ms, until: 10s, optional: true }
suspects-late:
  faults:
    - { id: pause-1, kind: pause, node: n2, at: 2904ms, until: 5213ms, optional: true }
suspects-early:
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1726ms, until: 2670ms, optional: true }
pause-hold:
  faults:
    - { id: pause-1, kind: pause, nodes: [minority], at: 7001ms, until: 10s, optional: true }
gate-lease:
  nodes:
    - {
        program: ha-node,
        count: 7,
        config:
          {
            electionTimeout: 300ms,
            heartbeat: 50ms,
            strategy: rollback_to_checkpoint,
            snapshotEntries: 8,
            isolation: true,
            watchdog: 1s,
          },
      }
  workload:
    - { clients: 30, kind: kv, rate: 300/s, target: any, keys: 3, until: 7s, config: { operationTimeout: 250ms } }
gate-marker: {}
gate-coordinator:
  nodes:
    - {
        program: ha-node,
        count: 3,
        config:
          {
            electionTimeout: 300ms,
            heartbeat: 50ms,
            detector: adaptive,
            reads: read-index,
            snapshotEntries: 8,
            batchMax: 2,
            witnesses: [n2],
          },
      }
  faults:
    - { id: partition-2, kind: partition, shape: chain, nodes: [all], at: 1688ms, until: 3796ms, optional: true }
    - {
        id: partition-3,
        kind: partition,
        shape: split,
        groups: [[n3, n1], [n2]],
        at: 2359ms,
        until: 3382ms,
        optional: true,
      }
gate-twice:
  faults:
    - { id: disk-stuck-2, kind: disk-stuck, node: leader, at: 3318ms, until: 7s, optional: true }
    - { id: partition-2, kind: partition, shape: hub-loss, hub: random(1), at: 5709ms, until: 6210ms, optional: true }
marker-durable: {}
fence-durable:
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1726ms, until: 2670ms, optional: true }
promotion-wait: {}
isolation-confirmed:
  nodes:
    - {
        program: ha-node,
        count: 3,
        config:
          {
            durability: async,
            isolation: true,
            electionTimeout: 300ms,
            heartbeat: 50ms,
            detector: adaptive,
            retention: 1s,
            batchMax: 2,
            promotion: isolate,
            witnesses: [n3],
          },
      }
quorum-lasts:
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1726ms, until: 2670ms, optional: true }
quorum-unbroken:
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1726ms, until: 2670ms, optional: true }
reconciled:
  nodes:
    - {
        program: ha-node,
        count: 5,
        config: { durability: async, election: lease, leaseStore: redis1, leaseTtl: 2s, detector: phi },
      }
    - { program: redis, prefix: redis }
  faults:
    - { id: restart-2, kind: restart, node: leader, how: crash, down: 662ms, at: 5838ms, optional: true }
    - { id: slow-1, kind: slow, node: leader, factor: 300, at: 8557ms, until: 14s, optional: true }
    - { id: partition-1, kind: partition, shape: isolate, nodes: [leader], at: 14001ms, until: 20s, optional: true }
hold-ends:
  nodes:
    - {
        program: ha-node,
        count: 5,
        config: { electionTimeout: 300ms, heartbeat: 50ms, strategy: rollback_to_checkpoint, isolation: true },
      }
  faults:
    - { id: pause-1, kind: pause, nodes: [minority], at: 7001ms, until: 10s, optional: true }
detector-clock:
  faults:
    - { id: step-1, kind: step, node: any-follower, by: -3921ms, at: 1092ms, optional: true }
fence-found:
  faults:
    - {
        id: flap-2,
        kind: flap,
        shape: { shape: deaf, node: random(1) },
        down: 840ms,
        up: 1229ms,
        at: 2830ms,
        until: 7s,
        optional: true,
      }
    - { id: crash-2, kind: crash, nodes: [all], at: 4461ms, until: 5353ms, optional: true }
stale-marker:
  faults:
    - { id: crash-2, kind: crash, nodes: [all], at: 4461ms, until: 5353ms, optional: true }
marker-revoked:
  nodes:
    - {
        program: ha-node,
        count: 5,
        config: { electionTimeout: 300ms, heartbeat: 50ms, strategy: rollback_to_checkpoint, isolation: true },
      }
  faults:
    - { id: pause-1, kind: pause, nodes: [minority], at: 7001ms, until: 10s, optional: true }
fence-awaited:
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1726ms, until: 2670ms, optional: true }
fence-epoch:
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1726ms, until: 2670ms, optional: true }
check-at-expiry:
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1726ms, until: 2670ms, optional: true }
wait-each-epoch:
  workload:
    - { clients: 4, kind: kv, rate: 8/s, target: any, keys: 20, config: { readPercent: 50 } }
  faults:
    - { id: order-1, kind: order, node: leader, order: { type: raft.transfer }, at: 4489ms, optional: true }
    - { id: partition-5, kind: partition, shape: mute, nodes: [minority], at: 7001ms, until: 12s, optional: true }
marker-file-synced: {}
halt-one-holder:
  nodes:
    - {
        program: ha-node,
        count: 5,
        config:
          {
            durability: async,
            isolation: true,
            electionTimeout: 300ms,
            heartbeat: 50ms,
            strategy: rollback_to_checkpoint,
            retention: 1s,
            halt: { ttl: 500ms, acquireTimeout: 2s, sweep: 100ms, keep: 200ms },
          },
      }
halt-stops-primary:
  nodes:
    - {
        program: ha-node,
        count: 5,
        config:
          {
            durability: async,
            isolation: true,
            electionTimeout: 300ms,
            heartbeat: 50ms,
            strategy: rollback_to_checkpoint,
            retention: 1s,
            halt: { ttl: 500ms, acquireTimeout: 2s, sweep: 100ms, keep: 200ms },
          },
      }
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: random(1), at: 1557ms, until: 3499ms, optional: true }
read-waits:
  nodes:
    - { program: ryw-proxy, count: 5, config: { electionTimeout: 300ms, heartbeat: 50ms, proxy: { readTimeout: 1s } } }
  faults:
    - {
        id: order-1,
        kind: order,
        node: leader,
        order: { type: raft.reconfigure, remove: [n4] },
        at: 1988ms,
        optional: true,
      }
on-chain:
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1726ms, until: 2670ms, optional: true }
tail-kept:
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1726ms, until: 2670ms, optional: true }
epoch-adopted: {}
ack-durable:
  workload:
    - { clients: 8, kind: kv, rate: 60/s, target: any, keys: 3 }
lock-delay:
  faults:
    - { id: blackhole-4, kind: blackhole, node: leader, at: 7630ms, until: 9159ms, optional: true }
newest-data:
  faults:
    - {
        id: partition-1,
        kind: partition,
        shape: isolate,
        node: any-follower,
        at: 7549ms,
        until: 11039ms,
        optional: true,
      }
    - { id: partition-2, kind: partition, shape: isolate, node: leader, at: 8854ms, until: 12507ms, optional: true }
halt-expires:
  nodes:
    - {
        program: ha-node,
        count: 5,
        config:
          {
            durability: async,
            isolation: true,
            electionTimeout: 300ms,
            heartbeat: 50ms,
            detector: phi,
            strategy: rollback_to_checkpoint,
            windowMax: 2,
            partSize: 128,
            promotion: isolate,
            halt: { ttl: 500ms, acquireTimeout: 2s, sweep: 100ms, keep: 200ms },
          },
      }
  workload:
    - { clients: 8, kind: kv, rate: 60/s, target: any, keys: 20, config: { readPercent: 50 } }
  faults:
    - { id: partition-1, kind: partition, shape: hub-loss, hub: random(1), at: 1611ms, until: 1720ms, optional: true }
    - { id: crash-1, kind: crash, node: n4, at: 2021ms, until: 4495ms, optional: true }
retry-once:
  workload:
    - { clients: 8, kind: kv, rate: 30/s, target: any, keys: 5, until: 7s, config: { readPercent: 60 } }
  faults:
    - { kind: loss, links: all, rate: 10%, at: 2s, for: 4s }
monotonic-reads:
  nodes:
    - {
        program: ryw-proxy,
        count: 3,
        config:
          {
            electionTimeout: 300ms,
            heartbeat: 50ms,
            proxy: { readTimeout: 1s, monotonicReads: true },
            detector: adaptive,
          },
      }
lost-before-write:
  nodes:
    - {
        program: ryw-proxy,
        count: 5,
        config: { electionTimeout: 300ms, heartbeat: 50ms, proxy: { readTimeout: 1s, monotonicReads: true } },
      }
  network: { latency: { uniform: { min: 1ms, max: 15ms } } }
  faults:
    - {
        id: partition,
        kind: partition,
        shape: links,
        links: [[leader, any-follower]],
        both: true,
        at: 2500ms,
        until: 6s,
        optional: true,
      }
    - { id: partition-1, kind: partition, shape: isolate, node: random(1), at: 5427ms, until: 7s, optional: true }
    - { id: order-1, kind: order, node: leader, order: { type: raft.transfer }, at: 1474ms, optional: true }
one-hop:
  faults:
    - { id: partition-2, kind: partition, shape: isolate, node: leader, at: 2721ms, until: 3757ms, optional: true }
lost-for-certain:
  workload:
    - { kind: sessions, clients: 4, rate: 24/s, keys: 2, from: 1s, config: { reads: 9 } }
  faults:
    - { id: partition-1, kind: partition, shape: deaf, nodes: [minority], at: 7001ms, until: 10s, optional: true }
snapshot-data:
  nodes:
    - {
        program: ha-node,
        count: 3,
        config:
          {
            durability: async,
            isolation: true,
            electionTimeout: 300ms,
            heartbeat: 50ms,
            detector: adaptive,
            retention: 1s,
            batchMax: 2,
            promotion: isolate,
            witnesses: [n3],
          },
      }
  workload:
    - { clients: 4, kind: kv, rate: 8/s, target: any, keys: 20, config: { readPercent: 50 } }
  faults:
    - {
        id: partition-3,
        kind: partition,
        shape: split,
        groups: [[n3, n1], [n2]],
        at: 2359ms,
        until: 3382ms,
        optional: true,
      }
rollback-data:
  nodes:
    - {
        program: ha-node,
        count: 3,
        config:
          {
            durability: async,
            isolation: true,
            electionTimeout: 300ms,
            heartbeat: 50ms,
            detector: phi,
            strategy: rollback_to_checkpoint,
            partSize: 128,
          },
      }
  workload:
    - { clients: 4, kind: kv, rate: 8/s, target: any, keys: 20, config: { readPercent: 50 } }
  faults:
    - { id: crash-1, kind: crash, node: n3, at: 4526ms, until: 5597ms, optional: true }
    - { id: crash-2, kind: crash, node: random(1), at: 5679ms, until: 7s, optional: true }
transaction-durable: {}
chain-read-durable:
  faults:
    - { kind: disk-slow, nodes: [all], syncBy: 150ms, at: 2s, for: 1s }
    - { kind: kill, nodes: [all], at: 2800ms, for: 500ms }
    - { kind: crash, nodes: [all], at: 3500ms, for: 500ms }
chain-file-synced:
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1726ms, until: 2670ms, optional: true }
chain-name-synced:
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1726ms, until: 2670ms, optional: true }
tail-name-synced:
  faults:
    - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1726ms, until: 2670ms, optional: true }
handoff-complete:
  workload:
    - { clients: 8, kind: kv, rate: 60/s, target: any, keys: 3 }
  network: { latency: { uniform: { min: 1ms, max: 15ms } } }
  faults:
    - { id: order-2, kind: order, node: leader, order: { type: raft.transfer }, at: 3664ms, optional: true }
attempt-once:
  faults:
    - { id: duplicate-1, kind: duplicate, node: n2, rate: 42%, at: 6464ms, until: 7s, optional: true }
lock-margin: {}
grant-start: {}
extension-start:
  workload:
    - { kind: receipts, clients: 2, prefix: till, target: all, rate: 8/s, from: 1s, until: 16s }
    - {
        kind: receipts,
        clients: 2,
        prefix: cashier,
        target: all,
        config:
          {
            receipts: 0,
            syncAt: [3s, 4s, 5s, 6s, 7s, 8s, 9s, 10s, 11s, 12s, 13s, 14s, 15s, 16s, 17s, 18s, 19s, 20s, 22s, 24s],
          },
      }
  network: { latency: { logNormal: { median: 4ms, p99: 60ms } }, loss: 1%, duplicate: 1%, reorder: 5% }
extension-refused:
  nodes:
    - {
        program: pos-adapter,
        count: 4,
        prefix: pos,
        config:
          {
            buffer: replicated,
            syncInterval: 500ms,
            lockTtl: 2s,
            callTimeout: 2s,
            recoveryTimeout: 3s,
            failureThreshold: 3,
            announce: true,
            batchMax: 2,
            retriesMax: 3,
            maxOffset: 1s,
            successThreshold: 3,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd }
  faults:
    - {
        id: restart-loop-1,
        kind: restart-loop,
        node: ofd1,
        up: 2903ms,
        down: 870ms,
        at: 3858ms,
        until: 5342ms,
        optional: true,
      }
    - { id: redis-flush-1, kind: redis-flush, at: 5065ms, optional: true }
extension-failed:
  nodes:
    - {
        program: pos-adapter,
        count: 3,
        prefix: pos,
        config:
          {
            buffer: replicated,
            syncInterval: 0s,
            lockTtl: 2s,
            callTimeout: 500ms,
            recoveryTimeout: 3s,
            failureThreshold: 1,
            batchMax: 2,
            lockWait: 5s,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd }
  workload:
    - { kind: receipts, clients: 2, prefix: till, target: all, rate: 8/s, from: 1s, until: 16s }
    - {
        kind: receipts,
        clients: 2,
        prefix: cashier,
        target: all,
        config:
          { receipts: 0, syncAt: [4s, 4.2s, 4.4s, 8s, 8.2s, 8.4s, 12s, 12.2s, 12.4s, 16s, 16.2s, 16.4s, 20s, 22s] },
      }
  network: { latency: { logNormal: { median: 4ms, p99: 60ms } }, loss: 1%, duplicate: 1%, reorder: 5% }
  faults:
    - {
        id: restart-loop-1,
        kind: restart-loop,
        node: redis1,
        up: 391ms,
        down: 112ms,
        at: 5762ms,
        until: 9359ms,
        optional: true,
      }
    - {
        id: restart-loop-2,
        kind: restart-loop,
        node: redis1,
        up: 764ms,
        down: 390ms,
        at: 12794ms,
        until: 13032ms,
        optional: true,
      }
    - { id: partition-1, kind: partition, shape: isolate, nodes: [redis1], at: 18001ms, until: 28s, optional: true }
lock-deadline: {}
release-order: {}
raft-lock-busy: {}
loss-signalled:
  nodes:
    - {
        program: pos-adapter,
        count: 4,
        prefix: pos,
        config:
          {
            buffer: replicated,
            syncInterval: 500ms,
            lockTtl: 2s,
            callTimeout: 2s,
            recoveryTimeout: 3s,
            failureThreshold: 3,
            announce: true,
            batchMax: 2,
            retriesMax: 3,
            maxOffset: 1s,
            successThreshold: 3,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd }
  workload:
    - { kind: receipts, clients: 2, prefix: till, target: all, rate: 8/s, from: 1s, until: 16s }
    - {
        kind: receipts,
        clients: 2,
        prefix: cashier,
        target: all,
        config:
          {
            receipts: 0,
            syncAt: [3s, 3.5s, 4s, 4.5s, 5s, 5.5s, 6s, 6.5s, 7s, 7.5s, 8s, 8.5s, 9s, 9.5s, 10s, 10.5s, 11s, 11.5s, 12s],
          },
      }
  faults:
    - {
        id: restart-loop-5,
        kind: restart-loop,
        node: ofd1,
        up: 822ms,
        down: 142ms,
        at: 16008ms,
        until: 18s,
        optional: true,
      }
    - { id: redis-flush-3, kind: redis-flush, at: 16472ms, optional: true }
extension-owner:
  nodes:
    - {
        program: pos-adapter,
        count: 4,
        prefix: pos,
        config:
          {
            buffer: replicated,
            syncInterval: 500ms,
            lockTtl: 2s,
            callTimeout: 2s,
            recoveryTimeout: 3s,
            failureThreshold: 3,
            announce: true,
            batchMax: 2,
            retriesMax: 3,
            maxOffset: 1s,
            successThreshold: 3,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd }
  faults:
    - {
        id: restart-loop-1,
        kind: restart-loop,
        node: ofd1,
        up: 2903ms,
        down: 870ms,
        at: 3858ms,
        until: 5342ms,
        optional: true,
      }
    - { id: redis-flush-1, kind: redis-flush, at: 5065ms, optional: true }
raft-lock-time:
  faults:
    - { id: partition-1, kind: partition, shape: deaf, nodes: [any-follower], at: 16001ms, until: 26s, optional: true }
raft-lock-release:
  nodes:
    - {
        program: pos-adapter,
        count: 3,
        prefix: pos,
        config:
          {
            buffer: replicated,
            lock: raft,
            syncInterval: 500ms,
            lockTtl: 2s,
            callTimeout: 500ms,
            recoveryTimeout: 3s,
            failureThreshold: 3,
            snapshotEntries: 5,
            maxOffset: 100ms,
          },
      }
    - { program: ofd, prefix: ofd }
  faults:
    - { kind: duplicate, links: all, rate: 30%, at: 2s, for: 12s }
    - { kind: reorder, links: all, rate: 10%, by: 600ms, at: 2s, for: 12s }
redis-ttl:
  workload:
    - { kind: receipts, clients: 2, prefix: till, target: all, rate: 8/s, from: 1s, until: 16s }
    - {
        kind: receipts,
        clients: 2,
        prefix: cashier,
        target: all,
        config:
          {
            receipts: 0,
            syncAt: [3s, 4s, 5s, 6s, 7s, 8s, 9s, 10s, 11s, 12s, 13s, 14s, 15s, 16s, 17s, 18s, 19s, 20s, 22s, 24s],
          },
      }
  faults:
    - { id: crash-1, kind: crash, nodes: [all], at: 4101ms, until: 5250ms, optional: true }
raft-lock-start: {}
token-fresh:
  faults:
    - {
        id: jitter,
        kind: jitter,
        links: [[pos1, redis1], [pos2, redis1], [pos3, redis1]],
        upTo: 2s,
        at: 4s,
        until: 26s,
        optional: true,
      }
    - { id: hold-5, kind: hold, node: redis1, at: 10971ms, until: 16654ms, optional: true }
failures-in-a-row: {}
stays-open:
  nodes:
    - {
        program: pos-adapter,
        prefix: pos,
        config:
          {
            syncInterval: 0s,
            lockTtl: 10s,
            callTimeout: 2s,
            recoveryTimeout: 1s,
            failureThreshold: 1,
            successThreshold: 1,
            retriesMax: 3,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd }
  faults:
    - { id: ofd-fails, kind: ofd-fails, share: 50%, at: 2s, until: 16s, optional: true }
failed-probe:
  nodes:
    - {
        program: pos-adapter,
        prefix: pos,
        config:
          {
            syncInterval: 0s,
            lockTtl: 10s,
            callTimeout: 2s,
            recoveryTimeout: 1s,
            failureThreshold: 1,
            successThreshold: 1,
            retriesMax: 3,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd }
  faults:
    - { id: ofd-fails, kind: ofd-fails, share: 50%, at: 2s, until: 16s, optional: true }
probe-returned:
  faults:
    - { id: ofd-fails-1, kind: ofd-fails, share: 100%, at: 10694ms, until: 11442ms, optional: true }
call-timeout:
  faults:
    - { id: partition-1, kind: partition, shape: deaf, nodes: [ofd1], at: 16001ms, until: 26s, optional: true }
failure-counts:
  faults:
    - { id: ofd-fails-1, kind: ofd-fails, share: 100%, at: 2765ms, until: 8159ms, optional: true }
refusal-ignored:
  nodes:
    - {
        program: pos-adapter,
        count: 3,
        prefix: pos,
        config:
          {
            buffer: replicated,
            syncInterval: 500ms,
            lockTtl: 10s,
            callTimeout: 500ms,
            recoveryTimeout: 3s,
            failureThreshold: 3,
            announce: true,
            batchMax: 2,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd, clock: { offset: 300ms } }
  workload:
    - { kind: receipts, clients: 2, prefix: till, target: all, rate: 2/s, from: 1s, until: 16s }
    - {
        kind: receipts,
        clients: 2,
        prefix: cashier,
        target: all,
        config:
          {
            receipts: 0,
            syncAt: [3s, 3.5s, 4s, 4.5s, 5s, 5.5s, 6s, 6.5s, 7s, 7.5s, 8s, 8.5s, 9s, 9.5s, 10s, 10.5s, 11s, 11.5s, 12s],
          },
      }
  network: { latency: { logNormal: { median: 4ms, p99: 60ms } }, loss: 1%, duplicate: 1%, reorder: 5% }
  faults:
    - { id: partition-2, kind: partition, shape: isolate, node: pos1, at: 7405ms, until: 8624ms, optional: true }
    - { id: kill-2, kind: kill, node: redis1, at: 8501ms, until: 13414ms, optional: true }
    - { id: redis-flush-1, kind: redis-flush, at: 2851ms, optional: true }
    - { id: crash-1, kind: crash, nodes: [all], at: 5563ms, until: 6015ms, optional: true }
    - { id: pause-1, kind: pause, nodes: [minority], at: 18001ms, until: 28s, optional: true }
through-breaker:
  faults:
    - { id: ofd-fails-1, kind: ofd-fails, share: 100%, at: 2765ms, until: 8159ms, optional: true }
count-reset:
  nodes:
    - {
        program: pos-adapter,
        prefix: pos,
        config:
          {
            syncInterval: 500ms,
            lockTtl: 10s,
            callTimeout: 5s,
            recoveryTimeout: 1s,
            failureThreshold: 3,
            successThreshold: 1,
            retriesMax: 3,
            batchMax: 2,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd }
  faults:
    - { id: ofd-fails, kind: ofd-fails, share: 50%, at: 2s, until: 16s, optional: true }
successes-reset:
  faults:
    - { id: ofd-fails, kind: ofd-fails, share: 50%, at: 2s, until: 16s, optional: true }
recovery-on-time:
  nodes:
    - {
        program: pos-adapter,
        prefix: pos,
        config:
          {
            syncInterval: 0s,
            lockTtl: 10s,
            callTimeout: 2s,
            recoveryTimeout: 1s,
            failureThreshold: 1,
            successThreshold: 1,
            retriesMax: 3,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd }
  faults:
    - { id: ofd-fails, kind: ofd-fails, share: 50%, at: 2s, until: 16s, optional: true }
timeout-aborts:
  faults:
    - { id: partition-1, kind: partition, shape: isolate, nodes: [ofd1], at: 16001ms, until: 26s, optional: true }
below-bound:
  nodes:
    - {
        program: pos-adapter,
        count: 3,
        prefix: pos,
        config:
          {
            buffer: replicated,
            syncInterval: 500ms,
            lockTtl: 10s,
            callTimeout: 500ms,
            recoveryTimeout: 3s,
            failureThreshold: 3,
            announce: true,
            batchMax: 2,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd, clock: { offset: 300ms } }
  network: { latency: { logNormal: { median: 4ms, p99: 60ms } }, loss: 1%, duplicate: 1%, reorder: 5% }
  faults:
    - { id: crash-1, kind: crash, nodes: [all], at: 5563ms, until: 6015ms, optional: true }
    - { id: pause-1, kind: pause, nodes: [minority], at: 18001ms, until: 28s, optional: true }
bound-durable: {}
bound-name-durable: {}
near-wall: {}
never-back:
  nodes:
    - {
        program: pos-adapter,
        count: 3,
        prefix: pos,
        config:
          {
            buffer: replicated,
            syncInterval: 2s,
            lockTtl: 10s,
            callTimeout: 500ms,
            recoveryTimeout: 3s,
            failureThreshold: 1,
            retriesMax: 3,
            maxOffset: 1s,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd, clock: { offset: 300ms } }
offset-limit:
  nodes:
    - {
        program: pos-adapter,
        count: 3,
        prefix: pos,
        config:
          {
            buffer: replicated,
            lock: raft,
            syncInterval: 500ms,
            lockTtl: 2s,
            callTimeout: 500ms,
            recoveryTimeout: 3s,
            failureThreshold: 3,
            announce: true,
            snapshotEntries: 5,
            capacity: 5,
            maxOffset: 100ms,
          },
      }
    - { program: ofd, prefix: ofd }
  faults:
    - { id: step-1, kind: step, node: ofd1, by: 3734ms, at: 8344ms, optional: true }
counter-restarts: {}
own-counter:
  nodes:
    - {
        program: pos-adapter,
        count: 3,
        prefix: pos,
        config:
          {
            buffer: replicated,
            syncInterval: 2s,
            lockTtl: 2s,
            callTimeout: 500ms,
            recoveryTimeout: 3s,
            failureThreshold: 3,
            announce: true,
            batchMax: 2,
            maxOffset: 1s,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd, clock: { offset: 300ms } }
  workload:
    - { kind: receipts, clients: 2, prefix: till, target: all, rate: 8/s, from: 1s, until: 16s }
    - {
        kind: receipts,
        clients: 2,
        prefix: cashier,
        target: all,
        config:
          { receipts: 0, syncAt: [4s, 4.2s, 4.4s, 8s, 8.2s, 8.4s, 12s, 12.2s, 12.4s, 16s, 16.2s, 16.4s, 20s, 22s] },
      }
  network: { latency: { logNormal: { median: 4ms, p99: 60ms } }, loss: 1%, duplicate: 1%, reorder: 5% }
stepped-reference:
  faults:
    - { id: skew-3, kind: skew, node: pos3, offset: -3491ms, at: 5683ms, until: 12970ms, optional: true }
reply-stamp:
  nodes:
    - {
        program: pos-adapter,
        count: 3,
        prefix: pos,
        config:
          {
            buffer: replicated,
            syncInterval: 2s,
            lockTtl: 10s,
            callTimeout: 500ms,
            recoveryTimeout: 3s,
            failureThreshold: 1,
            retriesMax: 3,
            maxOffset: 1s,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd, clock: { offset: 300ms } }
sends-under-lock:
  nodes:
    - {
        program: pos-adapter,
        count: 4,
        prefix: pos,
        config:
          {
            buffer: replicated,
            syncInterval: 500ms,
            lockTtl: 2s,
            callTimeout: 2s,
            recoveryTimeout: 3s,
            failureThreshold: 3,
            announce: true,
            batchMax: 2,
            retriesMax: 3,
            maxOffset: 1s,
            successThreshold: 3,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd }
  workload:
    - { kind: receipts, clients: 2, prefix: till, target: all, rate: 8/s, from: 1s, until: 16s }
    - {
        kind: receipts,
        clients: 2,
        prefix: cashier,
        target: all,
        config:
          {
            receipts: 0,
            syncAt: [3s, 3.5s, 4s, 4.5s, 5s, 5.5s, 6s, 6.5s, 7s, 7.5s, 8s, 8.5s, 9s, 9.5s, 10s, 10.5s, 11s, 11.5s, 12s],
          },
      }
  faults:
    - {
        id: restart-loop-5,
        kind: restart-loop,
        node: ofd1,
        up: 822ms,
        down: 142ms,
        at: 16008ms,
        until: 18s,
        optional: true,
      }
    - { id: redis-flush-3, kind: redis-flush, at: 16472ms, optional: true }
releases-last: {}
only-failures-count:
  faults:
    - { id: ofd-fails-1, kind: ofd-fails, share: 100%, at: 2765ms, until: 8159ms, optional: true }
retries-end:
  nodes:
    - {
        program: pos-adapter,
        prefix: pos,
        config:
          {
            syncInterval: 500ms,
            lockTtl: 10s,
            callTimeout: 2s,
            recoveryTimeout: 3s,
            failureThreshold: 3,
            successThreshold: 2,
            retriesMax: 3,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd }
  faults:
    - { id: partition-1, kind: partition, shape: mute, nodes: [ofd1], at: 16001ms, until: 26s, optional: true }
receipt-durable: {}
acceptance-durable: {}
capacity:
  nodes:
    - {
        program: pos-adapter,
        prefix: pos,
        config:
          {
            syncInterval: 0s,
            lockTtl: 10s,
            callTimeout: 2s,
            recoveryTimeout: 1s,
            failureThreshold: 1,
            successThreshold: 3,
            retriesMax: 3,
            batchMax: 2,
            capacity: 5,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd }
  faults:
    - { id: ofd-fails-1, kind: ofd-fails, share: 23%, at: 2966ms, until: 8856ms, optional: true }
stale-token:
  faults:
    - {
        id: jitter-2,
        kind: jitter,
        links: [[pos1, ofd1], [pos2, ofd1], [pos3, ofd1]],
        upTo: 6s,
        at: 2s,
        until: 26s,
        optional: true,
      }
    - { id: hold-1, kind: hold, node: ofd1, at: 2s, until: 5608ms, optional: true }
open-breaker:
  nodes:
    - {
        program: pos-adapter,
        prefix: pos,
        config:
          {
            syncInterval: 0s,
            lockTtl: 10s,
            callTimeout: 2s,
            recoveryTimeout: 1s,
            failureThreshold: 1,
            successThreshold: 1,
            retriesMax: 3,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd }
  faults:
    - { id: ofd-fails, kind: ofd-fails, share: 50%, at: 2s, until: 16s, optional: true }
in-flight:
  faults:
    - { id: pause-1, kind: pause, nodes: [ofd1], at: 16001ms, until: 26s, optional: true }
replay-token:
  faults:
    - { id: ofd-slow-2, kind: ofd-slow, by: 2652ms, share: 100%, at: 8304ms, until: 13348ms, optional: true }
token-restored:
  faults:
    - { id: crash-1, kind: crash, nodes: [all], at: 6567ms, until: 7741ms, optional: true }
backs-off:
  faults:
    - { id: partition-1, kind: partition, shape: isolate, nodes: [ofd1], at: 16001ms, until: 26s, optional: true }
lock-released:
  faults:
    - { id: ofd-fails-1, kind: ofd-fails, share: 100%, at: 2765ms, until: 8159ms, optional: true }
snapshot-claim:
  nodes:
    - {
        program: pos-adapter,
        count: 3,
        prefix: pos,
        config:
          {
            buffer: replicated,
            lock: raft,
            syncInterval: 500ms,
            lockTtl: 2s,
            callTimeout: 500ms,
            recoveryTimeout: 3s,
            failureThreshold: 3,
            snapshotEntries: 5,
            batchMax: 2,
            capacity: 5,
            maxOffset: 100ms,
          },
      }
    - { program: ofd, prefix: ofd }
  network: { latency: { logNormal: { median: 4ms, p99: 60ms } }, loss: 1%, duplicate: 1%, reorder: 5% }
  faults:
    - { id: partition-1, kind: partition, shape: deaf, node: any-follower, at: 2966ms, until: 7003ms, optional: true }
claims-taken-over:
  nodes:
    - {
        program: pos-adapter,
        count: 1,
        prefix: pos,
        config:
          {
            buffer: own,
            syncInterval: 2s,
            lockTtl: 10s,
            callTimeout: 2s,
            recoveryTimeout: 3s,
            failureThreshold: 3,
            announce: true,
            lockWait: 5s,
            successThreshold: 1,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd, clock: { offset: 300ms } }
  workload:
    - { kind: receipts, clients: 2, prefix: till, target: all, rate: 2/s, from: 1s, until: 16s }
    - {
        kind: receipts,
        clients: 2,
        prefix: cashier,
        target: all,
        config:
          { receipts: 0, syncAt: [4s, 4.2s, 4.4s, 8s, 8.2s, 8.4s, 12s, 12.2s, 12.4s, 16s, 16.2s, 16.4s, 20s, 22s] },
      }
  faults:
    - { id: ofd-slow-2, kind: ofd-slow, by: 2541ms, share: 100%, at: 7117ms, until: 15673ms, optional: true }
    - { id: crash-1, kind: crash, nodes: [all], at: 11817ms, until: 12380ms, optional: true }
syncs-go-on:
  nodes:
    - {
        program: pos-adapter,
        count: 3,
        prefix: pos,
        config:
          {
            buffer: replicated,
            syncInterval: 2s,
            lockTtl: 10s,
            callTimeout: 500ms,
            recoveryTimeout: 3s,
            failureThreshold: 1,
            retriesMax: 3,
            maxOffset: 1s,
          },
      }
    - { program: redis, prefix: redis }
    - { program: ofd, prefix: ofd, clock: { offset: 300ms } }
  faults:
    - { id: ofd-slow-1, kind: ofd-slow, by: 2333ms, share: 100%, at: 2875ms, until: 4950ms, optional: true }
backoff-ends:
  faults:
    - { id: ofd-fails, kind: ofd-fails, share: 50%, at: 2s, until: 16s, optional: true }
journal-read-durable:
  faults:
    - { id: crash-1, kind: crash, nodes: [all], at: 4182ms, until: 5356ms, optional: true }
journal-name-synced:
  disk: { model: posix }
  faults:
    - { id: crash-1, kind: crash, nodes: [all], at: 4182ms, until: 5356ms, optional: true }
