name: nats-corruption
about: Every message is synced, and the search may damage the files of one member. The other two must keep the stream.
nodes:
  - { name: nats, count: 3, command: [nats-server, -c, ./nats.conf], env: { NAME: "{name}", SYNC: always } }
workload: [{ kind: set, client: ./client.mjs, until: 10s }]
explore: { allow: [corruption] }
