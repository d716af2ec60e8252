name: billing-draft
about: The leader loses Redis in the middle of a billing run, but still reaches the ledger.
nodes:
  - { name: w, run: ./draft.ts, count: 2 }
  - { name: ledger, run: ./ledger.ts }
  - { name: redis, program: redis }
faults:
  - { kind: partition, shape: split, groups: [[leader], [redis]], at: 1s, for: 4s }
duration: 8s
