# yaml-language-server: $schema=../../schema/scenario.json
name: ha-chaos
about: >-
  Five nodes under a plan that each seed draws for itself: partitions, bad links, wrong clocks, nodes that crash, stand still or have bad
  disks. Never more than a minority is down, the quorum is back for 10 s in every 30 s, and at the end everything heals, a random core first.
source: our own chaos
nodes:
  - { program: ha-node, count: 5, prefix: n, config: { electionTimeout: 300ms, heartbeat: 50ms } }
workload:
  - { clients: 3, kind: kv, rate: 30/s, target: any }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } }, loss: 0.1% }
plan: { count: 2..8, window: [3s, 25s], stragglers: true, budget: quorum-returns }
explore: {}
checks: all
sometimes:
  - { name: a node that does not lead any more was fenced, state: { role: follower, fence: fenced } }
  - { name: nobody knew how an operation ended, complete: info }
duration: 45s
