# yaml-language-server: $schema=../../schema/scenario.json
name: read-of-another-history
about: "Shrunk from ryw-failover, seed 2, to 1 fault: blackhole. The primary is cut off from its replicas and goes on acknowledging writes for as long as its lease lasts; the next one has not got them and gives their numbers to others. Sessions that wrote them are told so by whichever node they ask, and are never shown the other transactions instead."
nodes:
  - { program: ryw-proxy, count: 3, config: { proxy: { monotonicReads: true, readTimeout: 1s } } }
faults:
  - { id: blackhole-1, kind: blackhole, node: n3, at: 2s, until: 2250ms, optional: true }
checks: [read-your-writes, monotonic-reads, no-lost-ack, replica-lineage, no-uncaught-exception]
duration: 2800ms
workload:
  - { kind: sessions, clients: 5, rate: 120/s, keys: 1, from: 1s, config: { reads: 2 }, until: 2800ms }
found:
  seed: "2"
  fingerprint: I20:complete:delivered
  version: 0.14.0
  needs:
    - blackhole-1
  runsWithout:
    blackhole-1: 15
  scenario: ../mutants/ryw-failover.yaml
  fixedBy: "Never part of a release: test/mutants plants it."
source: "planted bug: TXID compared without lineage (superfly/litefs#112)"
