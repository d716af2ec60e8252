name: healthy-behind-old-leader
about: A member has caught up with a leader that the others replace at that moment.
nodes:
  - { program: ha-node, count: 5, prefix: n, config: { electionTimeout: 300ms, heartbeat: 50ms } }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } }, loss: 0.1% }
checks: all
duration: 21700ms
faults:
  - { id: partition-1, kind: partition, shape: split, groups: [[n4], [n1, n2, n3, n5]], at: 4059ms, for: 535ms }
  - { id: partition-2, kind: partition, shape: split, groups: [[n2], [n1, n3, n4, n5]], at: 5880ms, for: 1420ms }
  - { id: partition-3, kind: partition, shape: split, groups: [[n3, n4], [n1, n2, n5]], at: 7746ms, for: 1370ms }
  - { id: partition-4, kind: partition, shape: split, groups: [[n1], [n2, n3, n4, n5]], at: 9482ms, for: 1100ms }
  - { id: partition-5, kind: partition, shape: split, groups: [[n4, n5], [n2, n3, n1]], at: 10870ms, for: 1260ms }
  - { id: pause-1, kind: pause, node: n2, at: 12507ms, for: 1220ms }
  - { id: partition-6, kind: partition, shape: split, groups: [[n3], [n1, n2, n4, n5]], at: 14292ms, for: 810ms }
  - { id: partition-7, kind: partition, shape: split, groups: [[n4, n5], [n1, n2, n3]], at: 15381ms, for: 1530ms }
  - {
      id: duplicate-1,
      kind: duplicate,
      links: [[n1, n2], [n1, n3], [n1, n4], [n1, n5], [n2, n3], [n2, n4], [n2, n5], [n3, n4], [n3, n5], [n4, n5]],
      both: true,
      rate: 100%,
      at: 17380ms,
      for: 1230ms,
    }
  - { id: partition-8, kind: partition, shape: split, groups: [[n1, n5], [n3, n4, n2]], at: 17381ms, for: 930ms }
  - { id: partition-9, kind: partition, shape: split, groups: [[n2], [n1, n3, n4, n5]], at: 19044ms, for: 1540ms }
  - { id: partition-10, kind: partition, shape: split, groups: [[n5, n2], [n3, n1, n4]], at: 20985ms, for: 1600ms }
workload:
  - { clients: 3, kind: kv, rate: 30/s, target: any, until: 21700ms }
found:
  seed: "1332"
  fingerprint: I16:overdue
  version: 0.5.0
