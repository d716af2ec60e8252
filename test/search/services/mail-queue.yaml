name: mail-queue
nodes:
  - { name: cache, program: redis }
  - {
      name: mail,
      program: http-stub,
      config: { routes: { POST /mails: { status: 201, idempotencyKey: Idempotency-Key } } },
    }
  - { name: api, run: ./mail-queue.js, after: cache }
  - { name: worker, run: ./mail-queue.js, args: [worker], after: cache }
workload:
  - kind: http
    target: http://api
    clients: 2
    rate: 2/s
    until: 6s
    steps:
      - { request: POST /signups, json: { id: "u{n}" } }
checks: [{ at-most-once: { call: mail POST /mails, by: json.id } }]
