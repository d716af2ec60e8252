// Services for the rows about two leaders, lost answers, clients that leave and deployments. The argument names one, and FIXED cures it.
import { appendFileSync } from "node:fs";
import { createServer, get } from "node:http";
import { connect, createServer as createTcpServer } from "node:net";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";

const isFixed = process.env.FIXED === "1";
const ignore = () => {};
const pay = () =>
  fetch("http://db/charges", {
    method: "POST",
    body: `slot_${Math.floor(Date.now() / 2_000)}`,
    signal: AbortSignal.timeout(1_000),
  }).catch(ignore);

async function openStore() {
  const { Redis } = await import("ioredis");
  return new Redis("redis://store").on("error", ignore);
}

const SERVICES = {
  // No pack decodes its protocol.
  "lease server"() {
    let holder;
    let until = 0;
    createTcpServer((socket) =>
      socket.on("error", ignore).on("data", (name) => {
        if (Date.now() > until) holder = String(name);
        if (holder === String(name)) until = Date.now() + 4_000;
        socket.end(holder);
      }),
    ).listen(7000);
  },
  "keeps leading"() {
    let until = 0;
    setInterval(() => {
      const validUntil = isFixed ? performance.now() + 3_000 : Infinity;
      const socket = connect(7000, "store").on("error", ignore);
      socket.on("data", (holder) => (until = String(holder) === hostname() ? validUntil : 0)).write(hostname());
    }, 1_000);
    setInterval(() => performance.now() < until && pay(), 2_000);
  },
  "watches its peer"() {
    let leads = hostname() === "app1";
    createServer((_, response) => response.end()).listen(80);
    const check = async () =>
      (leads = !(await fetch("http://app1", { signal: AbortSignal.timeout(500) }).catch(ignore)));
    if (!leads) setInterval(check, 1_000);
    setInterval(() => leads && pay(), 2_000);
  },
  "one probe"() {
    let probeAt;
    setInterval(() => {
      if (performance.now() < probeAt) return;
      if (probeAt !== undefined) probeAt = Infinity;
      get("http://db/rates", isFixed ? { signal: AbortSignal.timeout(2_000) } : {}, (response) => {
        response.resume();
        probeAt = undefined;
      }).on("error", () => (probeAt = performance.now() + 20_000));
    }, 2_000);
  },
  "long timeout"() {
    createServer(async (_, response) => {
      const answer = await fetch("http://db/rates", { signal: AbortSignal.timeout(50_000) }).catch(ignore);
      response.writeHead(answer === undefined ? 502 : 200).end(await answer?.text());
    }).listen(80);
  },
  "leaks slots"() {
    let busy = 0;
    createServer((request, response) => {
      if (busy >= 50) return response.writeHead(503).end();
      busy++;
      response.on(isFixed ? "close" : "finish", () => busy--);
      request.resume().on("end", () => setTimeout(() => response.end(), 50));
    }).listen(80);
  },
  "reads a body"() {
    createServer((request, response) => request.resume().on("end", () => pay().then(() => response.end()))).listen(80);
  },
  "stores its next turn"() {
    let due = 0;
    setInterval(() => {
      if (Date.now() < due && !(isFixed && due > Date.now() + 2_000)) return;
      due = Date.now() + 2_000;
      pay();
    }, 1_000);
  },
  async "stale build"() {
    const store = await openStore();
    for (; ; await sleep(2_000)) {
      const signal = AbortSignal.timeout(60_000);
      const build = await store.incr("builds");
      await sleep(500);
      if (!signal.aborted) console.log((await store.getset("page", build)) > build + 1 ? "stale" : "fresh");
    }
  },
  async "renews a marker"() {
    const store = await openStore();
    setInterval(async () => {
      if (await store.set("running", "1", "EX", 15, "NX")) await pay().then(() => store.del("running"));
      else if (!isFixed) await store.expire("running", 15);
    }, 4_000);
  },
  async "starts slowly"() {
    await sleep(15_000);
    createServer((_, response) => response.end()).listen(80);
  },
  timer: () => setInterval(pay, 2_000),
  "writes a file": () => setInterval(() => pay().then(() => appendFileSync("paid", "x")), 2_000),
};

await SERVICES[process.argv[2]]();
