// Each request orders invoices for a customer's account, and issues them under the lock of that account.
import { createServer } from "node:http";
import { billAlone } from "./billing.mjs";
import { ACCOUNTS, ORDER_SIZE } from "./config.mjs";
import { limit } from "./limit.mjs";
import { report } from "./log.mjs";
// #if routed
import { answerRead } from "./routes.mjs";
// #end
import { order } from "./store.mjs";

const STATUS = { done: 201, busy: 409, unavailable: 503, failed: 503 };

createServer(async (request, response) => {
  if (request.url === "/health") return response.end("healthy");
  // #if routed
  if (request.method === "GET") return answerRead(request, response);
  // #end
  const account = ACCOUNTS[Number(request.url.split("/")[2]) % ACCOUNTS.length];
  try {
    await order(account.series, ORDER_SIZE);
    response.statusCode = STATUS[await limit(() => billAlone(account, { tries: 2 }))];
  } catch (error) {
    report(error);
    response.statusCode = 503;
  }
  response.end();
}).listen(3000);
