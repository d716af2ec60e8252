// Six small bugs. settings.mjs says whether they are fixed, and the factor of all periods and timeouts.
import { appendFileSync, existsSync, fsyncSync, openSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { factor, isFixed } from "./settings.mjs";

const wait = (ms) => sleep(ms * factor);
const call = (url, ms) =>
  fetch(url, { signal: AbortSignal.timeout(ms * factor) }).then(
    (answer) => answer.text(),
    () => undefined,
  );

async function every(ms, work) {
  for (let round = 1; ; round++) {
    await wait(ms);
    await work(round);
  }
}

const programs = {
  // Grants a lease to one node at a time, and prints each charge.
  server() {
    let lease = { holder: "", until: 0 };
    const charged = new Set();
    createServer(({ url }, response) => {
      const [, route, id] = url.split("/");
      if (route === "lease" && (lease.holder === id || Date.now() > lease.until))
        lease = { holder: id, until: Date.now() + 900 * factor };
      if (route === "charge" && !(isFixed && charged.has(id))) console.log(`charged ${id}`);
      charged.add(id);
      response.end(lease.holder);
    }).listen(80);
  },
  // It stays leader although its renewal has failed.
  lease: () =>
    every(200, async () => {
      const holder = await call(`http://server/lease/${hostname()}`, 200);
      if (holder !== undefined || isFixed) console.log(holder === hostname() ? "leader" : "follower");
    }),
  // It repeats a request that the server does not recognise.
  retry: () =>
    every(200, async (order) => {
      while ((await call(`http://server/charge/${order}`, 400)) === undefined) await wait(50);
    }),
  // It dies after its third timeout in a row.
  crash() {
    let failures = 0;
    return every(200, async () => {
      failures = (await call("http://server/", 200)) === undefined ? failures + 1 : 0;
      if (failures === 3 && !isFixed) throw new Error("gave up");
    });
  },
  // Its loop ends at the first timeout.
  async stall() {
    setInterval(() => {}, 1_000);
    for (;;) {
      await wait(200);
      if ((await call("http://server/", 400)) !== undefined) console.log("tick");
      else if (!isFixed) return;
    }
  },
  // It announces a number before it is durable.
  async unsynced() {
    let number = existsSync("log") ? readFileSync("log", "utf8").length : 0;
    const log = openSync("log", "a");
    fsyncSync(openSync(".", "r"));
    await every(300, () => {
      appendFileSync(log, "x");
      if (isFixed) fsyncSync(log);
      console.log(`number ${++number}`);
    });
  },
  // It takes its versions from the wall clock.
  clock() {
    let last = 0;
    return every(200, () => {
      last = isFixed ? Math.max(last + 1, Date.now()) : Date.now();
      console.log(`number ${last}`);
    });
  },
};
await programs[process.env.PROGRAM]();
