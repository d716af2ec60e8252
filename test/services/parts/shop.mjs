// The source of the orders that the service bills.
// #if clients
import { createServer } from "node:http";
// #end
// #if !clients
import { setTimeout as sleep } from "node:timers/promises";
// #end
// #if subscriber
import { Redis } from "ioredis";
// #end
import * as config from "./config.mjs";
import { report } from "./log.mjs";
// #if job-for-each-order
import { enqueue } from "./queue.mjs";
// #end
// #if routed
import { answerRead } from "./routes.mjs";
// #end
import { order } from "./store.mjs";
// #if subscriber

const bus = new Redis("redis://bus", { commandTimeout: config.TIMEOUT_MS }).on("error", report);
// #end

async function placeOrder(account, count = config.ORDER_SIZE) {
  const ordered = await order(account.series, count);
  // #if job-for-each-order
  for (let first = ordered - count + 1; first <= ordered; first += config.ORDER_SIZE)
    await enqueue({ series: account.series, first });
  // #end
  // #if subscriber
  await bus.publish("orders", JSON.stringify(account));
  // #end
  return ordered;
}

// #if clients
createServer((request, response) => {
  // #end
  // #if routed
  if (request.method === "GET") return answerRead(request, response);
  // #end
  // #if clients
  const customer = Number(request.url.split("/")[2]);
  placeOrder(config.ACCOUNTS[customer % config.ACCOUNTS.length]).then(
    () => response.writeHead(202).end(),
    (error) => {
      report(error);
      response.writeHead(503).end();
    },
  );
}).listen(3000);
// #end
// #if endless
for (;;) {
  for (const account of config.ACCOUNTS) {
    placeOrder(account).catch(report);
    await sleep(config.PERIOD_MS / config.ACCOUNTS.length);
  }
}
// #end
// #if backlog
async function importBacklog(account) {
  for (;;) {
    try {
      return await placeOrder(account, config.BACKLOG);
    } catch (error) {
      report(error);
      await sleep(1000);
    }
  }
}

await Promise.all(config.ACCOUNTS.map(importBacklog));
process.exit(0);
// #end
