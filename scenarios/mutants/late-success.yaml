# yaml-language-server: $schema=../../schema/scenario.json
name: late-success
about: >-
  Redis forgets the lock during a slow call of the OFD. The next syncs of the same adapter fail at once and open the breaker; the answer
  that then comes to the first, a success, is older than that and changes nothing.
source: nodeshift/opossum#381; opossum 9.0.0
nodes:
  - { program: pos-adapter, prefix: pos, config: { syncInterval: 0s, recoveryTimeout: 10s } }
  - { program: redis, prefix: redis }
  - { program: ofd, prefix: ofd }
workload:
  - kind: receipts
    prefix: till
    config:
      createAt: [3s, 3.1s, 3.2s]
      syncAt: [5s, 6.3s, 6.6s, 6.9s, 7.2s, 7.5s, 7.8s, 8.1s, 8.4s, 18s, 21s, 24s, 27s, 30s, 33s]
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
faults:
  - { id: slow, kind: ofd-slow, by: 4s, at: 4s, until: 6s }
  - { id: amnesia, kind: redis-flush, at: [5.1s, 7s] }
  - { id: failing, kind: ofd-fails, at: 6s, for: 8s }
checks: all
expect:
  - { node: pos1, state: { "breaker>ofd": closed, buffer: drained }, within: 30s, after: failing.stop }
duration: 60s
