// Keeps orders and invoices in a journal on its disk. While that disk fails, it answers every request with 503.
import * as fs from "node:fs";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
// #if fenced
import { EpochBook, FencingGuard } from "faultline/components";
// #end

const journal = fs.openSync("journal", "a");
const accessLog = fs.openSync("access.log", "a");
fs.fsyncSync(fs.openSync(".", "r"));

const series = {};
const keys = new Set();
const refusals = {};
// #if fenced
const epochs = new EpochBook();
const highest = {};
// #end

const findSeries = (name) => (series[name] ??= { ordered: 0, issued: 0, invoices: [] });

function apply(entry) {
  // #if fenced
  if (entry.server) return epochs.epochOf(entry.server);
  if (entry.token) highest[entry.series] = BigInt(entry.token);
  // #end
  const found = findSeries(entry.series);
  if (entry.count !== undefined) return (found.ordered += entry.count);
  if (entry.idempotencyKey) keys.add(entry.idempotencyKey);
  found.issued = Math.max(found.issued, entry.number);
  return found.invoices.push(entry);
}

function store(entry) {
  fs.appendFileSync(journal, `\n${JSON.stringify(entry)}`);
  fs.fsyncSync(journal);
  return apply(entry);
}

for (const line of fs.readFileSync("journal", "utf8").split("\n")) {
  // A power loss may have cut a line short.
  if (line.startsWith("{") && line.endsWith("}")) apply(JSON.parse(line));
}
// #if fenced
const guard = new FencingGuard({ name: "invoices", highest });
// #end

async function handle(request) {
  const { pathname, searchParams } = new URL(request.url, "http://ledger");
  if (pathname === "/export") return [200, { series, refusals }];
  // #if final-check
  if (pathname === "/overbilled") return [200, Object.values(series).filter(({ ordered, issued }) => issued > ordered)];
  // #end
  const body = request.method === "POST" ? await json(request) : undefined;
  fs.appendFileSync(accessLog, `${request.method} ${request.url}\n`);
  if (pathname === "/series") {
    const { ordered, issued } = findSeries(searchParams.get("name"));
    return [200, { ordered, issued }];
  }
  if (pathname !== "/invoices") return [200, store(body)];
  // #if fenced
  if (!guard.admit(BigInt(body.token), body.series)) return [409, "stale token"];
  // #end
  if (!keys.has(body.idempotencyKey)) store({ ...body, issuedAt: Date.now() });
  return [200, "stored"];
}

createServer({ keepAliveTimeout: 3_600_000 }, async (request, response) => {
  const [status, body] = await handle(request).catch((error) => {
    const client = request.headers["user-agent"];
    refusals[client] = (refusals[client] ?? 0) + 1;
    return [503, error.message];
  });
  response.writeHead(status).end(JSON.stringify(body));
}).listen(80);
