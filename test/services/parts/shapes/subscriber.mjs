// Bills an account when the shop announces an order. The next message makes up for one that was lost.
import { Redis } from "ioredis";
import { billAlone } from "./billing.mjs";
import { PERIOD_MS, TIMEOUT_MS } from "./config.mjs";
import { limit } from "./limit.mjs";
import { report } from "./log.mjs";

const bus = new Redis("redis://bus", { autoResubscribe: false, commandTimeout: TIMEOUT_MS }).on("error", report);
const waiting = new Set();

function reconnect(error) {
  report(error);
  if (bus.status === "ready") bus.stream.destroy();
}

bus.on("ready", () => bus.subscribe("orders").catch(reconnect));
setInterval(() => bus.ping().catch(reconnect), PERIOD_MS / 2);

bus.on("message", (channel, message) => {
  const account = JSON.parse(message);
  if (waiting.has(account.id)) return;
  waiting.add(account.id);
  limit(() => {
    waiting.delete(account.id);
    return billAlone(account, { tries: 3 });
  });
});
