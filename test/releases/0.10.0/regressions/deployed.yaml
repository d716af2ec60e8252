nodes:
  - { name: books, program: http-stub, config: { routes: { POST /entries: { status: 201 } } } }
  - { name: worker, run: ./deployed.mjs, after: books, env: { THROWS: "1" } }
incidents: { only: ["worker is deployed"], timings: 2 }
duration: 15s
