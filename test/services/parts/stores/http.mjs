// The client of the ledger.
import { once } from "node:events";
import { Agent, request } from "node:http";
import { hostname } from "node:os";
import { json } from "node:stream/consumers";
// #if http-breaker
import { CircuitBreaker } from "faultline/components";
// #end
import * as config from "./config.mjs";

const agent = new Agent({ keepAlive: true, keepAliveMsecs: 120_000, maxSockets: 5 });

async function send({ method, path, body }, signal = AbortSignal.timeout(config.TIMEOUT_MS)) {
  const sent = request(`http://ledger${path}`, { method, agent, signal, headers: { "User-Agent": hostname() } });
  sent.on("error", () => {}).end(body && JSON.stringify(body));
  const [response] = await once(sent, "response");
  return { status: response.statusCode, body: await json(response) };
}

async function sendOrThrow(message, signal) {
  const answer = await send(message, signal);
  if (answer.status >= 500) throw new Error(`the ledger answered ${answer.status}`);
  return answer;
}
// #if http-breaker

const breaker = new CircuitBreaker({
  name: "ledger",
  failureThreshold: 2,
  successThreshold: 1,
  callTimeoutMs: config.TIMEOUT_MS,
  recoveryTimeoutMs: 2 * config.PERIOD_MS,
});
// #end

function readBody({ status, body }) {
  if (status !== 200) throw new Error(`the ledger answered ${status}`);
  return body;
}

function call(method, path, body) {
  const message = { method, path, body };
  // #if http
  return sendOrThrow(message).then(readBody);
  // #end
  // #if http-breaker
  return breaker.call((signal) => sendOrThrow(message, signal)).then(readBody);
  // #end
}
// #if fenced

export const epochOf = (server) => call("POST", "/epochs", { server });
// #end

export const order = (series, count) => call("POST", "/orders", { series, count });

export const readSeries = (series) => call("GET", `/series?name=${series}`);

export function issue(invoice) {
  // #if queue
  invoice.idempotencyKey = `${invoice.series}-${invoice.number}`;
  // #end
  return call("POST", "/invoices", invoice);
}
