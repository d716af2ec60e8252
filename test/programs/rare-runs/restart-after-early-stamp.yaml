name: restart-after-early-stamp
about: A hybrid clock accepts a stamp that a restart has put ahead, and then restarts.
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
duration: 28300ms
faults:
  - {
      id: duplicate-1,
      kind: duplicate,
      links: [[pos2, pos1], [pos2, pos3], [pos2, redis1], [pos2, ofd1]],
      both: true,
      rate: 100%,
      at: { after: pos2 state buffer=drained },
      for: 1370ms,
    }
  - {
      id: hold-1,
      kind: hold,
      links: [[pos1, pos2], [pos1, redis1], [pos1, ofd1], [pos3, pos2], [pos3, redis1], [pos3, ofd1]],
      at: 10012ms,
      for: 90ms,
    }
  - {
      id: jitter-1,
      kind: jitter,
      links:
        [
          [pos1, pos2],
          [pos1, pos3],
          [pos1, redis1],
          [pos1, ofd1],
          [pos2, pos3],
          [pos2, redis1],
          [pos2, ofd1],
          [pos3, redis1],
          [pos3, ofd1],
          [redis1, ofd1],
        ],
      both: true,
      upTo: 145ms,
      at: 10622ms,
      for: 1400ms,
    }
  - {
      id: partition-3,
      kind: partition,
      shape: split,
      groups: [[pos1, ofd1], [pos2, pos3, redis1]],
      at: 10623ms,
      for: 950ms,
    }
  - {
      id: jitter-2,
      kind: jitter,
      links:
        [
          [pos3, pos1],
          [pos3, pos2],
          [pos3, redis1],
          [pos3, ofd1],
          [pos1, pos2],
          [pos1, redis1],
          [pos1, ofd1],
          [pos2, redis1],
          [pos2, ofd1],
          [redis1, ofd1],
        ],
      both: true,
      upTo: 145ms,
      at: 12913ms,
      for: 1370ms,
    }
  - {
      id: partition-4,
      kind: partition,
      shape: split,
      groups: [[pos3], [pos1, pos2, redis1, ofd1]],
      at: 12914ms,
      for: 1060ms,
    }
  - { id: pause-1, kind: pause, node: pos1, at: 15010ms, for: 1070ms }
  - {
      id: jitter-3,
      kind: jitter,
      links:
        [
          [pos2, pos1],
          [pos2, pos3],
          [pos2, redis1],
          [pos2, ofd1],
          [pos1, pos3],
          [pos1, redis1],
          [pos1, ofd1],
          [pos3, redis1],
          [pos3, ofd1],
          [redis1, ofd1],
        ],
      both: true,
      upTo: 14ms,
      at: 16782ms,
      for: 1770ms,
    }
  - { id: pause-2, kind: pause, node: pos2, at: 16783ms, for: 1210ms }
  - { id: skew-10, kind: skew, node: pos2, offset: +4900ms, at: 16783ms, for: 1470ms }
  - {
      id: crash-1,
      kind: crash,
      nodes: [pos2, pos3],
      at: { after: pos1 -> till1 message pos.created, nth: 33 },
      for: 10ms,
    }
  - { id: kill-3, kind: kill, node: pos2, at: { after: pos1 -> till1 message pos.created, nth: 49 }, for: 10ms }
workload:
  - { kind: receipts, clients: 3, prefix: till, target: all, rate: 4/s, from: 2s, until: 28300ms }
found:
  seed: "574"
  fingerprint: I32:point:delivered
  version: 0.5.0
