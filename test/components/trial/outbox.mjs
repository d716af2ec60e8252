// The gateway's log, with a guard for each customer. It also numbers the lives of Redis.
import * as fs from "node:fs";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { decodeStamp, encodeStamp, EpochBook, FencingGuard, HlcClock } from "faultline/components";

const { MISUSE } = process.env;
const file = fs.openSync("outbox.log", "a");
fs.fsyncSync(fs.openSync(".", "r"));
const stored = fs
  .readFileSync("outbox.log", "utf8")
  .split("\n")
  .slice(0, -1)
  .map((line) => JSON.parse(line));

const hlc = await HlcClock.open({ maxOffsetMs: 60_000 });
const book = new EpochBook();
const highest = {};
for (const { server, customer, token } of stored) {
  if (server === undefined) highest[customer] = BigInt(token);
  else book.epochOf(server);
}
const guard = new FencingGuard({ name: "entries", ...(MISUSE !== "guard-forgets-at-restart" && { highest }) });

function append(entry) {
  fs.appendFileSync(file, `${JSON.stringify(entry)}\n`);
  fs.fsyncSync(file);
}

function handle(path, { server, customer, step, token }) {
  if (path === "/epochs") {
    if (book.get(server) === undefined) append({ server });
    return { epoch: book.epochOf(server) };
  }
  if (!guard.admit(BigInt(token), String(customer)) && MISUSE !== "ignores-refusal") return undefined;
  append({ customer, step, token });
  return {};
}

createServer(async (request, response) => {
  try {
    const entry = await json(request);
    const stamp = encodeStamp(await hlc.receiveWhenDurable(decodeStamp(entry.stamp)));
    const answer = handle(request.url, entry);
    response.writeHead(answer === undefined ? 409 : 200).end(JSON.stringify({ ...answer, stamp }));
  } catch {
    response.writeHead(500).end();
  }
}).listen(80);
