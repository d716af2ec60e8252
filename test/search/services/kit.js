// Parts that the services share. FIXED=1 selects the version of a service without its bug.
const http = require("node:http");

const agent = new http.Agent({ keepAlive: true });
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** One JSON request. Rejects after 800 ms, a broken connection or a 5xx. */
function call(method, url, body, headers) {
  return new Promise((resolve, reject) => {
    const request = http.request(url, { method, headers, agent }, (response) => {
      let text = "";
      response.on("data", (chunk) => (text += chunk)).on("error", reject);
      response.on("end", () => {
        if (response.statusCode >= 500) reject(new Error(`status ${response.statusCode}`));
        else resolve(text === "" ? undefined : JSON.parse(text));
      });
    });
    const timer = setTimeout(() => request.destroy(new Error("timeout")), 800);
    request.on("close", () => clearTimeout(timer)).on("error", reject);
    request.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

async function retry(times, work) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await work();
    } catch (error) {
      if (attempt >= times) throw error;
      await sleep(150);
    }
  }
}

/** Serves `{ "POST /orders": async ({ id, body }) => [status, body] }`; the id is the second part of the path. */
function serve(routes) {
  return http
    .createServer((request, response) => {
      let text = "";
      request.on("data", (chunk) => (text += chunk));
      request.on("end", async () => {
        const [, name, id] = request.url.split("/");
        const handle = async () =>
          routes[`${request.method} /${name}`]({ id, body: text && JSON.parse(text), request });
        const [status, body = null] = await handle().catch(() => [503]);
        response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
      });
    })
    .listen(80);
}

function connectRedis(options) {
  const Redis = require("ioredis");
  return new Redis({ host: "cache", ...options }).on("error", () => {});
}

/** An API with the harmless calls that real ones have: a session before each request, and a profile page. */
function serveApi(redis, routes) {
  const all = { "GET /me": async () => [200, await redis.hget("profiles", "u1")], ...routes };
  const withSession = (handler) => async (request) => (await redis.get("session:u1"), handler(request));
  return serve(Object.fromEntries(Object.entries(all).map(([route, handler]) => [route, withSession(handler)])));
}

function connectPool() {
  const { Pool } = require("pg");
  const pool = new Pool({ host: "db", user: "postgres" }).on("error", () => {});
  return pool.on("connect", (client) => client.on("error", () => {}));
}

const FIXED = process.env.FIXED === "1";
module.exports = { FIXED, call, connectPool, connectRedis, retry, serve, serveApi, sleep };
