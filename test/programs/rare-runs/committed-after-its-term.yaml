name: committed-after-its-term
about: A paused leader wakes up after its successor has committed an old entry that it never had.
nodes:
  - {
      program: pos-adapter,
      count: 3,
      prefix: pos,
      config: { buffer: replicated, lockTtl: 5s, recoveryTimeout: 10s, callTimeout: 1s, announce: true },
    }
  - { program: redis, prefix: redis }
  - { program: ofd, prefix: ofd }
network: { latency: { logNormal: { median: 4ms, p99: 60ms } }, loss: 1% }
checks: all
duration: 7900ms
faults:
  - { id: loss-1, kind: loss, links: [[pos1, pos2], [pos1, pos3]], both: true, rate: 50%, at: 5764ms, for: 1270ms }
  - { id: pause-1, kind: pause, node: pos3, at: 6899ms, for: 1s }
workload:
  - { kind: receipts, clients: 3, prefix: till, target: all, rate: 4/s, from: 2s, until: 7900ms }
found:
  seed: "1504"
  fingerprint: I03:point:delivered
  version: 0.5.0
