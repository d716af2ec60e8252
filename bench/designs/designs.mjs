// Twelve designs, each as the nodes and the steps of a table. The files in `programs` describe them and their mistakes.
const REDIS = { name: "redis", program: "redis", config: { appendonly: "yes", appendfsync: "always" } };
const PEERS = { ID: "{id}", PEERS: "{peers}" };

const app = (count, env = {}) => ({ name: "app", count, env });
const helper = (name) => ({ name, args: [name] });
const rpc = (method, params) => ({ request: "POST /rpc", json: { jsonrpc: "2.0", id: "{uuid}", method, params } });
const graphql = (query, variables) => ({ request: "POST /graphql", json: { query, variables } });

export const DESIGNS = {
  redirects: [
    [app(3, PEERS)],
    [{ request: "PUT /docs/{key}", json: { text: "v{n}" } }, { request: "GET /docs/{key}" }],
  ],
  lease: [[REDIS, app(3, { ID: "{id}" })], [{ request: "POST /tickets" }]],
  carts: [
    [REDIS, app(2)],
    [{ request: "POST /carts/{key}/items", form: { sku: "sku-{n}" } }, { request: "GET /carts/{key}" }],
  ],
  counters: [
    [app(3, PEERS)],
    [{ request: "POST /counters/{key}", json: { by: "{n}" } }, { request: "GET /counters/{key}" }],
  ],
  ledger: [
    [app(1)],
    [{ request: "POST /accounts/{key}/postings", json: { cents: "{n}" } }, { request: "GET /accounts/{key}" }],
  ],
  board: [
    [helper("hub"), app(2)],
    [{ request: "POST /cards", json: { title: "card {uuid}" } }, { request: "GET /cards" }],
  ],
  shards: [[app(3, PEERS)], [{ request: "PUT /blobs/{key}", body: "blob {n}" }, { request: "GET /blobs/{key}" }]],
  quorum: [
    [app(3, PEERS)],
    [rpc("set", { key: "{key}", value: "{n}" }), { ...rpc("get", { key: "{key}" }), reads: true }],
  ],
  profiles: [
    [helper("store"), app(2)],
    [
      graphql("mutation SetBio", { id: "{key}", bio: "bio {n}" }),
      graphql("query Profile", { id: "{key}" }),
      graphql("query Feed", { id: "{key}" }),
    ],
  ],
  chain: [[app(3, PEERS)], [{ request: "POST /lines", body: "line {uuid}" }, { request: "GET /lines" }]],
  likes: [
    [REDIS, app(2)],
    [
      { request: "POST /articles/{key}/likes", expect: 201 },
      { request: "GET /articles/{key}", expect: 200 },
    ],
  ],
  turns: [[helper("scheduler"), app(3, { ID: "{id}" })], [{ request: "POST /jobs" }]],
};
