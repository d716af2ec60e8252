name: nats-default-seed-x3-set-complete
about: "Shrunk from nats-default, seed x3, to 1 fault: crash. By default, JetStream acknowledges a message at once, and syncs its files every two minutes."
nodes:
  - { name: nats, count: 3, command: [ nats-server, -c, ./nats.conf ], env: { NAME: "{name}", SYNC: 2m }, config: { folder: ../../examples/systems/nats } }
faults:
  - { id: crash-1, kind: crash, nodes: [ nats3, nats1, nats2 ], at: { after: nats3 -> c5 write stream, nth: 6 }, for: 50ms }
explore: { writeBack: true }
workload:
  - { kind: set, client: ../../examples/systems/nats/client.mjs, until: 26700ms }
found:
  seed: x3
  fingerprint: set-complete:complete:delivered
  version: 0.14.0
