import { project } from "../lab/stack/project.ts";

const CALL = `
  import { createServer, request } from "node:http";
  const call = (method, url, body = "", headers = {}) =>
    new Promise((resolve, reject) => {
      const sent = request(url, { method, headers, timeout: 800 }, (answer) => {
        let text = "";
        answer.on("data", (chunk) => (text += chunk)).on("error", reject);
        answer.on("end", () => (answer.statusCode < 500 ? resolve(text) : reject(new Error("failed"))));
      });
      sent.on("timeout", () => sent.destroy(new Error("timeout"))).on("error", reject).end(body);
    });
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));`;

export const createProject = () =>
  project({
    // Repeats a charge after an error. KEY makes that safe, and THROWS lets the second error end the process.
    "shop.mjs": `${CALL}
    const charge = (id) => call("POST", "http://pay/charges", JSON.stringify({ id }), process.env.KEY ? { "idempotency-key": id } : {});
    createServer(async ({ url }, response) => {
      const charged = charge(url).catch(() => charge(url));
      if (process.env.THROWS) await charged;
      await charged.then(() => response.end(), () => response.writeHead(503).end());
    }).listen(80);`,
    "buyer.mjs": `${CALL}
    for (let i = 0; i < 6; i++) await call("POST", "http://api/orders/o" + i).catch(() => {}), await sleep(200);`,
    // Sleeps, and then judges at once.
    "auditor.mjs": `${CALL}
    for (let i = 0; i < 6; i++) await call("POST", "http://api/orders/o" + i).catch(() => {}), await sleep(200);
    await sleep(2_000);
    await call("GET", "http://api/orders/all");`,
    "migrate.mjs": `${CALL} await call("POST", "http://pay/charges", "{}"); await sleep(100);`,
    "locker.mjs": `
    import { connect } from "node:net";
    const socket = connect(6379, "cache").on("error", () => {}).resume();
    setInterval(() => socket.write("SET lock:1 me PX 30000\\r\\n"), 1_000);`,
    // Writes its file in place, and takes a damaged one for none.
    "counter.mjs": `
    import fs from "node:fs";
    import { createServer } from "node:http";
    const flush = (path) => fs.fsyncSync(fs.openSync(path, "r"));
    let count = Number(fs.existsSync("count") && fs.readFileSync("count", "utf8"));
    createServer((_, response) => {
      fs.writeFileSync("count", String(++count));
      flush("count");
      flush(".");
      console.log("counted " + count);
      response.end();
    }).listen(80);`,
    "idle.mjs": "setInterval(() => {}, 1_000);",
    "peers.mjs": `${CALL}
    createServer((_, response) => response.end(String(Date.now()))).listen(80);
    setInterval(() => process.env.PEERS.split(",").forEach((peer) => call("GET", "http://" + peer).catch(() => {})), 1_000);`,
    "routes.mjs": `import { createServer } from "node:http"; createServer((_, response) => response.end()).listen(80);`,
  });

export const PAY = `{ name: pay, program: http-stub, config: { routes: { POST /charges: { idempotencyKey: Idempotency-Key } } } }`;
export const ONCE = "checks: [{ at-most-once: { call: pay POST /charges, by: json.id } }]";
export const ORDERS = `workload: [{ kind: http, target: "http://api", rate: 5/s, until: 1s, steps: [{ request: "POST /orders/o{n}" }] }]`;

export const shop = (env = "{}", more = ""): string =>
  `nodes: [${PAY}, { name: api, run: ./shop.mjs, env: ${env} }]\n${ORDERS}\n${ONCE}\n${more}`;
