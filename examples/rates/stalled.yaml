name: stalled
about: The bank is unreachable during one refresh. Both workers log an error, and never refresh again.
nodes:
  - { name: redis, program: redis }
  - { name: worker, run: ./worker.js, count: 2, after: redis, env: { REDIS_URL: "redis://redis" } }
  - name: bank
    program: http-stub
    aliases: [bank.example]
    config: { routes: { GET /rates: { json: { EUR: 0.92 } } } }
faults:
  - { kind: partition, shape: isolate, node: bank, at: 110s, for: 37s }
duration: 5m
