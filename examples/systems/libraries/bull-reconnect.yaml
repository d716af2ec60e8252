name: bull-reconnect
nodes:
  - { name: redis, program: redis, config: { appendonly: yes, appendfsync: always } }
  - { name: worker, run: ./bull.cjs, args: [worker], after: redis, env: { PACKAGE: bull-3.18.0 } }
  - { name: producer, run: ./bull.cjs, args: [producer], after: redis, env: { PACKAGE: bull-3.18.0 } }
# A connection that goes silent stops the worker too, also in Bull 4.0.0, and would hide this bug.
explore: { without: [partitions, power-loss] }
duration: 30s
