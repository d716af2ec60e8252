name: crash
nodes:
  - { name: counter, run: ./counter.mjs, restart: and-report }
  - { name: clock, run: ./clock.mjs }
workload:
  - { kind: http, target: "http://counter:8000", rate: 2/s, until: 2s, steps: [{ request: POST /count }] }
faults:
  - { kind: partition, shape: isolate, node: clock, at: 700ms, for: 700ms }
finally:
  - { run: ./check-count.mjs }
