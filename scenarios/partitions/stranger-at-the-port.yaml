# yaml-language-server: $schema=../../schema/scenario.json
name: stranger-at-the-port
about: A peer with the cluster's secret, a caller with another one and a caller without any ask a node for its data. Only the peer gets it.
nodes:
  - name: store
    run: ./stranger-at-the-port/member.mjs
    env: { ID: store, PEER_SECRET: made-up-secret-0123456789 }
  - name: peer
    run: ./stranger-at-the-port/member.mjs
    env: { ID: peer, PEER_SECRET: made-up-secret-0123456789 }
    observe: { data=yes: got the data }
  - name: guesser
    run: ./stranger-at-the-port/member.mjs
    env: { ID: guesser, PEER_SECRET: made-up-guess-9876543210 }
    observe: { data=yes: got the data }
  - name: stranger
    run: ./stranger-at-the-port/member.mjs
    env: { ID: stranger }
    observe: { data=yes: got the data }
expect:
  - { node: peer, state: { data: "yes" }, by: 2s }
  - { some-of: [guesser, stranger], state: { data: "yes" }, never: true }
duration: 5s
