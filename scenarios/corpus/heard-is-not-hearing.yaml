# yaml-language-server: $schema=../../schema/scenario.json
name: heard-is-not-hearing
about: "Shrunk from mute-follower, seed 1: no fault is needed. A follower hears everybody, and nobody hears it. Being heard is what makes a quorum."
source: "planted bug: one-way receipt counts as reachability (Hoverbear/old-raft-rs#27; cockroachdb/cockroach#92089)"
nodes:
  - program: ha-node
    count: 4
    config:
      electionTimeout: 300ms
      heartbeat: 50ms
faults: []
checks: all
duration: 3200ms
found:
  seed: "1"
  fingerprint: I18:point:timer
  version: 0.1.0
  fixedBy: "Never part of a release: test/mutants plants it."
