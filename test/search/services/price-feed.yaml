name: price-feed
nodes:
  - { name: cache, program: redis }
  - { name: api, run: ./price-feed.js, after: cache }
  - { name: mirror, run: ./price-feed.js, args: [mirror], ready: 500ms, after: api }
workload: [{ run: ./note-accepted.js, after: mirror, env: { ROUTE: /prices } }]
finally: [{ run: ./all-done.js, env: { DONE: mirrored } }]
