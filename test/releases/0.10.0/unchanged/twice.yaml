nodes:
  - { name: books, program: http-stub, config: { routes: { POST /entries: { status: 201 } } } }
  - { name: worker, run: ./twice.mjs, after: books }
checks: [all, { at-most-once: { call: books POST /entries, by: json.slot } }]
incidents: { only: ["worker is deployed"], timings: 2 }
duration: 15s
