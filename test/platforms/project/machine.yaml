# Each node prints what it sees of its machine, so the digest covers all of it.
name: machine
nodes:
  - { name: paths, run: ./src/paths.cjs }
  - { name: disk, run: ./src/disk.ts }
  - { name: facts, run: ./src/facts.js }
  - { name: math, run: ./src/math.js }
  - { name: children, run: ./src/children.js }
faults:
  - { kind: crash, node: disk, at: 300ms, for: 100ms }
checks: [no-uncaught-exception]
duration: 1s
