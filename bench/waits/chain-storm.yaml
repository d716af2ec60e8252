# A storm as written faults, so that every version plays the same one. The mistake unsynced-config stays stuck after it at seed 8.
nodes:
  - { name: master, run: ./master.mjs, env: { SERVERS: "s1,s2,s3" }, restart: and-report }
  - { name: s, count: 3, run: ./server.mjs, env: { ID: "{id}" }, after: master, restart: and-report }
name: chain
promises: {}
workload:
  - {
      kind: http,
      target: http://s:8000,
      clients: 3,
      rate: 3/s,
      steps: [{ request: "PUT /kv/{key}", json: { value: "{n}" } }, { request: "GET /kv/{key}" }],
      until: 130964ms,
    }
explore: { baseline: 20s, writeBack: true, settle: 46830ms, window: [13ms, 132100ms] }
faults:
  - { id: crash-1, kind: crash, node: s1, at: 1ms, until: 9357ms, optional: true }
  - {
      id: jitter-1,
      kind: jitter,
      links:
        [
          [master, s1],
          [master, s2],
          [master, s3],
          [s1, master],
          [s1, s2],
          [s1, s3],
          [s2, master],
          [s2, s1],
          [s2, s3],
          [s3, master],
          [s3, s1],
          [s3, s2],
        ],
      upTo: 150ms,
      at: 9370ms,
      until: 123370ms,
      optional: true,
    }
  - {
      id: disk-slow-1,
      kind: disk-slow,
      nodes: [master, s1, s2, s3],
      syncBy: 80ms,
      at: 9370ms,
      until: 123370ms,
      optional: true,
    }
  - { id: partition-1, kind: partition, shape: links, links: [[s1, s3]], at: 9370ms, until: 32785ms, optional: true }
  - {
      id: partition-2,
      kind: partition,
      shape: split,
      groups: [[s1, s3], [master, s2]],
      at: 15052ms,
      until: 28005ms,
      optional: true,
    }
  - {
      id: partition-3,
      kind: partition,
      shape: split,
      groups: [[s1], [master, s2, s3]],
      at: 30643ms,
      until: 30875ms,
      optional: true,
    }
  - { id: blackhole-1, kind: blackhole, node: s1, at: 35210ms, until: 47664ms, optional: true }
  - {
      id: partition-4,
      kind: partition,
      shape: links,
      links: [[s1, s2]],
      both: true,
      at: 41880ms,
      until: 45833ms,
      optional: true,
    }
  - {
      id: partition-5,
      kind: partition,
      shape: split,
      groups: [[s1, s2], [master, s3]],
      at: 51560ms,
      until: 66444ms,
      optional: true,
    }
  - {
      id: crash-2,
      kind: crash,
      node: s1,
      at: { answered: s1 *, nth: 1, since: 59130ms },
      until: 59727ms,
      optional: true,
    }
  - { id: partition-6, kind: partition, shape: links, links: [[s2, s1]], at: 60537ms, until: 75524ms, optional: true }
  - { id: blackhole-2, kind: blackhole, node: s1, at: 71912ms, until: 72214ms, optional: true }
  - {
      id: crash-3,
      kind: crash,
      nodes: [master, s1],
      at: { after: master -> * write, nth: 2, since: 80027ms },
      until: 89717ms,
      optional: true,
    }
  - {
      id: partition-7,
      kind: partition,
      shape: split,
      groups: [[master], [s1, s2, s3]],
      at: 82577ms,
      until: 96535ms,
      optional: true,
    }
  - {
      id: partition-8,
      kind: partition,
      shape: links,
      links: [[master, s3]],
      both: true,
      at: 89973ms,
      until: 99099ms,
      optional: true,
    }
  - {
      id: crash-4,
      kind: crash,
      nodes: [s1, master],
      at: { before: s1 -> * *, nth: 2, since: 102984ms },
      until: 103589ms,
      optional: true,
    }
  - { id: duplicate-1, kind: duplicate, rate: 26%, node: s1, at: 109924ms, until: 114347ms, optional: true }
  - {
      id: crash-5,
      kind: crash,
      node: s1,
      at: { before: s1 disk sync, nth: 1, since: 113117ms },
      until: 119344ms,
      optional: true,
    }
  - {
      id: crash-6,
      kind: crash,
      node: s3,
      at: { after: s3 -> * write, nth: 2, since: 117529ms },
      until: 121810ms,
      optional: true,
    }
