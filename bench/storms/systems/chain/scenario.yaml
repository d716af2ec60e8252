name: chain
nodes:
  - { name: master, run: ./master.mjs, env: { SERVERS: "s1,s2,s3" } }
  - { name: s, count: 3, run: ./server.mjs, env: { ID: "{id}" }, after: master }
workload:
  - kind: http
    target: http://s:8000
    clients: 3
    rate: 3/s
    steps:
      - { request: "PUT /kv/{key}", json: { value: "{n}" } }
      - { request: "GET /kv/{key}" }
incidents: all
