# yaml-language-server: $schema=../../schema/scenario.json
name: command-applied-twice
about: "Shrunk from lost-answers, seed 12, to 1 fault: flap. Many answers are lost, and clients ask again for what was done already."
source: "planted bug: a command that is asked for again is applied twice (RedisLabs/redisraft#52)"
nodes:
  - { program: ha-node, count: 3, config: { electionTimeout: 300ms, heartbeat: 50ms } }
network: { latency: { uniform: { min: 1ms, max: 10ms } } }
faults:
  - {
      id: flap-1,
      kind: flap,
      shape: { shape: isolate, node: random(1) },
      down: 250ms,
      up: 1286ms,
      at: 2s,
      until: 2250ms,
      optional: true,
    }
checks: all
duration: 2600ms
workload:
  - { kind: kv, clients: 4, rate: 100/s, target: any, until: 2600ms }
found:
  seed: "12"
  fingerprint: I04:point:delivered
  version: 0.14.0
  needs:
    - flap-1
  runsWithout:
    flap-1: 2
  scenario: ../mutants/lost-answers.yaml
  fixedBy: "Never part of a release: test/mutants plants it."
