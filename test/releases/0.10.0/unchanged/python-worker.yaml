name: python-worker
about: A Python worker takes a lock in Redis that never expires. After its holder is killed, no report is sent again.
nodes:
  - { name: redis, program: redis }
  - { name: archive, program: http-stub, config: { routes: { POST /reports: {} } } }
  - { name: worker, count: 2, command: [python3, ./worker.py], after: [redis, archive], restart: always }
duration: 1m
incidents: { only: ["worker is killed"], timings: 1 }
faults: [{ kind: restart, node: worker, how: kill, at: 10s, down: 1s }]
