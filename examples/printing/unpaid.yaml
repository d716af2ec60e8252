name: unpaid
nodes:
  - { name: api, run: ./server.js }
  - { name: pay, program: http-stub, aliases: [api.payments.example], config: { routes: { POST /charges: {} } } }
workload:
  - kind: http
    target: http://api:3000
    clients: 2
    rounds: 3
    setup:
      - { request: POST /users, user: ann, form: { name: Ann Müller }, expect: 201 }
      - { request: POST /users, user: bob, form: { name: Bob }, expect: 201 }
      - { request: GET /printers, user: ann, keep: { printer: "json[0].id" } }
    steps:
      - request: POST /jobs
        user: ann
        multipart: { printer: "{printer}", file: { filename: a.txt, type: text/plain, content: "Page {n}" } }
        keep: { job: json.id }
      - { request: "GET /jobs/{job}", user: bob, expect: 404 }
      - { request: "GET /jobs/{job}", user: ann, until: { json.state: printed }, within: 5s }
faults: [{ kind: stub-errors, node: pay, at: 500ms, for: 500ms }]
finally:
  - { name: charges, received: POST /charges, value: [form.job, form.cents] }
  - { request: GET /jobs, user: ann, value: ["json[].id", "json[].cents"], sameAs: charges }
