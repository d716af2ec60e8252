name: billing
about: The leader is cut off, a clock goes back, and Redis loses its data.
nodes:
  - { name: w, run: ./worker.ts, count: 2 }
  - { name: ledger, run: ./ledger.ts }
  - { name: redis, program: redis }
faults:
  - { kind: partition, shape: isolate, node: leader, at: 2s, for: 2s }
  - { kind: skew, node: leader, offset: -3s, at: 6s, for: 1s }
  - { kind: crash, node: redis, at: 9s, for: 2s }
duration: 15s
