# yaml-language-server: $schema=../../schema/scenario.json
name: command-applied-twice
about: "Shrunk from lost-answers: it needs burst-loss-1. Many answers are lost, and clients ask again for what was done already."
source: "planted bug: a command that is asked for again is applied twice (RedisLabs/redisraft#52)"
nodes:
  - program: ha-node
    count: 3
    config:
      electionTimeout: 300ms
      heartbeat: 50ms
network:
  latency:
    uniform:
      min: 1ms
      max: 10ms
faults:
  - id: burst-loss-1
    kind: burst-loss
    links: all
    burst: 1ms
    gap: 782ms
    rate: 55%
    at: 4353ms
    until: 4354ms
    optional: true
checks: all
duration: 4700ms
workload:
  - kind: kv
    clients: 5
    rate: 100/s
    target: any
    until: 4700ms
found:
  seed: "54"
  fingerprint: I04:point:delivered
  version: 0.1.0
  fixedBy: "Never part of a release: test/mutants plants it."
