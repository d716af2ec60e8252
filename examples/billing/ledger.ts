// Stores invoices, and refuses those of a worker that is no longer the leader. It also numbers the lives of Redis.
import * as fs from "node:fs";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { decodeStamp, encodeStamp, EpochBook, FencingGuard, HlcClock } from "faultline/components";

interface Entry {
  customer?: number;
  epoch?: number;
  server?: string;
  stamp: string;
}

const file = fs.openSync("ledger.log", "a");
fs.fsyncSync(fs.openSync(".", "r"));
const lines = fs.readFileSync("ledger.log", "utf8").split("\n").slice(0, -1);
const entries = lines.map((line) => JSON.parse(line) as Entry);

const hlc = new HlcClock({ maxOffsetMs: 5000 });
const guard = new FencingGuard({ name: "invoices", highest: entries.findLast(({ epoch }) => epoch)?.epoch ?? 0 });
const book = new EpochBook();
for (const { server } of entries) if (server !== undefined) book.epochOf(server);

function append(entry: Entry): void {
  fs.appendFileSync(file, `${JSON.stringify(entry)}\n`);
  fs.fsyncSync(file);
  entries.push(entry);
}

function handle(path: string | undefined, { customer, epoch = 0, server = "", stamp }: Entry): object | undefined {
  if (path === "/epochs") {
    if (book.get(server) === undefined) append({ server, stamp });
    return { epoch: book.epochOf(server) };
  }
  if (path === "/due") {
    const last = entries.findLast((entry) => entry.customer)?.customer ?? 0;
    return { customers: Array.from({ length: 25 }, (_, i) => last + i + 1) };
  }
  if (customer === undefined || !guard.admit(epoch)) return undefined;
  append({ customer, epoch, stamp });
  return {};
}

createServer(async (request, response) => {
  try {
    const entry = (await json(request)) as Entry;
    const stamp = encodeStamp(hlc.receive(decodeStamp(entry.stamp)));
    const answer = handle(request.url, { ...entry, stamp });
    response.writeHead(answer === undefined ? 409 : 200).end(JSON.stringify({ ...answer, stamp }));
  } catch {
    response.writeHead(500).end();
  }
}).listen(process.env["PORT"] ?? 80);
