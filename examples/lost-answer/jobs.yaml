name: lost-answer
nodes:
  - { name: queue, program: redis }
  - { name: producer, run: ./producer.js }
faults:
  - { kind: reset, at: { after: "producer -> queue LPUSH jobs", nth: 2 } }
checks:
  - { at-most-once: { call: queue LPUSH jobs, by: args.1 } }
duration: 5s
