name: shards
nodes:
  - { name: controller, run: ./controller.mjs, env: { STORES: "store1,store2,store3" } }
  - { name: store, count: 3, run: ./store.mjs, env: { ID: "{id}" }, after: controller }
workload: [{ kind: register, client: ./client.mjs, target: store, rate: 10/s }]
incidents: all
