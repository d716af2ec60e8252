name: mail-queue-seed-23-at-most-once-mail-post-mails-by-json-id
nodes:
  - { name: cache, program: redis }
  - {
      name: mail,
      program: http-stub,
      config: { routes: { POST /mails: { status: 201, idempotencyKey: Idempotency-Key } } },
    }
  - { name: api, run: ../services/mail-queue.js, after: cache }
  - { name: worker, run: ../services/mail-queue.js, args: [worker], after: cache }
checks:
  - { at-most-once: { call: mail POST /mails, by: json.id } }
faults:
  - { id: pause-2, kind: pause, at: { after: worker -> cache EVAL bull:mails:stalled }, for: 36s }
explore: { settle: 72s }
workload:
  - {
      kind: http,
      target: http://api,
      clients: 1,
      rate: 2/s,
      until: 10ms,
      steps: [{ request: POST /signups, json: { id: "u{n}" } }],
      settle: 77s,
    }
found:
  seed: "23"
  fingerprint: at-most-once mail POST /mails by json.id:point:delivered
  version: 0.4.0
