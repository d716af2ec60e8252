// A service on Redis with a route for each kind of race, and for each kind of harmless difference. FIXED=1 repairs the races.
import { randomInt, randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { Redis } from "ioredis";

const isFixed = process.env.FIXED === "1";
const redis = new Redis("redis://cache").on("error", () => {});
const store = new Redis("redis://store", { lazyConnect: true });
// As from a pool, each route has its own connection to that server.
const storeForWrites = store.duplicate();
const refuse = (status) => Promise.reject(Object.assign(new Error("refused"), { status }));
const count = async (key) => Number(await redis.get(key));
const mail = (to) => fetch("http://mail/send", { method: "POST", body: JSON.stringify({ to, id: randomUUID() }) });
const sessions = new Set();
let tickets = 0;

/** The usual fix: a lock with a short lifetime, and a refusal for the loser. */
async function locked(name, work) {
  if (!isFixed) return work();
  if ((await redis.set(`lock:${name}`, "1", "PX", 200, "NX")) === null) return refuse(409);
  return work().finally(() => redis.del(`lock:${name}`));
}

const routes = {
  "POST /likes": () => locked("likes", async () => redis.set("likes", (await count("likes")) + 1)),
  async "POST /enrol"({ isTeacher }) {
    if (isTeacher === "maybe") return refuse(400);
    const pupils = await count("pupils");
    if (isTeacher) await redis.rpush("teachers", "ann");
    await redis.set("pupils", pupils + 1);
  },
  // A name gets a random suffix until it is released.
  "POST /release": () => redis.set("released", 1),
  async "POST /name"() {
    await count("released");
    await redis.set("name", (await count("released")) === 1 ? "tea" : `tea-${randomInt(1e9)}`);
  },
  // A document as mongoose keeps it.
  async "POST /basket"() {
    const { __v = 0, item = "{}" } = await redis.hgetall("basket");
    const next = { about: "tea ".repeat(20), pieces: (JSON.parse(item).pieces ?? 0) + 1 };
    await redis.hset("basket", { __v: Number(__v) + 1, item: JSON.stringify(next) });
  },
  "POST /pass": () => redis.set("pass", Date.now() + 60_000),
  "GET /pass": async () => ((await count("pass")) > Date.now() ? {} : refuse(401)),
  "POST /notes": () => redis.rpush("notes", "tea"),
  async "POST /coupon"() {
    await count("used-at");
    return Date.now() < Date.parse("2030-01-01T01:00Z") ? redis.set("used-at", Date.now()) : refuse(410);
  },
  // Only the last piece can be sold twice.
  "POST /stock": ({ pieces }) => redis.set("stock", pieces),
  "POST /sales": () => locked("stock", async () => ((await count("stock")) < 1 ? refuse(409) : redis.decr("stock"))),
  // Paying and cancelling collide only at one order.
  async "POST /orders"() {
    const id = randomUUID();
    await redis.hset(`order:${id}`, { state: "open", code: randomInt(1e6), at: new Date().toISOString() });
    return { id };
  },
  "POST /pay": ({ id }) => settle(id, "paid"),
  "POST /cancel": ({ id }) => settle(id, "cancelled"),
  // One member must stay.
  async "POST /join"({ name }, _, response) {
    await redis.sadd("members", name);
    response.setHeader("set-cookie", `name=${name}`);
  },
  "POST /leave": (_, { headers }) =>
    locked("members", async () =>
      (await redis.scard("members")) < 2 ? refuse(422) : redis.srem("members", headers.cookie.slice(5)),
    ),
  async "PUT /price"({ cents }) {
    await redis.set("price", cents);
    if (process.env.KEEPS_CACHE === undefined) await redis.del("cached-price");
  },
  async "GET /price"() {
    await redis.incr("views");
    const cached = await redis.get("cached-price");
    if (cached !== null) return { cents: cached };
    const cents = await redis.get("price");
    if (!isFixed) await redis.set("cached-price", cents, "PX", process.env.KEEPS_CACHE ?? 60_000);
    return { cents };
  },
  // The value is at another server, and both routes share the connection to the cache.
  async "PUT /motto"({ text }) {
    await storeForWrites.set("motto", text);
    await redis.del("cached-motto");
  },
  async "GET /motto"() {
    const text = (await redis.get("cached-motto")) ?? (await store.get("motto"));
    await redis.set("cached-motto", text, "EX", 600, "NX");
    return { text };
  },
  "POST /welcome": ({ to }) =>
    locked("welcome", async () => {
      if ((await redis.exists("welcomed")) === 0) await mail(to);
      await redis.set("welcomed", "yes");
    }),
  // The data are the same however often the code is accepted.
  "POST /codes": () => redis.set("code", "open"),
  "POST /redeem": async () => ((await redis.get("code")) === "open" ? redis.set("code", "used") : refuse(410)),
  "POST /renew": () =>
    locked("renew", async () => {
      const until = Date.parse((await redis.get("until")) ?? new Date().toISOString());
      await redis.set("until", new Date(until + 30 * 86_400_000).toISOString());
    }),
  // Values that look like a time, a token and a set.
  "POST /uploads": () => update("bytes", "1767000000", (bytes) => Number(bytes) + 5_000),
  "POST /seats": () => update("seats", "0".repeat(24), (seats) => seats.replace("0", "x")),
  "POST /turns": () => update("turns", '["ann","bob","cy"]', (text) => JSON.stringify(rotate(JSON.parse(text)))),
  "POST /rota": () =>
    redis.eval('return redis.call("exists", "rota") == 1 or redis.call("rpush", "rota", "ann", "bob", "cy")', 0),
  "POST /shifts": () =>
    locked("rota", async () => {
      const names = rotate(await redis.lrange("rota", 0, -1));
      await redis.multi().del("rota").rpush("rota", names).exec();
    }),
  // One guard must stay, and the same one may leave twice.
  "POST /posts": () => redis.sadd("guards", "a", "b", "c"),
  "POST /breaks": ({ guard }) =>
    locked("guards", async () => ((await redis.scard("guards")) < 2 ? refuse(409) : redis.srem("guards", guard))),
  // The loser of a correct claim has used up an id.
  async "POST /users"({ name }) {
    const id = await redis.incr("next-id");
    await redis.exists(`user:${name}`);
    if ((await redis.set(`user:${name}`, id, "NX")) === null) return refuse(409);
  },
  // A request that its lock refuses has counted for the rate limit.
  async "PUT /profile"() {
    await redis.multi().incr("rate:profile").expire("rate:profile", 600).exec();
    await routes["POST /likes"]();
  },
  // State in the memory of a process.
  async "POST /tickets"() {
    const next = tickets + 1;
    await mail("printer");
    return { number: (tickets = next) };
  },
  "GET /tickets": () => ({ tickets }),
  "POST /login"() {
    const token = randomUUID();
    sessions.add(token);
    return { token };
  },
  "POST /private": ({ token }) => (sessions.has(token) ? routes["POST /likes"]() : refuse(401)),
  async "POST /names"() {
    if ((await redis.exists("name")) === 1) return refuse(409);
    if ((await redis.setnx("name", "ann")) === 0) setTimeout(() => void JSON.parse("name taken"));
  },
  // ioredis sends a command again whose answer was lost.
  "POST /visits": () => redis.incr("visits"),
  // Two writes that belong together.
  async "POST /gifts"() {
    if (isFixed) return redis.mset("giver", -1, "taker", 1);
    await redis.decr("giver");
    await redis.incr("taker");
  },
};

function update(key, first, change) {
  return locked(key, async () => redis.set(key, change((await redis.get(key)) ?? first)));
}

function rotate([first, ...rest]) {
  return [...rest, first];
}

function settle(id, state) {
  return locked(id, async () => {
    if ((await redis.hget(`order:${id}`, "state")) !== "open") return refuse(409);
    await redis.hset(`order:${id}`, "state", state, state, "yes");
  });
}

createServer(async (request, response) => {
  try {
    const body = request.headers["content-type"] === undefined ? {} : await json(request);
    const route = routes[`${request.method} ${request.url}`] ?? (() => refuse(404));
    response.end(JSON.stringify((await route(body, request, response)) ?? {}));
  } catch (error) {
    response.writeHead(error.status ?? 500).end();
  }
}).listen(80);
