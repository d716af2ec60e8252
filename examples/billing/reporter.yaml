nodes:
  - { name: reporter, run: ./reporter.ts, count: 2 }
  - { name: redis, program: redis }
  - { name: archive, program: http-stub, config: { routes: { POST /pages: { status: 201 } } } }
faults:
  - { kind: partition, shape: split, groups: [[reporter1], [redis]], at: 2s, for: 3s }
  - { kind: partition, shape: isolate, node: archive, at: 6s, for: 2s }
duration: 15s
