nodes:
  - {
      name: books,
      program: http-stub,
      config: { routes: { POST /open: { status: 201 }, POST /close: { status: 201 } } },
    }
  - { name: job, run: ./job.mjs, after: books }
incidents: { only: ["each call*"] }
duration: 20s
