// A resource that checks fencing tokens without a FencingGuard. With BUG=yes it accepts all, and with BUG=forgets it keeps the
// highest one only in memory.
import * as fs from "node:fs";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";

const { BUG, REFUSAL = 409, KEEP_ALIVE_MS = 5_000 } = process.env;
const file = fs.openSync("highest", "a+");
fs.fsyncSync(fs.openSync(".", "r"));
let highest = BUG === "forgets" ? 0 : Math.max(0, ...fs.readFileSync(file, "utf8").split("\n").map(Number));

createServer({ keepAliveTimeout: Number(KEEP_ALIVE_MS) }, async (request, response) => {
  const { epoch = highest } = await json(request).catch(() => ({}));
  const isAccepted = BUG === "yes" || epoch >= highest;
  if (epoch > highest) {
    highest = epoch;
    fs.appendFileSync(file, `${epoch}\n`);
    fs.fsyncSync(file);
  }
  response.writeHead(isAccepted ? 200 : Number(REFUSAL)).end(JSON.stringify({ isAccepted }));
}).listen(80);
