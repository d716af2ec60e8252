# yaml-language-server: $schema=../../schema/scenario.json
name: read-of-another-history
about: "Shrunk from ryw-failover: it needs jitter-1. The primary is cut off from its replicas and goes on acknowledging writes for as long as its lease lasts; the next one has not got them and gives their numbers to others. Sessions that wrote them are told so by whichever node they ask, and are never shown the other transactions instead."
nodes:
  - program: ryw-proxy
    count: 3
    config:
      proxy:
        monotonicReads: true
        readTimeout: 1s
faults:
  - id: jitter-1
    kind: jitter
    links: all
    upTo: 176ms
    at: 7700ms
    until: 8248ms
    optional: true
# The rules about what sessions see. proxied-requests-end would report a wrong decision of a proxy before a session sees it.
checks: [read-your-writes, monotonic-reads, no-lost-ack, replica-lineage, no-uncaught-exception]
duration: 9100ms
workload:
  - kind: sessions
    clients: 5
    rate: 120/s
    keys: 1
    from: 1s
    config:
      reads: 2
    until: 9100ms
found:
  seed: "105"
  fingerprint: I20:complete:delivered
  version: 0.1.0
  fixedBy: "Never part of a release: test/mutants plants it."
source: "planted bug: TXID compared without lineage (superfly/litefs#112)"
