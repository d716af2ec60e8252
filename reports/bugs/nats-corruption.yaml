name: nats-corruption-seed-1-replicas-agree
about: Every message is synced. One member stops, starts and is killed, and one bit of its stream is inverted.
nodes:
  - { name: nats, count: 3, command: [ nats-server, -c, ./nats.conf ], env: { NAME: "{name}", SYNC: always }, config: { folder: ../../examples/systems/nats } }
faults:
  - { id: stop-1, kind: stop, node: nats3, at: 9s, for: 100ms }
  - { id: kill-1, kind: kill, node: nats3, at: 11s, for: 1s }
  - { id: bit-rot-1, kind: bit-rot, node: nats3, path: "js/jetstream/$G/streams/elements/msgs/1.blk", at: 11500ms }
explore: { allow: [ corruption ], writeBack: true }
workload:
  - { kind: set, client: ../../examples/systems/nats/client.mjs, until: 8s }
found:
  seed: "1"
  fingerprint: replicas-agree:complete:delivered
  version: 0.14.0
  needs: [ stop-1, kill-1, bit-rot-1 ]
