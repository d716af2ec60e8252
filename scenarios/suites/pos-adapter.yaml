# yaml-language-server: $schema=../../schema/scenario.json
name: pos-adapter-incidents
about: Two points of sale, their Redis and their tax service (OFD) meet each built-in incident. Every receipt must arrive once, and in order.
nodes:
  - program: pos-adapter
    name: pos
    count: 2
    config: { syncInterval: 1s, lockTtl: 5s, callTimeout: 2s, failureThreshold: 3, recoveryTimeout: 4s }
  - { name: redis, program: redis, config: { appendonly: yes, appendfsync: always } }
  - { name: ofd, program: ofd }
workload: [{ kind: receipts, prefix: till, rate: 1/s }]
incidents: { timings: 3 }
margin: { receipt-delay: 2s }
duration: 30s
