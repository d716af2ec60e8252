name: late-answer-of-a-lost-grant
about: Redis grants a lock and restarts. Its answer arrives only after the next grant, so only the fencing token protects the resource.
nodes:
  - {
      program: pos-adapter,
      prefix: pos,
      config:
        {
          syncInterval: 0s,
          lockTtl: 10s,
          callTimeout: 2s,
          recoveryTimeout: 3s,
          failureThreshold: 3,
          successThreshold: 3,
          batchMax: 2,
        },
    }
  - { program: redis, prefix: redis }
checks: all
duration: 13400ms
faults:
  - { id: redis-down-1, kind: redis-down, at: 12s, until: 12001ms }
  - { id: redis-down-3, kind: redis-down, at: 12875ms, until: 12876ms }
  - { id: kill-1, kind: kill, node: pos1, at: { before: pos1 disk write hlc/bound.new, nth: 3 }, for: 1ms }
  - { id: delay-2, kind: delay, links: [[redis1, pos1]], by: 451ms, at: 10200ms, for: 2920ms }
workload:
  - { kind: receipts, prefix: till, rate: 3/s, from: 1s, until: 13400ms }
  - {
      kind: receipts,
      prefix: manager,
      config:
        {
          receipts: 0,
          syncAt: [2.4s, 3.3s, 4.4s, 5.3s, 6.4s, 7.3s, 8.4s, 9.3s, 10.4s, 11.3s, 12.4s, 13.3s, 14.4s, 15.3s],
        },
      until: 13400ms,
    }
found:
  seed: "3498"
  fingerprint: I23:state:delivered
  version: 0.5.0
