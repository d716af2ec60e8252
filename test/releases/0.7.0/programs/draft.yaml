name: draft
nodes:
  - { name: n, run: ./stamper.mjs }
faults:
  - { kind: crash, at: { before: n disk rename hlc/bound.new, nth: 2 }, for: 1s }
duration: 8s
