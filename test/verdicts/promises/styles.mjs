// One replicated store with a synced log, behind ten styles of API. STYLE chooses the API, and BUGS lists its mistakes.
import { randomUUID } from "node:crypto";
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { Agent, createServer, request as send } from "node:http";
import { text } from "node:stream/consumers";

const { ID, PEERS, STYLE, BUGS } = process.env;
const has = (bug) => BUGS.includes(bug);
const events = new Map();
let writes = 0;

const saved = existsSync("log") && !has("forgets") ? readFileSync("log", "utf8").split("\n").filter(Boolean) : [];
for (const line of saved) events.set(JSON.parse(line).id, JSON.parse(line));

function store(event) {
  if (events.has(event.id)) return;
  appendFileSync("log", `${JSON.stringify(event)}\n`, { flush: true });
  events.set(event.id, event);
}

const agent = new Agent({ keepAlive: true });
const unsent = new Map(PEERS.split(",").map((peer) => [peer, new Set(events.values())]));
function push() {
  for (const [host, waiting] of unsent) {
    const batch = [...waiting];
    if (batch.length === 0) continue;
    send({ host, port: 8000, method: "POST", path: "/push", agent, signal: AbortSignal.timeout(900) })
      .on("response", (response) => response.resume() && batch.forEach((event) => waiting.delete(event)))
      .on("error", () => {})
      .end(JSON.stringify(has("never-replicates") ? [] : batch));
  }
}
if (!has("no-retry")) setInterval(push, 1_000);

function put(key, value) {
  const at = Math.max(0, ...events.values().map((event) => event.at)) + 1;
  const event = { id: randomUUID(), at, key, value };
  if (has("drops") && ++writes % 5 === 0) return event.id;
  store(event);
  if (has("doubles") && ++writes % 5 === 0) store({ ...event, id: `${event.id} again` });
  for (const waiting of unsent.values()) waiting.add(event);
  push();
  if (has("no-retry")) for (const waiting of unsent.values()) waiting.clear();
  return event.id;
}

const list = (key) =>
  [...events.values()].filter((event) => event.key === key).sort((a, b) => a.at - b.at || (a.id < b.id ? -1 : 1));
const get = (key) => list(key).at(-1)?.value;
const rest = ({ method, key, body }) => {
  if (method === "PUT") return [200, { id: put(key, body.value) }];
  return get(key) === undefined ? [404, {}] : [200, { value: get(key) }];
};
/** The newest ten entries from an offset on. */
function page(offset) {
  const all = list("notes").reverse();
  const items = all.slice(offset, offset + 10).map(({ id, value }) => ({ id, text: value }));
  return { items, next: offset + 10 < all.length ? offset + 10 : undefined };
}
const sessions = new Set();

const STYLES = {
  envelope(call) {
    const [status, data] = rest(call);
    return [status, { requestId: randomUUID(), time: new Date().toISOString(), error: null, data }];
  },
  token(call) {
    if (call.route === "login") return [200, { token: String(Date.now() + 15_000) }];
    return Date.now() < Number(call.headers.authorization) ? rest(call) : [401, {}];
  },
  cookie(call) {
    if (call.route !== "login") return sessions.has(call.headers.cookie) ? rest(call) : [401, {}];
    const cookie = `session=${randomUUID()}`;
    sessions.add(cookie);
    return [200, {}, { "set-cookie": cookie }];
  },
  cursor({ method, body, query }) {
    if (method === "POST") return [201, { id: put("notes", body.text) }];
    const { items, next } = page(Number(query.get("cursor")));
    return [200, { items, meta: { next_cursor: next?.toString() ?? null } }];
  },
  /** An eleventh style, whose further pages nobody can read. */
  newest: ({ method, body }) => (method === "POST" ? [201, { id: put("notes", body.text) }] : [200, page(0).items]),
  link({ method, body, query }) {
    if (method === "POST") return [201, { id: put("notes", body.text) }];
    const { items, next } = page(Number(query.get("from")));
    return [200, items, next === undefined ? {} : { link: `</notes?from=${next}>; rel="next"` }];
  },
  "json-rpc"({ body: { id, method, params } }) {
    const result = method === "put" ? put(params.key, params.value) : get(params.key);
    const error = { code: 404, message: `${params.key} not found` };
    return [200, { jsonrpc: "2.0", id, ...(result === undefined ? { error } : { result }) }];
  },
  graphql({ body: { query, variables } }) {
    const { key, value } = variables;
    return [
      200,
      { data: query.startsWith("mutation") ? { put: put(key, value) } : { item: { key, value: get(key) } } },
    ];
  },
  base64(call) {
    const [status, { value, ...others }] = rest(call);
    return [status, value === undefined ? others : [{ Key: call.key, Value: btoa(value) }]];
  },
  ids({ method, key, body }) {
    if (method === "POST") return [201, { id: put("notes", body.text) }];
    return events.has(key) ? [200, { id: key, text: events.get(key).value, servedBy: ID }] : [404, {}];
  },
  counter({ method, key, body }) {
    if (method === "POST") return [200, { id: put(key, body.by) }];
    return [200, { total: list(key).reduce((sum, { value }) => sum + value, 0) }];
  },
};

createServer(async (request, response) => {
  const { pathname, searchParams: query } = new URL(request.url, "http://any");
  const [, route, key] = pathname.split("/");
  const sent = await text(request).catch(() => undefined);
  if (sent === undefined) return;
  const { method, headers } = request;
  const body = sent === "" ? undefined : JSON.parse(sent);
  const [status, answer, more] =
    route === "push" ? [200, body.forEach(store) ?? {}] : STYLES[STYLE]({ method, headers, route, key, query, body });
  response.writeHead(status, more).end(JSON.stringify(answer));
}).listen(8000);
